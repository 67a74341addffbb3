package broker

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// forgetEvery bounds how long a record outlives its expiry, by the node's clock.
const forgetEvery = time.Minute

// registerOwners registers the broker's records.
func registerOwners(b *Broker) {
	r := &b.member.Lifecycle
	r.Add(detailsOwner(b))
	r.Add(requesterOwners(b)...)
	r.Add(holderOwners(b)...)
}

// detailsOwner erases a detail last: until it has, the whole erasure is repeated.
func detailsOwner(b *Broker) lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"body", "bodykey"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Access details", ZH: "访问明细"},
		After: lang.Text{
			EN: "The node fetches them from the other party of each access. A detail that was erased stays erased.",
			ZH: "节点向每次访问的对方部门取回。已删除的明细不会恢复。"},
		EraseLast: deleter{b}.eraseDetail,
	}
}

// requesterOwners are for the requests that this department sends.
func requesterOwners(b *Broker) []lifecycle.Owner {
	return []lifecycle.Owner{{
		Kinds:   []string{"answer", "signed", "held", "idempotency", "ack"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Received responses and idempotency keys", ZH: "已收到的响应和幂等键"},
		After: lang.Text{
			EN: "A retry of a newer request counts as a new request. If its legal basis has no reads left, it " +
				"fails with XQ-REQ-LOST.",
			ZH: "较新请求的重试视为新的请求。其授权依据的查询次数已用完的，返回 XQ-REQ-LOST。"},
		Repeat: lang.Text{
			EN: "Have the client systems request again only what they still need. Do not let them retry a newer " +
				"request whose response was erased or disposed of: it would be a new, recorded access.",
			ZH: "请业务系统只重新请求仍然需要的数据。响应已删除或已处置的较新请求不要重试，" +
				"否则会构成一次新的访问并记入台账。"},
		Expire:         b.expiry.expireKeys,
		Every:          forgetEvery,
		ExpiresOffline: true,
		Erase:          deleter{b}.eraseResponse,
		Dispose:        deleter{b}.disposeResponse,
	}, {
		Kinds:   []string{"task", "taskdue"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Queued requests", ZH: "排队的请求"},
		After: lang.Text{
			EN: "Newer ones are lost. One that was cancelled stays cancelled.",
			ZH: "较新的丢失。已取消的仍为取消。"},
		Repeat: lang.Text{
			EN: "Have the client systems send the newer ones again.",
			ZH: "请业务系统重新发送较新的请求。"},
		Reconcile:      b.repeatCancellations,
		Expire:         b.expiry.expireTasks,
		Every:          forgetEvery,
		ExpiresOffline: true,
		Erase:          deleter{b}.eraseTasks,
	}}
}

// holderOwners are for the requests that this department answers.
func holderOwners(b *Broker) []lifecycle.Owner {
	return []lifecycle.Owner{{
		Kinds:   []string{"outbox", "named", "denials"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Prepared responses and counts of denials", ZH: "已备好的响应和拒绝次数"},
		After: lang.Text{
			EN: "A request that is sent again is decided and recorded again. Denials that were only counted are " +
				"missing from the summary entry.",
			ZH: "再次发来的请求会重新判定并记入台账。只计数而未逐条记录的拒绝不会计入汇总条目。"},
		Expire:         b.expiry.expirePrepared,
		Every:          forgetEvery,
		ExpiresOffline: true,
		Erase:          deleter{b}.erasePrepared,
	}, {
		Kinds:   []string{"use"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Counts for the limits in rules", ZH: "规则限额的计数"},
		After: lang.Text{
			EN: "The node counts each access again when the requester returns its detail.",
			ZH: "需求部门交回访问明细后，节点重新计入该次访问。"},
		Expire:         b.expiry.expireUses,
		Every:          forgetEvery,
		ExpiresOffline: true,
	}}
}
