package match

import (
	"cmp"
	"context"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/internal/supply/roll"
	"xinqiao/ledger"
)

// ErrNoRoll reports an admission that this holder does not have, or whose roll has not arrived.
var ErrNoRoll error = &exchange.Error{Kind: exchange.NotFound, Code: exchange.DenyRollUnknown,
	Msg: "the holder has no such admission: it has expired, or was lost in a restore", Hint: hintRestart}

// HolderConfig is what a Holder needs.
type HolderConfig struct {
	Member *local.Member
	Index  *delivery.Log
	// Permitted fails unless an admission is committed, and nothing that it depends on was withdrawn.
	Permitted func(ctx context.Context, admission ledger.ID) error
	Yield     func(context.Context) // optional: lets exchanges go first
}

// A Holder receives the rolls that its department has admitted, and matches each once. No method returns a roll.
// It is safe for concurrent use.
type Holder struct {
	cfg        HolderConfig
	member     *local.Member
	admissions records.Table[admission] // by entry
	ends       *records.Timers
	files      files
	waiting    chan *run

	mu   sync.Mutex // protects runs
	runs map[ledger.ID]*run
}

// admission is a match at its holder.
type admission struct {
	Requester exchange.Dept    `cbor:"1,keyasint"`
	Request   gm.Digest        `cbor:"2,keyasint"`
	Roll      exchange.Subject `cbor:"3,keyasint"`
	Until     int64            `cbor:"4,keyasint"`           // Unix ms
	Size      int              `cbor:"5,keyasint,omitempty"` // of the roll's file, once a chunk has arrived
	Received  int              `cbor:"6,keyasint,omitempty"` // chunks; the last counts once the people are indexed
	Result    *Result          `cbor:"7,keyasint,omitempty"` // once it is fixed; the roll is then deleted
}

func (a admission) hasRoll() bool { return a.Size > 0 && a.Received == chunksOf(a.Size) }

// NewHolder returns a Holder and declares its tables.
func NewHolder(cfg HolderConfig) *Holder {
	db := cfg.Member.DB
	admissions := records.NewTable[admission](db, "admission", records.UntilExpired, records.Deleted)
	return &Holder{cfg: cfg, member: cfg.Member, admissions: admissions, files: newFiles(db),
		ends: records.NewTimers("admission", admissions, nil), waiting: make(chan *run, maxWaiting),
		runs: map[ledger.ID]*run{}}
}

// Admit returns the changes by which a requester may send a roll. The caller commits them with the entry's response.
func (h *Holder) Admit(entry ledger.ID, from exchange.Dept, request gm.Digest, roll exchange.Subject) (
	[]records.Change, error) {
	until := h.member.Clock().Add(exchange.RollLife)
	stored, err := h.admissions.Set(entry[:],
		admission{Requester: from, Request: request, Roll: roll, Until: until.UnixMilli()})
	return []records.Change{stored, h.ends.Set(records.Timer{At: until, Key: entry[:]})}, err
}

func (h *Holder) folder(entry ledger.ID) folder { return accessFolder(h.member.Self, entry) }

// get returns a requester's unexpired admission.
func (h *Holder) get(from exchange.Dept, entry ledger.ID) (admission, error) {
	a, _, err := h.admissions.Get(entry[:])
	if err == nil && (a.Requester != from || h.member.Clock().UnixMilli() >= a.Until) {
		err = ErrNoRoll
	}
	return a, err
}

// Receive stores the next chunk of an admitted roll, and ignores any other. It replies with the number that it has.
func (h *Holder) Receive(ctx context.Context, from exchange.Dept, msg []byte) ([]byte, error) {
	var c chunk
	if err := canon.Unmarshal(msg, &c); err != nil {
		return nil, badRoll("a chunk is malformed")
	}
	defer h.member.DB.Lock(h.folder(c.Admission).lockName())()
	a, err := h.get(from, c.Admission)
	if err != nil {
		return nil, err
	}
	if err := h.cfg.Permitted(ctx, c.Admission); err != nil {
		return nil, err
	}
	if int(c.Number) == a.Received && !a.hasRoll() {
		h.member.Crash("holder-before-chunk")
		if err := h.add(ctx, &a, c); err != nil {
			return nil, err
		}
		h.member.Crash("holder-after-chunk")
	}
	return canon.Marshal(uint32(a.Received))
}

func (h *Holder) add(ctx context.Context, a *admission, c chunk) error {
	data, err := h.member.Unseal(c.sealContext(), c.Sealed)
	if exchange.Is(err, exchange.Unavailable) {
		return err
	} else if err != nil {
		return badRoll("a chunk cannot be decrypted")
	}
	if a.Received == 0 {
		a.Size = int(c.Size)
	}
	if a.Size == 0 || a.Size > roll.MaxSize || len(data) != (exchange.Part{Size: int64(a.Size)}).Length(a.Received) {
		return badRoll("a chunk has the wrong size")
	}
	if err := h.files.chunks.Put(h.folder(c.Admission).roll().key(a.Received), data); err != nil {
		return err
	}
	a.Received++
	if a.hasRoll() {
		if err := h.accept(ctx, c.Admission, *a); err != nil {
			return err
		}
	}
	return h.admissions.Put(c.Admission[:], *a)
}

// accept checks a whole roll against its commitment, and indexes its people. A wrong roll ends its admission.
func (h *Holder) accept(ctx context.Context, entry ledger.ID, a admission) error {
	data, err := h.files.read(h.folder(entry).roll(), a.Size)
	if err != nil {
		return err
	}
	pause := pauser(ctx, h.cfg.Yield)
	if err := roll.File(data).Check(h.member.Engine, a.Roll, h.member.Population, pause); err != nil {
		return cmp.Or(h.erase(h.member.Self, entry), badRoll(err.Error()))
	}
	return h.cfg.Index.IndexRoll(h.member.Self, entry, roll.File(data).People(pause))
}

func badRoll(cause string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "match.Receive",
		Msg: "the holder refused the roll: " + cause, Hint: hintRestart}
}

// Erase deletes what this node keeps under an access of a match, as either party.
func (h *Holder) Erase(holder exchange.Dept, entry ledger.ID) error {
	defer h.member.DB.Lock(accessFolder(holder, entry).lockName())()
	return h.erase(holder, entry)
}

func (h *Holder) erase(holder exchange.Dept, entry ledger.ID) error {
	changes, err := h.removal(holder, entry)
	if err != nil || len(changes) == 0 {
		return err
	}
	return h.member.DB.Commit(changes...)
}

func (h *Holder) removal(holder exchange.Dept, entry ledger.ID) ([]records.Change, error) {
	changes, err := h.files.remove(accessFolder(holder, entry).all())
	if err != nil || holder != h.member.Self {
		return changes, err
	}
	h.dropRun(entry)
	_, admitted, err := h.admissions.Raw().Get(entry[:])
	if admitted {
		changes = append(changes, h.admissions.Unset(entry[:]))
	}
	return changes, err
}

// Expire deletes the admissions that are a day old, with their rolls and results.
func (h *Holder) Expire(ctx context.Context) error {
	lockName := func(key []byte) string { return h.folder(ledger.ID(key)).lockName() }
	return h.ends.Fire(ctx, h.member.Clock(), lockName, func(t records.Timer) ([]records.Change, error) {
		return h.removal(h.member.Self, ledger.ID(t.Key))
	})
}
