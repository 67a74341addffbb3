//go:build e2e

package e2e

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

// counterCertificate files the materials of a case, before and after it is closed.
func counterCertificate(w workbench) {
	const number = "ZJ-FILED-1"
	b := w.b
	w.PublishMatters(w.t, demodata.Zhujian)
	w.openCase(demo.StoryMatter, number, demo.HusbandName, demo.Husband())
	address := eval[string](b, "location.pathname")
	download := eval[string](b, `document.querySelector("#download-certificate").pathname`)
	b.inspectBoth("counter-certificate")

	for _, title := range []string{"收到的共享材料证明", "Certificate of the materials"} {
		page, c := w.downloadCertificate(download)
		if c.Recipient != demodata.Zhujian || c.Omitted != 0 || !hasValue(c, "spouse_name", demo.WifeName) {
			w.t.Errorf("the certificate lacks a material of the case: %+v", c)
		}
		for _, m := range c.Materials {
			if m.Case != number || m.Subject != demo.Husband() {
				w.t.Errorf("a material is not the applicant's in this case: %+v", m)
			}
		}
		b.open("file://" + writeTemp(w.t, "certificate.html", page))
		b.wants(title, number, demo.Husband().ID, demo.WifeName)
		b.inspect("response-certificate")
		b.open(address)
		b.click("#language")
	}

	w.asClerk(demodata.Zhujian, usherClerk)
	b.open(address)
	b.require("#need-applicant-marriage[data-status=withheld]")
	b.lacks(download)
	w.counterStatus("GET", download, http.StatusNotFound)

	w.asClerk(demodata.Zhujian, firstClerk)
	b.open(address)
	w.closeCase()
	b.open(address)
	b.wants(number)
	if b.has("#certificate") {
		w.t.Error("a closed case offers a certificate")
	}
	w.counterStatus("GET", download, http.StatusConflict)
}

// downloadCertificate returns a certificate that the trust file proves, and what it says.
func (w workbench) downloadCertificate(address string) ([]byte, verify.ResponseCertificate) {
	w.t.Helper()
	status, page := w.fetch(w.b, "GET", address, nil)
	trust := must(os.ReadFile(filepath.Join(w.Dir, "trust.json")))
	report, err := rejudge.Check(bytes.NewReader(page), int64(len(page)), trust, nil)
	if status != http.StatusOK || err != nil || report.Responses == nil {
		w.t.Fatalf("the download has status %d, and its check gives %v", status, err)
	}
	return page, *report.Responses
}

func hasValue(c verify.ResponseCertificate, field exchange.Field, want string) bool {
	matches := func(v verify.CertifiedValue) bool { return v.Field == field && v.Value != nil && *v.Value == want }
	for _, m := range c.Materials {
		for _, row := range m.Rows {
			if slices.ContainsFunc(row.Fields, matches) {
				return true
			}
		}
	}
	return false
}
