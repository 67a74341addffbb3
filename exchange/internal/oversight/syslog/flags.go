package syslog

import (
	"fmt"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

// sentFlags has the rules that the collector has received for each flag. A cursor would not do: a flag gains rules
// later, and its ID follows the clock of whichever host was active.
type sentFlags map[ledger.ID][]misuse.Rule

// loadFlags reads the records that have a flag's ID as their key. A damaged one makes its flag be sent again.
func (f *Forwarder) loadFlags() error {
	keys, err := f.table.Keys()
	if err != nil {
		return err
	}
	f.sent = sentFlags{}
	for _, key := range keys {
		if len(key) != len(ledger.ID{}) {
			continue
		}
		stored, _, err := f.table.Get(key)
		if exchange.Is(err, exchange.Unavailable) {
			return err
		}
		f.sent[ledger.ID(key)] = stored.Rules
	}
	return nil
}

// addFlags adds an event for each rule of a flag that has not been sent, and returns the entries of sent that change.
func (b *batch) addFlags(sent sentFlags) sentFlags {
	changed := sentFlags{}
	for flag := range b.Flags {
		if len(changed) >= b.limit {
			b.more = true
			break
		}
		rules := slices.Clip(sent[flag.ID])
		for _, r := range flag.Reasons {
			if slices.Contains(rules, r.Rule) {
				continue
			}
			rules = append(rules, r.Rule)
			changed[flag.ID] = rules
			b.add(event{ID: fmt.Sprintf("flag/%s/%s", flag.ID, r.Rule), Time: flag.Updated, Type: "flag",
				Result: "raised", Flag: flag.ID.String(), Rule: r.Rule, Severity: r.Rule.Severity().String(),
				Requester: flag.Dept, Count: flag.Entries})
		}
	}
	return changed
}

// commit stores the cursor and the flags of a delivered batch together, and forgets the flags that have expired.
func (f *Forwarder) commit(c cursor, changed sentFlags) error {
	var changes []records.Change
	for id, rules := range changed {
		change, err := f.table.Set(id[:], progress{Rules: rules})
		if err != nil {
			return err
		}
		changes = append(changes, change)
	}
	expired := maps.Clone(f.sent)
	for flag := range f.cfg.Flags {
		delete(expired, flag.ID)
	}
	for id := range expired {
		changes = append(changes, f.table.Unset(id[:]))
	}
	if err := f.table.Put([]byte(cursorKey), progress{cursor: c}, changes...); err != nil {
		return err
	}
	maps.Copy(f.sent, changed)
	for id := range expired {
		delete(f.sent, id)
	}
	return nil
}
