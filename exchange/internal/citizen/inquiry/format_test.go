package inquiry

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/ledger"
)

func TestFormat(t *testing.T) {
	c := challenge{Origin: "city.gov.example/ledger", Centre: "renshe", Random: gm.Digest{1}, Expires: 1795426200}
	subject := exchange.Subject{Kind: exchange.Person, ID: "990101199001010011"}
	golden.Whole(t, "message", message{To: "gongan", Nonce: gm.Digest{2}, Op: "accesses", Proof: []byte{3},
		Body: []byte{4}})
	golden.Value(t, "proof", proof{Challenge: c, Method: citizen.AtCounter, IDToken: "a.b.c", Chain: []byte{5},
		Signature: gm.Signature{6}, Subject: subject, Officers: []decision.OperatorProof{{Operator: "op-0417"}}})
	const want = "SM-1\x00xinqiao/citizen-login/v1\x00ledger: city.gov.example/ledger\ncentre: renshe\n" +
		"expires: 2026-11-23T09:30:00Z\nrandom: 0100000000000000000000000000000000000000000000000000000000000000\n" +
		"subject: 990101199001010011\n"
	if text := string(c.text(subject)); text != want {
		t.Errorf("the login text is %q", text)
	}

	request := ownrequest.Request{ID: ledger.ID{1}, Requester: "renshe", Holder: "shuiwu", Item: "tax/income",
		Subject: subject, Views: []exchange.View{{Field: "year"}, {Field: "amount"}}, Params: exchange.Params{"year": "2025"},
		Expect: map[exchange.Field]string{"year": "2"}, Purpose: "own-record", Matter: "3", NotAfter: 4}
	request.Own.Certificate = &exchange.CertificateTerms{Purpose: "租房\nrecord:", Until: c.Expires}
	golden.Value(t, "relayed-request", request)
	c.Records = requestLine(request)
	const line = "record: 990101199001010011, from shuiwu through renshe; tax/income year=2025: year amount; " +
		`certificate for "租房\nrecord:" until 2026-11-23T17:30:00+08:00` + "\n"
	if c.Records != line {
		t.Errorf("a record's line is %q", c.Records)
	}
	golden.Value(t, "proof-represented", proof{Challenge: c, Represented: subject,
		Relationship: &exchange.RelationshipRef{Register: "weijian", Entry: [16]byte{1}, Secret: [32]byte{2}}})
}
