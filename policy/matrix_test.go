package policy_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
)

// situation is what is out of the ordinary about a request, in words. In an ordinary one a case
// handler asks, in an open case and with the person's consent, for fields that everybody permits.
type situation map[string]bool

// deviation is one such thing, and how it shows in the facts.
type deviation struct {
	words string
	put   func(*policy.Facts)
}

// matrix lists every situation with up to two deviations, and many with more.
func matrix() [][]deviation {
	all := aspects()
	cases := [][]deviation{nil}
	for i, one := range all {
		for _, d := range one {
			cases = append(cases, []deviation{d})
			for _, other := range all[i+1:] {
				for _, e := range other {
					cases = append(cases, []deviation{d, e})
				}
			}
		}
	}
	r := rand.New(rand.NewPCG(1, 809))
	for range 10_000 {
		var some []deviation
		for _, one := range all {
			if r.IntN(6) == 0 {
				some = append(some, one[r.IntN(len(one))])
			}
		}
		cases = append(cases, some)
	}
	return cases
}

// judge decides a case, and says how that differs from the specification; "" is not at all.
func judge(c []deviation) (allowed bool, wrong string) {
	s, f := situation{}, ordinary()
	for _, d := range c {
		s[d.words] = true
		d.put(&f)
	}
	want, d := s.denied(), policy.Decide(f)
	if got := policy.Codes(d.Reasons); d.Allow != (len(want) == 0) || !slices.Equal(got, want) || d.Rule != s.closest() {
		wrong = fmt.Sprintf("%s\n\tdecided: %v by rule %q\n\tby the specification: %v by %q", strings.Join(slices.Sorted(maps.Keys(s)), "; "), got, d.Rule, want, s.closest())
	}
	return d.Allow, wrong
}

// TestMatrix holds Decide to what the specification says (oracle_test.go).
func TestMatrix(t *testing.T) {
	t.Parallel()
	cases, allowed, differ := matrix(), 0, 0
	for _, c := range cases {
		allow, wrong := judge(c)
		if allow {
			allowed++
		}
		if wrong != "" {
			t.Error(wrong)
			if differ++; differ == 10 {
				t.FailNow()
			}
		}
	}
	t.Logf("%d cases, %d allowed", len(cases), allowed)
	if len(cases) < 5000 || allowed < 500 {
		t.Error("that is too few")
	}
}

// ordinary returns fine facts with the limits that the deviations speak of. Nothing in them is
// shared, so that each can be changed alone.
func ordinary() policy.Facts {
	f := fine()
	f.Views = slices.Clone(f.Views)
	r := &f.Rules[0]
	r.Fields = map[exchange.Field][]exchange.View{"marital_status": {value("marital_status")}, "spouse_name": {value("spouse_name")}}
	r.Basis, r.Statute = []exchange.BasisKind{exchange.BasisConsent, exchange.BasisStatutoryDuty, exchange.BasisEmergency, exchange.BasisDeceased}, []string{"act Art. 7"}
	r.Limits = policy.Limits{PerCase: 3, PerOfficerDay: 2, Probes: 3}
	f.OfficerReads, f.UnitReads, f.EmergencyRight, f.Windowed = policy.Count{Known: true, N: 1}, policy.Count{Known: true, N: 1}, true, true
	f.CaseReads.N = 2
	r.Params = map[string]policy.ParamLimit{"months": {MaxMonths: 24, MaxYearsBack: 3}}
	f.Authority.Params = map[exchange.Item]exchange.Params{f.Item: {"months": "2000-01/2025-12"}}
	f.Authority.Witnessed, f.Authority.Statutes, f.Authority.Assurance = true, []string{"act Art. 7"}, policy.C2
	f.Baseline.Bases = []exchange.BasisKind{exchange.BasisConsent, exchange.BasisStatutoryDuty, exchange.BasisEmergency, exchange.BasisLegalClaim, exchange.BasisDeceased}
	return f
}

// first is the view that deviations are about.
func first(f *policy.Facts) exchange.View {
	if len(f.Views) == 0 {
		return value("marital_status")
	}
	return f.Views[0]
}

// unlike returns a view of the same field that does not stand in for v.
func unlike(v exchange.View) exchange.View {
	if v.Mode == exchange.Exists {
		return exchange.View{Field: v.Field, Mode: exchange.Mask}
	}
	return exchange.View{Field: v.Field, Mode: exchange.Exists}
}

// aspects lists what can be out of the ordinary; of each aspect one thing at a time. What looks at
// others' doing comes behind them.
func aspects() [][]deviation {
	return slices.Concat(askingAspects(), recordAspects(), layerAspects())
}

func askingAspects() [][]deviation {
	asks := func(m exchange.Mode, predicate string) func(*policy.Facts) {
		return func(f *policy.Facts) { f.Views[0].Mode, f.Views[0].Predicate = m, predicate }
	}
	months := func(period string) func(*policy.Facts) {
		return func(f *policy.Facts) { f.Params = exchange.Params{"months": period} }
	}
	guesses := func(known bool, n uint32) func(*policy.Facts) {
		return func(f *policy.Facts) { f.Probes = policy.Count{Known: known, N: n} }
	}
	return [][]deviation{
		{{"asks for a mask", asks(exchange.Mask, "")}, {"asks to compare", asks(exchange.Compare, "")}, {"asks a predicate", asks(exchange.Predicate, "x>=1")},
			{"asks whether there is one", asks(exchange.Exists, "")}, {"asks nothing", func(f *policy.Facts) { f.Views = nil }},
			{"asks the same twice", func(f *policy.Facts) { f.Views = append(f.Views, f.Views[0]) }}},
		{{"the third guess", guesses(true, 3)}, {"the fourth guess", guesses(true, 4)}, {"the twelfth guess", guesses(true, 12)},
			{"the thirteenth guess", guesses(true, 13)}, {"guesses that nobody has counted", guesses(false, 0)}},
		{{"asks for 24 months", months("2024-01/2025-12")}, {"asks for 25 months", months("2023-12/2025-12")},
			{"asks for months long ago", months("2000-01/2000-02")}, {"asks for months outside the record",
				months("2025-12/2026-01")}},
		{{"states a name", func(f *policy.Facts) { f.Named = true }}},
		{{"a watch", func(f *policy.Facts) { f.Watch, f.Rules[0].Watch, f.Authority.Periodic = true, true, true }},
			{"a watch that no rule allows", func(f *policy.Facts) { f.Watch, f.Authority.Periodic = true, true }},
			{"a watch on a record for one fetch", func(f *policy.Facts) { f.Watch, f.Rules[0].Watch = true, true }}},
		{{"for another purpose", func(f *policy.Facts) { f.Purpose = "other" }}, {"for an unlisted purpose", func(f *policy.Facts) { f.Purpose = "marketing" }}},
		{{"in another matter", func(f *policy.Facts) { f.Matter = "000000001" }}, {"in an unlisted matter", func(f *policy.Facts) { f.Matter = "000000002" }}},
		{{"a reviewer asks", func(f *policy.Facts) { f.Role = "reviewer" }}, {"somebody in an unlisted role asks", func(f *policy.Facts) { f.Role = "friend" }},
			{"somebody off the roster asks", func(f *policy.Facts) { f.Role = "" }},
			{"nobody has signed the roster", func(f *policy.Facts) { f.Role, f.Rostered = "", false }}},
		{{"the second read today", func(f *policy.Facts) { f.OfficerReads.N = 0 }}, {"the third read today", func(f *policy.Facts) { f.OfficerReads.N = 2 }},
			{"reads that nobody has counted", func(f *policy.Facts) { f.OfficerReads = policy.Count{} }}},
		{{"the fourth read in the case", func(f *policy.Facts) { f.CaseReads.N = 3 }}, {"reads of the case that nobody has counted", func(f *policy.Facts) { f.CaseReads = policy.Count{} }}},
		{{"the town asks", func(f *policy.Facts) { f.Unit = "town" }}, {"the village asks", func(f *policy.Facts) { f.Unit = "village" }}},
		{{"the unit's third read today", func(f *policy.Facts) { f.UnitReads.N = 2 }}, {"reads of the unit that nobody has counted", func(f *policy.Facts) { f.UnitReads = policy.Count{} }}},
		{{"signed", func(f *policy.Facts) { f.Signing = policy.Signed }}, {"signed falsely", func(f *policy.Facts) { f.Signing = policy.Misigned }}},
		{{"the case is closed", func(f *policy.Facts) { f.CaseOpen = false }}},
		{{"the holder is no member", func(f *policy.Facts) { f.HolderActive = false }}, {"the requester is no member", func(f *policy.Facts) { f.RequesterActive = false }}},
		{{"asks for a medical value", func(f *policy.Facts) { f.Windowed = false }}},
		{{"revocations are not known", func(f *policy.Facts) { f.MaterialsCurrent = false }}},
		{{"the time is not known", func(f *policy.Facts) { f.At = time.Time{} }}},
	}
}

func recordAspects() [][]deviation {
	type facts = *policy.Facts
	state := func(s policy.AuthorityState) func(facts) { return func(f facts) { f.Authority.State = s } }
	basis := func(b exchange.BasisKind, statute string) func(facts) {
		return func(f facts) { f.Authority.Basis, f.Authority.Statutes = b, []string{statute} }
	}
	// A record is by default given at the subject's age, by whom the law wants.
	aged := func(given, now policy.Age) func(facts) {
		return func(f facts) {
			f.Age, f.Authority.Given = now, given
			f.Authority.Guardian = given == policy.Child || given == policy.Youth && f.Rules[0].GuardianOfYouth
			f.Supervised, f.Supervisor = now != policy.Adult, ""
			if f.Supervised {
				f.Supervisor = policy.Supervisor
			}
		}
	}
	return [][]deviation{
		{{"the rule wants guardians up to 18", func(f facts) { f.Rules[0].GuardianOfYouth = true }}},
		{{"about a child", aged(policy.Child, policy.Child)}, {"about a youth", aged(policy.Youth, policy.Youth)},
			{"about a youth, given as a child", aged(policy.Child, policy.Youth)}, {"about an adult, given as a youth", aged(policy.Youth, policy.Adult)}},
		{{"nobody approves", func(f facts) { f.Supervised, f.Supervisor = false, "" }}, {"a supervisor approves", func(f facts) { f.Supervised, f.Supervisor = true, policy.Supervisor }},
			{"a colleague approves", func(f facts) { f.Supervised, f.Supervisor = true, "reviewer" }}, {"somebody off the roster approves", func(f facts) { f.Supervised, f.Supervisor = true, "" }}},
		{{"the wrong one of child and guardian consents", func(f facts) { f.Authority.Guardian = !f.Authority.Guardian }}},
		{{"on a duty", basis(exchange.BasisStatutoryDuty, "act Art. 7")}, {"on a duty by another law", basis(exchange.BasisStatutoryDuty, "act Art. 8")},
			{"in an emergency", basis(exchange.BasisEmergency, "")}, {"on a legal claim", basis(exchange.BasisLegalClaim, "")}, {"on the person's own request", basis(exchange.BasisSubjectRequest, "")},
			{"for a relative of who has died", basis(exchange.BasisDeceased, "")}},
		{{"emergencies are suspended", func(f facts) { f.EmergencyRight = false }}},
		{{"no two officers declare it", func(f facts) { f.Authority.Witnessed = false }}},
		{{"consented at a window", func(f facts) { f.Authority.Assurance, f.Authority.AtWindow = policy.C3, true }},
			{"signed with the person's own key", func(f facts) { f.Authority.Assurance, f.Authority.OwnKey = policy.C1, true }},
			{"signed with a key that is not theirs", func(f facts) { f.Authority.Assurance = policy.C1 }}},
		{{"the person has confirmed it", func(f facts) { f.Authority.Confirmed = true }}},
		{{"the record waits for the person's word", state(policy.StatePending)}, {"the record was denied", state(policy.StateInvalid)}, {"the record is withdrawn", state(policy.StateWithdrawn)},
			{"the record has expired", state(policy.StateExpired)}, {"the record is exhausted", state(policy.StateExhausted)}},
		{{"the record is over", func(f facts) { f.Authority.NotAfter = time.Time{} }}, {"the record begins tomorrow", func(f facts) { f.Authority.NotBefore = at.AddDate(0, 0, 1) }}},
		{{"no read is left", func(f facts) { f.Authority.ReadsLeft = 0 }}},
		{{"a record for four reads", func(f facts) { f.Authority.MaxReads = 4 }}, {"a record without a bound", func(f facts) { f.Authority.MaxReads = 0 }}},
		{{"a record about somebody else", func(f facts) { f.Authority.SubjectMatches = false }}, {"a record for another case", func(f facts) { f.Authority.CaseMatches = false }},
			{"a record for another department", func(f facts) { f.Authority.Grantee = "shuiwu" }}, {"a record about another's data", func(f facts) { f.Authority.Provider = "shuiwu" }}},
		{{"the record has the very mode", func(f facts) { f.Authority.Views[0].View = first(f) }}, {"the record has another mode", func(f facts) { f.Authority.Views[0].View = unlike(first(f)) }},
			{"the record has another item", func(f facts) { f.Authority.Views[0].Item = "civil/other" }}},
		{{"there is no record", func(f facts) { f.Authority.Present = false }}},
	}
}

func layerAspects() [][]deviation {
	type facts = *policy.Facts
	// split makes two entries of the grant's one, neither of which opens what is asked for.
	split := func(apart func(one, two *policy.GrantItem)) func(facts) {
		return func(f facts) {
			one, two := f.Grant.Items[0], f.Grant.Items[0]
			apart(&one, &two)
			f.Grant.Items = []policy.GrantItem{one, two}
		}
	}
	return append(ruleAspects(),
		[]deviation{{"the grant has the very mode", func(f facts) { f.Grant.Items[0].Views[0] = first(f) }}, {"the grant has another mode", func(f facts) { f.Grant.Items[0].Views[0] = unlike(first(f)) }}},
		[]deviation{{"no grant", func(f facts) { f.Grant.Present = false }}, {"the grant is withdrawn", func(f facts) { f.Grant.Active = false }},
			{"the grant is over", func(f facts) { f.Grant.NotAfter = time.Time{} }}, {"the grant begins tomorrow", func(f facts) { f.Grant.NotBefore = at.AddDate(0, 0, 1) }},
			{"a grant of another item", func(f facts) { f.Grant.Items[0].Item = "civil/other" }},
			{"the grant has the purpose for another item", split(func(one, two *policy.GrantItem) { one.Purposes, two.Item = []exchange.Purpose{"taxes"}, "civil/other" })},
			{"the grant has the view for another purpose", split(func(one, two *policy.GrantItem) { one.Views, two.Purposes = nil, []exchange.Purpose{"taxes"} })}},
		prohibitions(), restrictions(), ceilings())
}

func ruleAspects() [][]deviation {
	type facts = *policy.Facts
	shows := func(views func(exchange.View) []exchange.View) func(facts) {
		return func(f facts) { f.Rules[0].Fields["marital_status"] = views(first(f)) }
	}
	// beside puts a rule that permits everything there is, but to somebody else.
	beside := func(change func(*policy.Rule)) func(facts) {
		return func(f facts) {
			r := policy.Rule{ID: "r0", Item: f.Item, Provider: f.Holder, Purposes: []exchange.Purpose{f.Purpose}, Basis: exchange.Bases(), Statute: f.Authority.Statutes,
				To:     []policy.Recipient{{Dept: f.Requester, Matters: []exchange.Matter{f.Matter}, Roles: []exchange.Role{f.Role}}},
				Fields: map[exchange.Field][]exchange.View{"marital_status": {value("marital_status")}, "spouse_name": {value("spouse_name")}}, NotAfter: at.AddDate(1, 0, 0)}
			change(&r)
			f.Rules = slices.Insert(f.Rules, 0, r)
		}
	}
	// lesser puts a copy beside the rule that has ended and is for nothing.
	lesser := func(id string, place int) func(facts) {
		return func(f facts) {
			for _, r := range f.Rules {
				r.ID, r.Purposes, r.NotAfter = id, nil, time.Time{}
				f.Rules = slices.Insert(f.Rules, place, r)
			}
		}
	}
	return [][]deviation{
		{{"the rule shows the very mode", shows(func(v exchange.View) []exchange.View { return []exchange.View{v} })},
			{"the rule shows another mode", shows(func(v exchange.View) []exchange.View { return []exchange.View{unlike(v)} })},
			{"the rule shows it in no mode", shows(func(exchange.View) []exchange.View { return nil })}},
		{{"the rule has no limits", func(f facts) { f.Rules[0].Limits = policy.Limits{} }}, {"the rule is for batches", func(f facts) { f.Rules[0].Limits.Batch = 2 }}},
		{{"the rule wants signatures", func(f facts) { f.Rules[0].To[0].Signed = true }}},
		{{"the rule takes no consents of windows", func(f facts) { f.Rules[0].Assurance = []policy.Assurance{policy.C2, policy.C4} }}},
		{{"the rule wants consents confirmed", func(f facts) { f.Rules[0].Confirm = true }}},
		{{"the rule is over", func(f facts) { f.Rules[0].NotAfter = time.Time{} }}, {"the rule begins tomorrow", func(f facts) { f.Rules[0].NotBefore = at.AddDate(0, 0, 1) }}},
		{{"no rule", func(f facts) { f.Rules = nil }}, {"the rule is for another department", func(f facts) { f.Rules[0].To[0].Dept = "shuiwu" }},
			{"the rule is of another item", func(f facts) { f.Rules[0].Item = "civil/other" }}, {"the rule is another holder's", func(f facts) { f.Rules[0].Provider = "shuiwu" }}},
		{{"beside a rule for another department", beside(func(r *policy.Rule) { r.To[0].Dept = "shuiwu" })},
			{"beside a rule of another item", beside(func(r *policy.Rule) { r.Item = "civil/other" })},
			{"beside another holder's rule", beside(func(r *policy.Rule) { r.Provider = "shuiwu" })},
			{"beside a lesser rule before it", lesser("r2", 0)}, {"beside a lesser rule behind it", lesser("r2", 1)}, {"beside a lesser rule of a lower number", lesser("r0", 1)}},
	}
}

// prohibitions are the authority's, each narrowed by one thing. All but the first reach something else.
func prohibitions() []deviation {
	forbids := func(narrow func(*policy.Prohibition)) func(*policy.Facts) {
		return func(f *policy.Facts) {
			p := policy.Prohibition{ID: "p", Class: "civil", Item: "civil/marriage-record", To: []exchange.Dept{"zhujian"},
				Purposes: []exchange.Purpose{"housing-eligibility", "other", "marketing"}, Fields: []exchange.Field{"marital_status"}, Above: exchange.Mask, Article: "Art. 1"}
			narrow(&p)
			f.Baseline.Forbid = []policy.Prohibition{p}
		}
	}
	return []deviation{
		{"the authority forbids the value", forbids(func(*policy.Prohibition) {})},
		{"the authority forbids all values", func(f *policy.Facts) {
			f.Baseline.Forbid = []policy.Prohibition{{ID: "p", Above: exchange.Mask, Article: "Art. 1"}}
		}},
		{"the authority forbids it of another class", forbids(func(p *policy.Prohibition) { p.Class, p.Item = "health", "" })},
		{"the authority forbids it of another item", forbids(func(p *policy.Prohibition) { p.Item = "civil/other" })},
		{"the authority forbids it to another", forbids(func(p *policy.Prohibition) { p.To[0] = "shuiwu" })},
		{"the authority forbids it for a census", forbids(func(p *policy.Prohibition) { p.Purposes = []exchange.Purpose{"census"} })},
		{"the authority forbids another field", forbids(func(p *policy.Prohibition) { p.Fields[0] = "photo" })},
		{"the authority lists no supervisors", func(f *policy.Facts) { f.Baseline.Roles = f.Baseline.Roles[:2] }},
		{"the authority's baseline is not known", func(f *policy.Facts) { f.Baseline = nil }},
	}
}

// restrictions are the requester's own.
func restrictions() []deviation {
	limits := func(l policy.Restriction) func(*policy.Facts) {
		return func(f *policy.Facts) { f.Restrictions.Limit = []policy.Restriction{l} }
	}
	return []deviation{
		{"only reviewers may ask", limits(policy.Restriction{Roles: []exchange.Role{"reviewer"}})},
		{"only another purpose may be asked for", limits(policy.Restriction{Purposes: []exchange.Purpose{"other"}})},
		{"the field may not be asked for", limits(policy.Restriction{Item: "civil/marriage-record", Never: []exchange.Field{"marital_status"}})},
		{"nobody may ask so late", limits(policy.Restriction{Hours: &policy.Hours{From: 8 * 60, To: 17 * 60, Offset: 480}})},
		{"nobody may ask so early", limits(policy.Restriction{Hours: &policy.Hours{From: 17*60 + 1, To: 24 * 60, Offset: 480}})},
		{"asked within hours", limits(policy.Restriction{Hours: &policy.Hours{From: 8 * 60, To: 17*60 + 1, Offset: 480}})},
		{"of the units only the town may ask", limits(policy.Restriction{Units: []exchange.Unit{"town"}})},
		{"the town may only ask for another purpose", limits(policy.Restriction{Unit: "town", Purposes: []exchange.Purpose{"other"}})},
		{"two reads a day for each unit", limits(policy.Restriction{PerDay: 2})},
		{"who asks has to sign", limits(policy.Restriction{Signed: true})},
		{"nobody may ask for another item", limits(policy.Restriction{Item: "civil/other", Roles: []exchange.Role{"nobody"}})},
		{"the own restrictions are not known", func(f *policy.Facts) { f.Restrictions = nil }},
		{"the restrictions are another's", func(f *policy.Facts) { f.Restrictions.Dept = "shuiwu" }},
	}
}

// ceilings are what the holder's catalogue leaves of the item by now.
func ceilings() []deviation {
	offers := func(narrow func(*exchange.CatalogueItem)) func(*policy.Facts) {
		return func(f *policy.Facts) {
			all := []exchange.Mode{exchange.Value}
			c := exchange.CatalogueItem{Item: f.Item, Holder: f.Holder, Sharing: exchange.Conditional, About: []exchange.SubjectKind{exchange.Person}, Methods: []string{"interface"},
				Fields:     []exchange.CatalogueField{{Name: "marital_status", Modes: all}, {Name: "spouse_name", Modes: all}},
				Conditions: &exchange.Conditions{Purposes: []exchange.Purpose{"housing-eligibility", "other", "marketing"}}}
			narrow(&c)
			f.ItemKnown = catalogue.Offers(c, exchange.Person, f.Purpose, f.Views)
		}
	}
	return []deviation{
		{"the catalogue offers it", offers(func(*exchange.CatalogueItem) {})},
		{"the catalogue offers the field only masked", offers(func(c *exchange.CatalogueItem) { c.Fields[0].Modes = []exchange.Mode{exchange.Mask} })},
		{"the catalogue offers it for a census", offers(func(c *exchange.CatalogueItem) { c.Conditions.Purposes = []exchange.Purpose{"census"} })},
		{"the catalogue offers it about organisations", offers(func(c *exchange.CatalogueItem) { c.About[0] = exchange.Organisation })},
		{"the catalogue does not share it", offers(func(c *exchange.CatalogueItem) { c.Sharing = exchange.NotShared })},
		{"the catalogue offers it in files", offers(func(c *exchange.CatalogueItem) { c.Methods[0] = "file" })},
		{"the catalogue does not have it", func(f *policy.Facts) { f.ItemKnown = false }},
	}
}

// TestWellFormed: a request has the form that package exchange demands, or is none.
func TestWellFormed(t *testing.T) {
	t.Parallel()
	if f := fine(); !f.WellFormed() {
		t.Error("fine facts are malformed")
	}
	for _, name := range taken() {
		t.Errorf("%s: well formed", name)
	}
}

// taken returns which malformed requests pass for well formed.
func taken() (wrong []string) {
	for name, spoil := range map[string]func(*policy.Facts){
		"no holder":      func(f *policy.Facts) { f.Holder = "" },
		"no requester":   func(f *policy.Facts) { f.Requester = "" },
		"asks itself":    func(f *policy.Facts) { f.Requester = f.Holder },
		"no item":        func(f *policy.Facts) { f.Item = "" },
		"no purpose":     func(f *policy.Facts) { f.Purpose = "" },
		"no matter":      func(f *policy.Facts) { f.Matter = "" },
		"no view":        func(f *policy.Facts) { f.Views = nil },
		"a view twice":   func(f *policy.Facts) { f.Views[1] = f.Views[0] },
		"a view of none": func(f *policy.Facts) { f.Views[0].Mode = exchange.Never },
		"too many views": func(f *policy.Facts) {
			for i := range exchange.MaxViews {
				f.Views = append(f.Views, value(exchange.Field("f"+strconv.Itoa(i))))
			}
		},
	} {
		f := fine()
		if spoil(&f); f.WellFormed() {
			wrong = append(wrong, name)
		}
	}
	return wrong
}
