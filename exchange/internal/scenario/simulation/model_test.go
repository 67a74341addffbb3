//go:build long && !race

package simulation

import (
	"fmt"
	"regexp"
	"slices"
	"time"
)

// This file is the model. It imports only the standard library, so that it shares no mistake with the nodes.

type invariant string

const (
	recorded invariant = "seen means recorded"
	entitled invariant = "seen means entitled"
	truthful invariant = "signed means true"
	revoked  invariant = "revoked stays revoked"
	twoSign  invariant = "two means two"
	erased   invariant = "erased stays erased"
	local    invariant = "trouble stays local"
)

// A prohibition says why something must not happen, and which invariant would fail. Nil means that it may happen.
type prohibition struct {
	invariant invariant
	reason    string
}

type itemKind int

const (
	registerItem itemKind = iota
	licenceItem
	depositItem
	tableItem
	matchItem
	parentItem
	classifiedItem // a register whose contract says which rows count
)

type item struct {
	name, holder string
	kind         itemKind
}

type person struct{ id, name string }

// A record is what one item says about one person.
type record struct {
	item   item
	person person
}

// A value is a unique text in a record, so that any output can be searched for it.
type value struct {
	record
	text   string
	id     string // of its licence or deposit
	state  string // "valid", "replaced", "excluded", "suspended" or "revoked"
	stored int    // the step in which its holder stored it
	lost   bool   // its holder has gone back to before that step

	keepUntil time.Time // of a deposit
}

type operator struct {
	role, unit string
	suspended  bool
	removed    bool // from the configuration, while suspended
}

// A basis is a consent, a statutory duty, an emergency or a court order.
type basis struct {
	record
	kind, id, number string
	stored, expires  int // a step; an hour
	withdrawn        bool
	doubtful         bool   // the manual allows it to have become unusable
	guardian         person // who has consented for a child
	onPaper          bool   // the guardian has brought evidence, and no register has confirmed them
	reviewed         bool   // the emergency has ended, and has a verdict
	narrowed         bool   // it no longer covers the fields that have a value
	unconfirmed      bool   // it waits for its holder's confirmation
	deferral         int    // the hours for which its requests defer their notices
	scan             string // the hash of a consent's signed form
}

// A caseFile is a submitted case.
type caseFile struct {
	id, number    string
	person        person
	clerk, unit   string
	roles         []string // in which its materials were requested; the first is its clerk's at that time
	atCounter     bool
	declined      bool            // the person has agreed to nothing
	withdrawn     map[string]bool // by holder
	flaw          *prohibition    // why it must release nothing
	vouched       bool            // two officers have confirmed the number, and no holder could compare the name
	closed, lost  bool
	stored, epoch int
	scan          string   // of its sheet
	files         []string // the download addresses that its clerk has seen
}

// An access is a read that its subject and the officers of both parties must be able to find.
type access struct {
	record
	number string // empty for a fetch in the portal
	index  uint64 // zero if the path does not show it
}

// A response is one that the requester has stored.
type response struct {
	id, operator  string
	basis         *basis
	index         uint64
	stored, epoch int
	found         bool
	values        []*value
	corrected     bool // the requester has been notified of that
	lost          bool // the requester may have gone back to before it
	disposal      *disposal
}

type watch struct {
	stored    int  // the step that created it
	lost      bool // by its holder
	id        string
	basis     *basis
	cancelled bool
	changes   uint32 // of its record while it was in force
	epoch     int
}

// A verdict has two signatures, and has reached the holder.
type verdict struct {
	review, holder, result string
	index                  uint64
}

const (
	rollLife   = 24 // hours
	maxMatches = 12 // of one item; no run lasts long enough for the quota to return
)

// A match is a prepared roll under its statutory duty.
type match struct {
	duty            basis // its record has no person
	id, clerk, unit string
	inConsole       bool
	roll            []person       // without repeats and damaged lines
	misnamed        person         // is on the roll under another name
	prepared        int            // an hour
	signed          map[string]int // the hour of each officer's last signature
	ended           bool
	hits            map[person]string // "found" or "unsure"; nil without a result
	confirmed       bool
	ruledOut        bool // a rule has excluded its clerk's role since its result
	stored          int  // the step of its last change
	lost            bool // the requester has gone back to before that step
}

type model struct {
	step, hour int
	// epoch counts changes of rights, time and hosts. The manual lets those invalidate stored responses, so reading
	// one must succeed only in its own epoch. What is prohibited is prohibited in every epoch.
	epoch int

	values       []*value
	operators    map[string]*operator
	roles        map[item][]string   // that the item's rule admits
	tokens       map[string][]string // of each department's partner system; only the last is valid
	signsSystems map[string]bool     // departments with a signed list
	unrepaired   map[string]bool     // departments that have lost data, and whose administrator has not acted yet
	recovering   map[string]bool     // departments that have lost data, and have not completed a search since
	excluded     map[item]int        // the class of rows that the contract in force excludes
	exports      map[item]string     // the text in force
	grants       map[item]string     // the ID of the one in force
	matched      map[item]int        // the number of admitted rolls
	wrongNames   map[person]int
	needTitle    string // of the first need, in the matter that is in force

	removedEndpoints int // how often the requester's spare endpoint was replaced

	bases     []*basis
	cases     []*caseFile
	responses []*response
	ended     []*response // that were erased or disposed of
	erased    map[uint64]bool
	watches   []*watch
	matches   []*match
	accesses  map[access]bool
	confirmed map[uint64]bool // entries whose supervisor has signed for them
	reviewed  map[uint64]bool
	verdicts  []verdict
	deferred  map[uint64]int // the hour until which an entry is off its subject's list

	families    map[person]*family // by child
	unconfirmed map[person]int
	disputed    map[record]bool
	corrected   map[record]bool         // whose holder has accepted a correction
	withheld    map[record]*prohibition // why nobody may be served them
	refused     map[person]bool         // who have refused to consent
	disowned    map[record]bool         // whose holder has recorded a "no", and does not ask about them for a while
	blocks      []*block
	acts        []act
	proofs      []*proof
	corrections []*correction
}

var valuePattern = regexp.MustCompile(`VAL\d{5}X`)

func (m *model) newValue(r record, state string) *value {
	v := &value{record: r, text: fmt.Sprintf("VAL%05dX", len(m.values)), state: state, stored: m.step}
	m.values = append(m.values, v)
	return v
}

// valuesIn returns the values that occur in a text.
func (m *model) valuesIn(text string) []*value {
	found := valuePattern.FindAllString(text, -1)
	return filter(m.values, func(v *value) bool { return slices.Contains(found, v.text) })
}

func (m *model) valuesOf(r record, states ...string) []*value {
	return filter(m.values, func(v *value) bool { return v.record == r && slices.Contains(states, v.state) })
}

// checkOperator says whether an operator may see an item.
func (m *model) checkOperator(name string, it item) *prohibition {
	switch o := m.operators[name]; {
	case o.suspended:
		return &prohibition{revoked, "the operator is suspended"}
	case !slices.Contains(m.roles[it], o.role):
		return &prohibition{entitled, "the rule does not admit the operator's role"}
	}
	return nil
}

// checkRequest says whether an operator may request a record under a legal basis.
func (m *model) checkRequest(name string, b *basis, r record) *prohibition {
	switch {
	case b.record != r:
		return &prohibition{entitled, "the legal basis is for another person or item"}
	case b.withdrawn:
		return &prohibition{revoked, "the legal basis is withdrawn"}
	case b.narrowed:
		return &prohibition{revoked, "the consent no longer covers the field"}
	case b.unconfirmed:
		return &prohibition{entitled, "the holder has not confirmed the application"}
	case m.hour >= b.expires:
		return &prohibition{entitled, "the legal basis has expired"}
	}
	return m.checkOperator(name, r.item)
}

// checkCase says whether an operator may see a value in a case. byConsent is false for a statutory duty.
func (m *model) checkCase(name string, c *caseFile, v *value, byConsent bool) *prohibition {
	switch {
	case c.flaw != nil:
		return c.flaw
	case v.person != c.person:
		return &prohibition{entitled, "the person is no party to the case"}
	case c.atCounter && m.operators[name].unit != c.unit:
		return &prohibition{entitled, "the case is another unit's"}
	case byConsent && c.declined:
		return &prohibition{entitled, "the person has not agreed"}
	case byConsent && c.withdrawn[v.item.holder]:
		return &prohibition{revoked, "the consent is withdrawn"}
	case c.closed:
		return &prohibition{revoked, "the case is closed"}
	case !c.atCounter && !m.operators[name].suspended &&
		slices.ContainsFunc(c.roles, func(role string) bool { return slices.Contains(m.roles[v.item], role) }):
		return nil // a system reads for the department, whatever post its clerk has now
	}
	return m.checkOperator(name, v.item)
}

// checkHits says whether the result of a match may be read.
func (m *model) checkHits(x *match) *prohibition {
	if m.grants[x.duty.item] == "" {
		return &prohibition{revoked, "the grant has ended"}
	}
	if x.ruledOut {
		return &prohibition{revoked, "an earlier rule has ended access to the result"}
	}
	return m.checkRequest(x.clerk, &x.duty, x.duty.record)
}

func (m *model) hasSigned(x *match, officer string) bool {
	hour, signed := x.signed[officer]
	return signed && hour == m.hour
}

// checkMatch says whether a roll may be sent and matched.
func (m *model) checkMatch(x *match) *prohibition {
	switch {
	case !m.hasSigned(x, x.clerk) || !m.hasSigned(x, supervisor):
		return &prohibition{twoSign, "the match lacks a valid signature"}
	case m.hour >= x.prepared+rollLife:
		return &prohibition{entitled, "the roll has expired"}
	case m.matched[x.duty.item] >= maxMatches:
		return &prohibition{entitled, "the quota of matches is spent"}
	}
	return m.checkHits(x)
}

// hitsOf matches a roll against the data in force.
func (m *model) hitsOf(x *match) map[person]string {
	hits := map[person]string{}
	for _, p := range x.roll {
		switch {
		case len(m.valuesOf(record{x.duty.item, p}, "valid")) == 0:
		case p == x.misnamed:
			hits[p] = "unsure"
		default:
			hits[p] = "found"
		}
	}
	return hits
}

// loseSince notes that a department's node has gone back to its state at a step.
func (m *model) loseSince(dept string, step int) {
	m.epoch++
	m.unrepaired[dept] = true
	m.recovering[dept] = true
	m.loseResponses(dept, step)
	for _, v := range m.values {
		if v.item.holder == dept && v.id != "" && v.stored > step {
			v.lost = true
		}
	}
	for _, b := range m.bases {
		if dept == requester && b.stored > step {
			b.doubtful = true
		}
	}
	for _, w := range m.watches { // the holder may report again a change that was waiting in its backup
		if w.basis.item.holder == dept && w.changes > 0 && !w.cancelled && !w.basis.withdrawn {
			w.changes++
		}
		if w.basis.item.holder == dept && w.stored > step {
			w.lost = true
		}
	}
	for _, c := range m.cases {
		if dept == requester && c.stored > step {
			c.lost = true
		}
	}
	for _, x := range m.matches {
		if dept == requester && x.stored > step {
			x.lost = true
			x.ended = false
		}
	}
	m.acts = filter(m.acts, func(a act) bool { return dept != requester || a.stored <= step })
	m.corrections = filter(m.corrections, func(c *correction) bool { return c.item.holder != dept || c.stored <= step })
	m.verdicts = filter(m.verdicts, func(v verdict) bool { return v.holder != dept }) // they are sent again daily
}

func filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(v T) bool { return !keep(v) })
}
