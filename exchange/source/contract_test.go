package source_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/material"
	"xinqiao/exchange/source"
	"xinqiao/policy"
)

// fetcher is what every source is.
type fetcher interface {
	Fetch(ctx context.Context, p policy.Permit, s exchange.Subject) (material.Material, error)
}

// side is what happens on a source's own side, each in the source's own way. What is nil
// cannot happen there.
type side struct {
	put   func(s exchange.Subject, m material.Material) // stores a record, in place of an earlier one
	lie   func(asked, other exchange.Subject)           // asked for one, it gives the other's record from now on; rows of a file are found by whom they are about
	twice func(s exchange.Subject)                      // a second record of the subject; a vault has one name for both
	flood func(s exchange.Subject)                      // a record far larger than one can be
	slow  func(on bool)                                 // it takes questions and does not answer; a directory answers
	stop  func()                                        // as when its machine fails
	start func()
}

// contract is what every source keeps.
func contract(t *testing.T, k *keyring.Keyring, f fetcher, on side) {
	t.Helper()
	ctx := t.Context()
	open := permit(t, "minzheng", marriage)
	want := func(s exchange.Subject, value string) {
		t.Helper()
		m, err := f.Fetch(ctx, open, s)
		if err != nil {
			t.Fatal(err)
		}
		if err := m.Verify(gm.Emmansun(), k.SignPublic(), material.Want{Item: marriage, Subject: s, Issuer: "minzheng", Cert: gm.Digest{7}}); err != nil {
			t.Fatal(err)
		}
		if got := m.Disclosures[0].Value; got != value {
			t.Errorf("fetched %s, want %s", got, value)
		}
	}
	on.put(wife(), issue(t, k, wife(), household, "other"))
	on.put(husband(), issue(t, k, husband(), marriage, "his"))
	if _, err := f.Fetch(ctx, open, wife()); !errors.Is(err, source.ErrNoRecord) || exchange.KindOf(err) != exchange.NotFound {
		t.Errorf("without a record of the item: %v", err)
	}
	on.put(wife(), issue(t, k, wife(), marriage, "已婚"))
	want(wife(), "已婚")
	on.put(wife(), issue(t, k, wife(), marriage, "离异"))
	want(wife(), "离异")
	want(husband(), "his")
	for name, c := range map[string]struct {
		permit  policy.Permit
		subject exchange.Subject
		want    error
	}{
		"no permit":               {policy.Permit{}, wife(), source.ErrPermit},
		"no permit and no record": {policy.Permit{}, person("990102199001010010"), source.ErrPermit},
		"another's permit":        {permit(t, "gongan", marriage), wife(), source.ErrPermit},
		"another item":            {permit(t, "minzheng", "civil/divorce-record"), wife(), source.ErrUnattached},
		"another person":          {open, person("990102199001010010"), source.ErrNoRecord},
		"an organisation":         {open, exchange.Subject{Kind: exchange.Organisation, ID: wife().ID}, source.ErrNoRecord},
		"nobody":                  {open, exchange.Subject{}, source.ErrNoRecord},
		"no identifier":           {open, person(""), source.ErrNoRecord},
		"a path":                  {open, person("../../etc/passwd"), source.ErrNoRecord},
		"a query":                 {open, person("' OR '1'='1"), source.ErrNoRecord},
	} {
		m, err := f.Fetch(ctx, c.permit, c.subject)
		if !errors.Is(err, c.want) || m.Body != nil || m.Disclosures != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	cancelled, cancel := context.WithCancel(ctx)
	cancel()
	if _, err := f.Fetch(cancelled, open, wife()); !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled fetch: %v", err)
	}
	outages(t, f, on, func() { t.Helper(); want(wife(), "离异") })
	lies(t, f, on)
	want(husband(), "his")
}

// failed: whatever goes wrong is neither a record nor "no record", and names nobody.
func failed(t *testing.T, f fetcher, what string, is error) {
	t.Helper()
	m, err := f.Fetch(t.Context(), permit(t, "minzheng", marriage), wife())
	if err == nil || m.Body != nil || exchange.Is(err, exchange.NotFound) || is != nil && !errors.Is(err, is) {
		t.Errorf("%s: %v", what, err)
	}
	if err != nil {
		quotesNobody(t, err)
	}
}

// outages end with what makes them: the source is asked again.
func outages(t *testing.T, f fetcher, on side, works func()) {
	t.Helper()
	if on.slow != nil {
		on.slow(true)
		began := time.Now()
		failed(t, f, "a source that does not answer", context.DeadlineExceeded)
		if took := time.Since(began); took > 3*within {
			t.Errorf("given up after %v", took)
		}
		on.slow(false)
		works()
	}
	on.stop()
	failed(t, f, "a source that is gone", nil)
	on.start()
	works()
}

// lies are answers that must not pass for the wife's record.
func lies(t *testing.T, f fetcher, on side) {
	t.Helper()
	if on.twice != nil {
		on.twice(wife())
		failed(t, f, "two records of one person", source.ErrAmbiguous)
	}
	on.flood(wife())
	failed(t, f, "far too much", nil)
	if on.lie != nil {
		on.lie(wife(), husband())
		failed(t, f, "another's record", nil)
	}
}

// within is what these tests give a source for an answer.
const within = 2 * time.Second

// clock is moved by hand.
type clock struct {
	mu  sync.Mutex // protects now
	now time.Time
}

func (c *clock) read() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) move(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

// attach opens a department whose own system is c.
func attach(t *testing.T, k *keyring.Keyring, c source.Config, at *clock) (*source.Department, error) {
	t.Helper()
	d := &source.Department{Vault: newVault(t, t.TempDir(), k)}
	items := []exchange.CatalogueItem{
		{Item: marriage, Holder: "minzheng", Version: 3, Fields: []exchange.CatalogueField{{Name: "marital_status", Type: "code"},
			{Name: "registered_on", Type: "date"}, {Name: "remarks", Title: "登记机关", Type: "text"}}},
		{Item: scans, Holder: "minzheng", Version: 1, Fields: []exchange.CatalogueField{{Name: "scan", Type: exchange.PartType}}},
		{Item: household, Holder: "minzheng", Version: 1, Fields: []exchange.CatalogueField{{Name: "members", Type: "number"}}},
	}
	t.Cleanup(func() { _ = d.Close() })
	return d, d.Attach("register", c, source.Office{Items: items, Engine: gm.Emmansun(), Clock: at.read,
		Signer: func() (gm.Digest, material.Signer, error) { return gm.Digest{7}, k, nil }})
}
