package scenario_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/verify"
)

// subjectsConsent returns a consent at a window for exactly q.
func subjectsConsent(q exchange.Question) exchange.ConsentForm {
	f := exchange.ConsentForm{Covered: exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter,
		Case: q.Case, Purposes: []exchange.Purpose{q.Purpose}, NotAfter: nodetest.Now().Add(72 * time.Hour),
		MaxReads: 10},
		Channel: "window", Officers: []exchange.Operator{"op-0417", "op-0502"}, Notice: demo.ShownNotice(),
		Evidence: demo.NewScan()}
	for _, v := range q.Views {
		f.Views = append(f.Views, exchange.ItemView{Item: q.Item, View: v})
	}
	return f
}

// subjectsAsk registers the consent and asks under it.
func subjectsAsk(t *testing.T, c *client.Client, f exchange.ConsentForm, q exchange.Question) exchange.Answer {
	t.Helper()
	basis, err := c.Register(t.Context(), client.NewKey(), f)
	if err != nil {
		t.Fatal(err)
	}
	q.Authority = basis.ID
	a, err := c.Ask(t.Context(), client.NewKey(), q)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func subjectsDenied(a exchange.Answer, code exchange.Code) bool {
	return a.Outcome == exchange.Refused && len(a.Reasons) == 1 && a.Reasons[0].Code == code
}

func TestPrivacySubjectsWithDocuments(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWorkday(t)
	c.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Weijian)
	c.Ready(t)
	police, newborn := c.Clients[demodata.Gongan], demo.Newborn()
	q := exchange.Question{Holder: demodata.Weijian, Item: demodata.BirthCertificate, Subject: newborn,
		Matter:  demo.BirthMatter,
		Purpose: "birth-registration", Case: "GA-1", Operator: "op-0417", Supervisor: "op-0601",
		Views: []exchange.View{{Field: "child_name", Mode: exchange.Value}}}
	guarded := func(q exchange.Question, guardian exchange.Subject) exchange.ConsentForm {
		f := subjectsConsent(q)
		f.Guardian = &exchange.Deputy{Subject: guardian, Evidence: f.Evidence}
		return f
	}
	foreigner := exchange.Subject{Kind: exchange.Person, Document: exchange.Passport, Country: "FRA",
		ID:        "TEST12AB34567",
		BirthDate: "1990-01-31"}

	born := subjectsAsk(t, police, guarded(q, foreigner), q)
	if born.Outcome != exchange.Allowed || born.Fields[0].Value != demo.NewbornName {
		t.Fatalf("the newborn, with a guardian who has a passport: %+v", born)
	}
	e2etest.ProveCertificate(t, must(police.ResponseCertificate(t.Context(), born.ID, "zh"))(t),
		filepath.Join(c.Dir, "trust.json"), "About: Birth certificate "+newborn.ID, demo.NewbornName)
	t.Run("the birth date decides the age", func(t *testing.T) {
		if a := subjectsAsk(t, police, subjectsConsent(q), q); !subjectsDenied(a, exchange.DenyGuardian) {
			t.Errorf("without a guardian: %+v", a)
		}
		other := q
		other.Subject.ID = "test z99 000 0001"
		canonical := other
		canonical.Subject.ID = newborn.ID
		if a := subjectsAsk(t, police, guarded(other, demo.Wife()), canonical); a.Outcome != exchange.Allowed {
			t.Errorf("another spelling: %+v", a)
		}
		other.Subject.BirthDate = ""
		if _, err := police.Register(t.Context(), client.NewKey(), guarded(other, demo.Wife())); err == nil ||
			exchange.AsError(err).Code != exchange.CodeSubject {
			t.Errorf("without a date: %v", err)
		}
		grown := newborn
		grown.BirthDate = "1990-01-31"
		if _, err := police.Register(t.Context(), client.NewKey(), guarded(q, grown)); !exchange.Is(err,
			exchange.Invalid) {
			t.Errorf("as her own guardian: %v", err)
		}
	})
	t.Run("a holder that cannot find a document certifies nothing", func(t *testing.T) {
		marriage := exchange.Question{Holder: demodata.Minzheng, Item: demodata.MarriageRecord, Subject: foreigner,
			Case:   "ZJ-1",
			Matter: demo.StoryMatter, Purpose: demodata.StoryPurpose, Operator: "op-0417",
			Views: []exchange.View{{Field: "marital_status", Mode: exchange.Value}}}
		a := subjectsAsk(t, c.Clients[demodata.Zhujian], subjectsConsent(marriage), marriage)
		if !subjectsDenied(a, exchange.DenyDocument) {
			t.Errorf("%+v", a)
		}
		subjectsVerify(t, c, demodata.Zhujian, a.Receipt.Index)
	})
	t.Run("searches, notices and evidence", func(t *testing.T) {
		c.Sync(t, demodata.Weijian, demodata.Gongan)
		wait.For(t, "the holder finds her accesses", func() error {
			rows, _, err := c.Clients[demodata.Weijian].Search(t.Context(),
				exchange.LedgerQuery{Subject: "出生医学证明:" + newborn.ID, Kind: "access"})
			if err == nil && len(rows) != 3 {
				err = fmt.Errorf("%d rows", len(rows))
			}
			return err
		})
		given, err := police.Given(t.Context(),
			exchange.GivenSearch{Subject: newborn, Channel: "window", Officer: "op-0417"})
		if err != nil || len(given) != 3 {
			t.Errorf("%d consents, %v", len(given), err)
		}
		notices, _, err := police.DueNotices(t.Context(), exchange.Page{})
		if err != nil || !slices.ContainsFunc(notices, func(n exchange.OwedNotice) bool {
			return n.Subject == newborn && n.Guardian != nil && *n.Guardian == foreigner
		}) {
			t.Errorf("%d notices, %v", len(notices), err)
		}
		subjectsVerify(t, c, demodata.Gongan, born.Receipt.Index)
	})
	t.Run("the holder compares the birth date, but not without limit", func(t *testing.T) {
		const guesses = 12
		adult := q
		adult.Supervisor = ""
		for day := 1; day <= guesses; day++ {
			if day == guesses { // a right date uses no guess
				if a := subjectsAsk(t, police, guarded(q, foreigner), q); a.Outcome != exchange.Allowed {
					t.Errorf("with one guess left: %+v", a)
				}
			}
			adult.Subject.BirthDate = fmt.Sprintf("1990-01-%02d", day)
			if a := subjectsAsk(t, police, subjectsConsent(adult), adult); !subjectsDenied(a, exchange.DenyIdentity) {
				t.Fatalf("entered as an adult: %+v", a)
			}
		}
		a := subjectsAsk(t, police, guarded(q, foreigner), q)
		if !subjectsDenied(a, exchange.DenyIdentity) {
			t.Errorf("with no guess left: %+v", a)
		}
		subjectsVerify(t, c, demodata.Gongan, a.Receipt.Index)
		// Only the request without a guardian was denied by the rules.
		_, metrics := c.Call(t, demodata.Weijian, http.MethodGet, "/metrics", "", nil)
		if page := string(metrics); !strings.Contains(page, "xinqiao_exchanges_total{outcome=\"denied\"} 1\n") ||
			strings.Contains(page, "no_record") {
			t.Error("the holder's metrics count by what its source has")
		}
	})
	subjectsNowhere(t, c, "Z990000001", "12AB34567", foreigner.BirthDate)
}

// subjectsVerify checks the evidence of an entry with both verifiers.
func subjectsVerify(t *testing.T, c *nodetest.Cluster, dept exchange.Dept, index uint64) {
	t.Helper()
	var file []byte
	wait.For(t, "the entry is cosigned", func() (err error) {
		file, err = c.Clients[dept].Evidence(t.Context(), index)
		return err
	})
	trustPath := filepath.Join(c.Dir, "trust.json")
	raw, err := os.ReadFile(trustPath)
	if err != nil {
		t.Fatal(err)
	}
	trust, err := verify.ParseTrust(raw)
	if err == nil {
		_, err = verify.Run(file, trust, rejudge.New())
	}
	if err != nil {
		t.Fatal(err)
	}
	e2etest.VerifyInPython(t, file, trustPath)
}

// subjectsNowhere stops the cluster, and looks for canaries in its metrics, its log and all its files.
func subjectsNowhere(t *testing.T, c *nodetest.Cluster, canaries ...string) {
	t.Helper()
	search := func(where string, content []byte) {
		for _, canary := range canaries {
			if bytes.Contains(content, []byte(canary)) {
				t.Errorf("%s has %q", where, canary)
			}
		}
	}
	for _, dept := range c.Running() {
		_, metrics := c.Call(t, dept, http.MethodGet, "/metrics", "", nil)
		search("the metrics of "+string(dept), metrics)
	}
	c.Stop(t, c.Running()...)
	search("the log", c.Log.Bytes())
	for path, content := range nodetest.Files(t, c.Dir) {
		search(path, append(content, path...))
	}
}
