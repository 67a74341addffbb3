package audit

import (
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Kind is what is wrong with a disclosure. The words are an interface.
type Kind string

// The kinds of finding. Of closed, later and unproven nobody need be guilty.
const (
	Withheld Kind = "withheld" // the department holds the detail of its access and has not disclosed it
	False    Kind = "false"    // what it disclosed is not what the entry commits to
	Tag      Kind = "tag"      // the entry's tag is another person's, or the person has two in one month
	Forged   Kind = "forged"   // it says that somebody has asked who has not, or not that, or once where it says twice
	Closed   Kind = "closed"   // what it disclosed does not open with the key at hand
	Later    Kind = "later"    // it says that the detail was erased by an entry that no file has
	Unproven Kind = "unproven" // only it says that somebody has asked: a certificate is missing, or the trust file does not know it
)

// A Finding is about one department. Entries are named by their ledger index.
type Finding struct {
	Kind  Kind          `json:"kind"`
	Dept  exchange.Dept `json:"department"`
	Entry uint64        `json:"entry"`
	// Other is the entry with which a tag does not agree, whose request is used again, or
	// that is said to have erased the detail.
	Other uint64 `json:"other,omitempty"`
}

// An Erasure is an access of which nobody can say any more what it was about.
type Erasure struct {
	Access    uint64        `json:"access"`
	Holder    exchange.Dept `json:"holder"`
	Requester exchange.Dept `json:"requester"`
	Order     uint64        `json:"order"` // the entry by which it was erased
	By        exchange.Dept `json:"by"`    // who has ordered it
	Time      time.Time     `json:"time"`
	Reason    string        `json:"reason"`
}

// Report says how complete an audit is.
type Report struct {
	Period Period          `json:"period"`
	From   []exchange.Dept `json:"from"` // who has disclosed
	// Silent are departments that hold details of these entries and have disclosed nothing.
	Silent []exchange.Dept `json:"silent"`
	// Short are those whose files do not show the whole period.
	Short    []exchange.Dept `json:"short"`
	Accesses int             `json:"accesses"`
	Opened   int             `json:"opened"` // of them, with their detail
	Erased   []Erasure       `json:"erased"` // of them, whose detail was erased, as the ledger says
	Findings []Finding       `json:"findings"`
	// Unindexed are the delivered tables that may name the subject although the search does not find them.
	Unindexed []uint64 `json:"unindexed,omitempty"`
}

// Complete reports whether a search leaves nothing out, and nobody has been caught. What was
// erased may have been about anybody.
func (r Report) Complete() bool {
	return len(r.From) > 0 && r.Opened == r.Accesses &&
		len(r.Silent)+len(r.Short)+len(r.Findings)+len(r.Unindexed) == 0
}

// Report judges what was disclosed so far of a period. Without an end nobody has shown it all.
func (a *Audit) Report(p Period) Report {
	r := Report{Period: p, From: slices.Sorted(maps.Keys(a.covered)), Silent: []exchange.Dept{}, Short: []exchange.Dept{}, Erased: []Erasure{}, Findings: []Finding{}}
	for _, dept := range r.From {
		if !slices.ContainsFunc(a.covered[dept], p.within) {
			r.Short = append(r.Short, dept)
		}
	}
	tags, requests := newTags(), map[asking]*access{}
	for _, at := range slices.Sorted(maps.Keys(a.accesses)) {
		x := a.accesses[at]
		before := requests[asking{x.Holder, x.Request}]
		if x.RequesterTag != (ledger.Tag{}) { // otherwise it says of nobody what they asked
			requests[asking{x.Holder, x.Request}] = x
		}
		if !p.has(x.row.Time) {
			continue
		}
		r.Accesses++
		r.Findings = append(r.Findings, a.evaluate(at, x)...)
		// A holder that decides anew names the entry before.
		if before != nil && x.RequesterTag != (ledger.Tag{}) && x.Corrects != before.id {
			r.Findings = append(r.Findings, Finding{Kind: Forged, Dept: x.Holder, Entry: at, Other: before.row.Index})
		}
		gone, isGone := a.erased[erased{x.Holder, x.id}]
		if !isGone && len(a.covered[x.Holder]) == 0 && !slices.Contains(r.Silent, x.Holder) {
			r.Silent = append(r.Silent, x.Holder)
		}
		switch {
		case x.detail != nil:
			r.Opened++
			if x.proof == proven && x.detail.Deferred == 0 { // a deferred access has one-off tags
				r.Findings = append(r.Findings, tags.compare(at, x)...)
			}
		case isGone:
			gone.Access, gone.Holder, gone.Requester = at, x.Holder, x.Requester
			r.Erased = append(r.Erased, gone)
		}
	}
	slices.Sort(r.Silent)
	return r
}

// asking is a request and whom it was sent to.
type asking struct {
	holder  exchange.Dept
	request gm.Digest
}

// evaluate compares what was disclosed of an access with what there has to be.
func (a *Audit) evaluate(at uint64, x *access) (found []Finding) {
	add := func(k Kind, dept exchange.Dept, other uint64) {
		found = append(found, Finding{Kind: k, Dept: dept, Entry: at, Other: other})
	}
	for _, dept := range slices.Sorted(maps.Keys(x.from)) {
		switch {
		case x.from[dept] == another:
			add(False, dept, 0)
		case x.from[dept] == closed && x.detail == nil:
			add(Closed, dept, 0)
		}
	}
	if _, gone := a.erased[erased{x.Holder, x.id}]; !gone && x.from[x.Holder] == 0 && a.has(x.Holder, at) {
		if x.later > at && !a.seen(x.later) {
			add(Later, x.Holder, x.later)
		} else {
			add(Withheld, x.Holder, 0)
		}
	}
	switch {
	case x.detail != nil && x.proof == forged:
		add(Forged, x.Holder, 0)
	case x.detail != nil && x.proof == unproven:
		add(Unproven, x.Holder, 0)
	}
	return found
}

// tags remembers which tag stands for whom, by department, month and kind of answer, and the requester's by holder.
type tags struct {
	subject map[tagged]seen[exchange.Subject]
	tag     map[person]seen[ledger.Tag]
}

type tagged struct {
	dept  exchange.Dept
	epoch string
	tag   ledger.Tag
}

type person struct {
	dept    exchange.Dept
	epoch   string
	subject exchange.Subject
}

// seen is what the first entry has, with which later ones have to agree.
type seen[T any] struct {
	at   uint64
	what T
}

func newTags() tags {
	return tags{map[tagged]seen[exchange.Subject]{}, map[person]seen[ledger.Tag]{}}
}

// compare compares both tags of an access with those before. Tags of denials are others than
// those of answers, but for the requester's.
func (t tags) compare(at uint64, x *access) (found []Finding) {
	epoch := x.Epoch
	if x.Outcome == exchange.Refused {
		epoch += " denied"
	}
	for _, one := range []tagged{{x.Holder, epoch, x.HolderTag}, {x.Requester, x.Epoch + " asked of " + string(x.Holder), x.RequesterTag}} {
		if one.tag == (ledger.Tag{}) {
			continue // nobody could read whom the request was about
		}
		who := person{one.dept, one.epoch, x.detail.Subject}
		who.subject.BirthDate = "" // it is no part of a tag
		other, known := t.subject[one]
		if !known {
			t.subject[one] = seen[exchange.Subject]{at, x.detail.Subject}
		}
		had, before := t.tag[who]
		if !before {
			t.tag[who] = seen[ledger.Tag]{at, one.tag}
		}
		switch {
		case known && !other.what.Same(x.detail.Subject):
			found = append(found, Finding{Kind: Tag, Dept: one.dept, Entry: at, Other: other.at})
		case before && had.what != one.tag:
			found = append(found, Finding{Kind: Tag, Dept: one.dept, Entry: at, Other: had.at})
		}
	}
	return found
}
