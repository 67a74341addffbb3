package maintain

import (
	"context"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
)

// Reasons of findings about changes of the members.
const (
	ReasonSuccession      Reason = "succession"
	ReasonMatterMoved     Reason = "matter-moved"
	ReasonPredecessor     Reason = "predecessor-keyring"
	ReasonSignersReplaced Reason = "signers-replaced"
)

// remindFor is how long a succession's tasks are named. A successor may decide not to continue something.
const remindFor = 365 * 24 * time.Hour

// memberChanges reports replaced signers, and what successions leave to do here.
func (d *doctor) memberChanges(ctx context.Context) {
	client := admin.NewClient(d.cfg.Data)
	s, err := admin.Snapshot().Call(ctx, client, admin.SnapshotQuery{})
	if err != nil {
		return // other findings report a node that does not serve
	}
	for _, m := range s.Members {
		if !m.SignersReplaced.IsZero() {
			d.add("member "+string(m.Department), FindingWarn, ReasonSignersReplaced,
				m.SignersReplaced.Local().Format(time.RFC3339))
		}
		d.predecessor(s, m)
	}
	if len(s.Successions) == 0 {
		return
	}
	var tasks governance.Tasks
	if s, err = admin.Snapshot().Call(ctx, client, admin.SnapshotQuery{Estates: true}); err == nil {
		tasks, err = s.Tasks(d.cfg.Department, d.clock())
	}
	if err != nil {
		d.add("succession", FindingFail, ReasonNotReady, err.Error())
		return
	}
	for _, r := range tasks.Stale {
		d.addMessage("matter "+string(r.Matter), FindingFail, ReasonMatterMoved,
			exchange.Messagef("%s names %s, whose successor is %s", r.ID, r.From, r.To))
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(s.Estates)),
		func(e governance.Estate) bool { return d.clock().Sub(e.Moved) < remindFor }) {
		d.successionTasks(s, tasks)
	}
}

func (d *doctor) successionTasks(s governance.Snapshot, tasks governance.Tasks) {
	remind := func(task *exchange.Message) { d.addMessage("succession", FindingWarn, ReasonSuccession, task) }
	for _, t := range tasks.Items {
		if s.Catalogue.Entry(d.cfg.Department, t.Name).Item == t.Name { // it has moved back
			remind(exchange.Messagef("publish the item %s with a higher version", t.Name))
		} else {
			remind(exchange.Messagef("publish the item %s", t.Name))
		}
	}
	for _, t := range tasks.Rules {
		remind(exchange.Messagef("sign and publish rules for %s", t.Name))
	}
	for _, t := range tasks.Matters {
		remind(exchange.Messagef("sign and publish the matter %s", t.Name))
	}
	for _, g := range tasks.Grants {
		remind(exchange.Messagef("%s has yet to request %s from %s", g.Requester, g.Item, g.Provider))
	}
}

// predecessor checks the keyring of a withdrawn member that this department succeeds, or has configured.
func (d *doctor) predecessor(s governance.Snapshot, m governance.SnapshotMember) {
	check := "predecessors." + string(m.Department)
	configured, ok := d.cfg.Predecessors[m.Department]
	if !ok {
		if !m.Active && slices.Equal(s.Successions.Successors(m.Department), []exchange.Dept{d.cfg.Department}) {
			d.add(check, FindingWarn, ReasonPredecessor, string(m.Department))
		}
		return
	}
	keys, err := configured.Open(gm.Emmansun(), m.SignCert)
	if d.addResult(check, err, ReasonPredecessor, configured.Keyring) {
		keys.Close()
	}
}
