package overview

import (
	"encoding/json"
	"slices"
	"strings"
	"unicode"

	"xinqiao/exchange/lang"
)

// Bounds on what another node sends.
const (
	// MaxItems is how many items a report can describe.
	MaxItems   = 5000
	maxMembers = 2000
	maxDated   = 2000
	maxCount   = 1 << 30
)

// decodeReport ignores unknown fields, which a later release may add.
func decodeReport(body []byte) (r Report, ok bool) {
	if json.Unmarshal(body, &r) != nil {
		return Report{}, false
	}
	for dept := range r.Members {
		if !dept.Valid() {
			return Report{}, false
		}
	}
	for i, item := range r.Items {
		if !item.Item.Valid() || !isCount(item.Questions) {
			return Report{}, false
		}
		if !slices.Contains([]ItemState{ItemServed, ItemStale, ItemTooOld, ItemHeld, ItemFailing}, item.State) {
			r.Items[i].State = ItemUnknown
		}
	}
	_, listsItself := r.Members[r.Department]
	return r, listsItself && len(r.Members) <= maxMembers && len(r.Items) <= MaxItems && isCode(r.Version) &&
		areCodes(r.NotReady, 32) && r.Calls.Asked.valid() && r.Calls.Answered.valid() &&
		isCount(r.Calls.DeniedInARow) && r.Deadlines.valid()
}

func (t Tally) valid() bool {
	return isCount(t.Total) && 0 <= t.InARow && t.InARow <= t.Failed && t.Failed <= t.Total
}

func (d Deadlines) valid() bool {
	all := slices.Concat(d.Expiries, d.Overdue)
	return len(all) <= maxDated && !slices.ContainsFunc(all, func(e Dated) bool {
		return !isCode(e.Kind) || !isCount(e.Count) || !areCodes(e.Names, maxNames)
	})
}

func isCount(n int) bool { return 0 <= n && n <= maxCount }

// isCode reports whether s is short, and safe to show in a terminal.
func isCode(s string) bool {
	return s != "" && len(s) <= 200 && !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' })
}

func areCodes(list []string, most int) bool {
	return len(list) <= most && !slices.ContainsFunc(list, func(s string) bool { return !isCode(s) })
}

// isName reports whether a department's name is safe to show in a terminal.
func isName(name lang.Text) bool {
	both := name.ZH + name.EN
	return len(both) <= 600 && !strings.ContainsFunc(both, func(r rune) bool { return !unicode.IsGraphic(r) })
}

// given returns the reason as far as a collecting node can know it.
func (r Reason) given() Reason {
	if slices.Contains([]Reason{Unreachable, TimedOut, OldRelease, Declined, Malformed}, r) {
		return r
	}
	return Withheld
}
