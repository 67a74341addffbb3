package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/party"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// authorityRecord is an authority record as its grantee keeps it.
type authorityRecord struct {
	authority.Opening
	// Narrower are the records that have superseded it, or may have: the ledger says which.
	Narrower []authority.Opening `cbor:"3,keyasint,omitempty"`
}

// caseRecord is an open case towards one holder. Cases are per pair, so that
// the ledger does not link what one case asks of several holders.
type caseRecord struct {
	Key   string    `cbor:"1,keyasint"`
	Salt  gm.Digest `cbor:"2,keyasint"`
	Entry []byte    `cbor:"3,keyasint"` // that opens it: trying again appends the same
}

// registered is what a registration's idempotency key stands for. The ids are
// kept before anything is appended, so that trying again appends the same.
type registered struct {
	Form  gm.Digest `cbor:"1,keyasint"`
	Key   string    `cbor:"2,keyasint"` // of the authority fact
	Entry []byte    `cbor:"3,keyasint"`
	First []byte    `cbor:"4,keyasint,omitempty"` // an entry that comes before it
}

// Register records that a subject has consented. It opens the case towards the
// provider if this is the first consent for it.
func (b *Broker) Register(ctx context.Context, system, key string, f exchange.ConsentForm) (exchange.AuthorityInfo, error) {
	if f.Signature != nil { // one consent, under whatever keys it is registered
		defer b.db.Lock(ownLock(f.Signature.Nonce))()
		id, _, err := b.ownID(*f.Signature)
		if err == nil {
			err = b.notTakenBack(id.String())
		}
		if err != nil {
			return exchange.AuthorityInfo{}, err
		}
	}
	return b.register(ctx, "broker.Register", "register\x00"+system+"\x00"+key, f, f.Covered,
		func(id ledger.ID) (registered, error) { return b.newConsent(ctx, system, id, f) })
}

// register puts a record of authority on the ledger, once for each key. form is what was
// registered under it, and opens c; create makes the record.
func (b *Broker) register(ctx context.Context, op, key string, form any, c exchange.Covered,
	create func(ledger.ID) (registered, error)) (exchange.AuthorityInfo, error) {
	name, err := b.cfg.Keys.LocalTag("idempotency", []byte(key))
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	defer b.db.Lock(string(name[:]))()
	digest, err := b.cfg.Keys.LocalTag("form", canon.MustMarshal(form))
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	r, known, err := b.tables.registrations.Get(name[:])
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	if known && r.Form != digest {
		return exchange.AuthorityInfo{}, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: op,
			Msg: "the idempotency key was used for another registration", Hint: "use a new key for each registration"}
	}
	if !known {
		if err := b.knowsProvider(ctx, c.Provider); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if err := b.mayRecord(ctx, op); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if err := b.unitMay(op, c.Unit); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		id, err := ledger.NewID()
		if err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if err := c.Subject.Check(b.cfg.Population); err != nil {
			err.Pointer = "/subject/id"
			return exchange.AuthorityInfo{}, err
		}
		if r, err = create(id); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if len(r.Entry) > 0 { // otherwise it is on the ledger already, as whose it was registered
			if err := b.assign(r.Key, c.Unit); err != nil {
				return exchange.AuthorityInfo{}, err
			}
		}
		r.Form = digest
		if err := b.tables.registrations.Put(name[:], r); err != nil {
			return exchange.AuthorityInfo{}, err
		}
	}
	if err := b.openCase(ctx, c.Case, c.Provider); err != nil {
		return exchange.AuthorityInfo{}, err
	}
	b.cfg.Crash("register-before-append")
	for _, raw := range [][]byte{r.First, r.Entry} {
		if len(raw) == 0 {
			continue
		}
		entry, err := ledger.DecodeEntry(raw)
		if err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if err := b.party.Append(ctx, op, entry); err != nil {
			return exchange.AuthorityInfo{}, err
		}
	}
	return b.Authority(ctx, r.Key)
}

// recordReserve keeps this node clear of the ledger's own limit: what the ledger has refused
// stays refused under its id, and the case would never be opened.
const recordReserve = 1000

// mayRecord refuses to make another authority record or case on a day that has had too many.
func (b *Broker) mayRecord(ctx context.Context, op string) error {
	left := 0
	if err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) error { left = v.RecordsLeft(b.cfg.Self); return nil }); err != nil {
		return party.LedgerError(op, err)
	}
	return roomFor(op, left)
}

// roomFor refuses another record when so many are left.
func roomFor(op string, left int) error {
	if left > recordReserve {
		return nil
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRecords, Op: op,
		Msg:  fmt.Sprintf("this department has registered %d consents and cases today, as many as the ledger takes", ledger.MaxDaily-left),
		Hint: "find out which system registers so many; from midnight UTC on, 08:00 in Beijing, the same key is good"}
}

// knowsProvider keeps a consent towards nobody off the ledger.
func (b *Broker) knowsProvider(ctx context.Context, dept exchange.Dept) error {
	known := false
	err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		known = v.Fact(ledger.FactMember, string(dept)).In(v.Now())
		return b.party.RequireBootstrapped("broker.Register", v)
	})
	if err != nil {
		return party.LedgerError("broker.Register", err)
	}
	if !known {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownDept, Pointer: "/provider", Op: "broker.Register",
			Msg: "no such department is a member of this exchange", Hint: "see GET /api/v1/catalogue for departments and what they hold"}
	}
	return nil
}

// RegisterDuty records that a statutory duty demands the access.
func (b *Broker) RegisterDuty(ctx context.Context, system, key string, f exchange.DutyForm) (exchange.AuthorityInfo, error) {
	return b.register(ctx, "broker.RegisterDuty", "duty\x00"+system+"\x00"+key, f, f.Covered,
		func(id ledger.ID) (registered, error) { return b.newDuty(ctx, id, f) })
}

func (b *Broker) newDuty(ctx context.Context, id ledger.ID, f exchange.DutyForm) (registered, error) {
	law, err := b.party.Law(ctx)
	if err != nil {
		return registered{}, err
	}
	record, err := authority.FromDuty(id, b.cfg.Self, f, law, b.cfg.Clock())
	if err != nil {
		return registered{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.RegisterDuty", Msg: err.Error(),
			Hint: "see the API description for what a statutory duty must say", Err: err}
	}
	return b.keepRecord(id, record)
}

func (b *Broker) newConsent(ctx context.Context, system string, id ledger.ID, f exchange.ConsentForm) (registered, error) {
	for at, d := range map[string]*exchange.Deputy{"/guardian": f.Guardian, "/agent": f.Agent, "/representative": f.Representative} {
		if d == nil {
			continue
		}
		if err := d.Subject.Check(b.cfg.Population); err != nil {
			err.Pointer = at + "/subject/id"
			return registered{}, err
		}
	}
	if err := b.mayAsk(ctx, system, f.Covered); err != nil {
		return registered{}, err
	}
	law, err := b.party.Law(ctx)
	if err != nil {
		return registered{}, err
	}
	withdraw, err := b.notices.CheckShown(law, f.Notice)
	if err != nil {
		return registered{}, err
	}
	f.Withdraw = []string{withdraw}
	if f.Signature != nil {
		if id, _, err = b.ownID(*f.Signature); err != nil {
			return registered{}, err
		}
		if known, err := b.onLedger(ctx, id); known || err != nil {
			return registered{Key: id.String()}, errors.Join(err, b.sameOwn(id, f, law))
		}
	}
	if f.Signature == nil {
		if err := b.witnessed(ctx, "broker.Register", f.Officers); err != nil {
			return registered{}, err
		}
	}
	record, err := authority.FromConsent(id, b.cfg.Self, f, law, b.cfg.Clock())
	if err != nil {
		return registered{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Register", Msg: err.Error(),
			Hint: "see the API description for what a consent must say, by its channel", Err: err}
	}
	if f.Signature != nil {
		if err := b.checkOwn(ctx, record); err != nil {
			return registered{}, err
		}
	}
	return b.keepRecord(id, record)
}

// keepRecord makes a record of authority durable, with the entry that commits to it.
func (b *Broker) keepRecord(id ledger.ID, record authority.Record) (registered, error) {
	raw, err := record.Encode()
	if err != nil {
		return registered{}, err
	}
	rec := authorityRecord{Opening: authority.Opening{Record: raw, Salt: party.Nonce()}}
	if record.Collection.Own != nil {
		if rec.Salt, err = b.ownSalt(id, raw); err != nil {
			return registered{}, err
		}
	}
	commitment, err := record.Commitment(b.cfg.Engine, rec.Salt[:])
	if err != nil {
		return registered{}, err
	}
	if err := b.tables.authorities.Put([]byte(id.String()), rec); err != nil {
		return registered{}, err
	}
	if record.Basis == policy.Consent {
		if err := b.keepGiven(id, record); err != nil {
			return registered{}, err
		}
	}
	entry, err := b.party.FactEntry(ledger.FactChange{Type: ledger.FactAuthority, Key: id.String(), Action: ledger.Set, Provider: record.Provider,
		Grantee: b.cfg.Self, NotBefore: record.NotBefore, NotAfter: record.NotAfter, MaxReads: record.Use.MaxReads, Commitment: commitment})
	if err != nil {
		return registered{}, err
	}
	encoded, err := entry.Encode()
	return registered{Key: id.String(), Entry: encoded}, err
}

func caseName(keys Keys, c exchange.Case, holder exchange.Dept) ([]byte, error) {
	d, err := keys.LocalTag("case", []byte(string(c)+"\x00"+string(holder)))
	return d[:], err
}

// openCase opens the case towards holder, once.
func (b *Broker) openCase(ctx context.Context, c exchange.Case, holder exchange.Dept) error {
	name, err := caseName(b.cfg.Keys, c, holder)
	if err != nil {
		return err
	}
	defer b.db.Lock(string(name))()
	rec, known, err := b.tables.cases.Get(name)
	if err != nil {
		return err
	}
	if !known {
		if err := b.mayRecord(ctx, "broker.openCase"); err != nil {
			return err
		}
		id, err := ledger.NewID()
		if err != nil {
			return err
		}
		rec = caseRecord{Key: id.String(), Salt: party.Nonce()}
		entry, err := b.party.FactEntry(ledger.FactChange{Type: ledger.FactCase, Key: rec.Key, Action: ledger.Set, Provider: holder,
			Grantee: b.cfg.Self, Commitment: grounds.CaseCommitment(b.cfg.Engine, rec.Salt, c, holder)})
		if err != nil {
			return err
		}
		if rec.Entry, err = entry.Encode(); err != nil {
			return err
		}
		if err := b.tables.cases.Put(name, rec); err != nil {
			return err
		}
	}
	opened := false
	if err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		opened = v.Fact(ledger.FactCase, rec.Key) != nil
		return nil
	}); err != nil || opened {
		return err
	}
	entry, err := ledger.DecodeEntry(rec.Entry)
	if err != nil {
		return err
	}
	return b.party.Append(ctx, "broker.openCase", entry)
}

func (b *Broker) attachCase(r *request) error {
	name, err := caseName(b.cfg.Keys, r.Case.Case, r.Holder)
	if err != nil {
		return err
	}
	rec, known, err := b.tables.cases.Get(name)
	if known {
		r.Case.Key, r.Case.Salt = rec.Key, rec.Salt
	}
	return err
}

// ownRecord returns an authority record that this department has registered, as it is now.
func (b *Broker) ownRecord(ctx context.Context, id string) (r authority.Record, known bool, err error) {
	own, err := b.standsAs(ctx, id)
	if err != nil || len(own) == 0 {
		return r, false, err
	}
	r, err = authority.Decode(own[0].Record)
	return r, true, err
}

// Authority returns the state of an authority record that this department is a
// party to.
func (b *Broker) Authority(ctx context.Context, id string) (exchange.AuthorityInfo, error) {
	missing := &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Authority",
		Msg: "this department is no party to such an authority record", Hint: "check the id"}
	var f *ledger.Fact
	info := exchange.AuthorityInfo{ID: id}
	own, known, err := b.ownRecord(ctx, id)
	if err != nil {
		return info, err
	}
	info.Basis = string(own.Basis)
	err = b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		if f = v.Fact(ledger.FactAuthority, id); f == nil {
			return nil
		}
		if e := v.Fact(ledger.FactEmergency, id); e != nil && e.Provider == f.Provider && e.Grantee == f.Grantee {
			info.Basis = string(policy.Emergency)
		}
		state := grounds.Standing(v, f).At(v.Now())
		info.Confirmation = grounds.Heard(v, id)
		if state == policy.StateActive && info.Confirmation == "" && known && b.awaits(v, own) {
			state = policy.StatePending
		}
		info.State, info.Provider, info.Grantee = string(state), f.Provider, f.Grantee
		info.NotBefore, info.NotAfter = party.FromMillis(f.NotBefore*1000), party.FromMillis(f.NotAfter*1000)
		info.MaxReads, info.Reads = f.MaxReads, f.Reads
		return nil
	})
	if err != nil {
		return exchange.AuthorityInfo{}, party.LedgerError("broker.Authority", err)
	}
	if f == nil || f.Provider != b.cfg.Self && f.Grantee != b.cfg.Self {
		return exchange.AuthorityInfo{}, missing
	}
	hash, err := b.cfg.Ledger.LeafHash(f.Version - 1)
	info.Receipt = ledger.PublicReceipt(b.cfg.Ledger.Origin(), f.Author, f.Entry, f.Version-1, hash, f.Time)
	return info, err
}

// ended reports whether the record was taken back, or never given.
func ended(info exchange.AuthorityInfo) bool {
	return info.State == string(policy.StateWithdrawn) || info.State == string(policy.StateInvalid)
}

// withdrawal is what this department keeps of why an authority ended.
type withdrawal struct {
	System string    `cbor:"1,keyasint"`
	Reason string    `cbor:"2,keyasint"`
	Entry  ledger.ID `cbor:"3,keyasint"`
}

// Withdraw records that the subject takes the authority back. Once it returns,
// no node commits or releases another access that rests on it. Withdrawing
// again is no error. The reason stays with this department, sealed.
func (b *Broker) Withdraw(ctx context.Context, system, id string, from exchange.Heard, reason string) (exchange.AuthorityInfo, error) {
	return b.end(ctx, system, id, reason, func(info exchange.AuthorityInfo) error {
		return b.views.RecordStatement(ctx, system, from, "withdrawn", info)
	})
}

// end is Withdraw, on whatever word first accepts.
func (b *Broker) end(ctx context.Context, system, id, reason string, first func(exchange.AuthorityInfo) error) (exchange.AuthorityInfo, error) {
	defer b.db.Lock("withdraw\x00" + id)()
	info, err := b.Authority(ctx, id)
	if err != nil || ended(info) {
		return info, err
	}
	if err := first(info); err != nil {
		return info, err
	}
	entry, err := b.party.FactEntry(ledger.FactChange{Type: ledger.FactAuthority, Key: id, Action: ledger.Withdraw,
		Provider: info.Provider, Grantee: info.Grantee})
	if err != nil {
		return info, err
	}
	if err := b.tables.withdrawals.Put([]byte("withdrawal "+id), withdrawal{System: system, Reason: reason, Entry: entry.ID}); err != nil {
		return info, err
	}
	placed, err := b.cfg.Ledger.Append(ctx, entry)
	if err != nil {
		return info, party.LedgerError("broker.Withdraw", err)
	}
	b.cfg.Log.Info("authority withdrawn", "system", system, "authority", id, "index", placed.Index, "result", placed.Result.String())
	// An entry that came second is refused too, and then the state says so.
	if info, err = b.Authority(ctx, id); err == nil && !ended(info) {
		return info, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeStale, Op: "broker.Withdraw",
			Msg: "the ledger refused the withdrawal: " + placed.Slot.String(), Hint: "tell the node's operator: the authority is still in force"}
	}
	return info, err
}

// witnessed refuses officers who are not two people who are serving. The holder takes this department's
// word for them, so an officer who invents a colleague would forge a consent alone.
func (b *Broker) witnessed(ctx context.Context, op string, officers []exchange.Operator) error {
	var seen []authority.Ticket
	for i, o := range officers {
		pointer := fmt.Sprintf("/officers/%d", i)
		t, err := b.party.ActiveTicket(ctx, op, pointer, o, false)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(seen, t.SamePerson) {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer,
				Msg: "the same person as another officer", Hint: "name the two who were there"}
		}
		seen = append(seen, t)
	}
	return nil
}
