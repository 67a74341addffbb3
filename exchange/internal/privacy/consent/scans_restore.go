package consent

import (
	"context"
	"crypto/subtle"
	"encoding/binary"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// A restore loses the links of newer consents, and a holder can return only those consents that were used. So the
// ledger carries each link. The first scan's costs no entry: its short tag takes the place of the finest bits of the
// time in the ID of the consent's entry. Further scans get a mark each. Both are masked anew for each entry, so other
// members cannot tell that two consents share a scan, or that a legal basis has one.
const (
	shortTagAt = retryTagAt - len(shortTag{})

	scanTopic          = "scan"     // the ID is a consent's, and the value is a short tag
	withdrawnScanTopic = "scan-end" // the ID is a scan's tag
)

// maskShort is its own inverse. It clears the four bits in which an ID has its version.
func (m *Manager) maskShort(basis string, t shortTag) (shortTag, error) {
	pad, err := m.member.Keys.LocalTag("scan-mask", []byte(basis))
	subtle.XORBytes(t[:], t[:], pad[:])
	t[2] &= 0x0f
	return t, err
}

// hideScan puts the short tag of a legal basis's first scan into the ID of its entry, and a zero tag if it has none.
func (m *Manager) hideScan(entry *ledger.Entry, r authority.Record) error {
	tags, err := m.scanTags(r.Subject, Scans(r))
	if err != nil {
		return err
	}
	var first shortTag
	if len(tags) > 0 {
		first = tags[0].short()
	}
	masked, err := m.maskShort(entry.Fact.Key, first)
	masked[2] |= 0x70 // the version bits of a UUIDv7
	copy(entry.ID[shortTagAt:], masked[:])
	return err
}

// MarkScans marks the scans of a consent that no entry of this department carries: all but the first, and that too if
// another department registers the consent.
func (m *Manager) MarkScans(ctx context.Context, r authority.Record) error {
	tags, err := m.scanTags(r.Subject, Scans(r))
	if err != nil || len(tags) == 0 {
		return err
	}
	if r.Grantee == m.member.Self {
		tags = tags[1:]
	}
	for _, tag := range tags {
		short := tag.short()
		mark := lifecycle.Mark{Topic: scanTopic, ID: r.ID, Value: int64(binary.BigEndian.Uint32(short[:]))}
		if err := m.member.Mark(ctx, mark); err != nil {
			return err
		}
	}
	return nil
}

// WithdrawScans records that a person has withdrawn something on a sheet, for which the ledger may never show a
// withdrawn consent. It takes effect here at once. After an error, a restore can undo it until it is repeated.
func (m *Manager) WithdrawScans(ctx context.Context, who exchange.Subject, hashes []string) error {
	tags, err := m.scanTags(who, hashes)
	if err != nil {
		return err
	}
	for _, tag := range tags {
		if err := m.putLink(tag.short(), scanLink{Tag: tag}); err != nil {
			return err
		}
	}
	for _, tag := range tags {
		if err := m.member.Mark(ctx, lifecycle.Mark{Topic: withdrawnScanTopic, ID: ledger.ID(tag)}); err != nil {
			return err
		}
	}
	return nil
}

func (m *Manager) putLink(short shortTag, l scanLink) error {
	link, err := m.setLink(short, l)
	if err != nil {
		return err
	}
	return m.member.DB.Commit(link)
}

// recoveredLink returns the change that stores the link in the entry of a registration, if it has one. An entry of
// release 0.5.0 yields a random tag.
func (m *Manager) recoveredLink(e ledger.Entry) ([]records.Change, error) {
	short, err := m.maskShort(e.Fact.Key, shortTag(e.ID[shortTagAt:]))
	if err != nil || short == (shortTag{}) {
		return nil, err
	}
	id, err := ledger.ParseID(e.Fact.Key)
	if err != nil {
		return nil, err
	}
	link, err := m.setLink(short, scanLink{Consent: id})
	return []records.Change{link}, err
}

// replayScans stores the links that were marked.
func (m *Manager) replayScans(restore lifecycle.Restore) error {
	err := restore.Replay(scanTopic, func(mark lifecycle.Mark) error {
		var short shortTag
		binary.BigEndian.PutUint32(short[:], uint32(mark.Value))
		return m.putLink(short, scanLink{Consent: mark.ID})
	})
	if err != nil {
		return err
	}
	return restore.Replay(withdrawnScanTopic, func(mark lifecycle.Mark) error {
		tag := scanTag(mark.ID)
		return m.putLink(tag.short(), scanLink{Tag: tag})
	})
}
