package health

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/ledger/replica"
)

const (
	linkRound = 5 * time.Second // the default of Config.LinkRound
	// transferAttempts allows for a busy successor: Raft gives each attempt only one election timeout.
	transferAttempts = 3
)

// handover makes the leader give way to a voter that reaches a member which the leader does not. See DESIGN.md.
type handover struct {
	*Monitor
	round time.Duration

	watching sync.Map   // the members that have a call of watch in progress
	deciding sync.Mutex // one handover at a time
}

// watchLinks probes every member once in two rounds while this node leads, until ctx ends.
func (m *Monitor) watchLinks(ctx context.Context) {
	h := &handover{Monitor: m, round: cmp.Or(m.cfg.LinkRound, linkRound)}
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-jobs.Tick(2 * h.round):
		}
		term := m.cfg.Raft.LeaderTerm()
		if !h.leads(term) {
			continue
		}
		for _, p := range m.cfg.Raft.Peers() {
			if _, busy := h.watching.LoadOrStore(p.Dept, true); !busy {
				wg.Go(func() {
					defer h.watching.Delete(p.Dept)
					h.watch(ctx, p.Dept, term)
				})
			}
		}
	}
}

// leads reports whether this node leads in term. A standby does not count, because it hands over anyway.
func (h *handover) leads(term uint64) bool {
	raft := h.cfg.Raft
	return !h.cfg.Passive && raft.IsLeader() && raft.LeaderTerm() == term
}

// mayActFor reports whether this node could hand over for a member now.
func (h *handover) mayActFor(member exchange.Dept, term uint64) bool {
	listed := slices.ContainsFunc(h.cfg.Raft.Peers(), func(p replica.Peer) bool { return p.Dept == member })
	return listed && member != h.cfg.Self && h.leads(term) && h.history.allows(member)
}

// watch probes a member in every round for as long as that fails, and hands over once there is a successor.
func (h *handover) watch(ctx context.Context, member exchange.Dept, term uint64) {
	var rounds []observation
	var committed uint64 // as of the round before, because a voter learns of a commit a little later than the leader
	for h.mayActFor(member, term) {
		next := time.After(h.round)
		now := observation{own: h.reach(ctx, member)}
		if now.own != Unreached {
			return
		}
		if len(rounds) >= cutOffRounds-proofRounds {
			now.voters = h.askVoters(ctx, member, committed)
		}
		committed = h.cfg.Raft.CommitIndex()
		rounds = append(rounds[max(0, len(rounds)-cutOffRounds):], now)
		if to := successor(rounds); to != "" {
			h.transfer(ctx, member, to, term)
		}
		select {
		case <-ctx.Done():
			return
		case <-next:
		}
	}
}

// askVoters has the other voters test their links.
func (h *handover) askVoters(ctx context.Context, member exchange.Dept, committed uint64) []offer {
	req := request{Reach: append([]exchange.Dept{member}, h.healed(ctx)...)}
	voters := h.otherVoters(member)
	offers := make([]offer, len(voters))
	var wg sync.WaitGroup
	for i, dept := range voters {
		wg.Go(func() {
			report, _ := h.ask(ctx, dept, req) // the zero Report is an unknown reach
			h.history.merge(report.Handovers)
			offers[i] = offer{dept: dept, reach: report.Reach, caughtUp: report.Committed >= committed,
				healthy: report.Suspected == ""}
		})
	}
	wg.Wait()
	return offers
}

// healed lists the members that have had their handover and that this node reaches. A successor must reach them too,
// or they would be cut off for the rest of their hour.
func (h *handover) healed(ctx context.Context) (members []exchange.Dept) {
	for member := range h.history.recent() {
		if member != h.cfg.Self && h.reach(ctx, member) == Reached {
			members = append(members, member)
		}
	}
	return members
}

// transfer hands over. The successor learns of the handover first, so that it keeps the pause even if this node stops.
// A transfer that fails counts too, because each attempt interrupts everybody's writes.
func (h *handover) transfer(ctx context.Context, member, to exchange.Dept, term uint64) {
	h.deciding.Lock()
	defer h.deciding.Unlock()
	if !h.mayActFor(member, term) || h.latest.Load().Suspected != "" { // a sick leader cannot blame a link
		return
	}
	record := handovers{member: h.cfg.Clock().Unix()}
	report, err := h.ask(ctx, to, request{Handovers: record})
	if err != nil || report.Handovers[member] == 0 {
		return
	}
	h.history.merge(record)
	log := h.cfg.Log.With("member", string(member), "successor", string(to))
	log.Warn("this node cannot reach a member and hands the leadership to a voter that can")
	for range transferAttempts {
		// A lost message turns the transfer into an ordinary election, which this node must not win.
		h.handingOver.Store(true)
		h.cfg.Raft.Abstain(true)
		if err = h.cfg.Raft.TransferToMember(to); err == nil || !h.leads(term) {
			return
		}
	}
	log.Warn("failed to hand the leadership over", "err", err)
}

func (h *handover) ask(ctx context.Context, dept exchange.Dept, req request) (Report, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return query(ctx, h.cfg.Peers, dept, req)
}
