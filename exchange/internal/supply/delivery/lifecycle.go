package delivery

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the indexes of delivered tables.
func (l *Log) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"delivery", "deliveryindex", "deliverylast"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Indexes of the people in tables and matches", ZH: "数据表和数据比对的人员索引"},
		After: lang.Text{
			EN: "The other party returns each index and its flag children. The " +
				"flags watch-listed and own-record are lost: search the ledger for those people. A holder loses " +
				"the index of a table that the requester has not downloaded.",
			ZH: "索引和 children 预警从对方部门取回。" +
				"watch-listed 和 own-record 预警丢失，请在台账中检索相关人员。" +
				"需求部门尚未下载的数据表，提供部门的索引丢失。"},
		Expire:         l.Expire,
		Every:          time.Minute,
		ExpiresOffline: true,
		Erase:          func(a lifecycle.Access) error { return l.Erase(a.Entry.Author, a.Entry.ID) },
	}
}
