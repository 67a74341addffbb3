package node_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// centre is a cluster as the service centre's portal uses it.
type centre struct {
	*nodetest.Cluster
	people   *demo.Population
	logins   citizen.Logins
	network  citizen.Network
	accesses citizen.Accesses
	officers map[exchange.Operator]*gm.PrivateKey
	made     map[exchange.Subject][]exchange.Receipt // oldest first
}

func got[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func TestAccessList(t *testing.T) {
	t.Parallel()
	c := &centre{Cluster: nodetest.NewWorkday(t), people: got(demo.People())(t),
		made: map[exchange.Subject][]exchange.Receipt{}}
	c.giveOfficersKeys(t)
	c.keepKeyring(t, demodata.Gongan, demodata.Shuiwu)
	c.Start(t, c.All()...)
	c.Ready(t)
	c.logins, c.network, c.accesses = node.CitizenServices(c.Nodes[demodata.Renshe])
	t.Run("a statement has laws and names", c.namesAndLaws)
	t.Run("either party's final verdict of misuse shows", c.judgedMisuse)
	t.Run("nobody can misname alone", c.falseNames)
	t.Run("every access of a random workload appears", c.randomWorkload)
	t.Run("a person without accesses", c.emptyList)
	t.Run("a member that omits an access is named", c.omissions)
	t.Run("the centre cannot change a list", c.dishonestCentre)
	t.Run("an erased access is marked", c.erased)
	t.Run("logins", c.loginMethods)
	t.Run("every member checks the proof", c.membersCheck)
	t.Run("the members share the entry of a login", c.sharedEntry)
	changes := reorganisation{c, c.AuthorityKeys(t)}
	t.Run("a court order", changes.courtOrder)
	t.Run("blocks", changes.blocks)
	t.Run("a deferred access appears when the deferral ends", c.deferred)
	t.Run("a silent member is named", c.silent)
	t.Run("reorganisation", changes.run)
	t.Run("blocks survive withdrawals", changes.inheritedBlocks)
	t.Run("a login expires", c.expiry)
}

func (c *centre) logIn(t *testing.T, s exchange.Subject) citizen.Login {
	t.Helper()
	return got(c.logins.Login(t.Context(), citizen.Credentials{Challenge: got(c.logins.Challenge(t.Context()))(t).Token,
		Method: citizen.InDemo, Subject: s}))(t)
}

// ask makes a request, under a consent if form is set.
func (c *centre) ask(t *testing.T, by exchange.Dept, form *exchange.ConsentForm, q exchange.Question) exchange.Answer {
	t.Helper()
	if form != nil {
		q.Authority = got(c.Clients[by].Register(t.Context(), client.NewKey(), *form))(t).ID
	}
	a := got(c.Clients[by].Ask(t.Context(), client.NewKey(), q))(t)
	if want := form != nil; want != (a.Outcome != exchange.Refused) {
		t.Fatalf("the request of %s: %v %v", by, a.Outcome, a.Reasons)
	}
	c.made[q.Subject] = append(c.made[q.Subject], a.Receipt)
	return a
}

// subject returns the person of the i-th marriage record.
func (c *centre) subject(i int) exchange.Subject {
	_, q := c.people.HousingAbout(i, 0)
	return q.Subject
}

// list returns a person's list from the portal, and what xqverify says of its download.
func (c *centre) list(t *testing.T, s exchange.Subject) (citizen.AccessList, verify.Report) {
	t.Helper()
	who := c.logIn(t, s)
	list := got(c.accesses.List(t.Context(), who))(t)
	report, err := c.download(t, c.accesses, who)
	if report.List == nil || report.Proven != list.Complete() {
		t.Fatalf("the download of %+v: %v", list, err)
	}
	var shown, proven []uint64
	for i, a := range report.List.Accesses {
		shown, proven = append(shown, list.Accesses[i].Index), append(proven, a.Index)
	}
	if len(list.Accesses) != len(proven) || !slices.Equal(shown, proven) ||
		!slices.Equal(list.Silent, report.List.Silent) || !slices.Equal(list.Omitting, report.List.Omitting()) {
		t.Fatalf("the portal shows %+v, the download %+v", list, report.List)
	}
	return list, report
}

func (c *centre) download(t *testing.T, from citizen.Accesses, who citizen.Login) (verify.Report, error) {
	t.Helper()
	trust := got(verify.ParseTrust(got(os.ReadFile(filepath.Join(c.Dir, "trust.json")))(t)))(t)
	return verify.Run(got(from.Download(t.Context(), who))(t), trust, rejudge.New())
}

func (c *centre) wantAll(t *testing.T, s exchange.Subject, list citizen.AccessList) {
	t.Helper()
	var have, want []uint64
	for _, a := range slices.Backward(list.Accesses) {
		have = append(have, a.Index)
	}
	for _, r := range c.made[s] {
		want = append(want, r.Index)
	}
	if !slices.Equal(have, want) {
		t.Errorf("listed %v, want %v", have, want)
	}
}

func (c *centre) randomWorkload(t *testing.T) {
	random := rand.New(rand.NewPCG(21, 1))
	for i := range 30 {
		form, q := c.people.HousingAbout(random.IntN(3), i)
		if random.IntN(2) == 0 {
			c.ask(t, demodata.Zhujian, &form, q)
			continue
		}
		holders := slices.DeleteFunc(c.All(), func(d exchange.Dept) bool { return len(demodata.Catalogue(d)) == 0 })
		q.Holder = holders[random.IntN(len(holders))]
		items := slices.DeleteFunc(demodata.Catalogue(q.Holder), func(i exchange.CatalogueItem) bool {
			return i.Params != nil
		})
		q.Item, q.Views = items[0].Item, []exchange.View{{Field: items[0].Fields[0].Name, Mode: exchange.Value}}
		others := slices.DeleteFunc(c.All(), func(d exchange.Dept) bool { return d == q.Holder })
		c.ask(t, others[random.IntN(len(others))], nil, q)
	}
	for i := range 3 {
		list, report := c.list(t, c.subject(i))
		c.wantAll(t, c.subject(i), list)
		if !list.Complete() || len(report.List.Stated) != 6 || len(report.List.Inquiries) != 1 {
			t.Errorf("person %d: %+v", i, report.List)
		}
		for _, a := range list.Accesses {
			if a.ItemTitle.ZH == string(a.Item) || a.PurposeName.EN != "Housing support eligibility" ||
				len(a.Fields) == 0 ||
				(a.Basis == "consent") != (a.Outcome == exchange.Allowed) {
				t.Errorf("detail: %+v", a)
			}
		}
		if text := report.Text("zh"); !strings.Contains(text, "暂缓") || strings.Contains(text, c.subject(i).ID) {
			t.Errorf("the report lacks the exception, or shows the identity number:\n%s", text)
		}
	}
	who, foreign := c.logIn(t, c.subject(0)), fmt.Sprint(c.made[c.subject(1)][0].Index)
	_, errForeign := c.accesses.Find(t.Context(), who, foreign)
	_, errMissing := c.accesses.Find(t.Context(), who, "99999")
	if !exchange.Is(errForeign, exchange.NotFound) || !reflect.DeepEqual(errForeign, errMissing) {
		t.Errorf("another person's access: %v; a missing one: %v", errForeign, errMissing)
	}
}

func (c *centre) emptyList(t *testing.T) {
	if list, _ := c.list(t, c.subject(9)); len(list.Accesses) != 0 || !list.Complete() {
		t.Errorf("%+v", list)
	}
}

func (c *centre) omissions(t *testing.T) {
	form, q := c.people.HousingAbout(3, 100)
	for range 3 {
		c.ask(t, demodata.Zhujian, &form, q)
	}
	omit := func(i int) func(*verify.ListStatement) {
		return func(s *verify.ListStatement) { s.Accesses = slices.Delete(s.Accesses, i, i+1) }
	}
	otherTags := func(s *verify.ListStatement) {
		for i := range s.Tags {
			s.Tags[i][0] ^= 1
		}
		s.Accesses, s.Names = nil, nil
	}
	type liars = map[exchange.Dept]func(*verify.ListStatement)
	for name, lies := range map[string]liars{
		"the holder, the oldest":      {demodata.Minzheng: omit(0)},
		"the holder, the newest":      {demodata.Minzheng: omit(2)},
		"the requester, the newest":   {demodata.Zhujian: omit(2)},
		"both, the newest":            {demodata.Minzheng: omit(2), demodata.Zhujian: omit(2)},
		"the holder, with false tags": {demodata.Minzheng: otherTags},
	} {
		for dept, lie := range lies {
			node.AlterStatements(c.Nodes[dept], lie)
		}
		list, report := c.list(t, q.Subject)
		c.wantAll(t, q.Subject, list)
		if len(list.Omitting) != len(lies) || len(list.Silent) > 0 || report.Reason != verify.ReasonIncomplete {
			t.Errorf("%s: named %v, silent %v, reason %s", name, list.Omitting, list.Silent, report.Reason)
		}
		for dept := range lies {
			if !slices.Contains(list.Omitting, dept) || !strings.Contains(report.Detail, string(dept)) {
				t.Errorf("%s: %s is not named in %v and %q", name, dept, list.Omitting, report.Detail)
			}
			node.AlterStatements(c.Nodes[dept], func(*verify.ListStatement) {})
		}
	}
	// A bystander cannot put another person's access on the list.
	node.AlterStatements(c.Nodes[demodata.Shuiwu], func(s *verify.ListStatement) {
		s.Accesses = append(s.Accesses, verify.StatedAccess{Index: c.made[q.Subject][0].Index})
	})
	defer node.AlterStatements(c.Nodes[demodata.Shuiwu], func(*verify.ListStatement) {})
	if list, _ := c.list(t, c.subject(9)); len(list.Accesses) > 0 ||
		!slices.Equal(list.Silent, []exchange.Dept{demodata.Shuiwu}) {
		t.Errorf("with a false access: %+v", list)
	}
}

func (c *centre) dishonestCentre(t *testing.T) {
	who := c.logIn(t, c.subject(3))
	for want, alter := range map[verify.Reason]func(*verify.ListSelection){
		verify.ReasonIncomplete: func(l *verify.ListSelection) { // as if it were no member
			l.Members = slices.DeleteFunc(l.Members, func(d exchange.Dept) bool { return d == demodata.Minzheng })
			delete(l.Signed, demodata.Minzheng)
		},
		verify.ReasonList: func(l *verify.ListSelection) {
			l.Signed[demodata.Minzheng] = bytes.Replace(l.Signed[demodata.Minzheng], []byte("housing"),
				[]byte("hosting"), 1)
		},
	} {
		report, _ := c.download(t, node.AlteredDownloads(c.Nodes[demodata.Renshe], alter), who)
		if report.Reason != want || !strings.Contains(report.File+report.Detail, "minzheng") {
			t.Errorf("want %s, got %s", want, report.Text("en"))
		}
	}
}

func (c *centre) erased(t *testing.T) {
	s := c.subject(3)
	got(c.Erase(t, demodata.Minzheng, c.made[s][1].Index, ledger.EraseCourt))(t)
	list, report := c.list(t, s)
	c.wantAll(t, s, list)
	for i, a := range list.Accesses {
		if erased := i == 1; a.Erased != erased || report.List.Accesses[i].Erased != erased ||
			(a.Item == "") != erased {
			t.Errorf("access %d: %+v", i, a)
		}
	}
	if !list.Complete() {
		t.Errorf("%+v", list)
	}
}

func (c *centre) deferred(t *testing.T) {
	form, q := c.people.HousingAbout(4, 200)
	c.ask(t, demodata.Zhujian, &form, q)
	secret := q
	secret.Deferral = &exchange.RequestDeferral{Reason: exchange.ObstructsDuty,
		Until: nodetest.Now().AddDate(2, 0, 0).Truncate(time.Second)}
	for _, pointer := range []string{"/supervisor", "/deferral/until"} {
		_, err := c.Clients[demodata.Zhujian].Ask(t.Context(), client.NewKey(), secret)
		if !exchange.Is(err, exchange.Invalid) || exchange.AsError(err).Pointer != pointer {
			t.Errorf("want an error at %s, got %v", pointer, err)
		}
		secret.Supervisor = "op-0601"
	}
	secret.Deferral.Until = nodetest.Now().Add(3 * time.Minute).Truncate(time.Second)
	hidden := c.ask(t, demodata.Zhujian, &form, secret)
	c.ask(t, demodata.Zhujian, &form, q)

	list, report := c.list(t, q.Subject)
	if len(list.Accesses) != 2 || !list.Complete() || len(report.Entries) != 2 {
		t.Errorf("during the deferral: %+v, with %d entries", list, len(report.Entries))
	}
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		rows, _, err := c.Clients[dept].Search(t.Context(), exchange.LedgerQuery{Subject: q.Subject.ID, Kind: "access"})
		if err != nil || len(rows) != 3 || !rows[1].DeferredUntil.Equal(secret.Deferral.Until) ||
			!rows[0].DeferredUntil.IsZero() {
			t.Errorf("the search at %s does not mark it: %+v, %v", dept, rows, err)
		}
	}
	c.verifyTwice(t, got(c.Clients[demodata.Zhujian].Evidence(t.Context(), hidden.Receipt.Index))(t))
	owed := func() bool {
		due, _, err := c.Clients[demodata.Zhujian].DueNotices(t.Context(), exchange.Page{Limit: 200})
		return slices.ContainsFunc(got(due, err)(t), func(n exchange.OwedNotice) bool { return n.ID == hidden.ID })
	}
	if owed() {
		t.Error("its notice is due during the deferral")
	}
	c.Skew.Add(int64(4 * time.Minute))
	list, _ = c.list(t, q.Subject)
	if c.wantAll(t, q.Subject, list); !list.Complete() || !owed() {
		t.Errorf("after the deferral: %+v", list)
	}
}

// verifyTwice checks an evidence file with both verifiers.
func (c *centre) verifyTwice(t *testing.T, file []byte) {
	trust := filepath.Join(c.Dir, "trust.json")
	got(verify.Run(file, got(verify.ParseTrust(got(os.ReadFile(trust))(t)))(t), rejudge.New()))(t)
	e2etest.VerifyInPython(t, file, trust)
}

func (c *centre) silent(t *testing.T) {
	c.Stop(t, demodata.Weijian)
	list, report := c.list(t, c.subject(0))
	c.wantAll(t, c.subject(0), list)
	if !slices.Equal(list.Silent, []exchange.Dept{demodata.Weijian}) || len(list.Omitting) > 0 ||
		!strings.Contains(report.Text("en"), "NO STATEMENT FROM: Health") {
		t.Errorf("%+v\n%s", list, report.Text("en"))
	}
}

// BenchmarkStoppedMember measures the access lists after the first while a member's port accepts connections and
// never responds, as under SIGSTOP.
func BenchmarkStoppedMember(b *testing.B) {
	c, ctx := nodetest.NewTLS13(b), b.Context()
	c.Start(b, c.All()...)
	c.Ready(b)
	c.Stop(b, demodata.Weijian)
	c.Ready(b)
	defer got(net.Listen("tcp", c.Config(b, demodata.Weijian).Listen.Peer))(b).Close()
	logins, _, accesses := node.CitizenServices(c.Nodes[demodata.Renshe])
	who := got(logins.Login(ctx, citizen.Credentials{Challenge: got(logins.Challenge(ctx))(b).Token,
		Method: citizen.InDemo, Subject: demo.Wife()}))(b)
	got(accesses.List(ctx, who))(b)
	var slowest time.Duration
	for b.Loop() {
		start := time.Now()
		if list := got(accesses.List(ctx, who))(b); !slices.Equal(list.Silent, []exchange.Dept{demodata.Weijian}) {
			b.Fatalf("silent members: %v", list.Silent)
		}
		slowest = max(slowest, time.Since(start))
	}
	b.ReportMetric(float64(slowest.Milliseconds()), "max-ms")
}
