// Package overview describes the state of every member, from the ledger and from the members' signed reports.
//
// Whoever asks chooses a challenge with [NewChallenge]. Any node gathers each member's [Report], signed together with
// that challenge, into a [Collected]. [Verify] checks the reports and builds the [Overview].
//
// The collecting node can withhold a report, which makes its member unknown. It cannot make a member look fine: each
// report names all members with their certificates, and repeats what the ledger says about its own member.
//
// Every member may read every report. So a report has only codes, counts and times: no text from a source, nothing
// about a person, and no count of denials or absences by item.
package overview

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// A Report is what a member's node says about itself.
type Report struct {
	Origin     string        `json:"origin"` // of the ledger
	Department exchange.Dept `json:"department"`
	Challenge  string        `json:"challenge"`
	At         time.Time     `json:"at"`
	// Members maps each member on the node's ledger to the fingerprint of its signing certificate in force.
	Members map[exchange.Dept]string `json:"members"`

	Name    lang.Text `json:"name"`
	Version string    `json:"version"`
	// NotReady names the checks of /readyz that fail.
	NotReady   []string  `json:"notReady,omitempty"`
	LastBackup time.Time `json:"lastBackup,omitzero"`
	Calls      Calls     `json:"calls"`
	Items      []Item    `json:"items,omitempty"`
	Deadlines
	// Determined lists the parts that the node has been able to fill in. The others are unknown.
	Determined []Part `json:"determined"`
}

// A Part is a part of a report that a node may be unable to determine.
type Part string

// The parts.
const (
	PartBackup   Part = "backup"
	PartItems    Part = "items"
	PartExpiries Part = "expiries"
	PartOverdue  Part = "overdue"
)

// Parts lists all parts.
func Parts() []Part { return []Part{PartBackup, PartItems, PartExpiries, PartOverdue} }

// Calls counts a member's exchanges in the last day. A denial and "no record" count as successes.
type Calls struct {
	// Since is the start of the span that is counted. It is later than a day ago on a new or restored host.
	Since    time.Time `json:"since,omitzero"`
	Asked    Tally     `json:"asked"`    // as requester
	Answered Tally     `json:"answered"` // as holder
	// DeniedInARow counts its requests since the last one that was permitted. It is 0 a day after the last denial.
	DeniedInARow int `json:"deniedInARow,omitempty"`
}

// manyInARow is how many failures or denials in a row need action.
const manyInARow = 10

// A Tally counts the exchanges in one role.
type Tally struct {
	Total  int `json:"total"`
	Failed int `json:"failed"`
	InARow int `json:"inARow,omitempty"` // failures since the last success
}

// Failing reports whether the failures need action: every call has failed, or at least five calls and 5%, or the last
// ten. The last rule shows a new outage at a busy node.
func (t Tally) Failing() bool {
	return t.Failed > 0 && t.Failed >= t.Total || t.Failed >= 5 && t.Failed >= t.Total/20 || t.InARow >= manyInARow
}

// ItemState says whether a holder can serve an item.
type ItemState string

// The states of an item.
const (
	ItemUnknown ItemState = ""        // the holder has not reported on it
	ItemServed  ItemState = "served"  // nothing is known to be wrong
	ItemStale   ItemState = "stale"   // it is served, but its data is past half its maximum age, or was not reloaded
	ItemTooOld  ItemState = "too-old" // it is not served, because its data is past its maximum age
	ItemHeld    ItemState = "held"    // its data may be incomplete, so some or all requests fail
	ItemFailing ItemState = "failing" // its source cannot be read
)

// An Item is the state of one published item.
type Item struct {
	Item  exchange.Item `json:"item"`
	State ItemState     `json:"state"`
	// DataTime is the time of the data, to the hour. It is zero for data that is read live.
	DataTime time.Time `json:"dataTime,omitzero"`
	// Questions counts the open questions about the data that its owner has to answer.
	Questions int `json:"questions,omitempty"`
}

// Item returns the state of one of the member's items, which is unknown if the report lacks it.
func (r Report) Item(name exchange.Item) Item {
	i := slices.IndexFunc(r.Items, func(item Item) bool { return item.Item == name })
	if i < 0 {
		return Item{Item: name}
	}
	return r.Items[i]
}

// Deadlines are the dates that concern one member.
type Deadlines struct {
	Expiries []Dated `json:"expiries,omitempty"` // of the kinds that xinqiao status lists
	Overdue  []Dated `json:"overdue,omitempty"`
}

// The kinds of overdue work.
const (
	OverdueApplication = "application"      // a step of a share request
	OverdueCatalogue   = "catalogue-review" // by the sharing authority
	OverdueEmergency   = "emergency-review"
	OverdueFlag        = "flag-review" // the justification in a review case
	OverdueCorrection  = "correction"
)

// Dated stands for one or more things of a kind that share a date.
type Dated struct {
	Kind  string    `json:"kind"`
	At    time.Time `json:"at,omitzero"` // the earliest
	Count int       `json:"count"`
	Names []string  `json:"names,omitempty"` // the codes of the first few
	// Authority is true if the sharing authority has to act, and not the member.
	Authority bool `json:"authority,omitempty"`
}

const (
	maxNames = 3  // in a Dated
	maxDays  = 50 // for each kind in the result of ByDay
)

// ByDay merges the entries of each kind that fall on the same day, and sorts them by time. To bound the result, the
// last entry of a kind with many days also takes in all later ones. Names that are not codes are dropped.
func ByDay(list []Dated) (merged []Dated) {
	type class struct {
		kind      string
		authority bool
	}
	latest, days := map[class]int{}, map[class]int{}
	for _, d := range slices.SortedStableFunc(slices.Values(list), func(a, b Dated) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Kind, b.Kind), slices.Compare(a.Names, b.Names))
	}) {
		c := class{d.Kind, d.Authority}
		if days[c] == 0 || days[c] < maxDays && day(merged[latest[c]].At) != day(d.At) {
			latest[c] = len(merged)
			days[c]++
			merged = append(merged, Dated{Kind: d.Kind, At: d.At, Authority: d.Authority})
		}
		into := &merged[latest[c]]
		into.Count += d.Count
		for _, name := range d.Names {
			if len(into.Names) < maxNames && isCode(name) {
				into.Names = append(into.Names, name)
			}
		}
	}
	return merged
}

func day(t time.Time) string { return t.In(exchange.Zone()).Format(time.DateOnly) }
