package rule

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/calendar"
	"xinqiao/policy/profile"
)

// ParseBaseline reads the authority's baseline and checks its examples. Of the
// vocabulary it uses departments and items; the code lists are its own.
func ParseBaseline(name string, src []byte, v Vocabulary) (policy.Baseline, error) {
	root, err := parseWithin(name, src, MaxBaseline)
	if err != nil {
		return policy.Baseline{}, err
	}
	o := root.object("baseline!", "profile!", "purposes!", "matters!", "roles!", "bases!", "forbid", "certifiers",
		"calendar", "materials", "portal", "relationships", "lost_block_keys", "courts", "examples!")
	b := policy.Baseline{
		ID:       o["baseline"].id(),
		Purposes: terms(o["purposes"], func(c string) bool { return exchange.Purpose(c).Valid() }),
		Matters:  terms(o["matters"], func(c string) bool { return exchange.Matter(c).Valid() }),
		Roles:    terms(o["roles"], func(c string) bool { return exchange.Field(c).Valid() }),
		Bases:    bases(o["bases"]),
	}
	if b.Law, err = law(o["profile"]); err != nil {
		return policy.Baseline{}, fmt.Errorf("%s: %w", name, err)
	}
	for _, basis := range b.Bases {
		if b.Law.Name != "" && b.Law.Bases[string(basis)] == "" {
			o["bases"].fail("profile %s does not allow the basis %s", b.Law.Name, basis)
		}
	}
	v = v.WithBaseline(b)
	for _, e := range o["forbid"].list() {
		p := prohibition(e, v)
		for _, other := range b.Forbid {
			if other.ID == p.ID {
				e.fail("id %q appears twice", p.ID)
			}
		}
		b.Forbid = append(b.Forbid, p)
	}
	b.Materials = terms(o["materials"], func(c string) bool { return exchange.Field(c).Valid() })
	b.Portal = portal(o["portal"])
	b.Relationships = relationships(o["relationships"], v)
	b.LostBlockKeys = each(o["lost_block_keys"], blockKey)
	b.Courts = v.depts(o["courts"])
	b.Certifiers = certifiers(o["certifiers"])
	for _, e := range o["calendar"].list() {
		b.Calendar = append(b.Calendar, year(e))
	}
	if err := root.doc.err(); err != nil {
		return policy.Baseline{}, err
	}
	base := example{matter: exchange.Matter(b.Matters[0].Code), purpose: exchange.Purpose(b.Purposes[0].Code),
		role: exchange.Role(b.Roles[0].Code), basis: b.Bases[0], at: sampleTime()}
	cases := examples(o["examples"], base, v)
	root.doc.enough(o["examples"], cases, 1, min(1, len(b.Forbid)))
	check(cases, func(f *policy.Facts) { f.Baseline = &b })
	if err := root.doc.err(); err != nil {
		return policy.Baseline{}, err
	}
	return b, nil
}

// blockKey reads the name of a register's key for blocks.
func blockKey(n node) string {
	name := n.text()
	if !exchange.ValidHash(name) {
		n.fail("want the name of a register's key, 64 hexadecimal digits in lower case")
	}
	return name
}

// law finds the profile by its name and the hash of its text.
func law(n node) (profile.Profile, error) {
	o := n.object("name!", "sm3!")
	r := profile.Ref{Name: o["name"].text(), SM3: o["sm3"].text()}
	if len(n.doc.problems) > 0 {
		return profile.Profile{}, nil
	}
	return profile.Find(r)
}

// sampleTime is when examples take place that state no date: a morning.
func sampleTime() time.Time { return time.Date(2026, 12, 1, 10, 0, 0, 0, exchange.Zone()) }

// year reads one year's days off, "2027-01-01" or "2027-02-05..2027-02-12", and the
// weekend days that are worked.
func year(n node) calendar.Year {
	o := n.object("year!", "notice!", "off!", "work")
	y := calendar.Year{Notice: o["notice"].text()}
	number := o["year"].text()
	if at, err := time.Parse("2006", number); err == nil {
		y.Year = at.Year()
	}
	for _, e := range o["off"].list() {
		from, to, several := strings.Cut(e.text(), "..")
		if !several {
			to = from
		}
		y.Off = append(y.Off, calendar.Span{From: from, To: to})
	}
	for _, e := range o["work"].list() {
		y.Work = append(y.Work, e.text())
	}
	if n.doc.err() == nil {
		if _, err := (calendar.Calendar{}).With(y); err != nil {
			n.fail("%v", err)
		}
	}
	return y
}

func terms(n node, valid func(string) bool) []policy.Term {
	var out []policy.Term
	seen := map[string]bool{}
	for _, e := range n.list() {
		o := e.object("code!", "zh!", "en!")
		t := policy.Term{Code: o["code"].text(), ZH: o["zh"].text(), EN: o["en"].text()}
		if t.Code != "" && !valid(t.Code) {
			o["code"].fail("code %q is malformed", t.Code)
		}
		if seen[t.Code] {
			o["code"].fail("code %q appears twice", t.Code)
		}
		seen[t.Code] = true
		out = append(out, t)
	}
	return out
}

// certifiers reads the CAs outside the exchange that certify people's keys.
func certifiers(n node) (out []policy.Certifier) {
	for _, e := range n.list() {
		o := e.object("code!", "zh!", "en!", "root!")
		c := policy.Certifier{Term: policy.Term{Code: o["code"].id(), ZH: o["zh"].text(), EN: o["en"].text()}, Root: o["root"].text()}
		if c.Root != "" && !exchange.ValidHash(c.Root) {
			o["root"].fail("want the SM3 hash of its root certificate (DER), 64 hexadecimal digits in lower case")
		}
		if slices.ContainsFunc(out, func(other policy.Certifier) bool { return other.Code == c.Code || other.Root == c.Root }) {
			e.fail("it stands twice")
		}
		out = append(out, c)
	}
	return out
}

func prohibition(n node, v Vocabulary) policy.Prohibition {
	o := n.object("id!", "class", "item", "to", "purposes", "fields", "above!", "article!")
	p := policy.Prohibition{
		ID: o["id"].id(), Class: o["class"].text(), Article: o["article"].text(),
		To:       v.depts(o["to"]),
		Purposes: codeList[exchange.Purpose](o["purposes"], "purpose", codes(v.Purposes)),
		Fields:   knownFields(o["fields"], v),
	}
	v.setItem(&p.Item, o["item"])
	if p.Class != "" && !v.Published && !v.hasClass(p.Class) {
		o["class"].fail("no item is of class %q", p.Class)
	}
	mode, err := exchange.ParseMode(o["above"].text())
	if err != nil || mode == exchange.Value {
		o["above"].fail("want the highest mode that stays permitted, from never to mask")
	}
	p.Above = mode
	return p
}

func knownFields(n node, v Vocabulary) []exchange.Field {
	var out []exchange.Field
	for _, e := range n.list() {
		f := exchange.Field(e.text())
		if f != "" && !v.Published && !v.hasField(f) {
			e.fail("no item has a field %q", f)
		}
		out = append(out, f)
	}
	return out
}

// ParseRestrictions reads a department's restrictions of its own staff and
// checks their examples. Where nothing is limited there need be none.
func ParseRestrictions(name string, src []byte, v Vocabulary) (policy.Restrictions, error) {
	root, err := parse(name, src)
	if err != nil {
		return policy.Restrictions{}, err
	}
	r, o := readRestrictions(root, v)
	if err := root.doc.err(); err != nil {
		return policy.Restrictions{}, err
	}
	if len(v.Matters) == 0 || len(v.Purposes) == 0 || len(v.Roles) == 0 {
		root.fail("the vocabulary has no code lists: read the baseline first")
		return policy.Restrictions{}, root.doc.err()
	}
	base := example{requester: r.Dept, matter: exchange.Matter(v.Matters[0].Code), purpose: exchange.Purpose(v.Purposes[0].Code),
		role: exchange.Role(v.Roles[0].Code), basis: exchange.BasisConsent, at: sampleTime()}
	cases := examples(o["examples"], base, v)
	root.doc.enough(o["examples"], cases, min(1, len(r.Limit)), min(1, len(r.Limit)))
	check(cases, func(f *policy.Facts) { f.Restrictions = &r })
	if err := root.doc.err(); err != nil {
		return policy.Restrictions{}, err
	}
	return r, nil
}

// ReadRestrictions is ReadRule for a department's restrictions.
func ReadRestrictions(name string, src []byte) (policy.Restrictions, error) {
	return readAlone(name, src, readRestrictions)
}

func readRestrictions(root node, v Vocabulary) (policy.Restrictions, map[string]node) {
	o := root.object("restrictions!", "dept!", "limit", "rolls", "examples")
	r := policy.Restrictions{ID: o["restrictions"].id(), Dept: v.dept(o["dept"]), Rolls: rolls(o["rolls"], v)}
	for _, e := range o["limit"].list() {
		l := restriction(e, v)
		for _, other := range r.Limit {
			if other.ID == l.ID {
				e.fail("id %q appears twice", l.ID)
			}
		}
		r.Limit = append(r.Limit, l)
	}
	return r, o
}

func restriction(n node, v Vocabulary) policy.Restriction {
	o := n.object("id!", "item", "unit", "units", "roles", "purposes", "never", "hours", "signed", "per_day")
	r := policy.Restriction{
		ID:       o["id"].id(),
		Roles:    codeList[exchange.Role](o["roles"], "role", v.allowed(o["roles"], v.Roles)),
		Purposes: codeList[exchange.Purpose](o["purposes"], "purpose", v.allowed(o["purposes"], v.Purposes)),
		Never:    knownFields(o["never"], v),
		Signed:   o["signed"].demanded(),
		PerDay:   o["per_day"].number(math.MaxUint32),
	}
	v.setItem(&r.Item, o["item"])
	if o["unit"].at != nil {
		r.Unit = o["unit"].unit()
	}
	for _, e := range o["units"].list() {
		r.Units = append(r.Units, e.unit())
	}
	if r.Unit != "" && len(r.Units) > 0 {
		n.fail("unit says whom it is about, and units who may ask: want one of them")
	}
	if len(r.Units)+len(r.Roles)+len(r.Purposes)+len(r.Never) == 0 && o["hours"].at == nil && !r.Signed && r.PerDay == 0 {
		n.fail("it restricts nothing: want units, roles, purposes, never, hours, signed or per_day")
	}
	if h := o["hours"]; h.at != nil {
		ho := h.object("from!", "to!")
		r.Hours = &policy.Hours{From: ho["from"].clock(), To: ho["to"].clock(), Offset: exchange.MinutesEast}
		if r.Hours.From >= r.Hours.To {
			h.fail("the hours end before they begin")
		}
	}
	return r
}

// unit reads the name of a part of the department. The roster says which there are, and it
// can change before the restrictions do.
func (n node) unit() exchange.Unit {
	u := exchange.Unit(n.text())
	if u != "" && !u.Valid() {
		n.fail("%q is not the name of a unit as operators have it in node.yaml", u)
	}
	return u
}

// clock reads a time of day, Beijing time, in minutes since midnight. 24:00 is
// the end of the day.
func (n node) clock() int {
	s := n.text()
	if s == "" {
		return 0
	}
	if s == "24:00" {
		return 24 * 60
	}
	t, err := time.Parse("15:04", s)
	if err != nil {
		n.fail("%q is not a time of day such as 08:30", s)
		return 0
	}
	return t.Hour()*60 + t.Minute()
}
