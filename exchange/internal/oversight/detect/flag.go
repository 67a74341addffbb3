package detect

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

// A flag is the stored form of an incident and of what officers did about it. Times are Unix ms.
type flag struct {
	ID              ledger.ID `cbor:"1,keyasint"`
	misuse.Incident `cbor:"2,keyasint"`
	Unit            exchange.Unit `cbor:"3,keyasint"`
	Raised          int64         `cbor:"4,keyasint"`
	Updated         int64         `cbor:"5,keyasint"`
	Mutes           []mute        `cbor:"6,keyasint"`
	Review          string        `cbor:"7,keyasint"`
	Closed          bool          `cbor:"8,keyasint"`
	// Case is the number of a group's case as it was typed, and Operators are those of a group's rows.
	Case      exchange.Case       `cbor:"9,keyasint,omitempty"`
	Operators []exchange.Operator `cbor:"10,keyasint,omitempty"`
	Batches   []batch             `cbor:"11,keyasint,omitempty"`
}

type mute struct {
	By       string `cbor:"1,keyasint"`
	At       int64  `cbor:"2,keyasint"`
	Until    int64  `cbor:"3,keyasint"`
	Reason   string `cbor:"4,keyasint"`
	LiftedBy string `cbor:"5,keyasint"`
}

func (f *flag) mutedUntil() int64 {
	if len(f.Mutes) == 0 {
		return 0
	}
	return f.Mutes[len(f.Mutes)-1].Until
}

func (f *flag) state(now time.Time) exchange.FlagState {
	switch {
	case f.Review != "" && !f.Closed:
		return exchange.FlagInReview
	case f.Closed || len(f.Rows) == 0:
		return exchange.FlagClosed
	case now.UnixMilli() < f.mutedUntil():
		return exchange.FlagMuted
	}
	return exchange.FlagOpen
}

// active reports whether the flag is open or muted.
func (f *flag) active() bool { return f.Review == "" && !f.Closed && len(f.Rows) > 0 }

// people returns the IDs of everybody whom the flag names.
func (f *flag) people() (ids []string) {
	if f.Actor.Scope == "" {
		ids = append(ids, f.Actor.Name)
	}
	for _, o := range f.Operators {
		ids = append(ids, string(o))
	}
	for _, b := range f.Batches {
		ids = append(ids, string(b.Supervisor))
	}
	return ids
}

// updated returns when the flag last changed. A mute that expires is a change.
func (f *flag) updated(now time.Time) time.Time {
	if f.state(now) == exchange.FlagOpen {
		return fromMillis(max(f.Updated, f.mutedUntil()))
	}
	return fromMillis(f.Updated)
}

func fromMillis(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

func (f *flag) public(now time.Time) exchange.Flag {
	out := exchange.Flag{ID: f.ID.String(), Rule: string(f.Reasons[0].Rule), State: f.state(now),
		Department: f.Actor.Dept, Unit: f.Unit, Entries: make([]uint64, len(f.Rows)), Raised: fromMillis(f.Raised),
		Updated: f.updated(now), Review: f.Review, Truncated: f.Unlisted.Row != 0}
	switch {
	case f.Actor.Officer:
		out.Officer = f.Actor.Name
	case f.Actor.Scope == "":
		out.Operator = exchange.Operator(f.Actor.Name)
	case f.Actor.Name != "":
		out.Group = &exchange.FlagGroup{Scope: string(f.Actor.Scope), Name: cmp.Or(string(f.Case), f.Actor.Name),
			Operators: append([]exchange.Operator{}, f.Operators...)}
	}
	for _, b := range f.Batches {
		shown := exchange.FlagBatch{Supervisor: b.Supervisor, Entries: len(b.Rows)}
		if b.Confirmed != 0 {
			shown.Confirmed = fromMillis(b.Confirmed)
		}
		if b.Unverified != 0 {
			shown.Unverified = fromMillis(b.Unverified)
		}
		out.Batches = append(out.Batches, shown)
	}
	for i, row := range f.Rows {
		out.Entries[i] = row.Row
	}
	if len(f.Rows) > 0 {
		out.First, out.Last = fromMillis(f.Rows[0].Time), fromMillis(f.Last().Time)
	}
	for _, r := range f.Reasons {
		out.Reasons = append(out.Reasons, exchange.FlagReason{Rule: string(r.Rule), Variant: string(r.Variant),
			Observed: r.Observed, Threshold: r.Threshold, WindowSeconds: int(r.Window.Seconds()), Base: r.Base})
	}
	for _, m := range f.Mutes {
		out.Mutes = append(out.Mutes, exchange.FlagMute{By: m.By, At: fromMillis(m.At), Until: fromMillis(m.Until),
			Reason: m.Reason, LiftedBy: m.LiftedBy})
	}
	return out
}

// record adds a finding to the flag of its incident, or raises one. The caller holds mu.
func (d *Detector) record(finding misuse.Finding, e misuse.Event) error {
	now := d.cfg.Clock()
	f := d.flagFor(finding, now)
	if f == nil {
		id := ledger.NewID()
		f = &flag{ID: id, Incident: misuse.Incident{Actor: finding.Actor}, Raised: now.UnixMilli()}
		if f.Actor == e.Actor {
			f.Unit = e.Unit
		} else if f.Actor.Scope == misuse.CaseScope {
			f.Case = e.Case
		}
		d.insert(f)
		d.cfg.Log.Info("flag raised", "flag", id.String(), "rule", string(finding.Rule))
	}
	fresh := slices.DeleteFunc(slices.Clone(finding.Evidence), func(e misuse.Evidence) bool { return f.Has(e.Row) })
	if f.Add(finding) {
		f.Updated, d.unsaved[f] = now.UnixMilli(), true
	}
	d.notePeople(f, fresh)
	return nil
}

func (d *Detector) notePeople(f *flag, rows []misuse.Evidence) {
	for _, e := range rows {
		row, _ := d.cfg.Index.Row(e.Row)
		f.notePeople(row)
	}
}

// flagFor returns the flag that a finding belongs to, or nil. A flag in review takes nothing more, so that the verdict
// covers the rows that the reviewers saw. A muted flag takes all of its actor's findings under its own rules.
func (d *Detector) flagFor(finding misuse.Finding, now time.Time) *flag {
	latest := finding.Evidence[len(finding.Evidence)-1].Row
	var muted, related *flag
	for _, f := range d.byActor[finding.Actor] {
		switch state := f.state(now); {
		case !f.active():
		case f.HasRule(finding.Rule) && f.Has(latest):
			return f
		case state == exchange.FlagMuted && f.HasRule(finding.Rule):
			muted = f
		case state == exchange.FlagOpen && f.Related(finding):
			related = f
		}
	}
	if muted != nil {
		return muted
	}
	return related
}

// position returns where a flag is in d.flags, or would be.
func (d *Detector) position(id ledger.ID) (int, bool) {
	return slices.BinarySearchFunc(d.flags, id, func(f *flag, id ledger.ID) int {
		return bytes.Compare(f.ID[:], id[:])
	})
}

func (d *Detector) insert(f *flag) {
	i, _ := d.position(f.ID)
	d.flags = slices.Insert(d.flags, i, f)
	if f.Actor.Name != "" {
		d.byActor[f.Actor] = append(d.byActor[f.Actor], f)
	}
}

func (d *Detector) remove(f *flag) {
	if i, found := d.position(f.ID); found {
		d.flags = slices.Delete(d.flags, i, i+1)
	}
	d.unlink(f.Actor, f)
	delete(d.unsaved, f)
}

func (d *Detector) unlink(actor misuse.Actor, f *flag) {
	d.byActor[actor] = slices.DeleteFunc(d.byActor[actor], func(other *flag) bool { return other == f })
	if len(d.byActor[actor]) == 0 {
		delete(d.byActor, actor)
	}
}
