package node_test

import (
	"encoding/hex"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/inquiry"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
)

// selfService is a cluster in which people fetch their records.
type selfService struct {
	*centre
	records citizen.OwnRecords
	acting  citizen.Representation
}

func newSelfService(c *centre) selfService {
	c.logins, c.network, c.accesses = node.CitizenServices(c.Nodes[demodata.Renshe])
	records, acting := node.OwnRecordServices(c.Nodes[demodata.Renshe])
	return selfService{c, records, acting}
}

func (c *centre) ownRecordTests(t *testing.T) {
	s := newSelfService(c)
	t.Run("a record, an absence, a list and the centre's own item", s.fetches)
	t.Run("a proof opens what it names, once", s.singleUse)
	t.Run("the holder checks the proof itself", s.forgedRequests)
}

func ownMarriage() citizen.RecordRequest {
	return citizen.RecordRequest{Holder: demodata.Minzheng, Item: demodata.MarriageRecord}
}

func ownHousehold() citizen.RecordRequest {
	return citizen.RecordRequest{Holder: demodata.Gongan, Item: demodata.HouseholdRecord}
}

func (s selfService) fetch(t *testing.T, who citizen.Login, r citizen.RecordRequest) citizen.OwnRecord {
	t.Helper()
	return got(s.records.Fetch(t.Context(), who, r, citizen.Credentials{}))(t)
}

// signChallenge answers a challenge with the wife's key.
func (s selfService) signChallenge(t testing.TB, c citizen.Challenge) citizen.Credentials {
	signed := got(s.SignOwn("", got(s.logins.ToSign(c.Token, exchange.Subject{}))(t)))(t)
	return citizen.Credentials{Challenge: c.Token, Method: citizen.ByKey, Chain: [][]byte{signed.Certificate},
		Signature: signed.Value}
}

func wantRefusal(t *testing.T, what string, err error, code exchange.Code) {
	t.Helper()
	if err == nil || exchange.AsError(err).Code != code {
		t.Errorf("%s: got %v, want %s", what, err, code)
	}
}

func ownValue(r citizen.OwnRecord, field exchange.Field) string {
	if i := slices.IndexFunc(r.Fields, func(v citizen.Value) bool { return v.Name == field }); i >= 0 {
		return r.Fields[i].Value
	}
	return ""
}

// verifyEvidence has an outsider decide accesses again.
func (s selfService) verifyEvidence(t *testing.T, accesses ...citizen.Access) {
	t.Helper()
	path := filepath.Join(s.Dir, "trust.json")
	for i, a := range accesses {
		var file []byte
		wait.For(t, "the entry is cosigned", func() (err error) {
			file, err = s.Clients[a.Holder].Evidence(t.Context(), a.Index)
			return err
		})
		got(verify.Run(file, got(verify.ParseTrust(mustRead(t, path)))(t), rejudge.New()))(t)
		if i == 0 {
			e2etest.VerifyInPython(t, file, path)
		}
	}
}

func (s selfService) fetches(t *testing.T) {
	husband := s.logIn(t, demo.Husband())
	if offers := got(s.records.Offers(t.Context(), husband))(t); len(offers) != 4 {
		t.Errorf("offers: %+v", offers)
	}
	record := s.fetch(t, husband, ownMarriage())
	if !record.Found || ownValue(record, "spouse_name") != demo.WifeName || record.AsOf.IsZero() {
		t.Errorf("the record: %+v", record)
	}
	if none := s.fetch(t, s.logIn(t, demo.Unmarried()), ownMarriage()); none.Found || none.Fields != nil {
		t.Errorf("an absence: %+v", none)
	}
	month := exchange.MonthOf(s.Now())
	paid := s.fetch(t, husband, citizen.RecordRequest{Holder: demodata.Renshe, Item: demodata.Contributions,
		Params: exchange.Params{"months": exchange.Period{First: month - 4, Last: month - 2}.String()}})
	if len(paid.Rows) != 3 {
		t.Errorf("the centre's own list: %+v", paid)
	}
	list, report := s.list(t, demo.Husband())
	if a := list.Accesses; !report.Proven || a[0].ID != paid.Access || a[0].Requester != demodata.Shuiwu ||
		a[1].ID != record.Access || a[1].Basis != string(exchange.BasisSubjectRequest) {
		t.Errorf("the list: %+v", a)
	}
	s.verifyEvidence(t, list.Accesses[1])
	if notices, _, err := s.Clients[demodata.Renshe].DueNotices(t.Context(), exchange.Page{}); err != nil || len(notices) > 0 {
		t.Errorf("the centre owes %d notices: %v", len(notices), err)
	}
}

func (s selfService) singleUse(t *testing.T) {
	ctx := t.Context()
	wife := got(s.logins.Login(ctx, s.byKey(t)))(t)
	proof := s.signChallenge(t, got(s.records.Challenge(ctx, wife, ownMarriage(), ownHousehold()))(t))
	denied := func(what string, who citizen.Login, r citizen.RecordRequest, c citizen.Credentials) {
		t.Helper()
		_, err := s.records.Fetch(ctx, who, r, c)
		wantRefusal(t, what, err, exchange.DenyProof)
	}
	denied("a session alone", wife, ownMarriage(), citizen.Credentials{})
	denied("a login's proof", wife, ownMarriage(), s.byKey(t))
	denied("another item", wife, citizen.RecordRequest{Holder: demodata.Zhujian, Item: demodata.Properties}, proof)
	husband := s.logIn(t, demo.Husband())
	denied("her key for his record", husband, ownMarriage(),
		s.signChallenge(t, got(s.records.Challenge(ctx, husband, ownMarriage()))(t)))
	_, err := s.logins.Login(ctx, proof)
	wantRefusal(t, "as a login", err, exchange.CodeCredentials)
	for _, r := range []citizen.RecordRequest{ownMarriage(), ownHousehold()} {
		if record := got(s.records.Fetch(ctx, wife, r, proof))(t); !record.Found {
			t.Errorf("%+v", record)
		}
		denied("a replay", wife, r, proof)
	}
}

// ownRequest returns a request for one field of the wife's record, with her proof.
func (s selfService) ownRequest(t *testing.T) (r ownrequest.Request, signed string) {
	r = ownrequest.Request{Requester: demodata.Renshe, Holder: demodata.Minzheng, Item: demodata.MarriageRecord, Subject: demo.Wife(),
		Views: []exchange.View{value("marital_status")}, Purpose: "own-record", Matter: "000799001000"}
	proofs := s.logins.(*inquiry.Service)
	challenge := got(proofs.RecordChallenge(t.Context(), r))(t)
	check(t, proofs.Prove(t.Context(), &r, s.signChallenge(t, challenge)))
	return r, string(got(s.logins.ToSign(challenge.Token, exchange.Subject{}))(t))
}

func (s selfService) forgedRequests(t *testing.T) {
	dishonest := node.UncheckedRequests(s.Nodes[demodata.Renshe])
	for name, forge := range map[string]func(*ownrequest.Request){
		"another person": func(r *ownrequest.Request) { r.Subject = demo.Husband() },
		"another field":  func(r *ownrequest.Request) { r.Views[0].Field = "spouse_name" },
		"another item": func(r *ownrequest.Request) {
			r.Holder = demodata.Gongan
			r.Item = demodata.HouseholdRecord
			r.Views[0].Field = "name"
		},
		"no proof":       func(r *ownrequest.Request) { r.Own.Proof = nil },
		"a session":      func(r *ownrequest.Request) { r.Own.Proof = s.logIn(t, demo.Wife()).Proof },
		"another method": func(r *ownrequest.Request) { r.Own.Login = policy.LoginDemo },
	} {
		r, signed := s.ownRequest(t)
		forge(&r)
		_, random, _ := strings.Cut(signed, "random: ")
		line := fmt.Appendf(nil, "record: %s, from %s through renshe; %s: %s\n", r.Subject.ID, r.Holder, r.Item,
			r.Views[0].Field)
		id := gm.Commit(gm.Emmansun(), "xinqiao/own-records/v1", got(hex.DecodeString(random[:64]))(t), line)
		if name == "no proof" && r.ID != ledger.ID(id[:16]) {
			t.Fatalf("the test does not derive IDs as the holder does: %q", signed)
		}
		r.ID = ledger.ID(id[:16])
		_, err := dishonest.Ask(t.Context(), r)
		wantRefusal(t, name, err, exchange.DenyProof)
	}

	r, _ := s.ownRequest(t)
	r.Clerk = "op-0417"
	_, err := dishonest.Ask(t.Context(), r)
	wantRefusal(t, "under an officer's name", err, exchange.DenyBadMessage)
	_, err = s.Clients[demodata.Renshe].Ask(t.Context(), client.NewKey(), exchange.Question{Holder: r.Holder,
		Item:    r.Item,
		Subject: r.Subject, Views: r.Views, Purpose: r.Purpose, Matter: r.Matter, Case: r.Covered().Case,
		Operator: exchange.PortalOperator, Authority: r.ID.String()})
	wantRefusal(t, "by a system of the centre", err, exchange.CodeField)
	r.Clerk = ""
	got(dishonest.Ask(t.Context(), r))(t)
	r.ID[0]++
	_, err = dishonest.Ask(t.Context(), r)
	wantRefusal(t, "a replay under a new ID", err, exchange.DenyProof)

	late, _ := s.ownRequest(t)
	late.NotAfter += 3600
	s.Skew.Add(int64(5*time.Minute + time.Second))
	_, err = dishonest.Ask(t.Context(), late)
	wantRefusal(t, "an expired proof", err, exchange.DenyProof)
	s.verifyEvidence(t, got(s.accesses.List(t.Context(), s.logIn(t, demo.Wife())))(t).Accesses[0])
}
