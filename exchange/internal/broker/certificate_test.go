package broker

import (
	"crypto/rand"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/material"
)

type licenceSigner struct{ key *gm.PrivateKey }

func (s licenceSigner) Sign(domain string, body []byte) (gm.Signature, error) {
	return gm.Emmansun().Sign(s.key, gm.Preimage(domain, body))
}

func TestCertificateEndsWithItsLicences(t *testing.T) {
	now := time.Now()
	q := fixedRequest()
	licence := func(days int) *material.Presentation {
		m := must[material.Material](t)(material.Issue(gm.Emmansun(), licenceSigner{fixedKey(t)}, rand.Reader,
			material.Draft{Item: q.Item, Schema: 1, Subject: q.Subject, Issuer: q.Holder, Cert: gm.Digest{1},
				IssuedAt: now, ValidTo: now.AddDate(0, 0, days), Fields: []material.FieldValue{{Field: "no"}}}))
		return &material.Presentation{Body: m.Body}
	}
	for days, resp := range map[int]decision.Response{
		30: {Presentation: licence(31)},
		9:  {Presentation: licence(9)},
		5:  {List: &material.List{Rows: []material.ShownRow{{}, {Licence: licence(5)}, {Licence: licence(9)}}}},
	} {
		resp.AsOf = now.UnixMilli()
		if end, err := certificateEnd(now.AddDate(0, 0, 30).Unix(), resp); end != now.AddDate(0, 0, days).Unix() {
			t.Errorf("got %v, %v; want %d days", time.Unix(end, 0), err, days)
		}
	}
}

func TestOnlyValuesAreCertified(t *testing.T) {
	now := time.Now()
	terms := exchange.CertificateTerms{Purpose: "租房", Until: now.Unix() + 1}
	for mode, want := range map[exchange.Mode]bool{exchange.Value: true, exchange.Mask: true, exchange.Exists: false,
		exchange.Compare: false, exchange.Predicate: false} {
		if certifiable(decision.Request{Views: []exchange.View{{Mode: mode}}}, exchange.CatalogueItem{}, terms,
			now) != want {
			t.Errorf("%v: want %v", mode, want)
		}
	}
}
