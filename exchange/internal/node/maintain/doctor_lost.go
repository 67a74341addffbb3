package maintain

import (
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
)

// Reasons of findings about nodes without their data.
const (
	ReasonNoData        Reason = "no-data"
	ReasonVotersWaiting Reason = "voters-waiting"
)

// missingData reports a stopped node that would not start for want of a ledger.
func (d *doctor) missingData() (missing bool) {
	switch err := host.CheckData(d.cfg); {
	case d.runs:
		return false
	case errors.Is(err, host.ErrDataLost):
		d.add("data", FindingFail, ReasonForgotten, d.cfg.Data)
	case errors.Is(err, host.ErrNoData):
		d.add("data", FindingFail, ReasonNoData, d.cfg.Data)
	default:
		return false
	}
	return true
}

// waitingVoters returns the voters that do not vote until they have caught up, unless there is a leader to catch up
// with.
func (d *doctor) waitingVoters(members map[exchange.Dept]ledger.Member,
	answers map[exchange.Dept]memberReply) []string {
	var waiting []string
	ownWaits := replica.Waiting(host.RaftDir(d.cfg))
	for dept, t := range answers {
		if t.Leader != "" {
			return nil
		}
		if t.err == nil && t.waiting && members[dept].Voter {
			waiting = append(waiting, string(dept))
		}
		ownWaits = ownWaits || d.runs && d.status.Entries == 0 && t.Cosigned > 0 // see host.LacksLedger
	}
	if ownWaits && members[d.cfg.Department].Voter {
		waiting = append(waiting, string(d.cfg.Department))
	}
	slices.Sort(waiting)
	return waiting
}
