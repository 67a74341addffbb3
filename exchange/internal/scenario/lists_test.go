package scenario_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
)

// listsCase asks for one item on a consent.
type listsCase struct {
	t     *testing.T
	api   *client.Client
	q     exchange.Question
	shown string // the text that the subject agreed to
}

func listsValue(f exchange.Field) exchange.View { return exchange.View{Field: f, Mode: exchange.Value} }

func listsPredicate(f exchange.Field, predicate string) exchange.View {
	return exchange.View{Field: f, Mode: exchange.Predicate, Predicate: predicate}
}

func listsMust(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func listsOpen(t *testing.T, c *nodetest.Cluster, requester, holder exchange.Dept, item exchange.Item,
	s exchange.Subject,
	params exchange.Params, views ...exchange.View) listsCase {
	t.Helper()
	q := exchange.Question{Holder: holder, Item: item, Subject: s, Views: views, Params: params, Operator: "op-0417",
		Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Case: exchange.Case("L-" + client.NewKey()[:8])}
	if requester != demodata.Zhujian {
		q.Purpose, q.Matter = "social-subsidy", "000714003000"
	}
	form := exchange.ConsentForm{Channel: "authenticated", Evidence: demo.NewScan(),
		Covered: exchange.Covered{Provider: holder, Subject: s, Matter: q.Matter,
			Case: q.Case, Purposes: []exchange.Purpose{q.Purpose}, NotAfter: c.Now().Add(time.Hour),
			MaxReads: demo.ReadsPerConsent}}
	for _, v := range views {
		form.Views = append(form.Views, exchange.ItemView{Item: item, View: v})
	}
	if params != nil {
		form.Params = map[exchange.Item]exchange.Params{item: params}
	}
	notice, shown, err := c.Clients[requester].Notice(t.Context(), form.Covered, "")
	listsMust(t, err)
	form.Notice = notice
	record, err := c.Clients[requester].Register(t.Context(), client.NewKey(), form)
	listsMust(t, err)
	q.Authority = record.ID
	return listsCase{t, c.Clients[requester], q, shown}
}

func (l listsCase) ask() exchange.Answer {
	l.t.Helper()
	a, err := l.api.Ask(l.t.Context(), client.NewKey(), l.q)
	listsMust(l.t, err)
	return a
}

// want asks, and compares the outcome with its totals, rows and reasons.
func (l listsCase) want(want string) exchange.Answer {
	l.t.Helper()
	a := l.ask()
	got := a.Outcome.String()
	for _, f := range a.Fields {
		got += fmt.Sprint(" ", f.Holds)
	}
	if a.Rows != nil {
		got += fmt.Sprintf(" rows=%d", len(a.Rows))
	}
	for _, r := range a.Reasons {
		got += " " + strings.TrimSpace(string(r.Code)+" "+r.Detail)
	}
	if got != want {
		l.t.Errorf("%s %v: got %q, want %q", l.q.Item, l.q.Params, got, want)
	}
	return a
}

func listsMonths(first, last exchange.Month) exchange.Params {
	return exchange.Params{"months": exchange.Period{First: first, Last: last}.String()}
}

func listsEditItem(t *testing.T, c *nodetest.Cluster, dept exchange.Dept, item exchange.Item,
	edit func(*exchange.CatalogueItem)) {
	path := filepath.Join(c.NodeDir(dept), "catalogue.json")
	text, err := os.ReadFile(path)
	listsMust(t, err)
	var items []exchange.CatalogueItem
	listsMust(t, json.Unmarshal(text, &items))
	edit(&items[slices.IndexFunc(items, func(c exchange.CatalogueItem) bool { return c.Item == item })])
	text, err = json.Marshal(items)
	listsMust(t, err)
	listsMust(t, os.WriteFile(path, text, 0o600))
}

// TestPrivacyOfLists runs lists and parameters through real nodes, and then looks for the rows' values where they must
// not be.
func TestPrivacyOfLists(t *testing.T) {
	t.Parallel()
	year := exchange.MonthOf(nodetest.Now()).Year()
	c := nodetest.NewWorkday(t)
	listsEditItem(t, c, demodata.Renshe, demodata.Contributions,
		func(item *exchange.CatalogueItem) { item.Rows.Max = 23 })
	c.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	c.Ready(t)
	var canaries []string
	t.Run("homes", func(t *testing.T) { canaries = append(canaries, listsHomes(t, c)) })
	t.Run("contributions", func(t *testing.T) { canaries = append(canaries, listsContributions(t, c)) })
	t.Run("tax year", func(t *testing.T) { listsTaxYear(t, c, year) })
	t.Run("licences", func(t *testing.T) { canaries = append(canaries, listsLicences(t, c)) })
	t.Run("certificate", func(t *testing.T) { findCanaries(t, c, certificatePrivacy(t, c)...) })

	places := nodetest.Files(t, c.Dir)
	places["log"] = c.Log.Bytes()
	for place, content := range places {
		for _, canary := range append(canaries, demo.Elder().ID, demo.Wife().ID) {
			if bytes.Contains(content, []byte(canary)) {
				t.Errorf("%s has %q", place, canary)
			}
		}
	}
}

func listsHomes(t *testing.T, c *nodetest.Cluster) (canary string) {
	none, number := listsPredicate("property_no", "count(property_no)<=0"), listsValue("property_no")
	homes := func(requester exchange.Dept, s exchange.Subject, views ...exchange.View) listsCase {
		return listsOpen(t, c, requester, demodata.Zhujian, demodata.Properties, s, nil, views...)
	}
	homes(demodata.Renshe, demo.Wife(), none).want("allowed true")
	homes(demodata.Renshe, demo.Elder(), none).want("allowed false")
	homes(demodata.Renshe, demo.Elder(),
		number).want("denied XQ-DENY-FIELD property_no value XQ-DENY-GRANT-SCOPE property_no value")
	homes(demodata.Minzheng, demo.Husband(), number).want("no_record")
	homeless := homes(demodata.Minzheng, demo.Husband(), number, none)
	homeless.certify(c, homeless.want("allowed true rows=0"), "no valid record", "Count ≤ 0: yes")
	history := listsOpen(t, c, demodata.Zhujian, demodata.Minzheng, demodata.MarriageHistory, demo.Wife(), nil,
		listsValue("spouse_name"))
	if a := history.want("allowed rows=1"); a.Rows[0].Fields[0].Value != demo.HusbandName {
		t.Errorf("married to %v", a.Rows)
	}

	owner := homes(demodata.Minzheng, demo.Elder(), number, listsPredicate("area_sqm", "sum(area_sqm)<=60"))
	a := owner.want("allowed false rows=2")
	owner.certify(c, a, "(2 of 2)", a.Rows[1].Fields[0].Value, "Sum ≤ 60: no")
	again, err := owner.api.Answer(t.Context(), a.ID)
	if err != nil || fmt.Sprint(again.Rows) != fmt.Sprint(a.Rows) ||
		a.Rows[0].Fields[0].Value >= a.Rows[1].Fields[0].Value {
		t.Errorf("got %v, then %v, %v", a.Rows, again.Rows, err)
	}
	return a.Rows[0].Fields[0].Value
}

func listsContributions(t *testing.T, c *nodetest.Cluster) (canary string) {
	now := exchange.MonthOf(c.Now())
	year := listsPredicate("month", "count(month)>=12")
	l := listsOpen(t, c, demodata.Zhujian, demodata.Renshe, demodata.Contributions, demo.Wife(),
		listsMonths(now-30, now-1),
		listsValue("month"), listsValue("employer_name"), year, listsPredicate("amount", "sum(amount)>=12000"))
	if period, _ := (exchange.CatalogueItem{}).DescribeParams(l.q.Params); !strings.Contains(l.shown,
		strings.TrimPrefix(period, "months")) ||
		!strings.Contains(l.shown, "记录条数是否不少于 12") {
		t.Errorf("the consent's text lacks the period or the count:\n%s", l.shown)
	}
	outOfBounds := l.want("denied XQ-DENY-PARAM months")
	l.q.Params = listsMonths(now-1, now)
	l.want("denied XQ-DENY-AUTH-SCOPE params.months")
	l.q.Params = listsMonths(now-24, now-1)
	tooMany := l.want("denied XQ-DENY-DATA-ROWS max")
	l.q.Params = listsMonths(now-12, now-1)
	l.want("allowed true false rows=12")
	l.q.Params = listsMonths(now-23, now-1)
	a := l.want("allowed true true rows=23")
	if first := a.Rows[0].Fields[0].Value; first != (now - 23).String() {
		t.Errorf("the first month is %s", first)
	}
	listsProve(t, c, outOfBounds, tooMany, a)
	l.certify(c, a, "(23 of 23)", l.q.Params["months"], "Count ≥ 12: yes")
	l.q.Params = nil
	if _, err := l.api.Ask(t.Context(), client.NewKey(), l.q); !exchange.Is(err, exchange.Invalid) ||
		exchange.AsError(err).Pointer != "/params/months" {
		t.Errorf("without the parameter: %v", err)
	}

	// Each period is another guess, so nobody finds the month in which a count changes.
	views := []exchange.View{year, listsPredicate("month", "count(month)>=24"),
		listsPredicate("amount", "sum(amount)>=6000")}
	l = listsOpen(t, c, demodata.Zhujian, demodata.Renshe, demodata.Contributions, demo.Husband(),
		listsMonths(now-24, now-1),
		views...)
	for back := range exchange.Month(4) { // the law allows 12 guesses
		l.q.Params = listsMonths(now-1-back, now-1)
		l.want("allowed false false false")
	}
	l.q.Params = listsMonths(now-12, now-1)
	l.want("denied XQ-DENY-PROBES")
	return a.Rows[0].Fields[1].Value
}

// listsProve has both verifiers check the evidence of answers. The Go verifier decides them again with both evaluators.
func listsProve(t *testing.T, c *nodetest.Cluster, answers ...exchange.Answer) {
	var indices []uint64
	for _, a := range answers {
		indices = append(indices, a.Receipt.Index)
	}
	evidence, err := c.Clients[demodata.Zhujian].Evidence(t.Context(), indices...)
	listsMust(t, err)
	trustFile := filepath.Join(c.Dir, "trust.json")
	trust, err := os.ReadFile(trustFile)
	listsMust(t, err)
	report, err := rejudge.Check(bytes.NewReader(evidence), int64(len(evidence)), trust, nil)
	if text := rejudge.Text(report, "en"); err != nil || !report.Proven ||
		strings.Count(text, "decision: re-evaluated, same result") != 2 {
		t.Errorf("the Go verifier: %v\n%s", err, text)
	}
	e2etest.VerifyInPython(t, evidence, trustFile)
}

// listsTaxYear counts from the year in which the vault was written.
func listsTaxYear(t *testing.T, c *nodetest.Cluster, this int) {
	for year, want := range map[int]string{this - 1: "allowed true", this + 1: "no_record",
		this - 5: "denied XQ-DENY-PARAM year"} {
		listsOpen(t, c, demodata.Zhujian, demodata.Shuiwu, demodata.AnnualIncome, demo.Wife(),
			exchange.Params{"year": fmt.Sprint(year)},
			listsPredicate("taxable_income", "taxable_income<=60000")).want(want)
	}
}

func listsLicences(t *testing.T, c *nodetest.Cluster) (canary string) {
	ctx, issuer, subject := t.Context(), c.Clients[demodata.Minzheng], demo.Widow()
	form := func(serial string) exchange.LicenceForm {
		scan := "%PDF-1.4 canary-scan-" + serial
		file, err := issuer.SendFile(ctx, subject, demodata.AssistanceCertificate, strings.NewReader(scan),
			int64(len(scan)))
		listsMust(t, err)
		return exchange.LicenceForm{Item: demodata.AssistanceCertificate, Subject: subject, Serial: serial,
			Type: demodata.Catalogue(demodata.Minzheng)[0].Provider + "001",
			Fields: []exchange.LicenceField{{Field: "name",
				Value: demo.WidowName},
				{Field: "household_size", Value: fmt.Sprint(serial[0] - 'A' + 1)}, {Field: "monthly_amount",
					Value: "900"}, {Field: "scan", Value: file}}}
	}
	issue := func(f exchange.LicenceForm) exchange.Licence {
		l, err := issuer.IssueLicence(ctx, f)
		listsMust(t, err)
		return l
	}
	change := func(l exchange.Licence, state exchange.LicenceState) {
		_, err := issuer.ChangeLicence(ctx, exchange.LicenceChange{ID: l.ID, State: state, Reason: "review"})
		listsMust(t, err)
		c.Sync(t, demodata.Minzheng, demodata.Zhujian)
	}
	limited := form("B")
	limited.ValidTo = nodetest.Now().Add(48 * time.Hour).Truncate(time.Second)
	first := issue(form("A")) // before the item becomes a list
	if _, err := issuer.In("en").IssueLicence(ctx, limited); !exchange.Is(err, exchange.Conflict) ||
		!strings.Contains(exchange.AsError(err).Hint, "rows") {
		t.Errorf("a second licence of an item that is no list: %v", err)
	}
	listsEditItem(t, c, demodata.Minzheng, demodata.AssistanceCertificate, func(item *exchange.CatalogueItem) {
		item.Rows, item.NameField, item.Version = &exchange.RowSpec{Key: exchange.ECertField,
			Max: 3}, "", item.Version+1
	})
	_, err := c.Nodes[demodata.Minzheng].Components().Publisher.PublishCatalogue(ctx)
	listsMust(t, err)
	second, third := issue(limited), issue(form("C"))
	if _, err := issuer.IssueLicence(ctx, form("D")); !exchange.Is(err, exchange.Conflict) ||
		issue(form("A")).Material != first.Material {
		t.Errorf("a fourth licence: %v", err)
	}

	l := listsOpen(t, c, demodata.Zhujian, demodata.Minzheng, demodata.AssistanceCertificate, subject, nil,
		listsValue("household_size"), listsValue("scan"))
	a := l.want("allowed rows=3")
	if row := a.Rows[1]; row.Fields[0].Value != "2" || !row.Licence.ValidTo.Equal(limited.ValidTo) ||
		!a.Rows[0].Licence.ValidTo.IsZero() {
		t.Errorf("row 2 is %+v, %+v", row, row.Licence)
	}
	l.certify(c, a, "A file that is not enclosed", "Valid until")
	var copied bytes.Buffer
	_, err = l.api.File(ctx, a.ID, exchange.InRow("scan", 2), 0, &copied)
	listsMust(t, err)
	archive, err := zip.NewReader(bytes.NewReader(copied.Bytes()), int64(copied.Len()))
	listsMust(t, err)
	if scan, err := fs.ReadFile(archive, "original.pdf"); err != nil || !bytes.HasSuffix(scan, []byte("scan-B")) {
		t.Errorf("the file of row 2 is %q, %v", scan, err)
	}
	if _, err := l.api.File(ctx, a.ID, exchange.InRow("scan", 4), 0, io.Discard); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("the file of row 4: %v", err)
	}

	change(second, exchange.LicenceRevoked)
	lapsed, _, err := l.api.Lapsed(ctx, exchange.Page{})
	if err != nil || len(lapsed) != 1 || lapsed[0].Exchange != a.ID || lapsed[0].Row != 2 ||
		lapsed[0].State != exchange.LicenceRevoked {
		t.Errorf("lapsed: %+v, %v", lapsed, err)
	}
	if status, body := c.Call(t, demodata.Zhujian, http.MethodGet, "/api/v1/exchanges/"+a.ID, "",
		nil); status != http.StatusForbidden {
		t.Errorf("the stored response with a revoked row: %d %s", status, body)
	}
	if _, err := l.api.ResponseCertificate(ctx, a.ID, ""); !exchange.Is(err, exchange.Denied) {
		t.Errorf("the certificate with a revoked row: %v", err)
	}
	change(third, exchange.LicenceSuspended)
	next := form("A")
	next.Replaces = first.ID
	renewed, fourth := issue(next), issue(form("D"))
	if a := l.want("allowed rows=2"); a.Rows[0].Fields[0].Value != "1" || a.Rows[1].Fields[0].Value != "4" {
		t.Errorf("after the changes: %+v", a.Rows)
	}
	change(renewed, exchange.LicenceRevoked)
	change(fourth, exchange.LicenceRevoked)
	l.want("no_record")
	change(third, exchange.LicenceValid)
	l.want("allowed rows=1")
	return "canary-scan"
}
