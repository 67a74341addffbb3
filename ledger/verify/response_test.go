package verify

import (
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon/golden"
	"xinqiao/exchange"
)

// sampleResponses has every kind of line.
func sampleResponses() ResponseCertificate {
	at := time.Date(2026, 3, 1, 2, 0, 0, 0, time.UTC)
	item := exchange.CatalogueItem{Title: "记录", Fields: []exchange.CatalogueField{{Name: "photo", Type: "image"}}}
	q := exchange.Question{Holder: "minzheng", Item: "civil/record", SubjectName: "<b>王\u202e芳", Case: "ZJ-1",
		Subject: exchange.Subject{Kind: exchange.Person, Document: exchange.Passport, Country: "FRA", ID: "12AB34567"},
		Params:  exchange.Params{"year": "2025"}, Expect: map[exchange.Field]string{"spouse": "李\n浩然"},
		Matter: "000725001000", Purpose: "housing"}
	a := exchange.Answer{Outcome: exchange.Allowed, AsOf: at, Retain: "P1Y2M3W4D",
		Licence: &exchange.LicenceStanding{ValidFrom: at, ValidTo: at.AddDate(1, 0, 0)}}
	add := func(field exchange.Field, mode exchange.Mode, predicate, value string) {
		for _, holds := range []bool{true, false} {
			a.Fields = append(a.Fields, exchange.Disclosed{Value: value, Holds: holds,
				View: exchange.View{Field: field, Mode: mode, Predicate: predicate}})
		}
	}
	add("remarks", exchange.Value, "", "")
	add("address", exchange.Value, "", "一行\n二行")
	add("essay", exchange.Value, "", strings.Repeat("x", maxPrinted+1))
	add("photo", exchange.Value, "", "AAAA")
	add("phone", exchange.Mask, "", "199****0417")
	add("address", exchange.Exists, "", "")
	add("spouse", exchange.Compare, "", "")
	add("born", exchange.Predicate, "age>=18", "")
	add("income", exchange.Predicate, "income<=60000", "")
	record := certifyResponse(q, a, item)
	record.Retraction = Corrected
	none := certifyResponse(q, exchange.Answer{Outcome: exchange.NoRecord, AsOf: at}, item)
	none.Retraction = Recalled
	return ResponseCertificate{Origin: "test/ledger", Recipient: "zhujian", Downloaded: at, Omitted: 2,
		Materials: []CertifiedResponse{record, none}}
}

func TestResponsePage(t *testing.T) {
	page := string(sampleResponses().in("en").page(nil))
	for _, want := range []string{"&lt;b&gt;王\ufffd芳", "Passport FRA 12AB34567", "199****0417 (partly hidden)",
		"Has a value, which was not released", "Has no value", "Matches “李 浩然”", "Age ≥ 18: yes",
		"Value ≤ 60000: no", "An image that is not shown", "<td>2027-03-01 09:59:59</td>", "or certified: 2",
		"material no. 1, 2", "一行 二行 (line breaks", "too long to show", "for the period above"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
}

func TestFormatOfResponseCertificates(t *testing.T) {
	name := ListName{"住房", "Housing"}
	golden.Whole(t, "response-proof", ResponseProof{Evidence: []byte{1}, Statement: []byte{2}, Download: 3,
		Record: []byte{4}})
	golden.Whole(t, "response-statement", ResponseStatement{Omitted: 1, Materials: []StatedResponse{{Index: 2,
		Response: []byte{3}, Retraction: Recalled, Matter: name, Purpose: name}}})
	c := sampleResponses()
	golden.Value(t, "response-page-digest", engine.Sum(c.in("zh").page([]byte{1}), c.in("en").page([]byte{1})))
}
