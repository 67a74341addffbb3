package node_test

import (
	"bytes"
	"io"
	"os"
	"strconv"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// licences: 民政 issues a certificate that 住建 checks against the paper that somebody shows.
// What the issuer says of it counts at every node within five seconds, and 住建 learns it of
// what it was shown before.
func licences(t *testing.T, n *network) {
	issuer, asking := n.Clients[demodata.Minzheng], n.Clients[demodata.Zhujian]
	var provider string
	for _, d := range demodata.Departments() {
		if d.Dept == demodata.Minzheng {
			provider = d.USCC
		}
	}
	certificate := exchange.LicenceForm{Item: demodata.AssistanceCertificate, Subject: demo.Elder(), Type: provider + "001", Serial: "2026000417", Fields: []exchange.LicenceField{
		{Field: "name", Value: demo.ElderName}, {Field: "household_size", Value: "2"}, {Field: "monthly_amount", Value: "1450"}}}
	content := append([]byte("%PDF-1.7\n"), bytes.Repeat([]byte("certificate "), filesOf(t)/12)...)
	scan, err := issuer.SendFile(t.Context(), demo.Elder(), certificate.Item, bytes.NewReader(content), int64(len(content)))
	if err != nil {
		t.Fatal(err)
	}
	certificate.Fields = append(certificate.Fields, exchange.LicenceField{Field: "scan", Value: scan})
	first, err := issuer.IssueLicence(soon(t), certificate)
	if err != nil {
		t.Fatal(err)
	}
	paper := exchange.View{Field: exchange.ECertField, Mode: exchange.Compare}
	size := value("household_size")
	covered := form(demo.Elder(), "ZJ-LICENCE", 10)
	covered.Views = []exchange.ItemView{{Item: demodata.AssistanceCertificate, View: paper}, {Item: demodata.AssistanceCertificate, View: size}, {Item: demodata.AssistanceCertificate, View: value("scan")}}
	consent, err := asking.Register(soon(t), client.NewKey(), covered)
	if err != nil {
		t.Fatal(err)
	}
	check := func(shown string) exchange.Answer {
		t.Helper()
		q := question(demo.Elder(), "ZJ-LICENCE", consent.ID)
		q.Item, q.Views, q.Expect = certificate.Item, []exchange.View{paper, size, value("scan")}, map[exchange.Field]string{exchange.ECertField: shown}
		return n.ask(t, demodata.Zhujian, q)
	}
	given := check(first.ID)
	if given.Outcome != exchange.Allowed || !given.Fields[0].Holds || given.Fields[0].Value != "" || given.Licence == nil || given.Licence.Position != given.Receipt.Index {
		t.Fatalf("%+v: %+v", given.Licence, given)
	}
	var copied bytes.Buffer
	if got, err := asking.File(t.Context(), given.ID, "scan", 0, &copied); err != nil || got != int64(copied.Len()) || !bytes.Contains(copied.Bytes(), content) {
		t.Fatalf("%d bytes of the file: %v", got, err)
	}
	forged, _ := exchange.ParseECertID(first.ID)
	forged.Serial = "2026000418"
	if a := check(forged.String()); a.Outcome != exchange.Allowed || a.Fields[0].Holds {
		t.Errorf("a forged number: %+v", a)
	}
	said := time.Now()
	if _, err := issuer.ChangeLicence(soon(t), exchange.LicenceChange{ID: first.ID, State: exchange.LicenceRevoked, Reason: "court-order"}); err != nil {
		t.Fatal(err)
	}
	for _, dept := range n.All() {
		n.Sync(t, dept)
		rows, _, err := n.Clients[dept].Search(soon(t), exchange.LedgerQuery{Kind: "status", Dept: demodata.Minzheng})
		if err != nil || len(rows) == 0 || rows[0].Index <= given.Receipt.Index {
			t.Fatalf("%s has not seen that the licence was revoked: %v", dept, err)
		}
	}
	t.Logf("revoked at every node after %v", time.Since(said))
	if got, err := asking.File(t.Context(), given.ID, "scan", int64(copied.Len()/2), io.Discard); err == nil || got > 0 {
		t.Errorf("the second half of the file comes after the licence was revoked: %d bytes", got)
	}
	if a := check(first.ID); a.Outcome != exchange.Refused || a.Reasons[0].Code != exchange.DenyMaterial || a.Reasons[0].Detail != string(exchange.LicenceRevoked) {
		t.Errorf("after it was revoked: %+v", a)
	}
	list, _, err := asking.Lapsed(soon(t), exchange.Page{Limit: 200})
	found := false
	for _, l := range list {
		found = found || l == exchange.Lapsed{Exchange: given.ID, Holder: demodata.Minzheng, Item: certificate.Item, Case: "ZJ-LICENCE", State: exchange.LicenceRevoked}
	}
	if err != nil || !found {
		t.Errorf("住建 does not learn it: %+v, %v", list, err)
	}
}

// filesOf is how large a file the nodes carry: 3 MiB, or as many as XINQIAO_FILE_MIB says.
func filesOf(t *testing.T) int {
	t.Helper()
	mib, err := strconv.Atoi(os.Getenv("XINQIAO_FILE_MIB"))
	if err != nil {
		mib = 3
	}
	return mib << 20
}
