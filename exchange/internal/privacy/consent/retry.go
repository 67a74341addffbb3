package consent

import (
	"context"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// A restore loses the idempotency keys of newer registrations. A retry would then register a legal basis again, even
// one that its subject has withdrawn since. So the ID of a registration's entry ends with a retryTag in place of its
// random bytes, and a restored node reads the tags back from the ledger.

// A retryTag is a keyed hash of a registration's idempotency key and form. It looks random to other members.
type retryTag [8]byte

const (
	retryTagAt = len(ledger.ID{}) - len(retryTag{})
	// recoverAtOnce is how many registrations share one transaction after a restore.
	recoverAtOnce = 1000
)

func (m *Manager) newRetryTag(key, form gm.Digest) (retryTag, error) {
	digest, err := m.member.Keys.LocalTag("registration entry", slices.Concat(key[:], form[:]))
	tag := retryTag(digest[:])
	tag[0] = tag[0]&0x3f | 0x80 // the variant bits of a UUID
	return tag, err
}

// key is where the registration stands after a restore.
func (t retryTag) key() []byte { return append([]byte("restored "), t[:]...) }

// putInto returns an encoded entry whose ID ends with the tag. A registration may have no entry.
func (t retryTag) putInto(encoded []byte) ([]byte, error) {
	if len(encoded) == 0 {
		return nil, nil
	}
	entry, err := ledger.DecodeEntry(encoded)
	if err != nil {
		return nil, err
	}
	copy(entry.ID[retryTagAt:], t[:])
	return entry.Encode()
}

// recoverRegistrations stores, by their tags, this department's registrations from a ledger index on, and the links
// of their scans.
func (m *Manager) recoverRegistrations(ctx context.Context, from uint64) error {
	var changes []records.Change
	err := m.member.EachOwnEntry(ctx, from, func(_ ledger.Leaf, e ledger.Entry) error {
		f := e.Fact
		if f == nil || f.Type != ledger.FactAuthority || f.Action != ledger.Set || f.Replaces != 0 {
			return nil
		}
		stored, err := m.recoveredRegistration(e)
		changes = append(changes, stored...)
		if err == nil && len(changes) >= recoverAtOnce {
			err = m.member.DB.Commit(changes...)
			changes = nil
		}
		return err
	})
	if err != nil || len(changes) == 0 {
		return err
	}
	return m.member.DB.Commit(changes...)
}

func (m *Manager) recoveredRegistration(e ledger.Entry) ([]records.Change, error) {
	link, err := m.recoveredLink(e)
	if err != nil || e.Fact.NotAfter <= m.member.Clock().Unix() {
		return link, err
	}
	encoded, err := e.Encode()
	if err != nil {
		return nil, err
	}
	key := retryTag(e.ID[retryTagAt:]).key()
	r := registered{Key: e.Fact.Key, Entry: encoded}
	stored, err := m.registrations.Set(key, r)
	return append(link, stored, m.keyTimers.Set(m.keyTimer(key, r))), err
}

// registeredBefore returns the legal basis of a registration that a restore has lost, if it has come back from its
// holder, or has been withdrawn, rejected or narrowed. Otherwise it returns "", and the retry may register it again.
func (m *Manager) registeredBefore(ctx context.Context, tag retryTag) (id string, err error) {
	r, restored, err := m.registrations.Get(tag.key())
	if err != nil || !restored {
		return "", err
	}
	f, err := m.fact(ctx, r.Key)
	if err != nil || f == nil {
		return "", err
	}
	info, err := m.ledgerStatus(ctx, r.Key)
	if err != nil || ended(info) || len(f.Wider()) > 0 {
		return r.Key, err
	}
	if lost, err := m.lost(ctx, r.Key, f); lost || err != nil {
		return "", err
	}
	return r.Key, nil
}

// noteReplacement notes a registration that takes the place of a lost one, if there is one with its tag.
func (m *Manager) noteReplacement(tag retryTag, r registered) error {
	if _, restored, err := m.registrations.Get(tag.key()); err != nil || !restored {
		return err
	}
	return m.registrations.Put(tag.key(), registered{Key: r.Key, Entry: r.Entry})
}

// endReplacement withdraws what a retry has registered in the place of a lost legal basis. The person's receipt still
// has the ID of the lost one.
func (m *Manager) endReplacement(ctx context.Context, id string, w withdrawal) error {
	f, err := m.fact(ctx, id)
	if err != nil || f == nil || f.Grantee != m.member.Self {
		return err
	}
	if held, err := holds(m.authorities, m.member.Engine, id, f.Commitment); held || err != nil {
		return nil // a record that cannot be read must not stop its withdrawal
	}
	_, entry, err := m.member.EntryAt(f.Version - 1)
	if err != nil {
		return err
	}
	r, restored, err := m.registrations.Get(retryTag(entry.ID[retryTagAt:]).key())
	if err != nil || !restored || r.Key == id {
		return err
	}
	if _, err := m.end(ctx, r.Key, w, withoutWitness); !exchange.Is(err, exchange.NotFound) {
		return err
	}
	return nil
}
