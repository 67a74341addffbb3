package node_test

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/inquiry"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/ledger/verify"
)

// contributions asks for three months of the centre's own list, which another member relays.
func (s selfService) contributions(monthsAgo exchange.Month) citizen.RecordRequest {
	last := exchange.MonthOf(s.Now()) - monthsAgo
	return citizen.RecordRequest{Holder: demodata.Renshe, Item: demodata.Contributions,
		Params: exchange.Params{"months": exchange.Period{First: last - 2, Last: last}.String()}}
}

func (s selfService) certificates(t *testing.T) {
	ctx := t.Context()
	trust := got(verify.ParseTrust(mustRead(t, filepath.Join(s.Dir, "trust.json"))))(t)
	terms := exchange.CertificateTerms{Purpose: "租房", Until: s.Now().AddDate(0, 0, 30).Unix()}
	certify := func(who citizen.Login, r citizen.RecordRequest) *verify.CertifiedRecord {
		t.Helper()
		r.Certificate = &terms
		page := got(verify.GuidedCertificate(s.fetch(t, who, r).Certificate, "zh"))(t)
		report := got(verify.Check(bytes.NewReader(page), int64(len(page)), trust, verify.Options{Now: s.Now()}))(t)
		c := report.Certificate
		if c.Holder != r.Holder || c.Subject != who.Subject || c.Representative != who.Actor || c.Until != terms.Until {
			t.Errorf("the certificate says: %s", report.Text("en"))
		}
		return c
	}
	wife := s.logIn(t, demo.Wife())
	chosen := ownMarriage()
	chosen.Fields = []exchange.Field{"spouse_name"}
	if c := certify(wife, chosen); !slices.Equal(slices.Concat(c.Rows...), []string{demo.HusbandName}) {
		t.Errorf("one field: %v", c.Rows)
	}
	if c := certify(s.logIn(t, demo.Unmarried()), chosen); c.Rows != nil {
		t.Errorf("an absence: %v", c.Rows)
	}
	if c := certify(s.logIn(t, demo.Husband()), s.contributions(2)); len(c.Rows) != 3 || len(c.Period) != 1 {
		t.Errorf("a list: %v for %v", c.Rows, c.Period)
	}
	certify(got(s.acting.ActFor(ctx, wife, demo.Child()))(t), ownHousehold())

	proofs := s.logins.(*inquiry.Service)
	for bad, fault := range map[exchange.CertificateTerms]citizen.Fault{
		{Purpose: " ", Until: terms.Until}:                       "no_text",
		{Purpose: "租\u202e房", Until: terms.Until}:                "characters",
		{Purpose: strings.Repeat("租", 101), Until: terms.Until}:  "long_text",
		{Purpose: "租房", Until: s.Now().Unix()}:                   "until",
		{Purpose: "租房", Until: s.Now().AddDate(0, 0, 92).Unix()}: "until",
	} {
		chosen.Certificate = &bad
		if _, err := s.records.Challenge(ctx, wife, chosen); !errors.Is(err, fault) {
			t.Errorf("%+v: got %v, want %s", bad, err, fault)
		}
		r, _ := s.ownRequest(t)
		r.Own.Certificate = &bad
		check(t, proofs.Prove(ctx, &r, s.signChallenge(t, got(proofs.RecordChallenge(ctx, r))(t))))
		_, err := node.UncheckedRequests(s.Nodes[demodata.Renshe]).Ask(ctx, r)
		wantRefusal(t, string(fault)+" at the holder", err, exchange.DenyProof)
	}
}
