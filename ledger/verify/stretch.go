package verify

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// maxIdle is how many of a range's entries without effect are listed.
const maxIdle = 100

// Stretch is what the entries of a range say together.
type Stretch struct {
	Range
	From     time.Time                `json:"from"` // ledger time of the first
	To       time.Time                `json:"to"`   // and of the last
	Kinds    map[string]uint64        `json:"kinds"`
	Authors  map[exchange.Dept]uint64 `json:"authors"` // who signed how many
	Outcomes map[string]uint64        `json:"outcomes"`
	Results  map[string]uint64        `json:"results"`
	Details  uint64                   `json:"details"`        // disclosed
	Idle     []uint64                 `json:"idle,omitempty"` // the first 100 that are stale or refused
	// Decisions says what became of making them again, when somebody has; no file says it.
	Decisions *Reevaluation  `json:"decisions,omitempty"`
	Subjects  []EntrySubject `json:"subjects,omitempty"` // only with Options.FullNumbers
}

// Entries returns how many there are.
func (r Range) Entries() uint64 { return r.Next - r.First }

// tally counts entries. It is small, because there is one for each frame.
type tally struct {
	from, to int64 // ledger time, Unix ms
	kinds    [disposals + 1]uint64
	outcomes [exchange.Refused + 1]uint64
	results  [ledger.Rejected + 1]uint64
	details  uint64
	stale    uint64 // accesses that took no effect
	idle     []uint64
	subjects []EntrySubject
}

// disposals is where certificates of disposal are counted, behind the kinds of entries.
const disposals = ledger.KindStatement + 1

func (t *tally) add(index uint64, leaf ledger.Leaf, entry ledger.Entry, disclosed bool) {
	kind := entry.Kind
	if entry.Ack != nil && entry.Ack.Disposed != "" {
		kind = disposals
	}
	t.join(tally{from: leaf.Time, to: leaf.Time})
	t.kinds[kind]++
	t.results[leaf.Result]++
	if entry.Access != nil {
		t.outcomes[entry.Access.Outcome]++
		if leaf.Result != ledger.Committed {
			t.stale++
		}
	}
	if disclosed {
		t.details++
	}
	if leaf.Result != ledger.Committed && len(t.idle) < maxIdle {
		t.idle = append(t.idle, index)
	}
}

// join adds what was counted of later entries.
func (t *tally) join(o tally) {
	if t.results == [len(t.results)]uint64{} {
		t.from = o.from
	}
	t.to = o.to
	for i, n := range o.kinds {
		t.kinds[i] += n
	}
	for i, n := range o.outcomes {
		t.outcomes[i] += n
	}
	for i, n := range o.results {
		t.results[i] += n
	}
	t.details += o.details
	t.stale += o.stale
	t.subjects = append(t.subjects, o.subjects...)
	t.idle = append(t.idle, o.idle[:min(len(o.idle), maxIdle-len(t.idle))]...)
}

// stretch says what was counted.
func (t tally) stretch(r Range, authors map[exchange.Dept]uint64) *Stretch {
	s := Stretch{Range: r, From: time.UnixMilli(t.from).UTC(), To: time.UnixMilli(t.to).UTC(), Kinds: map[string]uint64{}, Authors: authors,
		Outcomes: map[string]uint64{}, Results: map[string]uint64{}, Details: t.details, Idle: t.idle}
	for i, n := range t.kinds {
		if name := kindName(ledger.Kind(i)); n > 0 {
			s.Kinds[name] = n
		}
	}
	for i, n := range t.outcomes {
		if n > 0 {
			s.Outcomes[exchange.Outcome(i).String()] = n
		}
	}
	for i, n := range t.results {
		if n > 0 {
			s.Results[ledger.Result(i).String()] = n
		}
	}
	return &s
}

// kindName is Entry.Name by what tally counts.
func kindName(k ledger.Kind) string {
	if k == disposals {
		return "disposal"
	}
	return k.String()
}

// section is the block of a readable report.
func (s Stretch) section(w labels) section {
	kinds, outcomes, results := []string{}, []string{}, []string{}
	for k := ledger.KindAccess; k <= disposals; k++ {
		kinds = append(kinds, kindName(k))
	}
	for o := exchange.Allowed; o <= exchange.Refused; o++ {
		outcomes = append(outcomes, o.String())
	}
	for r := ledger.Committed; r <= ledger.Rejected; r++ {
		results = append(results, r.String())
	}
	lines := []line{
		{w.number, strconv.FormatUint(s.Entries(), 10)},
		{w.span, clock(s.From) + " – " + clock(s.To)},
		{w.kind, counted(s.Kinds, kinds, w.term)},
		{w.signedBy, counted(s.Authors, slices.Sorted(maps.Keys(s.Authors)), func(dept string) string { return dept })},
	}
	if len(s.Outcomes) > 0 {
		lines = append(lines, line{w.outcome, counted(s.Outcomes, outcomes, w.term)}, line{w.details, strconv.FormatUint(s.Details, 10)})
	}
	if d := s.Decisions; d != nil {
		if d.Judged > 0 {
			lines = append(lines, line{w.decision, fmt.Sprintf("%d %s", d.Judged, w.judged)})
		}
		for _, gap := range slices.Sorted(maps.Keys(d.Gaps)) {
			lines = append(lines, line{w.decision, fmt.Sprintf("%d %s: %s (%s)", d.Gaps[gap], w.unjudged, w.term("gap-"+string(gap)), gap)})
		}
	}
	lines = append(lines, line{w.result, counted(s.Results, results, w.term)})
	if len(s.Idle) > 0 {
		list := places(s.Idle)
		if s.Results[ledger.Stale.String()]+s.Results[ledger.Rejected.String()] > maxIdle {
			list += ", …"
		}
		lines = append(lines, line{w.idle, list})
	}
	for _, e := range s.Subjects {
		lines = append(lines, line{fmt.Sprintf("%s %d", w.entry, e.Index), visible(e.Subject)})
	}
	return section{fmt.Sprintf("%s %d – %d", w.entries, s.First, s.Next-1), lines}
}

// places lists indices.
func places(of []uint64) string {
	list := make([]string, len(of))
	for i, index := range of {
		list[i] = strconv.FormatUint(index, 10)
	}
	return strings.Join(list, ", ")
}

// counted lists how many there are of each, in this order.
func counted[T ~string](of map[T]uint64, order []T, word func(string) string) string {
	var list []string
	for _, name := range order {
		if n := of[name]; n > 0 {
			list = append(list, fmt.Sprintf("%d %s", n, word(string(name))))
		}
	}
	return strings.Join(list, ", ")
}
