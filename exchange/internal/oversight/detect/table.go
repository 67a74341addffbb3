package detect

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/policy/misuse"
)

// Screen returns a function that notes in a table what the rules need to know of one identifier in it. The watch list
// and the roster have only tags, so this is possible only while the table is read. operator is empty unless this
// department has requested the table.
func (d *Detector) Screen(operator exchange.Operator) func(t *misuse.Table, id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	watched := map[subjectTag]bool{}
	for tag, w := range d.watched {
		watched[tag] = d.cfg.Clock().Before(w.expires())
	}
	inFamily := d.cfg.Staff.Family(operator)
	return func(t *misuse.Table, id string) {
		t.Watched = t.Watched || len(watched) > 0 && watched[d.tag(id)]
		t.Own = t.Own || inFamily(id)
	}
}

// FlagTable raises and stores the flags for the table that an access has delivered. Repeating it changes nothing.
func (d *Detector) FlagTable(index uint64, t misuse.Table) error {
	if err := d.lock(); err != nil {
		return err
	}
	defer d.mu.Unlock()
	row, _ := d.cfg.Index.Row(index)
	if !row.Open {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: "flag a table",
			Msg: "the access is not indexed yet"}
	}
	actor := misuse.Actor{Dept: row.Requester, Name: string(row.Operator)}
	for _, finding := range d.engine.TableFindings(actor, misuse.Evidence{Row: index, Time: row.Time.UnixMilli()}, t) {
		handled := func(f *flag) bool { return !f.active() && f.Has(index) && f.HasRule(finding.Rule) }
		if slices.ContainsFunc(d.byActor[actor], handled) {
			continue
		}
		if err := d.record(finding, misuse.Event{Actor: actor, Unit: row.Unit}); err != nil {
			return err
		}
	}
	return d.save()
}
