package node_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/matches"
)

// Three items match against one register: the manual's example, a copy for at most 30 people twice a month, and a copy
// that the requester's restrictions do not list. deathRecord looks up one person in it.
const (
	deathsMatch   exchange.Item = "civil/deaths-match"
	smallMatch    exchange.Item = "civil/small-match"
	unlistedMatch exchange.Item = "civil/unlisted-match"
	deathRecord   exchange.Item = "civil/death-entry"

	matchOperator   exchange.Operator = "op-match"
	matchSupervisor exchange.Operator = "op-match-head"

	// The register has the even pensioners below this number, and a mistyped number of damagedPensioner.
	registered       = 400
	damagedPensioner = 1001
)

// matching adds matches to the cluster of the flow-back tests.
type matching struct {
	*flowBack
	keys  map[exchange.Operator]httpsig.Key
	first matches.Match

	// The two backups precede the second match, and the cancellation of another.
	restoreHolder, restoreRequester func(*testing.T)
	second, cancelled               matches.Match
}

func pensioner(n int) exchange.Subject {
	born := time.Date(1940, 1, 1+n%7000, 0, 0, 0, 0, time.UTC).Format("20060102")
	return exchange.PersonOf(wrongCheck(fmt.Sprintf("98%04d%s%03d", n%9973, born, 1+n%997)))
}

func pensionerName(n int) string { return fmt.Sprint("比对样例", n) }

// rollOf returns a table of the pensioners from first on.
func rollOf(first, count int) string {
	var text strings.Builder
	text.WriteString("身份证号,姓名\n")
	for n := first; n < first+count; n++ {
		fmt.Fprintf(&text, "%s,%s\n", pensioner(n).ID, pensionerName(n))
	}
	return text.String()
}

func matchExample(t testing.TB, name string) string {
	return string(mustRead(t, filepath.Join("..", "..", "..", "deploy", "examples", "match", name)))
}

func (m *matching) writeRegister(t testing.TB, more ...int) {
	for n := 0; n < registered; n += 2 {
		more = append(more, n)
	}
	text := "身份证号,姓名\n" + pensioner(damagedPensioner).ID[:16] + ",残缺\n"
	for _, n := range more {
		text += pensioner(n).ID + "," + pensionerName(n) + "\n"
	}
	m.deliverRegister(t, text)
}

func (m *matching) deliverRegister(t testing.TB, text string) {
	path := filepath.Join(m.exports, "deaths.csv")
	check(t, os.WriteFile(path, []byte(text), 0o600))
	check(t, os.Chtimes(path, time.Time{}, m.Now()))
	check(t, os.WriteFile(path+".sm3", fmt.Appendf(nil, "%x\n", gm.Emmansun().Sum([]byte(text))), 0o600))
}

// configure adds the items, their sources and the two officers before the nodes start.
func (m *matching) configure(t testing.TB, f *flowBack) {
	m.flowBack = f
	m.writeRegister(t)
	path := f.Config(t, demodata.Minzheng).Catalogue
	var items []exchange.CatalogueItem
	check(t, json.Unmarshal(mustRead(t, path), &items))
	for _, name := range []exchange.Item{deathsMatch, smallMatch, unlistedMatch, deathRecord} {
		var item exchange.CatalogueItem
		check(t, json.Unmarshal([]byte(matchExample(t, "item.json")), &item))
		item.Item = name
		if name == deathRecord {
			item.About = []exchange.SubjectKind{exchange.Person}
			item.Methods = []string{"interface"}
			item.NameField = "name"
			item.Fields[0].Modes = []exchange.Mode{exchange.Value}
		}
		items = append(items, item)
		f.tables[name] = export.Table{About: item.About[0], File: "deaths.csv", Subject: "身份证号",
			Fields: map[exchange.Field]string{"name": "姓名"}}
	}
	check(t, os.WriteFile(path, got(json.Marshal(items))(t), 0o600))

	m.keys = map[exchange.Operator]httpsig.Key{}
	operators := "\noperators:\n"
	for who, role := range map[exchange.Operator]string{matchOperator: "case_handler", matchSupervisor: "supervisor"} {
		key := got(gm.GenerateKey(rand.Reader))(t)
		m.keys[who] = httpsig.NewKey(gm.Emmansun(), key)
		file := filepath.Join(f.NodeDir(demodata.Zhujian), string(who)+".pem")
		check(t, os.WriteFile(file, gm.MarshalPublicPEM(key.Public()), 0o600))
		check(t, os.WriteFile(file+".key", gm.MarshalPrivatePEM(key), 0o600)) // for the Java client
		operators += fmt.Sprintf("- {id: %s, role: %s, key: %[1]s.pem}\n", who, role)
	}
	site := f.Site(demodata.Zhujian)
	replaceInFile(t, site.Config, "\noperators:\n", operators)
	check(t, site.SignRoster(nil, got(governance.GenesisSnapshot(f.Config(t, demodata.Zhujian).Genesis))(t), m.Now()))
}

func replaceInFile(t testing.TB, path, old, with string) {
	t.Helper()
	before, after, found := strings.Cut(string(mustRead(t, path)), old)
	if !found {
		t.Fatalf("%s lacks %q", path, old)
	}
	check(t, os.WriteFile(path, []byte(before+with+after), 0o600))
}

// share publishes the rules and the requester's restrictions, and grants the items.
func (m *matching) share(t *testing.T) {
	example := matchExample(t, "rule.yaml")
	lookup := strings.NewReplacer("deaths-match", "death-entry", "exists", "value", "batch: 500000, matches: 12",
		"batch: 1", "people: 500000, matches: 11, ", "", "people: 500001", "case: closed", "roll-size", "case",
		"matches: 12", "grant: missing", "because: matches", "because: no-grant", "signature: missing", "dept: renshe",
		"unsigned", "no-rule")
	small := strings.NewReplacer("deaths", "small", "500000", "30", "matches: 12", "matches: 2", "11", "1")
	for name, text := range map[string]string{"deaths": example, "small": small.Replace(example),
		"unlisted": strings.ReplaceAll(example, "deaths", "unlisted"), "lookup": lookup.Replace(example)} {
		check(t, os.WriteFile(filepath.Join(m.Config(t, demodata.Minzheng).Rules, name+".yaml"), []byte(text), 0o600))
	}
	m.publish(t, demodata.Minzheng)
	replaceInFile(t, filepath.Join(m.Config(t, demodata.Zhujian).Rules, "restrictions.yaml"), "\nlimit:",
		fmt.Sprintf("\nrolls: [%s, %s]\nlimit:", deathsMatch, smallMatch))
	m.publish(t, demodata.Zhujian)
	for _, item := range []exchange.Item{deathsMatch, smallMatch, unlistedMatch, deathRecord} {
		q := matches.Match{Form: m.form(item)}.Question()
		if item == deathRecord {
			q.Views = []exchange.View{value("name")}
		}
		(&network{m.Cluster}).share(t, q)
	}
	m.Sync(t, m.All()...)
}

func (m *matching) publish(t *testing.T, dept exchange.Dept) {
	check(t, m.Site(dept).SignRules(got(m.Nodes[dept].Components().Publisher.RuleSnapshot(t.Context()))(t), m.Now()))
	got(m.Nodes[dept].Components().Publisher.Publish(t.Context()))(t)
}

func (m *matching) api() *client.Client { return m.Clients[demodata.Zhujian] }

func (m *matching) form(item exchange.Item) matches.Form {
	return matches.Form{Holder: demodata.Minzheng, Item: item, Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter,
		Case: "ZJ-MATCH", Operator: matchOperator, Supervisor: matchSupervisor, NotAfter: m.Now().AddDate(0, 0, 10),
		Statutes: []exchange.Statute{{Act: "政务数据共享条例", Article: "第二十条", Duty: "核验领取资格"}}}
}

func (m *matching) prepare(t *testing.T, item exchange.Item, roll string) matches.Match {
	t.Helper()
	return got(m.api().PrepareMatch(soon(t), client.NewKey(), m.form(item), strings.NewReader(roll)))(t)
}

// signatures returns the operator's and the supervisor's.
func (m *matching) signatures(t *testing.T, match matches.Match) (both []exchange.Signature) {
	for _, who := range []exchange.Operator{matchOperator, matchSupervisor} {
		both = append(both, got(client.MatchSignature(match, who, m.keys[who], m.Now()))(t))
	}
	return both
}

// run signs a match, and waits until it has ended in a state.
func (m *matching) run(t *testing.T, match matches.Match, want matches.State) matches.Match {
	t.Helper()
	got(m.api().SignMatch(soon(t), match.ID, m.signatures(t, match)...))(t)
	match = got(m.api().WaitMatch(soon(t), match.ID, nil))(t)
	if match.State != want {
		t.Fatalf("the match is %s, want %s: %+v", match.State, want, match.Problem)
	}
	return match
}

func (m *matching) report(t *testing.T, id string, which matches.Report) (rows [][]string) {
	t.Helper()
	check(t, m.api().MatchReport(soon(t), id, which, func(row []string) error {
		rows = append(rows, row)
		return nil
	}))
	return rows[1:]
}

// wantListed checks that a pensioner's proven list is complete, and has exactly these accesses, oldest first.
func (m *matching) wantListed(t *testing.T, n int, want ...*matches.Access) {
	t.Helper()
	_, report := m.list(t, pensioner(n))
	listed := report.List.Accesses
	slices.Reverse(listed)
	if !report.Proven || len(listed) != len(want) {
		t.Fatalf("pensioner %d: want %d accesses on a proven list, got %+v", n, len(want), report.List)
	}
	for i, a := range listed {
		if a.Index != want[i].Index || a.Detail.Roll == 0 || a.Detail.Hit != (i > 0) {
			t.Errorf("pensioner %d: got %+v with %+v, want entry %d", n, a, a.Detail, want[i].Index)
		}
	}
}

func (m *matching) chunks(t *testing.T, dept exchange.Dept) (rolls, hits int) {
	rolls, hits, err := node.MatchChunks(m.Nodes[dept])
	check(t, err)
	return rolls, hits
}

// backUp returns a function that loses a node's data, and starts it from its present state.
func (m *matching) backUp(t *testing.T, dept exchange.Dept) func(*testing.T) {
	var file bytes.Buffer
	got(m.Nodes[dept].Backup(t.Context(), admin.BackupRequest{}, &file))(t)
	return func(t *testing.T) {
		if m.Nodes[dept] != nil {
			m.Stop(t, dept)
		}
		check(t, os.RemoveAll(m.Config(t, dept).Data))
		check(t, os.RemoveAll(m.Config(t, dept).Vault))
		request := maintain.RestoreRequest{Config: m.Site(dept).Config, From: bytes.NewReader(file.Bytes())}
		got(maintain.Restore(t.Context(), request, m.Options(dept)))(t)
		m.Log.Expect("its data directory is an older copy", "has cosigned a head and had forgotten it")
		m.Start(t, dept)
		m.Ready(t)
	}
}
