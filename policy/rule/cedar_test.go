package rule_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cedar-policy/cedar-go"
	"pgregory.net/rapid"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// The words of the random worlds: few, so that they meet.
// law is that of China, as it is shipped.
var law = profile.CN()

var (
	someDepts    = []exchange.Dept{"aa", "bb", "cc", ""}
	someItems    = []exchange.Item{"civil/xx", "civil/yy", "health/xx", "bad item"}
	someFields   = []exchange.Field{"f1", "f2", "f3", "Bad Field"}
	somePurposes = []exchange.Purpose{"p1", "p2", "p3", ""}
	someMatters  = []exchange.Matter{"000001", "000002", "x"}
	someUnits    = []exchange.Unit{"", "", "town", "town", "城关镇"}
	someRoles    = []exchange.Role{"r1", "r2", ""}
	someBases    = append(exchange.Bases(), "")
	someStates   = []policy.AuthorityState{policy.StateActive, policy.StateActive, policy.StateActive, policy.StateWithdrawn,
		policy.StateExpired, policy.StateExhausted, policy.StateInvalid, "", "ACTIVE"}
	someAges     = []policy.Age{policy.Adult, policy.Adult, policy.Adult, policy.Youth, policy.Child, 3}
	someHeads    = []exchange.Role{policy.Supervisor, policy.Supervisor, "r1", ""}
	someStatutes = [][]string{{"act 1"}, {"act 2", "act 1"}, {"act 3"}, nil}
	start        = time.Date(2026, 11, 23, 0, 0, 0, 0, time.UTC)
)

func pick[T any](t *rapid.T, from []T) T { return rapid.SampledFrom(from).Draw(t, "") }

// often is true about nine times in ten. rapid prefers small numbers and the
// ends of a range, so it picks from a list.
func often(t *rapid.T) bool {
	return pick(t, []bool{true, true, true, true, true, true, true, true, true, false})
}

func some[T comparable](t *rapid.T, from []T) []T {
	out := rapid.SliceOfNDistinct(rapid.SampledFrom(from), 0, len(from), rapid.ID[T]).Draw(t, "")
	return out
}

func drawTime(t *rapid.T) time.Time {
	if rapid.IntRange(0, 19).Draw(t, "") == 0 {
		return time.Time{}
	}
	return start.Add(time.Duration(rapid.IntRange(-3, 3).Draw(t, "")) * 12 * time.Hour).
		Add(time.Duration(rapid.IntRange(-1, 1).Draw(t, "")) * time.Millisecond)
}

func period(t *rapid.T) (from, to time.Time) {
	if often(t) {
		return start.Add(-100 * time.Hour), start.Add(100 * time.Hour)
	}
	return drawTime(t), drawTime(t)
}

func drawView(t *rapid.T) exchange.View {
	v := exchange.View{Field: pick(t, someFields[:3]), Mode: pick(t, []exchange.Mode{exchange.Value, exchange.Mask, exchange.Predicate, exchange.Exists, exchange.Compare})}
	if v.Mode == exchange.Predicate {
		v.Predicate = pick(t, []string{"f1>=1", "f1>=2"})
	}
	if rapid.IntRange(0, 29).Draw(t, "") == 0 {
		v = exchange.View{Field: pick(t, someFields), Mode: exchange.Mode(rapid.IntRange(0, 9).Draw(t, "")), Predicate: pick(t, []string{"", "x"})}
	}
	return v
}

func drawViews(t *rapid.T, most int) []exchange.View {
	return rapid.SliceOfN(rapid.Custom(drawView), 0, most).Draw(t, "")
}

// asked makes views into what a request mostly has: at least one, and none twice.
func asked(t *rapid.T, views []exchange.View) []exchange.View {
	if !often(t) {
		return views
	}
	if len(views) == 0 {
		return []exchange.View{{Field: "f1", Mode: exchange.Value}}
	}
	slices.SortFunc(views, func(a, b exchange.View) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return slices.Compact(views)
}

func drawRule(t *rapid.T, id string) policy.Rule {
	r := policy.Rule{ID: id, Item: pick(t, someItems[:2]), Provider: "aa",
		Purposes: some(t, somePurposes), Basis: some(t, someBases), Fields: map[exchange.Field][]exchange.View{}, Retain: "P1D"}
	if !often(t) {
		r.Provider = pick(t, someDepts)
	}
	r.NotBefore, r.NotAfter = period(t)
	if often(t) {
		r.To = []policy.Recipient{{Dept: "bb", Matters: someMatters[:2], Roles: someRoles[:2]}}
	}
	for range rapid.IntRange(0, 3).Draw(t, "") {
		r.To = append(r.To, policy.Recipient{Dept: pick(t, someDepts), Matters: some(t, someMatters), Roles: some(t, someRoles)})
	}
	if often(t) {
		r.Purposes, r.Basis = somePurposes[:2], exchange.Bases()
		r.Fields["f1"] = []exchange.View{{Field: "f1", Mode: exchange.Value}}
	}
	for _, v := range drawViews(t, 8) {
		f := v.Field
		if rapid.IntRange(0, 29).Draw(t, "") == 0 {
			f = pick(t, someFields)
		}
		r.Fields[f] = append(r.Fields[f], v)
	}
	r.GuardianOfYouth, r.Statute = rapid.Bool().Draw(t, ""), pick(t, someStatutes)
	r.Confirm, r.Watch = pick(t, []bool{false, true}), pick(t, []bool{false, true})
	r.Params = map[string]policy.ParamLimit{"months": {MaxMonths: 24, MaxYearsBack: 2}, "year": {MaxYearsBack: 2}}
	if rapid.Bool().Draw(t, "") {
		r.Assurance = []policy.Assurance{policy.C1, policy.C2, policy.C4}
	}
	limit := []uint32{0, 0, 1, 3}
	r.Limits = policy.Limits{PerCase: pick(t, limit), PerOfficerDay: pick(t, limit), Batch: pick(t, []uint32{0, 1, 1, 1, 1, 2}),
		Probes: pick(t, []uint32{0, 2, 14})}
	for i := range r.To {
		r.To[i].Signed = pick(t, []bool{false, false, true})
	}
	return r
}

func terms[T ~string](list []T) []policy.Term {
	var out []policy.Term
	for _, c := range list {
		out = append(out, policy.Term{Code: string(c)})
	}
	return out
}

func drawLayers(t *rapid.T) rule.Layers {
	var l rule.Layers
	for _, id := range []string{"two", "four", "one", "three"}[:rapid.IntRange(0, 4).Draw(t, "")] {
		l.Rules = append(l.Rules, drawRule(t, id))
	}
	if often(t) {
		b := &policy.Baseline{Law: law, Purposes: terms(somePurposes), Matters: terms(someMatters), Roles: terms(append(someRoles, policy.Supervisor)), Bases: someBases}
		if !often(t) {
			b.Purposes, b.Matters, b.Roles, b.Bases = terms(some(t, somePurposes)), terms(some(t, someMatters)), terms(some(t, someRoles)), some(t, someBases)
		}
		for range rapid.IntRange(0, 2).Draw(t, "") {
			b.Forbid = append(b.Forbid, policy.Prohibition{ID: "f", Class: pick(t, []string{"", "civil", "health"}),
				Item: pick(t, []exchange.Item{"", "civil/xx"}), To: some(t, someDepts), Purposes: some(t, somePurposes),
				Fields: some(t, someFields), Above: exchange.Mode(rapid.IntRange(0, 5).Draw(t, ""))})
		}
		l.Baseline = b
	}
	if often(t) {
		own := &policy.Restrictions{Dept: "bb"}
		for range rapid.IntRange(0, 2).Draw(t, "") {
			r := policy.Restriction{ID: "r", Item: pick(t, []exchange.Item{"", "civil/xx"}), Signed: pick(t, []bool{false, false, true})}
			if !often(t) {
				r.Roles, r.Purposes = some(t, someRoles), some(t, somePurposes)
			}
			r.Unit, r.Units = pick(t, []exchange.Unit{"", "", "", "town"}), pick(t, [][]exchange.Unit{nil, {"town"}, {"城关镇", "town"}})
			r.PerDay = pick(t, []uint32{0, 0, 2, 3})
			if !often(t) {
				r.Never = some(t, someFields)
			}
			if rapid.Bool().Draw(t, "") {
				r.Hours = &policy.Hours{From: rapid.IntRange(0, 700).Draw(t, ""), To: rapid.IntRange(700, 1440).Draw(t, ""), Offset: pick(t, []int{0, 480, -300})}
			}
			own.Limit = append(own.Limit, r)
		}
		l.Restrictions = own
	}
	return l
}

// drawFacts starts near facts that are all fine and spoils some of them.
func drawFacts(t *rapid.T, l rule.Layers) policy.Facts {
	f := policy.Facts{At: drawTime(t), Holder: "aa", Requester: "bb", HolderActive: often(t), RequesterActive: often(t),
		Item: pick(t, someItems[:2]), Views: drawViews(t, 3), Purpose: pick(t, somePurposes[:3]), Matter: pick(t, someMatters[:2]),
		Role: pick(t, someRoles[:2]), Windowed: often(t), CaseOpen: often(t), Rostered: often(t), ItemKnown: often(t), MaterialsCurrent: often(t),
		Age: pick(t, someAges), Supervised: rapid.Bool().Draw(t, ""), Supervisor: pick(t, someHeads), Named: rapid.Bool().Draw(t, ""),
		OfficerReads: policy.Count{Known: often(t), N: uint32(rapid.IntRange(0, 4).Draw(t, ""))},
		CaseReads:    policy.Count{Known: often(t), N: uint32(rapid.IntRange(0, 4).Draw(t, ""))},
		Unit:         pick(t, someUnits), UnitReads: policy.Count{Known: often(t), N: uint32(rapid.IntRange(0, 4).Draw(t, ""))},
		Probes:  policy.Count{Known: often(t), N: pick(t, []uint32{1, 2, 3, 12, 13})},
		Signing: pick(t, []policy.Signing{policy.Asserted, policy.Signed, policy.Signed, policy.Misigned, 3}), EmergencyRight: often(t),
		Baseline: l.Baseline, Rules: l.Rules, Restrictions: l.Restrictions}
	f.Watch = !often(t)
	if !often(t) {
		f.Holder, f.Requester, f.Item = pick(t, someDepts), pick(t, someDepts), pick(t, someItems)
		f.Purpose, f.Matter, f.Role = pick(t, somePurposes), pick(t, someMatters), pick(t, someRoles)
	}
	if len(l.Rules) > 0 && often(t) { // ask for what some rule permits
		r := pick(t, l.Rules)
		f.Item, f.Views = r.Item, nil
		for _, name := range []exchange.Field{"f1", "f2", "f3"} {
			if p := r.Fields[name]; len(p) > 0 && often(t) {
				f.Views = append(f.Views, p[0])
			}
		}
		if len(r.Purposes) > 0 {
			f.Purpose = r.Purposes[0]
		}
		if len(r.To) > 0 && len(r.To[0].Matters) > 0 && len(r.To[0].Roles) > 0 {
			f.Requester, f.Matter, f.Role = r.To[0].Dept, r.To[0].Matters[0], r.To[0].Roles[0]
		}
	}
	f.Views = asked(t, f.Views)
	f.Grant = policy.Grant{Present: often(t), Active: often(t)}
	f.Grant.NotBefore, f.Grant.NotAfter = period(t)
	for range rapid.IntRange(0, 2).Draw(t, "") {
		f.Grant.Items = append(f.Grant.Items, policy.GrantItem{Item: pick(t, someItems), Views: drawViews(t, 4), Purposes: some(t, somePurposes)})
	}
	if often(t) {
		f.Grant.Items = append(f.Grant.Items, policy.GrantItem{Item: f.Item, Views: f.Views, Purposes: []exchange.Purpose{f.Purpose}})
	}
	f.Authority = drawAuthority(t, f)
	return f
}

// fineFacts is what a rule, and everything else but baseline and restrictions,
// permits, with up to two parts taken from facts drawn at random.
func fineFacts(t *rapid.T, l rule.Layers) policy.Facts {
	other := drawFacts(t, l)
	f := policy.Facts{At: start, Holder: "aa", Requester: "bb", HolderActive: true, RequesterActive: true, Purpose: "p1",
		Matter: "000001", Role: "r1", Windowed: true, CaseOpen: true, Rostered: true, ItemKnown: true, MaterialsCurrent: true, OfficerReads: policy.Count{Known: true}, CaseReads: policy.Count{Known: true}, UnitReads: policy.Count{Known: true}, Unit: pick(t, someUnits), EmergencyRight: true,
		Probes: policy.Count{Known: true, N: 1}, Signing: pick(t, []policy.Signing{policy.Asserted, policy.Signed}),
		Baseline: l.Baseline, Rules: l.Rules, Restrictions: l.Restrictions}
	r := pick(t, append(slices.Clone(l.Rules), policy.Rule{Item: "civil/xx"}))
	if f.Age = pick(t, someAges[:5]); f.Age != policy.Adult || !often(t) {
		f.Supervised, f.Supervisor = true, policy.Supervisor
	}
	f.Item = r.Item
	for _, name := range someFields[:3] {
		f.Views = append(f.Views, r.Fields[name]...)
	}
	if len(r.Purposes) > 0 {
		f.Purpose = r.Purposes[0]
	}
	for _, to := range r.To {
		if to.Dept == f.Requester && len(to.Matters) > 0 && len(to.Roles) > 0 {
			f.Matter, f.Role = to.Matters[0], to.Roles[0]
		}
	}
	f.Views = asked(t, f.Views)
	f.Grant = policy.Grant{Present: true, Active: true, NotAfter: start.AddDate(1, 0, 0), Items: []policy.GrantItem{
		{Item: f.Item, Views: f.Views, Purposes: []exchange.Purpose{f.Purpose}}}}
	f.Authority = policy.Authority{Present: true, State: policy.StateActive, Basis: exchange.BasisConsent, Provider: "aa", Grantee: "bb",
		SubjectMatches: true, CaseMatches: true, Matter: f.Matter, Purposes: []exchange.Purpose{f.Purpose}, Guardian: r.GuardianConsents(f.Age), Given: f.Age, Witnessed: true,
		Assurance: pick(t, []policy.Assurance{policy.C1, policy.C2}), OwnKey: true, Confirmed: true, NotAfter: start.AddDate(1, 0, 0), MaxReads: 1, ReadsLeft: 1}
	if len(r.Basis) > 0 {
		f.Authority.Basis = pick(t, append([]exchange.BasisKind{r.Basis[0], r.Basis[0], r.Basis[0]}, r.Basis...)) // mostly consent
	}
	f.Authority.Statutes = r.Statute
	for _, v := range f.Views {
		f.Authority.Views = append(f.Authority.Views, exchange.ItemView{Item: f.Item, View: v})
	}
	if rapid.IntRange(0, 4).Draw(t, "") == 0 {
		drawParams(t, &f)
	}
	spoil := []func(){
		func() { f.At = other.At }, func() { f.Holder = other.Holder }, func() { f.Requester = other.Requester },
		func() { f.HolderActive = false }, func() { f.RequesterActive = false }, func() { f.Item = other.Item },
		func() { f.Views = other.Views }, func() { f.Purpose = other.Purpose }, func() { f.Matter = other.Matter },
		func() { f.Role = other.Role }, func() { f.CaseOpen = false }, func() { f.Rostered = false }, func() { f.ItemKnown = false },
		func() { f.MaterialsCurrent = false }, func() { f.OfficerReads = other.OfficerReads }, func() { f.CaseReads = other.CaseReads }, func() { f.UnitReads = other.UnitReads }, func() { f.Unit = other.Unit }, func() { f.Probes = other.Probes }, func() { f.Named, f.Probes = true, other.Probes }, func() { f.Signing = other.Signing }, func() { f.Grant = other.Grant },
		func() { f.Grant.Active = false }, func() { f.Grant.Items = other.Grant.Items }, func() { f.Authority = other.Authority },
		func() { f.Authority.State = other.Authority.State }, func() { f.Authority.ReadsLeft = other.Authority.ReadsLeft },
		func() { f.Authority.MaxReads = other.Authority.MaxReads }, func() { f.Authority.SubjectMatches = false },
		func() { f.Age = other.Age }, func() { f.Authority.Given = other.Age }, func() { f.Supervisor = other.Supervisor }, func() { f.Supervised = other.Supervised },
		func() { f.Authority.Guardian = !f.Authority.Guardian }, func() { f.Authority.CaseMatches = false }, func() { f.Authority.Views = other.Authority.Views },
		func() { f.Authority.Statutes = other.Authority.Statutes }, func() { f.Authority.NotAfter = other.Authority.NotAfter }, func() { f.Authority.Basis = other.Authority.Basis },
		func() { f.Authority.Basis, f.EmergencyRight = exchange.BasisEmergency, false }, func() { f.Authority.Basis, f.Authority.Witnessed = exchange.BasisEmergency, false },
		func() { f.Authority.Assurance = policy.C3 }, func() { f.Authority.Confirmed, f.Authority.OwnKey = false, false },
		func() { f.Authority.Assurance, f.Authority.OwnKey = policy.C1, false },
		func() { f.Authority.AtWindow, f.Windowed = true, false }, func() { f.Authority.AtWindow = true },
		func() { f.Authority.State = policy.StateWithdrawn }, func() { f.Probes.N = 13 },
	}
	for range pick(t, []int{0, 1, 1, 2}) {
		pick(t, spoil)()
	}
	return f
}

func drawAuthority(t *rapid.T, f policy.Facts) policy.Authority {
	a := policy.Authority{Present: often(t), Guardian: rapid.Bool().Draw(t, ""), Witnessed: often(t), Given: pick(t, someAges), State: pick(t, someStates), Basis: pick(t, someBases[:2]), Provider: f.Holder,
		Grantee: f.Requester, SubjectMatches: often(t), CaseMatches: often(t), Matter: f.Matter,
		Purposes: []exchange.Purpose{f.Purpose}, MaxReads: rapid.IntRange(-1, 4).Draw(t, ""), ReadsLeft: rapid.IntRange(-1, 4).Draw(t, "")}
	a.Periodic = rapid.Bool().Draw(t, "")
	a.Assurance, a.OwnKey, a.Confirmed, a.AtWindow = pick(t, policy.Consents()), rapid.Bool().Draw(t, ""), often(t), rapid.Bool().Draw(t, "")
	a.NotBefore, a.NotAfter = period(t)
	a.Statutes = pick(t, someStatutes)
	for _, v := range f.Views {
		if often(t) {
			a.Views = append(a.Views, exchange.ItemView{Item: f.Item, View: v})
		}
	}
	for _, v := range drawViews(t, 2) {
		a.Views = append(a.Views, exchange.ItemView{Item: pick(t, someItems), View: v})
	}
	if !often(t) {
		a.Provider, a.Grantee, a.Matter, a.Purposes = pick(t, someDepts), pick(t, someDepts), pick(t, someMatters), some(t, somePurposes)
		a.Basis = pick(t, someBases)
	}
	return a
}

// world is one draw: layers, and many facts about them.
type world struct {
	layers rule.Layers
	facts  []policy.Facts
}

func worlds(facts int) *rapid.Generator[world] {
	return rapid.Custom(func(t *rapid.T) world {
		w := world{layers: drawLayers(t)}
		for range facts {
			draw := pick(t, []func(*rapid.T, rule.Layers) policy.Facts{drawFacts, fineFacts, fineFacts})
			w.facts = append(w.facts, draw(t, w.layers))
		}
		return w
	})
}

// The comparison is worth something: a judge that is wrong in one place is
// caught, whichever place it is.
func TestWrongJudgesAreCaught(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(*policy.Facts, *rule.Layers){
		"a field too many": func(_ *policy.Facts, l *rule.Layers) {
			l.Rules = slices.Clone(l.Rules)
			for i := range l.Rules {
				l.Rules[i].Fields = map[exchange.Field][]exchange.View{"f1": {{Field: "f1", Mode: exchange.Value}},
					"f2": l.Rules[i].Fields["f2"], "f3": l.Rules[i].Fields["f3"]}
			}
		},
		"no end of validity": func(_ *policy.Facts, l *rule.Layers) {
			l.Rules = slices.Clone(l.Rules)
			for i := range l.Rules {
				l.Rules[i].NotAfter = start.AddDate(9, 0, 0)
			}
		},
		"no prohibitions": func(_ *policy.Facts, l *rule.Layers) {
			if l.Baseline != nil {
				b := *l.Baseline
				b.Forbid, l.Baseline = nil, &b
			}
		},
		"no restrictions": func(_ *policy.Facts, l *rule.Layers) {
			if l.Restrictions != nil {
				l.Restrictions = &policy.Restrictions{Dept: l.Restrictions.Dept}
			}
		},
		"blind to withdrawal":     func(f *policy.Facts, _ *rule.Layers) { f.Authority.State = policy.StateActive },
		"blind to the quota":      func(f *policy.Facts, _ *rule.Layers) { f.Authority.ReadsLeft = 1 },
		"blind to the case":       func(f *policy.Facts, _ *rule.Layers) { f.CaseOpen = true },
		"blind to the subject":    func(f *policy.Facts, _ *rule.Layers) { f.Authority.SubjectMatches = true },
		"takes minors for adults": func(f *policy.Facts, _ *rule.Layers) { f.Age = policy.Adult },
		"takes youths for adults": func(f *policy.Facts, _ *rule.Layers) {
			if f.Age == policy.Youth {
				f.Age = policy.Adult
			}
		},
		"approves minors itself":         func(f *policy.Facts, _ *rule.Layers) { f.Supervisor = policy.Supervisor },
		"blind to a false supervisor":    func(f *policy.Facts, _ *rule.Layers) { f.Supervised = false },
		"takes anybody for a guardian":   func(f *policy.Facts, _ *rule.Layers) { f.Authority.Guardian = f.Authority.Given == policy.Child },
		"lets a birthday make a consent": func(f *policy.Facts, _ *rule.Layers) { f.Authority.Given = f.Age },
		"blind to what owners add": func(_ *policy.Facts, l *rule.Layers) {
			l.Rules = slices.Clone(l.Rules)
			for i := range l.Rules {
				l.Rules[i].GuardianOfYouth = false
			}
		},
		"takes the requester's word":       func(f *policy.Facts, _ *rule.Layers) { f.Authority.Confirmed = true },
		"takes consents given anyhow":      func(f *policy.Facts, _ *rule.Layers) { f.Authority.Assurance = policy.C4 },
		"lets anybody declare emergencies": func(f *policy.Facts, _ *rule.Layers) { f.Authority.Witnessed = true },
		"lets emergencies go unreviewed":   func(f *policy.Facts, _ *rule.Layers) { f.EmergencyRight = true },
		"blind to signatures":              func(f *policy.Facts, _ *rule.Layers) { f.Signing = policy.Signed },
		"takes false signatures for none":  func(f *policy.Facts, _ *rule.Layers) { f.Signing = max(f.Signing, policy.Asserted) },
		"takes each unit for another":      func(f *policy.Facts, _ *rule.Layers) { f.Unit += "x" },
		"blind to a case's reads":          func(f *policy.Facts, _ *rule.Layers) { f.CaseReads = policy.Count{Known: true} },
		"blind to a unit's reads":          func(f *policy.Facts, _ *rule.Layers) { f.UnitReads = policy.Count{Known: true} },
		"blind to guesses":                 func(f *policy.Facts, _ *rule.Layers) { f.Probes.N = 1 },
		"blind to the grant":               func(f *policy.Facts, _ *rule.Layers) { f.Grant.Active = true },
		"blind to materials":               func(f *policy.Facts, _ *rule.Layers) { f.MaterialsCurrent = true },
		"late by a millisecond":            func(f *policy.Facts, _ *rule.Layers) { f.At = f.At.Add(-time.Millisecond) },
		"blind to the last view":           func(f *policy.Facts, _ *rule.Layers) { f.Views = f.Views[:min(1, len(f.Views))] },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			gen := worlds(40)
			for seed := range 60 {
				w := gen.Example(seed)
				for _, f := range w.facts {
					seen, layers := f, w.layers
					spoil(&seen, &layers)
					c, err := rule.CompileCedar(layers)
					if err != nil {
						t.Fatal(err)
					}
					if !c.Agree(seen, policy.Decide(f)) {
						return
					}
				}
			}
			t.Error("the wrong judge was not caught")
		})
	}
}

// Cedar skips a forbid that fails to evaluate, which would allow. Here the hours
// cannot be computed, the permit holds, and the judge must not allow.
func TestErrorsOfCedarDeny(t *testing.T) {
	t.Parallel()
	f := story(t)
	f.At = time.UnixMilli(math.MaxInt64)
	f.Restrictions = &policy.Restrictions{Dept: f.Requester, Limit: []policy.Restriction{{ID: "x", Hours: &policy.Hours{To: 24 * 60, Offset: 480}}}}
	c, err := rule.CompileCedar(rule.LayersOf(f))
	if err != nil {
		t.Fatal(err)
	}
	if allow, failed, err := c.Decide(f); allow || failed != nil || !errors.Is(err, rule.ErrCedar) {
		t.Errorf("got %t %v %v", allow, failed, err)
	}
	if c.Agree(f, policy.Decide(f)) {
		t.Error("an error counts as agreement")
	}
}

// What Text writes is Cedar that parses, and policies read from it decide like
// those compiled: an auditor needs nothing else.
func TestTextIsCedar(t *testing.T) {
	t.Parallel()
	f := story(t)
	c, err := rule.CompileCedar(rule.LayersOf(f))
	if err != nil {
		t.Fatal(err)
	}
	again, err := rule.CompileCedar(rule.LayersOf(f))
	if err != nil || !bytes.Equal(c.Text(), again.Text()) {
		t.Error("the text is not the same each time")
	}
	set, err := cedar.NewPolicySetFromBytes("policies.cedar", c.Text())
	if err != nil {
		t.Fatal(err)
	}
	permits, forbids := 0, 0
	for _, p := range set.All() {
		if p.Effect() == cedar.Permit {
			permits++
			continue
		}
		forbids++
		if text, _, _ := policy.Explain(law, exchange.Code(p.Annotations()["code"]), policy.LangEN); text == "" {
			t.Errorf("a forbid without a code: %s", p.MarshalCedar())
		}
	}
	if permits != len(f.Rules) || forbids < 30 {
		t.Errorf("%d permits and %d forbids", permits, forbids)
	}
}
