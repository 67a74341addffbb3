package portal

import (
	"encoding/base64"
	"html/template"

	"xinqiao/exchange/internal/citizen"
	"xinqiao/ledger/verify"
)

// A certificateView confirms a certificate. Its link contains the file, so that the portal need not store it.
type certificateView struct {
	citizen.OwnRecord
	File template.URL
}

// certificate returns the file to an app, and a page with the file to a browser.
func (p *portal) certificate(q *request, record citizen.OwnRecord) (any, error) {
	file, err := verify.GuidedCertificate(record.Certificate, string(q.language))
	if err != nil {
		return nil, err
	}
	if q.format == asJSON {
		return download{"my-certificate.html", "text/html; charset=utf-8", file}, nil
	}
	link := template.URL("data:text/html;base64," + base64.StdEncoding.EncodeToString(file))
	return page{"record_certificate", certificateView{record, link}}, nil
}
