package governance

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

func (k testKey) SignPublic() gm.PublicKey { return k.Public() }

// office is a department whose owner and security administrator stay, while its audit administrators come and go.
type office struct {
	SnapshotMember
	signers  []testKey
	enrolled int
	now      time.Time
}

func newOffice(t *testing.T) *office {
	o := &office{SnapshotMember: SnapshotMember{Department: "renshe", Active: true, Version: 1}, now: time.Now()}
	for _, role := range []exchange.AdminRole{exchange.OwnerAdmin, exchange.SecurityAdmin} {
		key, err := gm.GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		o.signers = append(o.signers, testKey{key})
		o.Administrators = append(o.Administrators,
			exchange.Administrator{ID: string(role), Role: role, Key: rule.AdminKey(key.Public())})
	}
	return o
}

func auditor(n int) exchange.Administrator {
	return exchange.Administrator{ID: fmt.Sprint("audit-", n), Role: exchange.AuditAdmin,
		Key: fmt.Sprintf("04%0128x", n)}
}

// replace has all auditors leave, and enrols n new ones, as the commands and the node would.
func (o *office) replace(n int) error {
	var add []exchange.Administrator
	var leave []string
	for i := range n {
		add = append(add, auditor(o.enrolled+i))
	}
	for _, a := range o.Administrators[2:] {
		if a.Until == 0 {
			leave = append(leave, a.ID)
		}
	}
	const origin = "city.gov.example/ledger"
	a, err := o.Apply(gm.Emmansun(), origin, add, leave, o.now, o.now)
	if err != nil {
		return err
	}
	for _, key := range o.signers {
		if err := a.Sign(key); err != nil {
			return err
		}
	}
	text, err := a.Encode()
	if err != nil {
		return err
	}
	next := o.Member
	if next.Administrators, err = o.Appoint(gm.Emmansun(), origin, text, o.now); err != nil {
		return err
	}
	change := o.Become(next)
	o.Retired = append(o.Retired, o.retiring(next.Administrators)...)
	o.enrolled += n
	o.now = o.now.Add(time.Hour)
	o.Member, err = ledger.DecodeMember(change.Content)
	return err
}

func TestAdministratorsNeverRunOut(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	want := func(step string, err error, text string) {
		t.Helper()
		if !strings.Contains(fmt.Sprint(err), text) {
			t.Fatalf("%s: got %v, want %q", step, err, text)
		}
	}
	for range 4 {
		want("filling the list", o.replace(24), "<nil>")
	}
	want("over the limit", o.replace(3), "is full")
	o.RetireBefore = o.now.Add(-24 * time.Hour).Unix()
	want("while an old bundle is in force", o.replace(1), "is full")
	for range 20 {
		o.RetireBefore = o.now.Unix()
		want("after signing again", o.replace(24), "<nil>")
	}
	if len(o.Retired)+len(o.Administrators) != 2+24*24 || len(o.Administrators) > usualAdministrators {
		t.Fatalf("%d listed and %d retired", len(o.Administrators), len(o.Retired))
	}

	renamed := auditor(0)
	renamed.ID = "audit-new"
	returning := append(slices.Clone(o.Administrators), renamed)
	want("a retired key", o.checkNext(returning, o.now), "are retired")
	want("dropping somebody in office", o.checkNext(o.Administrators[:2], o.now), "must stay listed")
	o.Retired = slices.DeleteFunc(o.Retired, func(a exchange.Administrator) bool { return a.Key == renamed.Key })
	want("a snapshot without that key", o.checkNext(returning, o.now), "lacks retired")
}
