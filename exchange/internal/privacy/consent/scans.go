package consent

import (
	"bytes"
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// A scan is any evidence of a consent: mostly the signed sheet, or else the proof of a login. Once a person has
// withdrawn a consent, its scans support no new one of theirs. The node links each scan to the consents that it has
// supported, and asks the ledger about them when the scan comes again. So it does not matter where a consent was
// withdrawn, or whether this node was running then.

// A scanTag is a keyed hash of a scan and one person who has signed it. Its key is never rotated.
type scanTag [16]byte

// A shortTag is the part of a scanTag that survives a restore. It has 28 bits; see hideScan.
type shortTag [4]byte

func (t scanTag) short() shortTag { return shortTag{t[0], t[1], t[2] & 0x0f, t[3]} }

// prefix begins the keys of the links of all scans with this short tag.
func (t shortTag) prefix() []byte { return append([]byte("scan "), t[:]...) }

// A scanLink leads from a scan to a consent that it has supported.
type scanLink struct {
	Tag     scanTag   `cbor:"1,keyasint"` // zero if a restore has left only the short tag
	Consent ledger.ID `cbor:"2,keyasint"` // zero if the scan itself is withdrawn
}

func (m *Manager) setLink(short shortTag, l scanLink) (records.Change, error) {
	return m.scans.Set(slices.Concat(short.prefix(), l.Consent[:], l.Tag[:]), l)
}

// scanTags returns a person's tag of each hash.
func (m *Manager) scanTags(who exchange.Subject, hashes []string) (tags []scanTag, _ error) {
	for _, hash := range hashes {
		d, err := m.member.Keys.LocalTag("consent-scan", []byte(local.SubjectKey(who)+"\x00"+strings.ToLower(hash)))
		if err != nil {
			return nil, err
		}
		tags = append(tags, scanTag(d[:]))
	}
	return tags, nil
}

// Scans returns the hashes of a consent's scans, and none for another legal basis. What proves that a deputy may act
// is not among them.
func Scans(r authority.Record) (hashes []string) {
	if r.Basis != exchange.BasisConsent {
		return nil
	}
	for _, hash := range r.Collection.Evidence {
		hashes = append(hashes, hex.EncodeToString(hash[:]))
	}
	return hashes
}

// LinkScans returns the changes after which a person's scans are withdrawn together with a consent, which may be
// another department's. With a zero ID they are withdrawn at once.
func (m *Manager) LinkScans(who exchange.Subject, hashes []string, consent ledger.ID) (
	changes []records.Change, _ error) {
	tags, err := m.scanTags(who, hashes)
	if err != nil {
		return nil, err
	}
	for _, tag := range tags {
		link, err := m.setLink(tag.short(), scanLink{Tag: tag, Consent: consent})
		if err != nil {
			return nil, err
		}
		changes = append(changes, link)
	}
	return changes, nil
}

// linkStored is LinkScans for a record of an earlier release. The table has other records too, under other keys.
func (m *Manager) linkStored(key, sealed []byte) ([]records.Change, error) {
	if !exchange.ValidID(string(key)) {
		return nil, nil
	}
	own, ok, err := m.authorities.Decode(key, sealed)
	if !ok {
		return nil, err
	}
	r, err := authority.Decode(own.Record)
	if err != nil {
		return nil, nil // a damaged record must not keep the node from starting
	}
	return m.LinkScans(r.Subject, Scans(r), r.ID)
}

// CheckScans refuses the scans of a new consent if the person has withdrawn what they agreed to on one of them. The
// consents in sameSheet were given together with the new one, and do not count. With a zero ID among them, neither does
// WithdrawScans.
func (m *Manager) CheckScans(ctx context.Context, who exchange.Subject, hashes []string, sameSheet ...ledger.ID) error {
	links, err := m.linksOf(who, hashes)
	if err != nil {
		return err
	}
	links = slices.DeleteFunc(links, func(l scanLink) bool { return slices.Contains(sameSheet, l.Consent) })
	if len(links) == 0 {
		return nil
	}
	if err := m.member.Sync(ctx); err != nil { // the holder may just have recorded a withdrawal
		return err
	}
	for _, l := range links {
		withdrawn, err := m.isWithdrawn(ctx, l)
		if err != nil {
			return err
		}
		if withdrawn {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "consent.CheckScans",
				Pointer: "/evidence", Msg: "this evidence belongs to a consent that the person has withdrawn",
				Hint: "have the person sign a new sheet or log in again, and send only the new evidence"}
		}
	}
	return nil
}

func (m *Manager) linksOf(who exchange.Subject, hashes []string) (links []scanLink, _ error) {
	tags, err := m.scanTags(who, hashes)
	if err != nil {
		return nil, err
	}
	for _, tag := range tags {
		prefix := tag.short().prefix()
		var keys [][]byte
		err := m.scans.Raw().EachFrom(prefix, func(key, _ []byte) error {
			if !bytes.HasPrefix(key, prefix) {
				return records.ErrStop
			}
			keys = append(keys, bytes.Clone(key))
			return nil
		})
		if err != nil {
			return nil, err
		}
		for _, key := range keys {
			l, _, err := m.scans.Get(key)
			if err != nil {
				return nil, err
			}
			if l.Tag == tag || l.Tag == (scanTag{}) {
				links = append(links, l)
			}
		}
	}
	return links, nil
}

// isWithdrawn reports whether the person has withdrawn, narrowed or denied the consent of a link. One that has ended
// counts as withdrawn, unless this node knows that it has only released it.
func (m *Manager) isWithdrawn(ctx context.Context, l scanLink) (bool, error) {
	if l.Consent.IsZero() {
		return true, nil
	}
	id := l.Consent.String()
	own, held, err := m.authorities.Get([]byte(id))
	if err != nil || held && l.Tag == (scanTag{}) { // a recovered consent has links with whole tags
		return false, err
	}
	last, _, err := m.withdrawals.Get(withdrawalKey(id))
	if err != nil {
		return false, err
	}
	withdrawn := false
	err = m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		f := v.Fact(ledger.FactAuthority, id)
		if f == nil {
			return nil
		}
		narrowed := len(f.Wider())+len(own.Narrower) > 0
		released := last.Released && last.Entry == f.Entry
		withdrawn = narrowed || decision.Confirmation(v, id) == exchange.Disowned || !f.Active && !released
		return nil
	})
	return withdrawn, local.LedgerError("consent.CheckScans", err)
}

// forgetRelease notes that the person has withdrawn a consent which this department had released before.
func (m *Manager) forgetRelease(id string) error {
	last, _, err := m.withdrawals.Get(withdrawalKey(id))
	if err != nil || !last.Released {
		return err
	}
	last.Released = false
	return m.withdrawals.Put(withdrawalKey(id), last)
}
