package sourcetest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/policy"
)

// fetcher is what every source is.
type fetcher interface {
	Fetch(ctx context.Context, p policy.Permit, s exchange.Subject) (material.Material, error)
}

// Side is what happens on a source's own side, each in the source's own way. What is nil
// cannot happen there.
type Side struct {
	Put func(s exchange.Subject, m material.Material) // stores a record, in place of an earlier one
	// asked for one, it gives the other's record from now on; rows of a file are found by whom they are about
	Lie   func(asked, other exchange.Subject)
	Twice func(s exchange.Subject) // a second record of the subject; a vault has one name for both
	Flood func(s exchange.Subject) // a record far larger than one can be
	Slow  func(on bool)            // it takes questions and does not answer; a directory answers
	Stop  func()                   // as when its machine fails
	Start func()
}

// CheckContract is what every source keeps.
func CheckContract(t *testing.T, k *keyring.Keyring, f fetcher, on Side) {
	t.Helper()
	ctx := t.Context()
	open := Permit(t, "minzheng", Marriage)
	want := func(s exchange.Subject, value string) {
		t.Helper()
		m, err := f.Fetch(ctx, open, s)
		if err != nil {
			t.Fatal(err)
		}
		if err := m.Verify(gm.Emmansun(), k.SignPublic(),
			material.Want{Item: Marriage, Subject: s, Issuer: "minzheng", Cert: gm.Digest{7}}); err != nil {
			t.Fatal(err)
		}
		if got := m.Disclosures[0].Value; got != value {
			t.Errorf("fetched %s, want %s", got, value)
		}
	}
	on.Put(Wife(), Issue(t, k, Wife(), Household, "other"))
	on.Put(Husband(), Issue(t, k, Husband(), Marriage, "his"))
	if _, err := f.Fetch(ctx, open, Wife()); !errors.Is(err, source.ErrNoRecord) ||
		exchange.KindOf(err) != exchange.NotFound {
		t.Errorf("without a record of the item: %v", err)
	}
	on.Put(Wife(), Issue(t, k, Wife(), Marriage, "已婚"))
	want(Wife(), "已婚")
	on.Put(Wife(), Issue(t, k, Wife(), Marriage, "离异"))
	want(Wife(), "离异")
	want(Husband(), "his")
	for name, c := range map[string]struct {
		permit  policy.Permit
		subject exchange.Subject
		want    error
	}{
		"no permit":               {policy.Permit{}, Wife(), source.ErrPermit},
		"no permit and no record": {policy.Permit{}, Person("990102199001010010"), source.ErrPermit},
		"another's permit":        {Permit(t, "gongan", Marriage), Wife(), source.ErrPermit},
		"another item":            {Permit(t, "minzheng", "civil/divorce-record"), Wife(), source.ErrUnattached},
		"another person":          {open, Person("990102199001010010"), source.ErrNoRecord},
		"an organisation": {open, exchange.Subject{Kind: exchange.Organisation, ID: Wife().ID},
			source.ErrNoRecord},
		"nobody":        {open, exchange.Subject{}, source.ErrNoRecord},
		"no identifier": {open, Person(""), source.ErrNoRecord},
		"a path":        {open, Person("../../etc/passwd"), source.ErrNoRecord},
		"a query":       {open, Person("' OR '1'='1"), source.ErrNoRecord},
	} {
		m, err := f.Fetch(ctx, c.permit, c.subject)
		if !errors.Is(err, c.want) || m.Body != nil || m.Disclosures != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	cancelled, cancel := context.WithCancel(ctx)
	cancel()
	if _, err := f.Fetch(cancelled, open, Wife()); !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled fetch: %v", err)
	}
	outages(t, f, on, func() { t.Helper(); want(Wife(), "离异") })
	lies(t, f, on)
	want(Husband(), "his")
}

// WantFailure: whatever goes wrong is neither a record nor "no record", and names nobody.
func WantFailure(t *testing.T, f fetcher, what string, is error) {
	t.Helper()
	m, err := f.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife())
	if err == nil || m.Body != nil || exchange.Is(err, exchange.NotFound) || is != nil && !errors.Is(err, is) {
		t.Errorf("%s: %v", what, err)
	}
	if err != nil {
		QuotesNobody(t, err)
	}
}

// outages end with what makes them: the source is asked again.
func outages(t *testing.T, f fetcher, on Side, works func()) {
	t.Helper()
	if on.Slow != nil {
		on.Slow(true)
		began := time.Now()
		WantFailure(t, f, "a source that does not answer", context.DeadlineExceeded)
		if took := time.Since(began); took > 3*Within {
			t.Errorf("given up after %v", took)
		}
		on.Slow(false)
		works()
	}
	on.Stop()
	WantFailure(t, f, "a source that is gone", nil)
	on.Start()
	works()
}

// lies are answers that must not pass for the wife's record.
func lies(t *testing.T, f fetcher, on Side) {
	t.Helper()
	if on.Twice != nil {
		on.Twice(Wife())
		WantFailure(t, f, "two records of one person", source.ErrAmbiguous)
	}
	on.Flood(Wife())
	WantFailure(t, f, "far too much", nil)
	if on.Lie != nil {
		on.Lie(Wife(), Husband())
		WantFailure(t, f, "another's record", nil)
	}
}

// Within is what these tests give a source for an answer.
const Within = 2 * time.Second

// Clock is moved by hand.
type Clock struct {
	mu  sync.Mutex // protects now
	Now time.Time
}

// Read returns the time.
func (c *Clock) Read() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Now
}

// Move advances the time.
func (c *Clock) Move(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Now = c.Now.Add(d)
}

// Attach opens a department whose own system is c.
func Attach(t *testing.T, k *keyring.Keyring, c department.Config, at *Clock) (*department.Sources, error) {
	t.Helper()
	d := &department.Sources{Vault: NewVault(t, t.TempDir(), k)}
	items := []exchange.CatalogueItem{
		{Item: Marriage, Holder: "minzheng", Version: 3,
			Fields: []exchange.CatalogueField{{Name: "marital_status", Type: "code"},
				{Name: "registered_on", Type: "date"}, {Name: "remarks", Title: "登记机关", Type: "text"}}},
		{Item: Scans, Holder: "minzheng", Version: 1,
			Fields: []exchange.CatalogueField{{Name: "scan", Type: exchange.PartType}}},
		{Item: Household, Holder: "minzheng", Version: 1,
			Fields: []exchange.CatalogueField{{Name: "members", Type: "number"}}},
	}
	t.Cleanup(func() { _ = d.Close() })
	return d, d.Attach("register", c, source.Office{Items: items, Engine: gm.Emmansun(), Clock: at.Read,
		Signer: func() (gm.Digest, material.Signer, error) { return gm.Digest{7}, k, nil }})
}
