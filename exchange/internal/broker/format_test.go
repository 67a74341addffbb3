package broker

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

func run(first byte) (d gm.Digest) {
	for i := range d {
		d[i] = first + byte(i)
	}
	return d
}

func fixedKey(t *testing.T) *gm.PrivateKey {
	t.Helper()
	scalar := run(1)
	key, err := gm.NewPrivateKey(scalar[:])
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func fixedRequest() decision.Request {
	age := exchange.View{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}
	return decision.Request{Suite: gm.Suite, Origin: "city.gov.example/ledger", ID: ledger.ID{0x01, 15: 0x10}, Nonce: run(0x20), Requester: "zhujian",
		Holder: "minzheng", RequesterCert: run(0x40), HolderCert: run(0x60), Item: "civil/marriage-record",
		Subject: exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"}, Views: []exchange.View{age}, Purpose: "housing-eligibility",
		Matter: "000700001000", Case: decision.CaseProof{Case: "GZ-2026-000123", Key: "0123456789abcdef0123456789abcdef", Salt: run(0x80)},
		Operator: decision.OperatorProof{Operator: "zj-017", Role: "case_handler", Salt: run(0xa0), Key: authority.Key{4, 64: 1}, SignedAt: 1795426199,
			Signature: gm.Signature{5, 63: 6}, Unit: "城关镇便民服务中心"},
		Authority: &decision.AuthorityProof{Key: "fedcba9876543210fedcba9876543210", Record: []byte("a record"),
			Salt:  run(0xc0),
			Wider: []authority.Opening{{Record: []byte("a wider one"), Salt: run(0xd0)}}},
		Tag: ledger.Tag{1, 15: 2}, Epoch: "2026-11", Issued: 1795426200123, Expires: 1795426500123, Seen: 4711,
		Expect: map[exchange.Field]string{"spouse_id_no": "990102199208250011"},
		Supervisor: &decision.OperatorProof{Operator: "zj-001", Role: "supervisor", Salt: run(0xe0), Key: authority.Key{4, 64: 2}, SignedAt: 1795426198,
			Signature: gm.Signature{7, 63: 8}, Unit: "城关镇便民服务中心"}, SubjectName: "李秀英"}
}

// TestFormat pins the objects between the departments. Some values could never
// be sent as they are: here every part is filled, so that every key is held.
func TestFormat(t *testing.T) {
	t.Parallel()
	q := fixedRequest()
	golden.Value(t, "request", q) // without parameters, a document or a watch
	newer := q
	newer.Params, newer.Watch = exchange.Params{"year": "2025"}, true
	newer.Subject = exchange.Subject{Kind: exchange.Person, ID: "12AB34567", Document: exchange.Passport,
		Country: "FRA", BirthDate: "1994-03-12"}
	golden.Value(t, "request-params", newer)
	newer.Batch = &exchange.BatchProof{Root: run(0x11), Salt: run(0x31), Index: 1, Size: 2, Path: [][32]byte{run(0x51)}}
	golden.Value(t, "request-batch", newer)
	newer.Deferral = &decision.Deferral{Reason: exchange.ObstructsDuty, Until: 1811808000000}
	golden.Value(t, "request-deferral", newer)
	newer.Admission = &decision.Admission{Entry: ledger.ID{1, 15: 3}, Request: []byte("a request")}
	golden.Whole(t, "request-match", newer)
	golden.Whole(t, "signed", decision.Signed{Body: []byte("a body"), Sig: gm.Signature{1, 63: 2}})
	resp := decision.Response{Suite: gm.Suite, Request: run(1), Entry: ledger.ID{1, 15: 3}, Holder: "minzheng", Requester: "zhujian",
		Outcome: exchange.Refused, AsOf: 1795426201000, Retain: "P30D", Annotations: [][]byte{[]byte("a note")},
		Presentation: &material.Presentation{Body: []byte("a material"), Sig: gm.Signature{3, 63: 4}, SubjectSalt: run(5),
			Disclosed: []material.Disclosure{{Salt: run(6), Field: "marital_status", Value: "已婚"}},
			Findings:  []material.Finding{{Field: "birth_date", Predicate: "age>=18", Holds: true, Mode: exchange.Mask, Part: "1994******"}}},
		Reasons: []exchange.Reason{{Code: exchange.DenyPurpose, Article: "809-21", Detail: "housing"}}}
	golden.Value(t, "response", resp) // without the time of the data
	resp.DataTime = 1795339801000
	golden.Value(t, "response-dated", resp)
	findings := resp.Presentation.Findings
	resp.List = &material.List{Body: []byte("a list"), Sig: gm.Signature{7, 63: 8}, Salt: run(9), Totals: findings,
		Rows: []material.ShownRow{{Findings: findings, Licence: resp.Presentation}}}
	golden.Value(t, "response-list", resp)
	resp.Table = `{"sm3":"ab"}`
	golden.Value(t, "response-table", resp)
	resp.Admitted = true
	golden.Value(t, "response-match", resp)
	resp.Certificate = []byte("a certificate")
	golden.Whole(t, "response-certificate", resp)
	golden.Whole(t, "piece", pieceAsked{Entry: ledger.ID{1, 15: 3}, Hash: strings.Repeat("ab", 32), Number: 2})
	golden.Whole(t, "reply", reply{Entry: ledger.ID{1, 15: 3}, Sealed: []byte("an envelope"), Denial: []byte("a response"), Body: []byte("another")})
	basis := exchange.LegalBasis{Kind: "law", Title: "中华人民共和国税收征收管理法", Number: "中华人民共和国主席令第四十九号", Article: "第八条"}
	items := []exchange.CatalogueItem{{Item: q.Item, Holder: "minzheng", Title: "婚姻登记信息", TitleEN: "Marriage record",
		Version: 1,
		Fields: []exchange.CatalogueField{{Name: "birth_date", Title: "出生日期", TitleEN: "Date of birth", Type: "date", Sensitive: true, Category: "other",
			Predicates: []string{"age>=18"}, Modes: []exchange.Mode{exchange.Predicate, exchange.Value}, Values: []string{"1994-03-12"}, Pattern: "[0-9-]{10}"}},
		Sharing: exchange.Conditional, Provider: "11990100MB1X00000A", Source: "gongan", About: []exchange.SubjectKind{exchange.Person}, Format: "database",
		Updated: "daily", Methods: []string{"interface"}, Class: "婚姻登记", Grade: "general", NoStateSecret: true, NoWorkSecret: true, Approval: "民函〔2026〕3号", NameField: "holder_name",
		Conditions: &exchange.Conditions{Scope: []string{"住房保障"}, Purposes: []exchange.Purpose{"housing-eligibility"}, Terms: []exchange.Term{{Text: "保密", Basis: basis}}},
		Denial:     &exchange.Denial{Reason: "法律规定不得提供", Basis: []exchange.LegalBasis{basis}},
		Privacy: &exchange.Assessment{Number: "PIA-1", Hash: strings.Repeat("ab",
			32)}, Risk: &exchange.Assessment{Number: "RA-1", Hash: strings.Repeat("cd", 32)}}}
	golden.Value(t, "catalogue", items)
	items[0].Rows, items[0].MaterialType = &exchange.RowSpec{Key: "birth_date", Max: 24}, "marriage"
	items[0].Params = []exchange.Param{{Name: "year", Type: exchange.ParamYear, Field: "birth_date", Title: "年度",
		TitleEN: "Year"}}
	items[0].Documents = []exchange.Document{exchange.Passport}
	golden.Value(t, "catalogue-list", items)
	items[0].Table = &exchange.TableSpec{Area: "division", Person: "citizen_no"}
	golden.Value(t, "catalogue-table", items)
	items[0].IssuedCodes = []string{"91990203M0009TT71X"}
	golden.Value(t, "catalogue-issued-codes", items)
	items[0].Keywords = []string{"红本"}
	golden.Value(t, "catalogue-keywords", items)
	items[0].Fields[0].Unit = "元"
	items[0].Fields[0].KeyPart = true
	golden.Whole(t, "catalogue-contracts", items)
	golden.Whole(t, "word", correction.Message{Suite: gm.Suite, Salt: run(0x20), ID: ledger.ID{1, 15: 4}, Entry: ledger.ID{1, 15: 3}, Field: "marital_status", State: exchange.CorrectionKept, At: 1795426200123,
		Value: "离异", Evidence: []string{strings.Repeat("a5", 32)}, Wish: "更正", Reason: "已核实"})
	golden.Whole(t, "status", material.StatusList{Suspended: bytes.Repeat([]byte{7}, 16), Revoked: bytes.Repeat([]byte{8}, 32), Replaced: bytes.Repeat([]byte{9}, 16),
		Resumed: bytes.Repeat([]byte{10}, 16)})
}

// TestFormatOmitted pins what an absent part looks like: nothing, where the
// format says opt.
func TestFormatOmitted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		v    any
		want string
	}{
		"case":      {decision.CaseProof{Case: "1"}, "a2016131035820" + strings.Repeat("00", 32)},
		"operator":  {decision.OperatorProof{Operator: "1"}, "a2016131035820" + strings.Repeat("00", 32)},
		"authority": {decision.AuthorityProof{Key: "1"}, "a301613102f6035820" + strings.Repeat("00", 32)},
		"view":      {exchange.View{Field: "f", Mode: exchange.Value}, "a20161660205"},
		"reason":    {exchange.Reason{Code: "X"}, "a1016158"},
		"reply":     {reply{}, "a10150" + strings.Repeat("00", 16)},
		"status":    {material.StatusList{}, "a0"},
	} {
		if got := hex.EncodeToString(canon.MustMarshal(c.v)); got != c.want {
			t.Errorf("%s is encoded as %s and was %s", name, got, c.want)
		}
	}
	var q, all map[uint64]any
	whole := fixedRequest()
	bare := whole
	bare.Authority, bare.Seen, bare.Expect, bare.Supervisor, bare.SubjectName = nil, 0, nil, nil, ""
	for to, from := range map[*map[uint64]any]decision.Request{&all: whole, &q: bare} {
		if err := canon.Unmarshal(canon.MustMarshal(from), to); err != nil {
			t.Fatal(err)
		}
	}
	if len(all) != 24 || len(q) != 19 || q[16] != nil || q[21] != nil || q[22] != nil || q[23] != nil || q[24] != nil {
		t.Errorf("a request has %d keys, and %d without its optional ones", len(all), len(q))
	}
}

// TestFormatSignatures: what was signed once verifies for ever, in its own
// domain and unchanged. Both engines are asked.
func TestFormatSignatures(t *testing.T) {
	t.Parallel()
	key := fixedKey(t)
	for name, domain := range map[string]string{"request-signed": "xinqiao/ask/v1", "response-signed": "xinqiao/answer/v1"} {
		body := map[string]any{"request-signed": fixedRequest(), "response-signed": decision.Response{Suite: gm.Suite, Outcome: exchange.NoRecord}}[name]
		msg := golden.Bytes(t, name, func() []byte {
			b := canon.MustMarshal(body)
			sig, err := gm.Emmansun().Sign(key, gm.Preimage(domain, b))
			if err != nil {
				t.Fatal(err)
			}
			return canon.MustMarshal(decision.Signed{Body: b, Sig: sig})
		})
		open := func(e gm.Engine, msg []byte) error {
			if name == "request-signed" {
				var q decision.Request
				return local.OpenSigned(e, key.Public(), decision.DomainRequest, msg, &q)
			}
			var r decision.Response
			return local.OpenSigned(e, key.Public(), decision.DomainResponse, msg, &r)
		}
		for _, e := range []gm.Engine{gm.Emmansun(), gm.Tjfoc()} {
			if err := open(e, msg); err != nil {
				t.Errorf("%s, %s: %v", name, e.Name(), err)
			}
			var s decision.Signed
			if err := canon.Unmarshal(msg, &s); err != nil {
				t.Fatal(err)
			}
			for _, other := range []string{decision.DomainRequest, decision.DomainResponse, ledger.DomainFrame} {
				if e.Verify(key.Public(), gm.Preimage(other, s.Body), s.Sig) != (other == domain) {
					t.Errorf("%s, %s: the verdict in domain %s", name, e.Name(), other)
				}
			}
		}
		for i := range msg {
			changed := bytes.Clone(msg)
			changed[i] ^= 1
			if open(gm.Emmansun(), changed) == nil {
				t.Errorf("%s opens with byte %d changed", name, i)
			}
		}
	}
}

// TestFormatCommitments pins digests and contexts, each by domain and preimage.
func TestFormatCommitments(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	msg := canon.MustMarshal(decision.Signed{Body: canon.MustMarshal(fixedRequest()), Sig: gm.Signature{1, 63: 2}})
	digest, entry := decision.Digest(e, msg), ledger.ID{1, 15: 3}
	commitment := decision.CaseCommitment(e, run(0x80), "GZ-2026-000123", "minzheng")
	if got := e.Sum([]byte("SM-1\x00xinqiao/request/v1\x00"), msg); digest != got {
		t.Errorf("digest of a request: %x, want %x", digest, got)
	}
	salt := run(0x80)
	if got := e.Sum([]byte("SM-1\x00xinqiao/case/v1\x00"), salt[:], []byte("GZ-2026-000123\x00minzheng")); commitment != got {
		t.Errorf("commitment to a case: %x, want %x", commitment, got)
	}
	want := append(append([]byte("SM-1\x00xinqiao/answer/v1\x00"), digest[:]...), entry[:]...)
	if got := sealContext(digest, entry); !bytes.Equal(got, want) {
		t.Errorf("context of a response: %x, want %x", got, want)
	}
	if got, want := ledger.BodyContext(entry), append([]byte("SM-1\x00xinqiao/body/v1\x00"), entry[:]...); !bytes.Equal(got, want) {
		t.Errorf("context of a body: %x, want %x", got, want)
	}
	if got := local.SubjectKey(fixedRequest().Subject); got != "person\x00990102199403120029" {
		t.Errorf("what a tag is made of: %q", got)
	}
}
