package node_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

// mentioned delivers a table that names a spouse by her short number, and a child, both in free text.
func (f *flowBack) mentioned(t *testing.T) {
	n := &network{f.Cluster}
	began := nodetest.Now().Add(-time.Hour)
	spouse := recipient(50_000)
	child := exchange.PersonOf(wrongCheck(fmt.Sprintf("990102%d0101001", began.Year()-5)))
	text := "区划,身份证号,姓名,起始日期\n"
	notes := []string{"配偶" + spouse.ID[:6] + " " + spouse.ID[8:17] + "；子" + child.ID, child.ID, "甲", "乙", "丙"}
	for i, note := range notes {
		text += fmt.Sprintf("990102,%s,%s,2024/3/1\n", recipient(i).ID, note)
	}
	path := filepath.Join(f.exports, "recipients.csv")
	check(t, os.WriteFile(path, []byte(text), 0o600))
	check(t, os.WriteFile(path+".sm3", fmt.Appendf(nil, "%x\n", gm.Emmansun().Sum([]byte(text))), 0o600))
	check(t, node.Detector(f.Nodes[demodata.Minzheng]).Watch(t.Context(), "security", spouse.ID, "证人"))
	tags := got(admin.TagSubjects().Call(t.Context(), f.Admin(t, demodata.Zhujian), []string{child.ID}))(t)
	n.editOperators(t, "\noperators:\n", "\noperators:\n- {id: op-0417, role: reviewer, relatives: ["+tags[0]+"]}\n")
	answer := f.request(t)
	f.file(t, answer)
	entry := answer.Receipt.Index

	n.awaitRule(t, demodata.Minzheng, misuse.WatchListed, entry)
	n.awaitRule(t, demodata.Zhujian, misuse.OwnRecord, entry)
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		reasons := n.awaitRule(t, dept, misuse.Children, entry).Reasons
		if !slices.ContainsFunc(reasons, func(r exchange.FlagReason) bool { return r.Observed == 2 && r.Base == 5 }) {
			t.Errorf("%s: %+v, want children in 2 of 5 rows", dept, reasons)
		}
		var disclosure bytes.Buffer
		got(f.Nodes[dept].Components().Query.Disclose(soon(t), admin.Principal{}, began, &disclosure))(t)
		audit := query.NewAudit(n.trusts(t), gm.Emmansun(), n.opener(t))
		check(t, audit.Add(&disclosure))
		for subject, want := range map[string]int{spouse.ID: 1, child.ID: 1, recipient(50_001).ID: 0} {
			q := exchange.LedgerQuery{Subject: subject}
			rows, _, err := f.Clients[dept].Search(t.Context(), q)
			check(t, err)
			found := map[string][]exchange.LedgerRow{"officer": rows, "authority": got(audit.Search(q))(t)}
			for by, rows := range found {
				if len(rows) != want || want == 1 && rows[0].Index != entry {
					t.Errorf("%s, %s: got %+v, want %d rows", dept, by, rows, want)
				}
			}
		}
		// The requester has not downloaded one of the earlier tables.
		unindexed := audit.ReportFor(exchange.LedgerQuery{Subject: spouse.ID, To: nodetest.Now()}).Unindexed
		if len(unindexed) != map[exchange.Dept]int{demodata.Zhujian: 1}[dept] {
			t.Errorf("%s has disclosed no index of %v", dept, unindexed)
		}
	}
	if have := f.deliveriesTo(t, spouse); !slices.Equal(have, []uint64{entry}) {
		t.Errorf("the spouse's list has %v, want %d", have, entry)
	}
	f.showsTable(t, entry, spouse)

	// Like a restored node, the requester has no index of this delivery.
	receipt := f.request(t).Receipt
	id := got(ledger.ParseID(receipt.Entry))(t)
	check(t, node.Deliveries(f.Nodes[demodata.Zhujian]).Recover(demodata.Minzheng, id, func(part uint32) ([]byte,
		error) {
		return node.Deliveries(f.Nodes[demodata.Minzheng]).Part(demodata.Minzheng, id, part)
	}))
	n.awaitRule(t, demodata.Zhujian, misuse.Children, receipt.Index)
}

// auditor returns a browser in which a department's audit administrator has logged in to the console.
func (c *centre) auditor(t *testing.T, dept exchange.Dept) *http.Client {
	site := c.Site(dept)
	browser := &http.Client{Transport: c.HTTP.Transport, Jar: got(cookiejar.New(nil))(t)}
	_, code, _ := strings.Cut(got(site.LogIn(t.Context(), c.HTTP, exchange.AuditAdmin))(t), "code=")
	pageOf(t)(browser.PostForm(site.URL+"/console/login", url.Values{"code": {code}}))
	return browser
}

func pageOf(t *testing.T) func(*http.Response, error) string {
	return func(resp *http.Response, err error) string {
		check(t, err)
		defer resp.Body.Close()
		return string(got(io.ReadAll(resp.Body))(t))
	}
}

// showsTable reads a table's entry, and the timeline of a person in it, in the console.
func (f *flowBack) showsTable(t *testing.T, entry uint64, person exchange.Subject) {
	site := f.Site(demodata.Zhujian)
	browser, read := f.auditor(t, demodata.Zhujian), pageOf(t)
	page := read(browser.Get(fmt.Sprint(site.URL, "/console/entries/", entry)))
	for text, want := range map[string]bool{"整张数据表": true, "保存期限": true, "未成年人：": false, `id="timeline"`: false} {
		if strings.Contains(page, text) != want {
			t.Errorf("the entry's page has %s: want %t", text, want)
		}
	}
	page = read(browser.PostForm(site.URL+"/console/ledger", url.Values{"q": {person.ID}}))
	if !strings.Contains(page, "表中含有该当事人的号码") {
		t.Errorf("the timeline does not explain the table:\n%s", page)
	}
}
