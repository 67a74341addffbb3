package node_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/policy"
)

// representing adds a register of each kind at civil affairs, beside the demo's birth certificates.
type representing struct {
	selfService
	m    *matching
	teen exchange.Subject // turns 18 at birthday
	firm exchange.Subject

	birthday time.Time

	restoreGongan func(*testing.T) // to the backup that restoredHolder has taken
}

func registerItems() map[policy.RelationshipKind]exchange.Item {
	return map[policy.RelationshipKind]exchange.Item{policy.Parent: "civil/adoptions",
		policy.AppointedGuardian: "civil/guardians", policy.LegalRepresentative: "civil/organisations"}
}

func registerFields(kind policy.RelationshipKind) []string {
	if kind == policy.Parent {
		return []string{"actor_no", "other_no"}
	}
	return []string{"actor_no"}
}

func (r *representing) write(t testing.TB, kind policy.RelationshipKind, of exchange.Subject, cells ...string) {
	text := "对象证件号,代表,另一代表\n"
	for _, cell := range cells {
		text += of.ID + "," + cell + ",9.90102E+17\n" // as Excel leaves a number; only the parents' register reads it
	}
	path := filepath.Join(r.m.exports, string(kind)+".csv")
	check(t, os.WriteFile(path, []byte(text), 0o600))
	check(t, os.WriteFile(path+".sm3", fmt.Appendf(nil, "%x\n", gm.Emmansun().Sum([]byte(text))), 0o600))
}

func (r *representing) configure(t testing.TB, f *flowBack) {
	year, month, day := nodetest.Now().Add(3 * time.Hour).In(exchange.Zone()).Date()
	born := time.Date(year-18, month, day+1, 0, 0, 0, 0, exchange.Zone())
	r.birthday = born.AddDate(18, 0, 0)
	r.teen = exchange.PersonOf(wrongCheck("990102" + born.Format("20060102") + "001"))
	r.firm = exchange.Subject{Kind: exchange.Organisation, ID: demodata.SyntheticUSCC("91990100MA1B00017")}
	r.write(t, policy.Parent, r.teen, demo.Wife().ID)
	r.write(t, policy.AppointedGuardian, demo.Widow(), demo.Husband().ID, "'"+demo.Wife().ID+" ")
	r.write(t, policy.LegalRepresentative, r.firm, demo.Wife().ID)
	path := f.Config(t, demodata.Minzheng).Catalogue
	var items []exchange.CatalogueItem
	check(t, json.Unmarshal(mustRead(t, path), &items))
	for kind, name := range registerItems() {
		item := demodata.Catalogue(demodata.Minzheng)[0]
		item.Item = name
		item.NameField = ""
		item.Fields = []exchange.CatalogueField{{Name: "actor_no", Title: "代表", TitleEN: "Representative", Type: "code",
			Modes: []exchange.Mode{exchange.Compare}}}
		columns := map[exchange.Field]string{"actor_no": "代表"}
		switch kind {
		case policy.Parent:
			item.Fields = append(item.Fields, item.Fields[0])
			item.Fields[1].Name = "other_no"
			columns["other_no"] = "另一代表"
		case policy.AppointedGuardian:
			item.Rows = &exchange.RowSpec{Key: "actor_no", Max: 4}
		case policy.LegalRepresentative:
			item.About = []exchange.SubjectKind{exchange.Organisation}
		}
		items = append(items, item)
		f.tables[name] = export.Table{About: item.About[0], File: string(kind) + ".csv", Subject: "对象证件号",
			Fields: columns}
	}
	check(t, os.WriteFile(path, got(json.Marshal(items))(t), 0o600))
}

const registerRule = `rule: register-%s
item: %s
provider: minzheng
to: [{dept: renshe, matters: [000799001000]}, {dept: zhujian, matters: [000799001000]}]
purposes: [own-record]
basis: [subject_request]
fields: {%s: compare}
retain: P1D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {actor_no: compare}}
  - allow: {dept: zhujian, views: {actor_no: compare}}
  - {deny: {dept: shuiwu, views: {actor_no: compare}}, because: no_rule}
  - {deny: {views: {actor_no: value}}, because: field}
  - {deny: {basis: consent, views: {actor_no: compare}}, because: [no_rule, operator]}
`

// setUp names the registers in the baseline, and then shares them. Until then, each attempt names what is missing.
func (r *representing) setUp(t *testing.T) {
	listed := "relationships:\n"
	for kind, item := range registerItems() {
		listed += fmt.Sprintf("  - {kind: %s, holder: minzheng, item: %s, fields: [%s]}\n", kind, item,
			strings.Join(registerFields(kind), ", "))
		rule := fmt.Appendf(nil, registerRule, kind[:5], item, strings.Join(registerFields(kind), ": compare, "))
		check(t, os.WriteFile(filepath.Join(r.Config(t, demodata.Minzheng).Rules, string(kind[:5])+".yaml"), rule,
			0o600))
	}
	authority := reorganisation{r.centre, r.AuthorityKeys(t)}
	baseline := strings.Replace(string(mustRead(t, "../demo/rules/baseline.yaml")), "relationships:\n", listed, 1)
	setBaseline := func(text string) {
		snapshot := authority.standing(t, demodata.Renshe, admin.SnapshotQuery{})
		authority.order(t, snapshot, got(snapshot.NewBaseline([]byte(text)))(t))
	}
	setBaseline(strings.Replace(baseline, "organisations, fields: [actor_no", "organisations, fields: [actor_nr", 1))
	wantMissing := func(cause string) {
		r.Sync(t, r.All()...)
		if _, err := r.actFor(t, demo.Wife(), r.firm); !strings.Contains(fmt.Sprint(err), cause) {
			t.Errorf("got %v, want %q", err, cause)
		}
	}
	wantMissing("no rule in force")
	if found := authority.findings(t, demodata.Minzheng, maintain.ReasonBrokenUse); strings.Count(found, "relationships:") != 1 ||
		!strings.Contains(found, "actor_nr of civil/organisations") {
		t.Errorf("doctor on a misspelt field: %s", found)
	}
	setBaseline(baseline)
	r.m.publish(t, demodata.Minzheng)
	wantMissing("no grant to renshe covers actor_no")
	for kind, item := range registerItems() {
		views := strings.Fields(strings.Join(registerFields(kind), ":compare ") + ":compare")
		for _, dept := range []exchange.Dept{demodata.Renshe, demodata.Zhujian} {
			wanted := &governance.CharterGrant{Provider: demodata.Minzheng, Requester: dept, Item: item,
				Scenario: "核实代办关系",
				Purposes: []exchange.Purpose{"own-record"}, Views: views, Basis: "民法典 第三十四条",
				From: nodetest.Now().Add(-time.Hour), To: nodetest.Now().AddDate(1, 0, 0)}
			id := got(r.Nodes[dept].Components().Publisher.Share(soon(t), governance.ShareAct{Kind: "request", Wanted: wanted, Document: "函1号"}))(t).ID
			for _, step := range []governance.ShareAct{{Kind: "agree", Request: id, Document: "函2号"}, {Kind: "provide", Request: id}} {
				got(admin.Share().Call(t.Context(), r.Admin(t, demodata.Minzheng), step))(t)
			}
		}
	}
	r.Sync(t, r.All()...)
}

func (r *representing) all(t *testing.T) {
	r.selfService = newSelfService(r.m.centre)
	t.Run("a mother sees her child's list and record, without locations", r.mother)
	t.Run("certificates", r.certificates)
	t.Run("corrections", r.corrections)
	t.Run("guesses get one answer, and run out", r.guesses)
	r.setUp(t)
	t.Run("an adult's guardian consents until the register changes", r.guardian)
	t.Run("a former legal representative", r.formerRepresentative)
	t.Run("a block at any register stops a confirmed parent", r.blockedParent)
	t.Run("paper for a subject with a block needs the register", r.protectedWard)
	t.Run("a holder is restored while a recipient is down", r.restoredHolder)
	t.Run("a parent's right ends on the 18th birthday", r.comesOfAge)
}

func (r *representing) actFor(t *testing.T, actor, subject exchange.Subject) (citizen.Login, error) {
	return r.acting.ActFor(t.Context(), r.logIn(t, actor), subject)
}

// consentFor registers a guardian's consent at housing, and returns a request under it.
func (r *representing) consentFor(t *testing.T, subject, by exchange.Subject, paper ...string) (exchange.Question, error) {
	form, q := got(demo.People())(t).HousingAbout(0, 700)
	form.Subject = subject
	form.Guardian = &exchange.Deputy{Subject: by, Evidence: paper}
	if subject == demo.Child() {
		form.Guardian.MinorsView = "agrees"
	}
	basis, err := r.Clients[demodata.Zhujian].Register(t.Context(), client.NewKey(), form)
	q.Subject = subject
	q.Supervisor = "op-0601"
	q.Authority = basis.ID
	return q, err
}

func (r *representing) wantReasons(t *testing.T, q exchange.Question, want ...exchange.Code) {
	t.Helper()
	a := got(r.Clients[demodata.Zhujian].Ask(t.Context(), client.NewKey(), q))(t)
	if !slices.Equal(policy.Codes(a.Reasons), want) {
		t.Errorf("got %v, want %v", a.Reasons, want)
	}
}

func (r *representing) mother(t *testing.T) {
	ctx := t.Context()
	q := got(r.consentFor(t, demo.Child(), demo.Wife()))(t)
	r.wantReasons(t, q)
	forChild := got(r.actFor(t, demo.Wife(), demo.Child()))(t)
	if record := r.fetch(t, forChild, ownHousehold()); ownValue(record, "name") == "" || ownValue(record, "address") != "" {
		t.Errorf("the child's record: %+v", record)
	}
	if offers := got(r.records.Offers(ctx, forChild))(t); slices.ContainsFunc(offers,
		func(o citizen.Offer) bool { return o.Item == demodata.Properties }) {
		t.Errorf("a rule without representatives is offered: %+v", offers)
	}
	masked := func(s exchange.Subject) string { return "**************" + s.ID[14:] }
	list := got(r.accesses.List(ctx, forChild))(t)
	if len(list.Accesses) != 4 || len(list.Acts) != 2 || len(list.Inquiries) != 0 {
		t.Fatalf("the child's list: %+v", list)
	}
	for i, a := range list.Accesses {
		if a.Actor != masked(demo.Wife()) || a.Case != citizen.Withheld || a.Check != (i%2 == 1) {
			t.Errorf("access %d: %+v", i, a)
		}
	}
	r.verifyEvidence(t, list.Accesses...)
	if report, err := r.download(t, r.accesses, forChild); err != nil || strings.Contains(report.Text("en"), string(q.Case)) {
		t.Errorf("the download: %v\n%s", err, report.Text("en"))
	}
	if consents := got(r.network.Call(ctx, demodata.Zhujian, forChild, "consents", nil))(t); strings.Contains(string(consents),
		string(q.Case)) || !strings.Contains(string(consents), q.Authority) {
		t.Errorf("consents: %s", consents)
	}
	_, err := r.network.Call(ctx, demodata.Zhujian, forChild, "cases", nil)
	wantRefusal(t, "the child's cases", err, exchange.CodeScope)
	r.wantStatement(t, demo.Child(), lang.EN, masked(demo.Wife())+" acted for you: gave a consent", string(q.Case), "May act")
	r.wantStatement(t, demo.Wife(), lang.EN, "You acted for "+masked(demo.Child())+": used the portal")

	// A confirmation serves neither another pair, nor a member that knows only its entry.
	registers := node.Registers(r.Nodes[demodata.Gongan])
	guessed := exchange.RelationshipRef{Register: demodata.Weijian, Entry: forChild.Relationship.Entry}
	if !got(registers.MayAct(ctx, demo.Child(), demo.Wife(), forChild.Relationship))(t) ||
		got(registers.MayAct(ctx, demo.Child(), demo.Husband(), forChild.Relationship))(t) ||
		got(registers.MayAct(ctx, demo.Newborn(), demo.Wife(), forChild.Relationship))(t) ||
		got(registers.MayAct(ctx, demo.Child(), demo.Wife(), &guessed))(t) {
		t.Error("the register's status is wrong")
	}
}

func (r *representing) guesses(t *testing.T) {
	if left := r.Now().Truncate(24 * time.Hour).Add(24 * time.Hour).Sub(r.Now()); left < 2*time.Minute {
		r.Skew.Add(int64(left)) // attempts count by the day in UTC
	}
	unknown := func(n int) exchange.Subject {
		return exchange.PersonOf(wrongCheck(fmt.Sprintf("%s%03d", demo.Child().ID[:14], 500+n)))
	}
	younger := demo.Newborn()
	younger.BirthDate = younger.BirthDate[:5] + "12-01"
	_, want := r.actFor(t, demo.Unmarried(), demo.Child())
	wantRefusal(t, "a stranger", want, exchange.DenyRelationship)
	for name, subject := range map[string]exchange.Subject{"an unknown child": unknown(0), "an adult": demo.Husband(),
		"herself": demo.Wife(), "a false birth date": younger} {
		if _, err := r.actFor(t, demo.Wife(), subject); fmt.Sprint(err) != want.Error() {
			t.Errorf("%s: %v", name, err)
		}
	}
	got(r.actFor(t, demo.Wife(), demo.Newborn()))(t)
	attempt := got(r.accesses.List(t.Context(), r.logIn(t, demo.Child())))(t).Accesses[0]
	if !attempt.Check || attempt.Outcome != exchange.Refused || !strings.HasSuffix(attempt.Actor, demo.Unmarried().ID[14:]) {
		t.Errorf("the stranger's attempt on the child's list: %+v", attempt)
	}
	r.verifyEvidence(t, attempt)

	for n := range 12 {
		_, err := r.consentFor(t, demo.Child(), pensioner(n))
		wantRefusal(t, "a clerk's guess", err, exchange.DenyRelationship)
	}
	_, err := r.consentFor(t, demo.Child(), demo.Husband())
	wantRefusal(t, "the right guess, too late", err, exchange.DenyProbes)
	got(r.actFor(t, demo.Husband(), demo.Child()))(t)
	r.wantOnlyGuessesFlagged(t)
	for range 10 {
		_, err = r.actFor(t, demo.Unmarried(), demo.Elder())
	}
	wantRefusal(t, "the stranger's eleventh attempt", err, exchange.DenyProbes)
}

func (r *representing) wantOnlyGuessesFlagged(t *testing.T) {
	var flagged []uint64
	wait.Until(t, "the register flags the clerk", func() bool {
		flags, _, err := node.Detector(r.Nodes[demodata.Weijian]).Flags(t.Context(), exchange.FlagQuery{})
		for _, f := range got(flags, err)(t) {
			flagged = append(flagged, f.Entries...)
		}
		return flagged != nil
	})
	for _, a := range got(r.accesses.List(t.Context(), r.logIn(t, demo.Child())))(t).Accesses {
		if slices.Contains(flagged, a.Index) && (a.Outcome != exchange.Refused || a.Requester != demodata.Zhujian) {
			t.Errorf("flagged: %+v", a)
		}
	}
}

func (r *representing) change(t *testing.T, kind policy.RelationshipKind, of exchange.Subject, cells ...string) {
	r.write(t, kind, of, cells...)
	got(admin.ReloadSources().Call(t.Context(), r.Admin(t, demodata.Minzheng), admin.None{}))(t)
}

func (r *representing) guardian(t *testing.T) {
	listed := got(r.consentFor(t, demo.Widow(), demo.Wife()))(t)
	r.wantReasons(t, listed)
	_, err := r.consentFor(t, demo.Elder(), demo.Wife())
	wantRefusal(t, "a guardian whom no register knows", err, exchange.DenyRelationship)
	r.wantReasons(t, got(r.consentFor(t, demo.Elder(), demo.Wife(), strings.Repeat("c7", 32)))(t))
	r.change(t, policy.AppointedGuardian, demo.Widow(), demo.Husband().ID, demo.Elder().ID)
	r.wantReasons(t, listed, exchange.DenyRelationship)
	r.verifyEvidence(t, got(r.accesses.List(t.Context(), r.logIn(t, demo.Widow())))(t).Accesses[0])
}

func (r *representing) formerRepresentative(t *testing.T) {
	forFirm := got(r.actFor(t, demo.Wife(), r.firm))(t)
	if report, err := r.download(t, r.accesses, forFirm); err != nil || len(report.List.Accesses) != 1 {
		t.Errorf("the organisation's list: %+v, %v", report.List, err)
	}
	r.change(t, policy.LegalRepresentative, r.firm, demo.Husband().ID)
	_, err := r.accesses.List(t.Context(), forFirm)
	wantRefusal(t, "her open session", err, exchange.DenyRelationship)
	_, err = r.actFor(t, demo.Wife(), r.firm)
	wantRefusal(t, "a new one", err, exchange.DenyRelationship)
	got(r.actFor(t, demo.Husband(), r.firm))(t)
}

func (r *representing) blockedParent(t *testing.T) {
	forChild := got(r.actFor(t, demo.Husband(), demo.Child()))(t)
	paper := strings.Repeat("c8", 32)
	onPaper := got(r.consentFor(t, demo.Child(), demo.Husband(), paper))(t)
	disguised := got(r.consentFor(t, demo.Child(), passport("TEST12AB34"), paper))(t)
	r.wantReasons(t, onPaper)
	r.wantReasons(t, disguised)
	r.block(t, demo.Child(), demo.Husband())
	_, err := r.records.Fetch(t.Context(), forChild, ownHousehold(), citizen.Credentials{})
	wantRefusal(t, "a record in his open session", err, exchange.DenyRelationship)
	_, err = r.accesses.List(t.Context(), forChild)
	wantRefusal(t, "the list", err, exchange.DenyRelationship)
	_, err = r.actFor(t, demo.Husband(), demo.Child())
	wantRefusal(t, "a new session", err, exchange.DenyRelationship)
	r.wantReasons(t, onPaper, exchange.DenyRelationship)
	r.wantReasons(t, disguised, exchange.DenyRelationship)
	_, err = r.consentFor(t, demo.Child(), passport("TEST12AB34"), paper)
	wantRefusal(t, "new paper under his passport", err, exchange.DenyRelationship)
	got(r.actFor(t, demo.Wife(), demo.Child()))(t)
	r.wantAddressees(t)
}

func (r *representing) block(t *testing.T, subject, actor exchange.Subject) exchange.Block {
	form := blockOf(actor)
	form.Subject = []exchange.Subject{subject}
	return got(r.Clients[demodata.Minzheng].Block(t.Context(), client.NewKey(), form))(t)
}

// wantAddressees requires that the mother keeps her notice about the child, and that the father has lost both of his.
func (r *representing) wantAddressees(t *testing.T) {
	housing := r.Clients[demodata.Zhujian]
	var addressed, withheld []exchange.OwedNotice
	for page := (exchange.Page{Limit: 200}); ; {
		list, next, err := housing.DueNotices(t.Context(), page)
		for _, n := range got(list, err)(t) {
			if n.Blocked {
				withheld = append(withheld, n)
			}
			if n.Subject == demo.Child() && n.Guardian != nil {
				addressed = append(addressed, n)
			}
		}
		page.Cursor = next
		if next == "" {
			break
		}
	}
	if len(addressed) != 1 || *addressed[0].Guardian != demo.Wife() || len(withheld) != 2 {
		t.Fatalf("addressed: %+v\nwithheld: %+v", addressed, withheld)
	}
	sent := got(housing.DeliverNotice(t.Context(), withheld[0].ID, exchange.Delivery{Channel: "sms", At: r.Now()}))(t)
	if sent.Guardian != nil || !sent.Blocked {
		t.Errorf("the response to a delivery: %+v", sent)
	}
}

// protectedWard has a block against one of a ward's two guardians.
func (r *representing) protectedWard(t *testing.T) {
	paper := strings.Repeat("c9", 32)
	r.block(t, demo.Widow(), demo.Husband())
	r.wantReasons(t, got(r.consentFor(t, demo.Widow(), demo.Elder(), paper))(t))
	_, err := r.consentFor(t, demo.Widow(), passport("TEST12AB34"), paper)
	wantRefusal(t, "paper that no register confirms", err, exchange.DenyRelationship)
	r.wantReasons(t, got(r.consentFor(t, demo.Elder(), passport("TEST12AB34"), paper))(t))

	consent, _ := got(demo.People())(t).HousingAbout(0, 701)
	consent.Subject = demo.Child()
	consent.NotAfter = r.Now().Add(time.Hour).Truncate(time.Second)
	_, err = r.Clients[demodata.Zhujian].RegisterDeceased(t.Context(), client.NewKey(), exchange.DeceasedForm{
		Covered: consent.Covered, Kinship: "parent", Interest: "inheritance", Evidence: []string{paper},
		Officers: consent.Officers,
		Relative: exchange.Deputy{Subject: passport("TEST12AB34"), Evidence: []string{paper}}})
	wantRefusal(t, "a claim that the child has died", err, exchange.DenyRelationship)
}

func (r *representing) comesOfAge(t *testing.T) {
	r.Skew.Add(int64(r.birthday.Sub(r.Now()) - 10*time.Minute))
	forTeen := got(r.actFor(t, demo.Wife(), r.teen))(t)
	r.fetch(t, forTeen, ownHousehold())
	r.Skew.Add(int64(r.birthday.Sub(r.Now())))
	_, err := r.records.Fetch(t.Context(), forTeen, ownHousehold(), citizen.Credentials{})
	wantRefusal(t, "a record", err, exchange.DenyRelationship)
	_, err = r.accesses.List(t.Context(), forTeen)
	wantRefusal(t, "the list", err, exchange.DenyRelationship)
	_, err = r.actFor(t, demo.Wife(), r.teen)
	wantRefusal(t, "a new session", err, exchange.DenyRelationship)
}
