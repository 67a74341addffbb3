// Package upgrade keeps a node from doing business on a ledger that lacks a required feature. That state is called
// upgrade mode, and it lets all other code assume the features in [ledger.RequiredFeatures].
//
// A node in upgrade mode replicates, votes and cosigns, and its operator can do what is needed to have the features
// enabled. It releases no data and takes no requests. The mode ends without a restart, and never begins again.
package upgrade

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A Ledger reports the features that this node has verified. *ledger.Ledger implements it.
type Ledger interface {
	Enabled(ledger.Feature) bool
}

// A Mode knows whether a node is in upgrade mode. It is safe for concurrent use.
type Mode struct {
	ledger  Ledger
	genesis []ledger.Feature
	ended   atomic.Bool // saves every request the look at the ledger
}

// New returns the mode of a node. genesis lists the features that the ledger's first entries enable, so that a new
// node is not in upgrade mode while it waits for those entries.
func New(l Ledger, genesis []ledger.Feature) *Mode { return &Mode{ledger: l, genesis: genesis} }

// Active reports whether the node is in upgrade mode.
func (m *Mode) Active() bool {
	if m.ended.Load() {
		return false
	}
	missing := func(f ledger.Feature) bool { return !slices.Contains(m.genesis, f) && !m.ledger.Enabled(f) }
	if slices.ContainsFunc(ledger.RequiredFeatures(), missing) {
		return true
	}
	m.ended.Store(true)
	return false
}

const pollEvery = 200 * time.Millisecond

// AwaitEnd waits until the node has left upgrade mode. It returns false if ctx ends first.
func (m *Mode) AwaitEnd(ctx context.Context) bool {
	for m.Active() {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(pollEvery):
		}
	}
	return true
}

// Error is what callers get in upgrade mode. The hint also covers a node that is only behind, which cannot tell
// that it is.
func Error() *exchange.Error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeUpgrade,
		Msg: "this node is in upgrade mode, because its ledger lacks features that this version requires",
		Hint: "the sharing authority must enable them with xinqiao feature enable; if it has, wait until this node " +
			"has caught up. Then retry; see xinqiao manual operate/upgrade"}
}

// Refusal returns Error in upgrade mode, and otherwise nil.
func (m *Mode) Refusal() *exchange.Error {
	if !m.Active() {
		return nil
	}
	return Error()
}

// CheckEntry refuses, in upgrade mode, every entry of this node that is not needed to leave the mode. The sharing
// authority's changes do not pass through here, because the authority is their author.
func (m *Mode) CheckEntry(e ledger.Entry) error {
	needed := []ledger.FactType{ledger.FactCert, ledger.FactHost, ledger.FactPart, ledger.FactRules,
		ledger.FactRestrictions, ledger.FactRoster}
	if !m.Active() || e.Kind == ledger.KindClock || e.Fact != nil && slices.Contains(needed, e.Fact.Type) {
		return nil
	}
	return Error()
}

// operations lists the admin operations that work in upgrade mode, by what they are needed for.
const operations = `
	/standing /inbox /orders /features` + // the sharing authority's changes
	` /certificates /certificates/reply /renewals` + // renewals
	` /rules /roster /roster/tags /suspensions /systems/reload /sources/reload` + // what will apply afterwards
	` /backup /vault/repair /archive /archive/shard /archive/evidence /archive/hashes` + // keeping the data safe
	` /standby/status /standby/switch /standby/promote` + // choosing the host that votes
	` /overview /status /systems /systems/signed /sources /vault/check /withheld /blocks/unanswered` // diagnosis

// CheckOperation refuses, in upgrade mode, every admin operation that is not needed to leave the mode.
func (m *Mode) CheckOperation(path string) error {
	if !m.Active() || slices.Contains(strings.Fields(operations), path) {
		return nil
	}
	return Error()
}
