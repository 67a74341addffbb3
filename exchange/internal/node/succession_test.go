package node_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/editing/inherit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// reorganisation changes the members of the access lists' cluster, and so comes late in that test.
type reorganisation struct {
	*centre
	authority *keyring.Keyring
}

func (c *centre) keepKeyring(t *testing.T, successor, predecessor exchange.Dept) {
	old := c.Config(t, predecessor)
	c.Configure = func(cfg *host.Config) {
		if cfg.Department == successor {
			cfg.Predecessors = map[exchange.Dept]host.Predecessor{
				predecessor: {Keyring: old.Keyring, PassphraseFile: old.PassphraseFile}}
		}
	}
}

func (r reorganisation) run(t *testing.T) {
	r.Start(t, demodata.Weijian)
	r.Ready(t)
	r.PublishMatters(t, demodata.Zhujian, demodata.Weijian)
	t.Run("lost signers are replaced", r.lostSigners)
	lead := r.Clients[demodata.Zhujian]
	plan := got(lead.PlanCase(t.Context(), demo.HousingPlan("ZJ-OPEN-1")))(t)
	open := got(lead.SubmitCase(t.Context(), demo.SignOnPaper(plan)))(t)
	t.Run("an item moves along a chain", r.itemMoves)
	t.Run("a matter moves", r.matterMoves)
	t.Run("lists survive withdrawals", r.listsSurvive)
	if c := got(lead.Case(t.Context(), open.ID))(t); !c.Ready || !reflect.DeepEqual(c.Form, open.Form) {
		t.Errorf("a case has not survived the successions: %+v", c.Needs)
	}
	t.Run("retired administrators' bundles verify", r.retirement)
}

func (r reorganisation) standing(t *testing.T, at exchange.Dept, q admin.SnapshotQuery) governance.Snapshot {
	t.Helper()
	return got(admin.Snapshot().Call(t.Context(), r.Admin(t, at), q))(t)
}

func (r reorganisation) order(t *testing.T, s governance.Snapshot, changes ...ledger.FactChange) {
	t.Helper()
	if err := s.Proven(gm.Emmansun(), r.authority.SignKeys(), changes); err != nil {
		t.Fatal(err)
	}
	order := got(s.Order(gm.Emmansun(), r.authority, r.Now(), changes...))(t)
	for _, entry := range got(r.Nodes[demodata.Renshe].Components().Cluster.Submit(t.Context(), order))(t) {
		if entry.Result != ledger.Committed.String() {
			t.Fatalf("%+v", entry)
		}
	}
	r.Sync(t, r.Running()...)
}

// move signs a succession. Without items and matters, it moves everything.
func (r reorganisation) move(t *testing.T, m governance.Move) {
	t.Helper()
	s := r.standing(t, demodata.Renshe, admin.SnapshotQuery{Estates: true})
	if m.Items == nil && m.Matters == nil {
		m.Items, m.Matters = s.Movable(m.From)
	}
	m.Document = "编办〔2027〕3号"
	r.order(t, s, got(s.Succeed(m))(t)...)
}

func (r reorganisation) findings(t *testing.T, dept exchange.Dept, reason maintain.Reason) (found string) {
	for _, f := range maintain.Doctor(t.Context(), r.Site(dept).Config, r.Options(dept)) {
		if f.Reason == reason {
			found += f.Check + ": " + f.Value + "\n"
		}
	}
	return found
}

func (r reorganisation) draft(t *testing.T, dept exchange.Dept) (paths []string, s governance.Snapshot) {
	t.Helper()
	s = r.standing(t, dept, admin.SnapshotQuery{Estates: true})
	return got(inherit.Draft(r.Config(t, dept), s, t.TempDir(), r.Now()))(t), s
}

func newAdministrator(t *testing.T, id string, role exchange.AdminRole) exchange.Administrator {
	return exchange.Administrator{ID: id, Role: role, Key: rule.AdminKey(got(gm.GenerateKey(rand.Reader))(t).Public())}
}

func (r reorganisation) lostSigners(t *testing.T) {
	form, q := r.people.HousingAbout(10, 400)
	earlier := r.ask(t, demodata.Zhujian, &form, q)
	operators := append(r.Config(t, demodata.Zhujian).Operators, host.Operator{ID: "planted", Role: "case_handler"})
	withRules := admin.SnapshotQuery{Rules: true}
	if err := r.Site(demodata.Zhujian).SignRoster(operators, r.standing(t, demodata.Zhujian, withRules),
		r.Now()); err != nil {
		t.Fatal(err)
	}
	r.Skew.Add(int64(2 * time.Second)) // an administrator's end counts in seconds

	s := r.standing(t, demodata.Gongan, admin.SnapshotQuery{})
	m := s.Member(demodata.Zhujian)
	root := got(cert.DecodePEM([]byte(got(governance.ReadGenesis(r.Config(t, demodata.Gongan).Genesis))(t).Root)))(t)
	own := got(host.OpenCertified(r.Config(t, demodata.Zhujian), gm.Emmansun(), m.SignCert))(t)
	defer own.Close()
	signers := []exchange.Administrator{newAdministrator(t, "owner-9", exchange.OwnerAdmin),
		newAdministrator(t, "security-9", exchange.SecurityAdmin)}
	all := governance.Signers(m.Administrators, r.Now())
	appoint := func(by rule.Signer, origin string, m governance.SnapshotMember, leave []string) (
		[]exchange.Administrator, error) {
		a := got(m.Apply(gm.Emmansun(), origin, signers, leave, r.Now(), r.Now()))(t)
		if err := a.Sign(by); err != nil {
			t.Fatal(err)
		}
		return s.AppointLost(gm.Emmansun(), demodata.Zhujian, root, got(a.Encode())(t), r.Now())
	}
	outdated := m
	outdated.Version--
	refusal := func(_ []exchange.Administrator, err error) string { return fmt.Sprint(err) }
	for want, err := range map[string]string{
		"not signed with the key":   refusal(appoint(r.authority, s.Origin, m, all)),
		"for another ledger":        refusal(appoint(own, "other.example/ledger", m, all)),
		"version of the membership": refusal(appoint(own, s.Origin, outdated, all)),
		"must end every":            refusal(appoint(own, s.Origin, m, all[:1])),
	} {
		if !strings.Contains(err, want) {
			t.Errorf("got %s, want %q", err, want)
		}
	}
	proofs := s.Signed
	recertified := got(ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: ledger.ID{1},
		Author: exchange.Authority,
		Origin: r.Now().UnixMilli(), Fact: new(m.Certify(ledger.Certs{Sign: m.SignCert}))}.Encode())(t)
	s.Signed = []ledger.Signed{{Entry: recertified}}
	if err := refusal(appoint(own, s.Origin, m, all)); !strings.Contains(err, "has replaced the certificates") {
		t.Errorf("under a certificate that the authority has just set: %s", err)
	}
	s.Signed = proofs
	next := m.Member
	next.Administrators = got(appoint(own, s.Origin, m, all))(t)
	r.order(t, s, m.Become(next))

	cfg := r.Config(t, demodata.Zhujian)
	cfg.Operators = operators
	review := got(host.NextRoster(gm.Emmansun(), cfg, r.standing(t, demodata.Zhujian, withRules), r.Now(),
		r.Now().AddDate(1, 0, 0)))(t)
	if review == nil || !strings.Contains(fmt.Sprint(review.Change.Added), "planted") {
		t.Errorf("the new signers are not shown what the lost keys have signed: %+v", review)
	}
	if found := r.findings(t, demodata.Zhujian, maintain.ReasonOutdated); found != "restore: roster\n" {
		t.Errorf("doctor on a roster that cannot be published: %q", found)
	}

	got(r.Clients[demodata.Zhujian].Answer(t.Context(), earlier.ID))(t)
	r.ask(t, demodata.Zhujian, &form, q)
	got(node.Matters(r.Nodes[demodata.Gongan]).Definition(t.Context(), demo.StoryMatter))(t)
	if found := r.findings(t, demodata.Weijian, maintain.ReasonSignersReplaced); strings.Count(found, "\n") != 1 ||
		!strings.HasPrefix(found, "member zhujian") {
		t.Errorf("a bystander's doctor: %s", found)
	}
	wait.Until(t, "every node logs the replacement", func() bool {
		return strings.Count(string(r.Log.Bytes()), "both signers of a member were replaced") == len(r.Running())
	})
}

func (r reorganisation) itemMoves(t *testing.T) {
	form, q := r.people.HousingAbout(11, 401)
	q.Authority = got(r.Clients[demodata.Zhujian].Register(t.Context(), client.NewKey(), form))(t).ID
	delivered := got(r.Clients[demodata.Zhujian].Ask(t.Context(), client.NewKey(), q))(t)
	items := []exchange.Item{demodata.MarriageRecord}
	r.move(t, governance.Move{From: demodata.Minzheng, To: demodata.Shuiwu, Items: items})
	r.move(t, governance.Move{From: demodata.Shuiwu, To: demodata.Gongan, Items: items})

	_, err := r.Clients[demodata.Zhujian].In("en").Ask(t.Context(), client.NewKey(), q)
	if !exchange.Is(err, exchange.NotFound) || !strings.Contains(err.Error(), "has moved to gongan") {
		t.Errorf("a request to the old holder: %v", err)
	}
	_, err = r.Clients[demodata.Zhujian].Register(t.Context(), client.NewKey(), form)
	if !strings.Contains(fmt.Sprint(err), "has moved to gongan") {
		t.Errorf("a consent for the old holder: %v", err)
	}
	if a := got(r.Clients[demodata.Zhujian].Answer(t.Context(), delivered.ID))(t); len(a.Fields) == 0 {
		t.Errorf("a delivered response: %+v", a)
	}
	if found := r.findings(t, demodata.Zhujian, maintain.ReasonBrokenUse); strings.Contains(strings.ToLower(found),
		"grant") {
		t.Errorf("doctor wants the old grant repaired: %s", found)
	}
	found := r.findings(t, demodata.Weijian, maintain.ReasonMatterMoved)
	if !strings.Contains(found, "minzheng, whose successor is gongan") {
		t.Errorf("the lead's doctor: %s", found)
	}
	paths, s := r.draft(t, demodata.Gongan)
	book := got(host.ReadRuleBook(r.Config(t, demodata.Gongan), "", s))(t)
	_, drafts, err := governance.ReadCatalogue(r.Config(t, demodata.Gongan).Catalogue, demodata.Gongan)
	if err != nil || len(drafts) != 1 || drafts[0].Source != demodata.Gongan || drafts[0].Approval != "" ||
		!strings.Contains(fmt.Sprint(book.Rules), string(demodata.MarriageRecord)) {
		t.Errorf("%v: drafts %+v in %v", err, drafts, paths)
	}
	wanted := got(governance.ReadShareRequest(paths[len(paths)-1], ""))(t)
	if wanted.Provider != demodata.Gongan || wanted.Item != demodata.MarriageRecord {
		t.Errorf("share request: %+v", wanted)
	}

	// A later review keeps the item out of force, even if the snapshot omits that.
	if _, err := s.ReviewCatalogue(demodata.Minzheng, items); err == nil {
		t.Error("the objection to a moved item can be lifted")
	}
	r.order(t, s, got(s.ReviewCatalogue(demodata.Minzheng, nil))(t))
	s = r.standing(t, demodata.Gongan, admin.SnapshotQuery{Catalogue: true})
	if e := s.Catalogue.Entry(demodata.Minzheng, demodata.MarriageRecord); e.MovedTo != demodata.Gongan {
		t.Errorf("after a review: %+v", e)
	}
	for i := range s.Catalogue.Reviews {
		s.Catalogue.Reviews[i].Objections = nil
	}
	review := []ledger.FactChange{got(s.ReviewCatalogue(demodata.Minzheng, nil))(t)}
	if err := s.Proven(gm.Emmansun(), r.authority.SignKeys(), review); !errors.Is(err, governance.ErrUnproven) {
		t.Errorf("a review without the succession: %v", err)
	}

	r.move(t, governance.Move{From: demodata.Gongan, To: demodata.Minzheng, Items: items})
	if found := r.findings(t, demodata.Minzheng, maintain.ReasonSuccession); !strings.Contains(found,
		"higher version") {
		t.Errorf("an item that has moved back is in force in its old version: %s", found)
	}

	r.move(t, governance.Move{From: demodata.Minzheng, To: demodata.Renshe,
		Items: []exchange.Item{demodata.MarriageHistory}})
	plan := got(r.Clients[demodata.Zhujian].PlanCase(t.Context(), demo.HousingPlan("ZJ-MOVED-0")))(t)
	if !slices.ContainsFunc(plan.Needs, func(n cases.Need) bool { return n.Cause == "no-longer-provided" }) {
		t.Errorf("a plan that names the old holder: %+v", plan.Needs)
	}
}

func (r reorganisation) matterMoves(t *testing.T) {
	matters := node.Matters(r.Nodes[demodata.Zhujian])
	was := got(matters.Definition(t.Context(), demo.StoryMatter))(t)
	lead := r.Clients[demodata.Zhujian]
	planned := got(lead.PlanCase(t.Context(), demo.HousingPlan("ZJ-MOVED-1")))(t)
	r.move(t, governance.Move{From: demodata.Zhujian, To: demodata.Gongan, Matters: []exchange.Matter{was.Matter}})
	application := demo.SignOnPaper(planned)
	if _, err := lead.SubmitCase(t.Context(), application); !strings.Contains(fmt.Sprint(err), "moved to gongan") {
		t.Errorf("a plan from before the succession: %v", err)
	}
	form, _ := r.people.HousingAbout(11, 403)
	_, err := lead.Register(t.Context(), client.NewKey(), form)
	if !strings.Contains(fmt.Sprint(err), "moved to gongan") {
		t.Errorf("a consent at the old lead: %v", err)
	}
	if _, err := matters.Definition(t.Context(), was.Matter); !strings.Contains(fmt.Sprint(err), "moved to gongan") {
		t.Errorf("the old lead's definition: %v", err)
	}
	got(matters.DefinitionAt(t.Context(), was.Matter, was.Lead, was.Version))(t) // open cases need it
	paths, _ := r.draft(t, demodata.Gongan)
	if !slices.ContainsFunc(paths, func(path string) bool {
		return strings.HasPrefix(filepath.Base(path), "gongan-")
	}) {
		t.Errorf("no share request for the matter's needs: %v", paths)
	}
	r.PublishMatters(t, demodata.Gongan)
	r.Sync(t, demodata.Zhujian)
	if d := got(matters.Definition(t.Context(), was.Matter))(t); d.Lead != demodata.Gongan ||
		len(d.Needs) != len(was.Needs) {
		t.Errorf("the successor's definition: %+v", d)
	}
}

func (r reorganisation) listsSurvive(t *testing.T) {
	_, q := r.people.HousingAbout(12, 402)
	for _, pair := range [][2]exchange.Dept{{demodata.Zhujian, demodata.Weijian}, {demodata.Weijian, demodata.Shuiwu}} {
		item := demodata.Catalogue(pair[1])[0]
		q.Holder = item.Holder
		q.Item = item.Item
		q.Views = []exchange.View{{Field: item.Fields[0].Name, Mode: exchange.Value}}
		r.ask(t, pair[0], nil, q)
	}
	for _, dept := range []exchange.Dept{demodata.Shuiwu, demodata.Weijian} {
		r.move(t, governance.Move{From: dept, To: demodata.Gongan})
		r.Stop(t, dept)
		r.order(t, r.standing(t, demodata.Renshe, admin.SnapshotQuery{}),
			ledger.FactChange{Type: ledger.FactMember, Key: string(dept), Action: ledger.Withdraw})
	}
	list, report := r.list(t, q.Subject)
	r.wantAll(t, q.Subject, list) // only the tags in the successor's keyring lead to the access between the two
	want := []verify.FormerMember{{Dept: demodata.Shuiwu, TagsBy: demodata.Gongan}, {Dept: demodata.Weijian}}
	if !report.Proven || !slices.Equal(list.Former, want) || !slices.Equal(report.List.Former, want) {
		t.Errorf("proven %v, former members %v and %v", report.Proven, list.Former, report.List.Former)
	}
	for _, text := range []string{demodata.Catalogue(demodata.Weijian)[0].TitleEN, "has stated its tags",
		"cannot be proven that none is missing"} {
		if !strings.Contains(report.Text("en"), text) {
			t.Errorf("the statement lacks %q:\n%s", text, report.Text("en"))
		}
	}

	node.AlterStatements(r.Nodes[demodata.Minzheng], func(s *verify.ListStatement) { s.Former[1].Tags = s.Tags })
	if list, _ := r.list(t, q.Subject); !slices.Equal(list.Silent, []exchange.Dept{demodata.Minzheng}) {
		t.Errorf("a member that is no successor has stated tags: %+v", list)
	}
	paths, _ := r.draft(t, demodata.Gongan)
	if !strings.Contains(string(got(os.ReadFile(paths[0]))(t)), string(demodata.IncomeCertificate)) {
		t.Errorf("the withdrawn members' items are not drafted: %v", paths)
	}
	texts := got(governance.ReadMatters(r.Config(t, demodata.Gongan).Rules))(t)
	if files := got(matterfile.ParseBundle(demodata.Gongan, 0, texts))(t); len(files) != 2 {
		t.Errorf("the withdrawn lead's joint matter is not drafted: %v", paths)
	}
}

// retirement pretends that the department has signed all its bundles again since it lost its signers.
func (r reorganisation) retirement(t *testing.T) {
	s := r.standing(t, demodata.Gongan, admin.SnapshotQuery{})
	m := s.Member(demodata.Zhujian)
	lost := slices.DeleteFunc(slices.Clone(m.Administrators), func(a exchange.Administrator) bool {
		return a.Until == 0
	})
	if m.RetireBefore == 0 || m.RetireBefore >= lost[0].Until {
		t.Fatalf("the signers of the bundles in force left at %d, and may be retired up to %d", lost[0].Until,
			m.RetireBefore)
	}
	next := m.Member
	next.Administrators = slices.DeleteFunc(slices.Clone(m.Administrators),
		func(a exchange.Administrator) bool { return a.Until != 0 })
	r.order(t, s, m.Become(next))

	s = r.standing(t, demodata.Gongan, admin.SnapshotQuery{})
	m = s.Member(demodata.Zhujian)
	lost[0].Until = 0
	if _, err := m.Apply(gm.Emmansun(), s.Origin, lost[:1], nil, r.Now(), r.Now()); len(m.Retired) != len(lost) ||
		!strings.Contains(fmt.Sprint(err), "are retired") {
		t.Errorf("%d are retired; enrolling one again: %v", len(m.Retired), err)
	}
	got(node.Matters(r.Nodes[demodata.Gongan]).DefinitionAt(t.Context(), demo.StoryMatter, demodata.Zhujian, 1))(t)
}
