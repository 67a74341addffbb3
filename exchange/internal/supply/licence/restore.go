package licence

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// No entry names a new licence. So that a restored node can tell whether it has lost any, the first licence of an
// item after each backup adds a marker to the status list: the id of no material, listed as valid. A marker is a keyed
// tag of the item followed by the backup's epoch.
const (
	epochKey  = "backup epoch" // in the table of serial numbers, whose other keys are longer
	epochSize = 8
)

func newSerials(db *records.DB) records.Unencrypted[[]byte] {
	return records.NewPlain(db, "licencename", records.Bytes[[]byte](), records.Indefinite, records.Kept)
}

// BeginBackup starts a new epoch. Call it before the backup reads anything. It needs no running node.
func BeginBackup(db *records.DB, now time.Time) error {
	serials, next := newSerials(db), uint64(now.UnixMilli())
	last, _, err := serials.Get([]byte(epochKey))
	if err != nil {
		return err
	}
	if len(last) == epochSize {
		next = max(next, binary.BigEndian.Uint64(last)+1)
	}
	return db.Commit(serials.Set([]byte(epochKey), binary.BigEndian.AppendUint64(nil, next)))
}

// marker returns an item's marker for the current epoch. There is none before the first backup.
func (r *Registry) marker(item exchange.Item) (id [16]byte, ok bool, err error) {
	epoch, ok, err := r.serials.Get([]byte(epochKey))
	if err != nil || !ok {
		return id, false, err
	}
	tag, err := r.member.Keys.LocalTag("licence marker", []byte(item))
	copy(id[copy(id[:], tag[:len(id)-epochSize]):], epoch)
	return id, true, err
}

func (r *Registry) ownStatuses(ctx context.Context) (list decision.StatusList, err error) {
	err = r.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if list, err = r.member.Reader.StatusList(v, r.member.Self); errors.Is(err, decision.ErrStatusList) {
			return nil
		}
		return err
	})
	return list, local.LedgerError("broker.Licence", err)
}

// markIssued publishes the item's marker unless the ledger has it. Call it after the licence is stored: a backup then
// either contains the licence or began before this call.
func (r *Registry) markIssued(ctx context.Context, item exchange.Item) error {
	id, ok, err := r.marker(item)
	if err != nil || !ok {
		return err
	}
	list, err := r.ownStatuses(ctx)
	if err != nil || slices.ContainsFunc(list, func(s material.StatusList) bool { _, has := s.Of(id); return has }) {
		return err
	}
	return r.PublishStatus(ctx, []StatusChange{{id, exchange.LicenceValid}})
}

// materialID derives the id of a licence's material from its identifier, so that its status on the ledger outlives the
// register. It refuses an identifier whose status is final.
func (r *Registry) materialID(ctx context.Context, identifier string) (id [16]byte, err error) {
	id, state, err := r.statusOf(ctx, identifier)
	if final(state) {
		err = licenceError("/serial", "the ledger shows that the licence with this identifier was "+string(state),
			"leave it out, or use a new serial number if the subject should have a valid licence")
	}
	return id, err
}

// MaterialOf returns the id under which the ledger has the status of a licence. It needs no running node.
func MaterialOf(keys local.Keys, identifier string) ([16]byte, error) {
	tag, err := keys.LocalTag("licence material", []byte(identifier))
	return [16]byte(tag[:]), err
}

func (r *Registry) statusOf(ctx context.Context, identifier string) ([16]byte, exchange.LicenceState, error) {
	id, err := MaterialOf(r.member.Keys, identifier)
	if err != nil {
		return id, "", err
	}
	list, err := r.ownStatuses(ctx)
	return id, list.Of(id), err
}

// LedgerState returns what the ledger says of a licence, whether or not the register has it.
func (r *Registry) LedgerState(ctx context.Context, identifier string) (exchange.LicenceState, error) {
	_, state, err := r.statusOf(ctx, identifier)
	return state, err
}

// ChangeLost is Change for a licence that the register lacks. A final state on the ledger stays.
func (r *Registry) ChangeLost(ctx context.Context, identifier string, state exchange.LicenceState) error {
	id, _, err := r.statusOf(ctx, identifier)
	if err != nil {
		return err
	}
	return r.PublishStatus(ctx, []StatusChange{{id, state}})
}

// changeOther is Change for another identifier than the line's. It only revokes a version that a restore has lost, and
// that a surviving vault would still serve. The ledger shows that it exists: its predecessor was replaced.
func (r *Registry) changeOther(ctx context.Context, system string, line licence, c exchange.LicenceChange) (
	exchange.Licence, error) {
	previous, _ := exchange.ParseECertID(c.ID) // it has led to the line
	previous.Version--
	_, before, previousErr := r.statusOf(ctx, previous.String())
	id, state, err := r.statusOf(ctx, c.ID)
	if err := errors.Join(previousErr, err); err != nil {
		return exchange.Licence{}, err
	}
	if c.State != exchange.LicenceRevoked || before != exchange.LicenceReplaced || state == exchange.LicenceReplaced {
		return exchange.Licence{}, licenceError("/id", "another version or another licence is current",
			"xinqiao licence show prints the current version")
	}
	if err := r.PublishStatus(ctx, []StatusChange{{id, c.State}}); err != nil {
		return exchange.Licence{}, err
	}
	now := r.member.Clock()
	r.member.Log.Info("lost licence revoked", "system", system, "reason", c.Reason, "material", ledger.ID(id).String())
	lost := licence{ID: c.ID, Item: line.Item, Subject: line.Subject, Material: id, State: c.State,
		Since: now.UnixMilli(), Reason: c.Reason}
	return lost.public(r.member.Self, now), nil
}

// Lost compares a register that was restored at a ledger size with the current ledger. It returns the items that may
// lack licences, and whether a lost licence that is no longer valid could be issued again unnoticed.
func (r *Registry) Lost(ctx context.Context, size uint64, vaultLost bool) (
	items []exchange.Item, unidentified bool, err error) {
	var catalogue []decision.Listed
	var version uint64
	var recovered bool // a disaster recovery may have dropped markers
	if err := r.member.Ledger.Read(ctx, func(v *ledger.View) error {
		catalogue = r.member.Reader.Holdings(v, r.member.Self).Items
		version = v.Fact(ledger.FactStatus, string(r.member.Self)).Ref().Version
		recovered = v.Fact(ledger.FactRecovery, string(exchange.Authority)).Ref().Version > size
		return nil
	}); err != nil {
		return nil, false, err
	}
	_, marked, err := r.serials.Get([]byte(epochKey))
	if err == nil && !marked { // versions up to 0.2.0 set no markers, and gave materials random ids
		unidentified, err = r.unknownSince(version, size)
	}
	if err != nil {
		return nil, false, err
	}
	list, err := r.ownStatuses(ctx)
	for _, c := range catalogue {
		id, _, err := r.marker(c.Item)
		if err != nil {
			return nil, false, err
		}
		if IsItem(*c.CatalogueItem) && (vaultLost && (!marked || recovered) || unidentified || markedSince(list, id)) {
			items = append(items, c.Item)
		}
	}
	return items, unidentified, err
}

// IsItem reports whether a catalogue item consists of licences or deposits.
func IsItem(c exchange.CatalogueItem) bool {
	return slices.ContainsFunc(c.Fields, func(f exchange.CatalogueField) bool { return f.Name == exchange.ECertField })
}

// markedSince reports whether the list has a marker, or one of the same item and a later epoch.
func markedSince(list decision.StatusList, marker [16]byte) bool {
	for _, part := range list {
		for id := range slices.Chunk(part.Resumed, len(marker)) {
			if bytes.HasPrefix(id, marker[:len(marker)-epochSize]) && bytes.Compare(id, marker[:]) >= 0 {
				return true
			}
		}
	}
	return false
}

// unknownSince reports whether the status list, between a ledger size and a version, has invalidated a material that
// the register lacks.
func (r *Registry) unknownSince(version, size uint64) (bool, error) {
	changed := map[[16]byte]bool{}
	for newer := version > size; newer && version > 0; {
		_, e, err := r.member.EntryAt(version - 1)
		if errors.Is(err, ledger.ErrArchived) {
			return true, nil
		} else if err != nil {
			return false, err
		}
		list, err := material.DecodeStatusList(e.Fact.Content)
		if err != nil {
			return false, err
		}
		newer, version = version > size, e.Fact.Replaces // the last one read is the backup's
		for id := range slices.Chunk(slices.Concat(list.Suspended, list.Revoked, list.Replaced), 16) {
			changed[[16]byte(id)] = newer
		}
	}
	maps.DeleteFunc(changed, func(_ [16]byte, newer bool) bool { return !newer })
	_, _, err := r.licences.Find(func(l *licence) bool {
		delete(changed, l.Material)
		return len(changed) == 0
	})
	return len(changed) > 0, err
}
