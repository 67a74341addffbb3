package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/verify"
)

// signers opens keyrings, by their directories relative to a node's.
func (c *centre) signers(t *testing.T, dept exchange.Dept, dirs ...string) casework {
	w := casework{&network{c.Cluster}, t, map[string]*keyring.Keyring{}}
	for _, dir := range dirs {
		dir = filepath.Join(c.NodeDir(dept), dir)
		keys := got(keyring.Open(dir+"/keys.xq", got(os.ReadFile(dir+"/passphrase"))(t), gm.Emmansun()))(t)
		t.Cleanup(func() { w.check(keys.Close()) })
		w.keys[filepath.Base(dir)] = keys
	}
	return w
}

// readByLaw reads the i-th marriage record under a statutory duty.
func (c *centre) readByLaw(t *testing.T, i int) (index uint64) {
	form, q := c.people.HousingAbout(i, 300+i)
	q.Views = []exchange.View{{Field: "marital_status", Mode: exchange.Value}}
	form.Views = []exchange.ItemView{{Item: q.Item, View: q.Views[0]}}
	housing := c.Clients[demodata.Zhujian]
	q.Authority = got(housing.RegisterDuty(t.Context(), client.NewKey(), exchange.DutyForm{Covered: form.Covered,
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}}}))(t).ID
	return got(housing.Ask(t.Context(), client.NewKey(), q))(t).Receipt.Index
}

// wantStatement verifies a person's printable statement, and finds texts but no codes in it and in xqverify's output.
func (c *centre) wantStatement(t *testing.T, s exchange.Subject, l lang.Language, texts ...string) {
	t.Helper()
	file := string(got(c.accesses.(citizen.Statements).Printable(t.Context(), c.logIn(t, s), l))(t))
	trust := got(os.ReadFile(filepath.Join(c.Dir, "trust.json")))(t)
	report := got(rejudge.Check(strings.NewReader(file), int64(len(file)), trust, nil))(t)
	page, _, _ := strings.Cut(file, "</html>")
	for _, read := range []string{page, report.Text(string(l))} {
		hidden := []string{"zhujian", "minzheng", "renshe", "civil/", "marital_status", "(value)", "statutory_duty",
			string(demodata.StoryPurpose), string(demo.StoryMatter), "op-0", "帮朋友", s.ID}
		for i, text := range slices.Concat(texts, hidden) {
			if want := i < len(texts); strings.Contains(read, text) != want {
				t.Errorf("contains %q: want %v in\n%s", text, want, read)
			}
		}
	}
}

func (c *centre) namesAndLaws(t *testing.T) {
	c.readByLaw(t, 5)
	c.wantStatement(t, c.subject(5), lang.EN, "Housing and Urban-Rural Development asked for your data once",
		"Marriage registration record", "Marital status (in full)", "Housing support eligibility", "公共租赁住房管理办法 第七条")
}

func (c *centre) judgedMisuse(t *testing.T) {
	s := c.subject(6)
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Minzheng} {
		w, cases := c.signers(t, dept, "audit", "security"), node.ReviewCases(c.Nodes[dept])
		for verdict, want := range map[exchange.Verdict]exchange.Dept{exchange.VerdictMisuse: dept,
			exchange.VerdictProceduralLapse: ""} {
			index, id := c.readByLaw(t, 6), ""
			wait.For(t, "the party has the detail", func() (err error) {
				id, err = cases.OpenEntry(t.Context(), officer("audit"), index)
				return err
			})
			step := func(by string, a review.Act, want exchange.Dept) {
				w.check(cases.Sign(t.Context(), a,
					w.signStatement(by, got(cases.Statement(t.Context(), officer(by), a))(t))))
				if newest := got(c.accesses.List(t.Context(), c.logIn(t, s)))(t).Accesses[0]; newest.MisuseBy != want {
					t.Errorf("%s %s at %s: %+v", verdict, a.Action, dept, newest)
				}
			}
			step("audit",
				review.Act{Case: id, Action: exchange.StepProposed, Seen: 1, Verdict: verdict, Text: "帮朋友"}, "")
			step("security", review.Act{Case: id, Action: exchange.StepConfirmed, Seen: 2}, want)
		}
	}
	c.wantStatement(t, s, lang.ZH, "民政核查后认定为违规使用", "住建核查后认定为违规使用", "4 次", "婚姻状况")
}

func (c *centre) falseNames(t *testing.T) {
	const requester = "department zhujian"
	who, other := c.logIn(t, c.subject(5)), verify.ListName{ZH: "税务局", EN: "Taxation"}
	for name, alter := range map[string]func(*verify.ListSelection){
		"renames the requester": func(l *verify.ListSelection) { l.Names[requester] = other },
		"drops all names":       func(l *verify.ListSelection) { l.Names = nil },
	} {
		r, _ := c.download(t, node.AlteredDownloads(c.Nodes[demodata.Renshe], alter), who)
		if r.Reason != verify.ReasonList {
			t.Errorf("the centre %s: %s", name, r.Text("en"))
		}
	}
	node.AlterStatements(c.Nodes[demodata.Zhujian], func(s *verify.ListStatement) { s.Names[requester] = other })
	defer node.AlterStatements(c.Nodes[demodata.Zhujian], func(*verify.ListStatement) {})
	if list, r := c.list(t, c.subject(5)); len(list.Accesses) != 1 || r.List.Names[requester] == other ||
		!slices.Equal(list.Silent, []exchange.Dept{demodata.Zhujian}) {
		t.Errorf("the requester renames itself: %s", r.Text("en"))
	}
}
