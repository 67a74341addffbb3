package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// State describes a node's last restore. It is zero if there was none. Backups contain it, so another restore keeps
// the holds.
type State struct {
	BackupAt   int64  `cbor:"1,keyasint"` // Unix ms
	RestoredAt int64  `cbor:"2,keyasint"`
	Entries    uint64 `cbor:"3,keyasint"` // in the backup
	VaultLost  bool   `cbor:"4,keyasint"`
	Pending    bool   `cbor:"5,keyasint"` // not reconciled with the ledger yet
	// Holds name what is off until a person confirms it.
	Holds []string `cbor:"6,keyasint,omitempty"`
	// Removed are the departments that left the exchange before they had returned their part.
	Removed []exchange.Dept `cbor:"7,keyasint,omitempty"`
}

// The names of holds.
const (
	HoldItem      = "item:"      // followed by a licence item, which gives no "no record" and no list
	HoldIssuing   = "issuing"    // no licence is issued
	HoldPersonCRL = "person_crl" // no subject's certificate is accepted
)

const stateKey = "state"

// A Record stores the State.
type Record struct {
	db    *records.DB
	table records.Unencrypted[[]byte]
}

// NewRecord declares the table. It needs no running node.
func NewRecord(db *records.DB) Record {
	return Record{db, records.NewPlain(db, "restore", records.Bytes[[]byte](), records.Indefinite, records.Kept)}
}

// State reads the stored state.
func (r Record) State() (s State, err error) {
	raw, found, err := r.table.Get([]byte(stateKey))
	if found && err == nil {
		err = canon.Unmarshal(raw, &s)
	}
	return s, err
}

// Update changes the stored state.
func (r Record) Update(change func(*State)) error {
	defer r.db.Lock("restore")()
	s, err := r.State()
	if err != nil {
		return err
	}
	change(&s)
	slices.Sort(s.Holds)
	s.Holds = slices.Compact(s.Holds)
	return r.db.Commit(r.table.Set([]byte(stateKey), canon.MustMarshal(s)))
}

// CheckHold fails while a hold is in place. Until the node has reconciled, any item and issuing may turn out to be held.
func (r Record) CheckHold(name string) error {
	s, err := r.State()
	if err != nil || !slices.Contains(s.Holds, name) && (!s.Pending || name == HoldPersonCRL) {
		return err
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRestored, Op: "broker.Restore",
		Msg:  fmt.Sprintf("the node was restored or rolled back and may lack newer data, so %s is on hold", name),
		Hint: "retry with the same idempotency key once its department has confirmed it (xinqiao hold list)"}
}

// CheckHold is Record.CheckHold for a running node, which may be about to discover a rollback.
func (s *Service) CheckHold(name string) error {
	if err := s.AwaitCheck(); err != nil && name != HoldPersonCRL { // there, an error would become a denial
		return err
	}
	return s.Record.CheckHold(name)
}

func (s *Service) announce(ctx context.Context, _ lifecycle.Restore) ([]string, error) {
	state, err := s.State()
	if err != nil {
		return nil, err
	}
	return nil, s.Announce(ctx, state)
}

// Announce journals an event for all systems if the ledger shows that events were lost with the node.
func (s *Service) Announce(ctx context.Context, state State) error {
	for index, self := state.Entries, s.member.Self; index < s.member.Ledger.Verified() && ctx.Err() == nil; index++ {
		_, e, err := s.member.EntryAt(index)
		if err != nil && !errors.Is(err, ledger.ErrArchived) {
			return err
		}
		if _, own := otherParty(self, e); own || e.Fact != nil && (e.Fact.Grantee == self || e.Fact.Provider == self) {
			return s.member.Journal.Commit([]event.Draft{{Type: exchange.EventNodeRestored, Audience: event.Everyone(),
				Ref: local.FromMillis(state.BackupAt).Format(time.RFC3339), Key: fmt.Sprint(state.RestoredAt)}})
		}
	}
	return ctx.Err()
}
