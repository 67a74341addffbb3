package node_test

import (
	"archive/zip"
	"bufio"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"runtime/metrics"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

const recipients exchange.Item = "assistance/recipients"

const (
	ownArea = "990100"
	// flowBackRows makes a file of several pieces.
	flowBackRows = 45_000
)

// flowBack is a cluster in which civil affairs returns the manual's example table to housing.
type flowBack struct {
	*centre
	exports string
	tables  map[exchange.Item]export.Table
	q       exchange.Question
	first   exchange.Answer
}

func recipient(n int) exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, ID: wrongCheck(fmt.Sprintf("99%04d19750607%03d", n/999, 1+n%999))}
}

func wrongCheck(digits string) string {
	if exchange.CitizenCheck(digits) == '1' {
		return digits + "2"
	}
	return digits + "1"
}

// divisionOf puts three of five rows into ownArea.
func divisionOf(n int) string {
	return []string{"990102", "990105001", "990100", "990200", "980102003004"}[n%5]
}

func (f *flowBack) export(t testing.TB, rows int, division func(row int) string) {
	file, hash := got(os.Create(filepath.Join(f.exports, "recipients.csv")))(t), gm.Emmansun().NewHash()
	w := bufio.NewWriter(io.MultiWriter(file, hash))
	fmt.Fprintln(w, "区划,身份证号,姓名,起始日期")
	for n := range rows {
		fmt.Fprintf(w, "%s,%s,回流样例%d,2024/3/%d\n", division(n), recipient(n).ID, n, 1+n%28)
	}
	fmt.Fprintf(w, "共%d条\n", rows) // a round number of rows would otherwise be held
	check(t, errors.Join(w.Flush(), file.Close()))
	check(t, os.WriteFile(file.Name()+".sm3", fmt.Appendf(nil, "%x\n", hash.Sum(nil)), 0o600))
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startFlowBack(t testing.TB, beforeStart ...func(testing.TB, *flowBack)) *flowBack {
	f := &flowBack{centre: &centre{Cluster: nodetest.NewWorkday(t)}, exports: t.TempDir()}
	f.export(t, flowBackRows, divisionOf)
	f.tables = map[exchange.Item]export.Table{recipients: {About: exchange.Area, File: "recipients.csv",
		Fields: map[exchange.Field]string{"division": "区划", "citizen_no": "身份证号", "name": "姓名", "since": "起始日期"}}}
	f.Configure = func(c *host.Config) {
		if c.Department == demodata.Minzheng {
			c.Sources = map[string]department.Config{"exports": {Tables: &export.Config{Dir: f.exports,
				Items: f.tables}}}
		}
	}
	examples, holder := filepath.Join("..", "..", "..", "deploy", "examples", "flow-back"),
		f.Config(t, demodata.Minzheng)
	var item exchange.CatalogueItem
	check(t, json.Unmarshal(mustRead(t, filepath.Join(examples, "item.json")), &item))
	catalogue := got(json.Marshal(append(demodata.Catalogue(demodata.Minzheng), item)))(t)
	check(t, os.WriteFile(holder.Catalogue, catalogue, 0o600))
	for _, configure := range beforeStart {
		configure(t, f)
	}
	f.Start(t, f.All()...)
	f.Ready(t)
	f.logins, f.network, f.accesses = node.CitizenServices(f.Nodes[demodata.Renshe])

	rule := mustRead(t, filepath.Join(examples, "rule.yaml"))
	check(t, os.WriteFile(filepath.Join(holder.Rules, "flow-back.yaml"), rule, 0o600))
	check(t, f.Site(demodata.Minzheng).SignRules(got(f.Nodes[demodata.Minzheng].Components().Publisher.RuleSnapshot(t.Context()))(t), nodetest.Now()))
	got(f.Nodes[demodata.Minzheng].Components().Publisher.Publish(t.Context()))(t)
	f.Sync(t, f.All()...)
	f.q = exchange.Question{Holder: demodata.Minzheng, Item: recipients, Operator: "op-0417", Case: "ZJ-FLOW-BACK",
		Subject: exchange.Subject{Kind: exchange.Area, ID: ownArea}, Purpose: demodata.StoryPurpose,
		Matter: demo.StoryMatter,
		Views:  []exchange.View{value("citizen_no"), value("division"), value("name"), value("since")}}
	(&network{f.Cluster}).share(t, f.q)
	f.Sync(t, f.All()...)
	f.q.Authority = got(f.Clients[demodata.Zhujian].RegisterDuty(t.Context(), client.NewKey(), dutyFor(f.q)))(t).ID
	return f
}

func dutyFor(q exchange.Question) exchange.DutyForm {
	form := exchange.DutyForm{Statutes: []exchange.Statute{{Act: "政务数据共享条例", Article: "第二十四条", Duty: "数据回流"}},
		Covered: exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter, Case: q.Case,
			Purposes: []exchange.Purpose{q.Purpose}, NotAfter: nodetest.Now().Add(time.Hour), MaxReads: 10}}
	for _, v := range q.Views {
		form.Views = append(form.Views, exchange.ItemView{Item: q.Item, View: v})
	}
	return form
}

func (f *flowBack) request(t testing.TB) exchange.Answer {
	t.Helper()
	a := got(f.Clients[demodata.Zhujian].Ask(t.Context(), client.NewKey(), f.q))(t)
	if a.Outcome != exchange.Allowed || a.Manifest == nil {
		t.Fatalf("%+v", a)
	}
	return a
}

// file downloads a delivery, and returns its rows and the annotation that the holder has signed about them.
func (f *flowBack) file(t *testing.T, a exchange.Answer) ([][]string, exchange.Annotation) {
	t.Helper()
	var zipped bytes.Buffer
	got(f.Clients[demodata.Zhujian].File(t.Context(), a.ID, exchange.TableField, 0, &zipped))(t)
	archive := got(zip.NewReader(bytes.NewReader(zipped.Bytes()), int64(zipped.Len())))(t)
	read := func(name string) []byte { return got(io.ReadAll(got(archive.Open(name))(t)))(t) }
	text := read("original.csv")
	signed := got(admin.CheckCopy().Call(t.Context(), f.Admin(t, demodata.Zhujian),
		admin.CopyAct{Signed: read("annotation.signed"), File: fmt.Sprintf("%x", gm.Emmansun().Sum(text))}))(t)
	return got(csv.NewReader(bytes.NewReader(text)).ReadAll())(t), signed
}

func TestPrivacyFlowBack(t *testing.T) {
	t.Parallel()
	var m matching
	r := representing{m: &m}
	f := startFlowBack(t, m.configure, r.configure)
	t.Run("AT-19: the rows of the area are delivered, and no others", f.complete)
	t.Run("the delivery is on the list of each person in it", f.listed)
	t.Run("the next delivery names the previous one", f.chained)
	t.Run("an outsider can verify the access", f.rejudged)
	t.Run("other areas and other bases are refused", f.refused)
	t.Run("people in other columns are listed, found and flagged", f.mentioned)
	t.Run("matches", m.all)
	t.Run("no row is stored or logged", f.confidential)
	t.Run("erasure deletes the index", f.erased)
	t.Run("own records", f.ownRecordTests)
	t.Run("representatives", r.all)
	t.Run("rolls and hits expire", m.expired)
	t.Run("a removed member is named, and not awaited", r.removedRecipient)
}

func (f *flowBack) complete(t *testing.T) {
	f.first = f.request(t)
	rows, signed := f.file(t, f.first)
	want := [][]string{{"citizen_no", "division", "name", "since", "_invalid"}}
	for n := range flowBackRows {
		if n%5 < 3 {
			want = append(want, []string{recipient(n).ID, divisionOf(n), fmt.Sprint("回流样例", n),
				fmt.Sprintf("2024-03-%02d", 1+n%28), ""})
		}
	}
	if !slices.EqualFunc(rows, want, slices.Equal) {
		t.Errorf("got %d rows, want %d, starting with %q", len(rows), len(want), rows[:2])
	}
	manifest := exchange.Manifest{Area: ownArea, Schema: 1, AsOf: f.first.AsOf, Rows: flowBackRows * 3 / 5,
		Columns: []exchange.Field{"citizen_no", "division", "name", "since"}}
	if !reflect.DeepEqual(signed.Manifest, &manifest) || !reflect.DeepEqual(f.first.Manifest, &manifest) {
		t.Errorf("signed %+v and responded %+v, want %+v", signed.Manifest, f.first.Manifest, manifest)
	}
	part, _ := exchange.ParsePart(f.first.Fields[0].Value)
	if part.Count() < 2 {
		t.Errorf("the file has only %d bytes", part.Size)
	}
	(&network{f.Cluster}).certified(t, demodata.Zhujian, f.first, "Table: A file that is not enclosed", part.Hash)
}

// deliveriesTo returns the entries on a person's list, which must be complete.
func (f *flowBack) deliveriesTo(t *testing.T, s exchange.Subject) (indices []uint64) {
	t.Helper()
	list, report := f.list(t, s)
	for i, a := range list.Accesses {
		if indices = append(indices, a.Index); a.Item != recipients || a.Area != ownArea ||
			report.List.Accesses[i].Detail.Area != ownArea {
			t.Errorf("%+v", a)
		}
	}
	if !list.Complete() {
		t.Errorf("%+v", list)
	}
	return indices
}

func (f *flowBack) listed(t *testing.T) {
	for n, want := range map[int][]uint64{0: {f.first.Receipt.Index}, 44_997: {f.first.Receipt.Index}, 3: nil} {
		if have := f.deliveriesTo(t, recipient(n)); !slices.Equal(have, want) {
			t.Errorf("row %d: got the entries %v, want %v", n, have, want)
		}
	}
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		if have := got(node.Deliveries(f.Nodes[dept]).About(t.Context(),
			[]string{recipient(0).ID}))(t); len(have) != 1 {
			t.Errorf("%s has indexed the person in %v", dept, have)
		}
	}
}

func (f *flowBack) chained(t *testing.T) {
	f.export(t, 5, divisionOf)
	shrunk := admin.SourceAcceptance{Item: recipients, Rows: 5}
	got(admin.AcceptSource().Call(t.Context(), f.Admin(t, demodata.Minzheng), shrunk))(t)
	next := f.request(t)
	if m := next.Manifest; m.Previous != f.first.Receipt.Entry || m.Rows != 3 {
		t.Errorf("%+v", m)
	}
	// The requester has not downloaded this one, and is not accused of leaving it out.
	if have := f.deliveriesTo(t, recipient(0)); !slices.Equal(have,
		[]uint64{next.Receipt.Index, f.first.Receipt.Index}) {
		t.Errorf("got the entries %v", have)
	}
	if rows, _ := f.file(t, f.first); len(rows) != 1+f.first.Manifest.Rows {
		t.Errorf("after a new export, the earlier delivery has %d lines", len(rows))
	}
}

func (f *flowBack) rejudged(t *testing.T) {
	trustPath := filepath.Join(f.Dir, "trust.json")
	var file []byte
	wait.For(t, "the entry is cosigned", func() (err error) {
		file, err = f.Clients[demodata.Zhujian].Evidence(t.Context(), f.first.Receipt.Index)
		return err
	})
	got(verify.Run(file, got(verify.ParseTrust(mustRead(t, trustPath)))(t), rejudge.New()))(t)
	e2etest.VerifyInPython(t, file, trustPath)
}

func (f *flowBack) refused(t *testing.T) {
	api := f.Clients[demodata.Zhujian]
	for cause, change := range map[string]func(*exchange.Question){
		"which is " + ownArea: func(q *exchange.Question) { q.Subject.ID = "990200" },
		"six-digit":           func(q *exchange.Question) { q.Subject.ID = "9901" },
		"is a table":          func(q *exchange.Question) { q.Subject = recipient(0) },
		"field citizen_no":    func(q *exchange.Question) { q.Views = q.Views[1:] },
	} {
		q := f.q
		change(&q)
		if _, err := api.Ask(t.Context(), client.NewKey(), q); !exchange.Is(err, exchange.Invalid) ||
			!strings.Contains(err.Error(), cause) {
			t.Errorf("want %q, got %v", cause, err)
		}
	}
	consent := form(f.q.Subject, f.q.Case, 1)
	consent.Covered = dutyFor(f.q).Covered
	if _, err := api.Register(t.Context(), client.NewKey(), consent); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("a consent for an area: %v", err)
	}
}

func (f *flowBack) confidential(t *testing.T) {
	places := nodetest.Files(t, f.Dir)
	places["log"] = f.Log.Bytes()
	for place, content := range places {
		for _, canary := range []string{"回流样例", recipient(1).ID, "比对样例", pensioner(0).ID, pensioner(2001).ID} {
			if bytes.Contains(content, []byte(canary)) {
				t.Errorf("%s has %q", place, canary)
			}
		}
	}
}

func (f *flowBack) erased(t *testing.T) {
	got(f.Erase(t, demodata.Minzheng, f.first.Receipt.Index, ledger.EraseCourt))(t)
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		wait.Until(t, "the index is gone at "+string(dept), func() bool {
			return len(got(node.Deliveries(f.Nodes[dept]).About(t.Context(), []string{recipient(10).ID}))(t)) == 0
		})
	}
	if _, err := f.Clients[demodata.Zhujian].File(t.Context(), f.first.ID, exchange.TableField, 0,
		io.Discard); err == nil {
		t.Error("the table can still be downloaded")
	}
}

// BenchmarkFlowBack delivers and downloads 1,000,000 personal rows. peak-MB is the most memory that the Go runtime has
// held for the whole process, which runs all six nodes and the client.
func BenchmarkFlowBack(b *testing.B) {
	const rows = 1_000_000
	peak := func() float64 {
		sample := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
		metrics.Read(sample)
		return float64(sample[0].Value.Uint64()) / 1e6
	}
	// The first export has the same district, because a load that loses districts is held.
	oneDistrict := func(int) string { return "990102" }
	f := startFlowBack(b, func(t testing.TB, f *flowBack) { f.export(t, flowBackRows, oneDistrict) })
	before := peak()
	for b.Loop() {
		b.StopTimer()
		f.export(b, rows, oneDistrict)
		b.StartTimer()
		a := f.request(b)
		size := got(f.Clients[demodata.Zhujian].File(b.Context(), a.ID, exchange.TableField, 0, io.Discard))(b)
		if a.Manifest.Rows != rows {
			b.Fatalf("%+v", a.Manifest)
		}
		b.ReportMetric(float64(size)/1e6, "file-MB")
	}
	b.ReportMetric(before, "before-MB")
	b.ReportMetric(peak(), "peak-MB")
}
