package governance

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

func TestOnlyAReinstatementLiftsASuspension(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	e, dir, now := gm.Emmansun(), t.TempDir(), time.Now()
	member := SnapshotMember{Department: "zhujian", Active: true}
	var keys []*keyring.Keyring
	for _, role := range []exchange.AdminRole{exchange.OwnerAdmin, exchange.SecurityAdmin} {
		k, err := keyring.Generate(e)
		check(err)
		keys, member.Administrators = append(keys, k), append(member.Administrators,
			exchange.Administrator{ID: string(role), Role: role, Key: rule.AdminKey(k.SignPublic())})
	}
	var held HeldBundle
	snapshot := func() Snapshot {
		return Snapshot{Origin: "test", Members: []SnapshotMember{member},
			Rules: &RuleSnapshot{Bundles: map[rule.Kind]HeldBundle{rule.KindRoster: held}}}
	}
	// publish renews the roster with a colleague and people, and returns the tickets under which these serve.
	publish := func(people []authority.Operator, reinstate ...exchange.Operator) []authority.Ticket {
		t.Helper()
		for _, k := range keys {
			next, err := NextRosterReinstating(e, "zhujian", dir,
				append(people, authority.Operator{ID: "colleague", Role: "clerk"}), snapshot(), now, now.Add(time.Hour),
				reinstate...)
			check(err)
			check(next.Sign(k))
			reinstate = nil // the second signer finds it
		}
		signed, m, err := ReadSigned(dir, rule.KindRoster)
		check(err)
		held.Serial = m.Version
		held.Content, err = signed.Encode()
		staff, unread := ReadStaff(e, dir, snapshot())
		check(errors.Join(err, unread))
		return slices.DeleteFunc(staff.Serving, func(t authority.Ticket) bool { return t.Operator == "colleague" })
	}
	key := keys[0].SignPublic()
	same := []authority.Operator{{ID: "a", Role: "clerk", Key: key}}
	serving := publish(same)
	for range 3 {
		digest := serving[0].Digest(e)
		held.Struck = append(held.Struck, digest[:])
		for _, people := range [][]authority.Operator{same, {{ID: "a", Role: "reviewer", Unit: "城关镇"}},
			{{ID: "a", Role: "clerk", Key: keys[1].SignPublic()}}, nil, nil,
			{{ID: "b", Role: "clerk", Key: key}}, same} {
			if len(publish(people)) > 0 {
				t.Fatalf("%v brings them back", people)
			}
		}
		if serving = publish(same, "a"); len(serving) != 1 {
			t.Fatal("the reinstatement has no effect")
		}
	}
	if publish(nil); len(publish(same)) != 1 {
		t.Error("a lifted suspension still bars somebody who left and returns")
	}

	// Two people join after a backup, one is suspended, and the backup is restored.
	backup := t.TempDir()
	check(os.CopyFS(backup, os.DirFS(dir)))
	joined := []authority.Operator{{ID: "c", Role: "clerk"}, {ID: "d", Role: "clerk"}}
	digest := publish(joined)[0].Digest(e)
	held.Struck = append(held.Struck, digest[:])
	dir = backup
	_, err := NextRoster(e, "zhujian", dir, joined, snapshot(), now, now.Add(time.Hour))
	if err == nil || !strings.Contains(err.Error(), "may concern c, d:") {
		t.Errorf("signing without the suspended person's ticket: %v", err)
	}
	next, err := NextRosterReinstating(e, "zhujian", dir, joined[1:], snapshot(), now, now.Add(time.Hour), "d")
	if err != nil || len(next.Change.Added) != 1 || !Outdated(dir, rule.KindRoster, snapshot(), now) {
		t.Errorf("vouching for the other: %+v, %v", next, err)
	}
}
