package maintain

import (
	"context"
	"maps"
	"slices"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/privacy/block"
	"xinqiao/ledger"
)

// Reasons of findings about registers of relationships. They stop representatives at every department.
const (
	ReasonRegisterDown Reason = "register-down"
	ReasonBlockKey     Reason = "block-key"
	ReasonBlockSubject Reason = "block-subject"
)

// stoppedRegister fails for a stopped node that the members ask about relationships, unless its other host runs.
func (d *doctor) stoppedRegister(ctx context.Context, h *host.Host) {
	if self := d.recorded.Members[d.cfg.Department]; self.Standby.Peer != "" &&
		listening(ctx, self.Addresses(host.Number(d.cfg).Other()).Peer) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, reachWithin) // a stopped node verifies no further entry
	defer cancel()
	var asked bool
	_ = h.Ledger.Read(ctx, func(v *ledger.View) error { // other findings report a damaged ledger
		vocabulary, err := decision.NewReader(h.ID.Engine, h.Ledger.Origin(), d.log).Vocabulary(v)
		asked = block.IsAsked(v, vocabulary.Baseline, d.cfg.Department)
		return err
	})
	if asked && !h.Withdrawn() {
		d.add("relationships", FindingFail, ReasonRegisterDown, string(d.cfg.Department))
	}
}

// unansweredBlocks fails for each register whose keyring a running node lacks, or the subject of one of
// whose blocks it does not know.
func (d *doctor) unansweredBlocks(ctx context.Context) {
	// Other findings report a node that does not serve.
	keys, _ := admin.ListUnansweredBlocks().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{})
	for _, register := range slices.Sorted(maps.Keys(keys)) {
		d.add("blocks "+string(register), FindingFail, ReasonBlockKey, keys[register])
	}
	incomplete, _ := admin.ListIncompleteBlocks().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{})
	for _, register := range incomplete {
		d.add("blocks "+string(register), FindingFail, ReasonBlockSubject, string(register))
	}
}
