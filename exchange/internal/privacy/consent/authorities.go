package consent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// authorityRecord is an authority record as its grantee keeps it.
type authorityRecord struct {
	authority.Opening
	// Narrower are the records that have superseded it, or may have: the ledger says which.
	Narrower []authority.Opening `cbor:"3,keyasint,omitempty"`
	// LostResponse is set if a restore has lost a response that used one of its reads.
	LostResponse bool `cbor:"4,keyasint,omitempty"`
}

// registered is what a registration's idempotency key stands for. The ids are
// kept before anything is appended, so that trying again appends the same.
type registered struct {
	Form  gm.Digest `cbor:"1,keyasint"`
	Key   string    `cbor:"2,keyasint"` // of the authority fact
	Entry []byte    `cbor:"3,keyasint"`
	First []byte    `cbor:"4,keyasint,omitempty"` // an entry that comes before it

	// save commits the record with other changes. It is nil if the record is stored or on the ledger already.
	save func(with []records.Change) error
}

// Register records that a subject has consented. It opens the case towards the
// provider if this is the first consent for it.
func (m *Manager) Register(ctx context.Context, system, key string, f exchange.ConsentForm) (exchange.AuthorityInfo, error) {
	if f.Signature != nil { // one consent, under whatever keys it is registered
		defer m.member.DB.Lock(ownLock(f.Signature.Nonce))()
		id, _, err := m.ownID(*f.Signature)
		if err == nil {
			err = m.notTakenBack(id.String())
		}
		if err != nil {
			return exchange.AuthorityInfo{}, err
		}
	}
	return m.register(ctx, "broker.Register", "register\x00"+system+"\x00"+key, f, f.Covered,
		func(id ledger.ID) (registered, error) { return m.newConsent(ctx, system, id, f) })
}

// register puts a record of authority on the ledger, once for each key. form is what was
// registered under it, and opens c; create makes the record.
func (m *Manager) register(ctx context.Context, op, key string, form any, c exchange.Covered,
	create func(ledger.ID) (registered, error)) (exchange.AuthorityInfo, error) {
	name, err := m.member.Keys.LocalTag("idempotency", []byte(key))
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	defer m.member.DB.Lock(string(name[:]))()
	digest, err := m.member.Keys.LocalTag("form", canon.MustMarshal(form))
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	r, known, err := m.registrations.Get(name[:])
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	if known && r.Form != digest {
		return exchange.AuthorityInfo{}, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: op,
			Msg: "the idempotency key was used for another registration", Hint: "use a new key for each registration"}
	}
	if !known {
		tag, err := m.newRetryTag(name, digest)
		if err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if earlier, err := m.registeredBefore(ctx, tag); err != nil {
			return exchange.AuthorityInfo{}, err
		} else if earlier != "" {
			if err := m.syncIfRegistered(ctx, op, earlier); err != nil {
				return exchange.AuthorityInfo{}, err
			}
			return m.Status(ctx, earlier)
		}
		if opensNewWork(form) {
			if err := m.checkNotMoved(ctx, op, c); err != nil {
				return exchange.AuthorityInfo{}, err
			}
		}
		if err := m.knowsProvider(ctx, c.Provider); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if err := m.checkParams(ctx, op, c); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if _, isBulkDuty := form.(exchange.DutyForm); !isBulkDuty { // which may need no new record; see newBulkDuty
			if err := m.admit(ctx, op, workOf(form), c); err != nil {
				return exchange.AuthorityInfo{}, err
			}
		}
		id := ledger.NewID()
		if err := m.member.CheckRequested(ctx, c.Subject); err != nil {
			err.Pointer = "/subject/id"
			return exchange.AuthorityInfo{}, err
		}
		if r, err = create(id); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		r.Form = digest
		if r.Entry, err = tag.putInto(r.Entry); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if err := m.noteReplacement(tag, r); err != nil {
			return exchange.AuthorityInfo{}, err
		}
		if err := m.saveRegistered(ctx, name[:], c, r); err != nil {
			return exchange.AuthorityInfo{}, err
		}
	}
	m.member.Crash("register-before-append")
	if err := m.syncIfRegistered(ctx, op, r.Key); err != nil {
		return exchange.AuthorityInfo{}, err
	}
	if err := m.appendRegistered(ctx, op, c, r); err != nil {
		return exchange.AuthorityInfo{}, err
	}
	return m.Status(ctx, r.Key)
}

// syncIfRegistered catches up before a repeated registration. That appends nothing, so it would not notice that the
// holder has just withdrawn the legal basis.
func (m *Manager) syncIfRegistered(ctx context.Context, op, id string) error {
	f, err := m.member.Fact(ctx, ledger.FactAuthority, id)
	if err != nil || f == nil || !f.Active {
		return local.LedgerError(op, err)
	}
	return m.member.Sync(ctx)
}

// saveRegistered stores a new registration under its idempotency key, in one transaction with its record and its case.
func (m *Manager) saveRegistered(ctx context.Context, key []byte, c exchange.Covered, r registered) error {
	timer := m.keyTimers.Set(m.keyTimer(key, r))
	if r.save == nil {
		return m.registrations.Put(key, r, timer)
	}
	names, err := m.caseNames(c.Case, c.Provider, c.Subject)
	if err != nil {
		return err
	}
	defer m.member.DB.Lock(string(names[0]))()
	_, changes, err := m.caseOf(ctx, names[0], c.Case, c.Provider)
	if err != nil {
		return err
	}
	if c.Unit != "" {
		owner, err := m.owners.Set(unitKey(r.Key), c.Unit)
		if err != nil {
			return err
		}
		changes = append(changes, owner)
	}
	registration, err := m.registrations.Set(key, r)
	if err != nil {
		return err
	}
	return r.save(append(changes, registration, timer))
}

// appendRegistered opens the case and appends a registration's entries. A record follows its First in a frame of its
// own, because it must not stand if the ledger refuses that.
func (m *Manager) appendRegistered(ctx context.Context, op string, c exchange.Covered, r registered) error {
	if len(r.Entry) == 0 {
		return m.OpenCase(ctx, c.Case, c.Provider, c.Subject)
	}
	for _, raw := range [][]byte{r.First, r.Entry} {
		if len(raw) == 0 {
			continue
		}
		entry, err := ledger.DecodeEntry(raw)
		if err == nil {
			err = m.appendInCase(ctx, op, c.Case, c.Provider, c.Subject, entry)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// knowsProvider keeps a consent towards nobody off the ledger.
func (m *Manager) knowsProvider(ctx context.Context, dept exchange.Dept) error {
	return m.member.Recheck(ctx, func() error { return m.checkProvider(ctx, dept) })
}

func (m *Manager) checkProvider(ctx context.Context, dept exchange.Dept) error {
	known := false
	err := m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		known = v.Fact(ledger.FactMember, string(dept)).In(v.Now())
		return m.member.RequireBootstrapped("broker.Register", v)
	})
	if err != nil {
		return local.LedgerError("broker.Register", err)
	}
	if !known {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownDept, Pointer: "/provider", Op: "broker.Register",
			Msg: "no such department is a member of this exchange", Hint: "see GET /api/v1/catalogue for departments and what they hold"}
	}
	return nil
}

// RegisterDuty records that a statutory duty demands the access. It counts as bulk work.
func (m *Manager) RegisterDuty(ctx context.Context, system, key string, f exchange.DutyForm) (exchange.AuthorityInfo, error) {
	return m.register(ctx, opRegisterDuty, dutyKey(system, key), f, f.Covered,
		func(id ledger.ID) (registered, error) { return m.newBulkDuty(ctx, system, id, f) })
}

const opRegisterDuty = "broker.RegisterDuty"

func dutyKey(system, key string) string { return "duty\x00" + system + "\x00" + key }

// newBulkDuty is newDuty outside a case. It refuses while the system must wait because of its denials, and when a quota
// is used up.
func (m *Manager) newBulkDuty(
	ctx context.Context, system string, id ledger.ID, f exchange.DutyForm,
) (registered, error) {
	if wait := m.cfg.Denials.DutyWait(system, f.Provider, m.member.Clock()); wait > 0 {
		return registered{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeDenials, Op: opRegisterDuty,
			Msg:        string(f.Provider) + " has denied too many requests of this system; no duty was registered",
			RetryAfter: wait}
	}
	if err := m.admit(ctx, opRegisterDuty, workOf(f), f.Covered); err != nil {
		return registered{}, err
	}
	return m.newDuty(ctx, id, f)
}

// RegisterPlannedDuty is RegisterDuty for a step of a case, which has the room of counter work. It uses the id that the
// case has planned, unless that is taken. So the lead of a joint case can find the duty on the ledger.
func (m *Manager) RegisterPlannedDuty(ctx context.Context, system string, planned ledger.ID,
	f exchange.DutyForm) (exchange.AuthorityInfo, error) {
	key := "duty\x00" + system + "\x00case\x00" + planned.String()
	return m.register(ctx, opRegisterDuty, key, caseDuty(f), f.Covered, func(id ledger.ID) (registered, error) {
		fact, errFact := m.fact(ctx, planned.String())
		_, stored, errRecord := m.authorities.Get([]byte(planned.String()))
		if err := cmp.Or(errFact, errRecord); err != nil {
			return registered{}, err
		}
		if fact == nil && !stored {
			id = planned
		}
		return m.newDuty(ctx, id, f)
	})
}

func (m *Manager) newDuty(ctx context.Context, id ledger.ID, f exchange.DutyForm) (registered, error) {
	law, err := m.member.Law(ctx)
	if err != nil {
		return registered{}, err
	}
	if f.Lasts > 0 {
		f.NotAfter = m.member.Clock().Add(f.Lasts)
	}
	record, err := authority.FromDuty(id, m.member.Self, f, law, m.member.Clock())
	if err != nil {
		return registered{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: opRegisterDuty,
			Msg: err.Error(), Hint: "see the API description for the fields of a statutory duty", Err: err}
	}
	return m.prepareRecord(id, record)
}

// unacceptableConsent explains why a form makes no record, and points to the part that it lacks.
func unacceptableConsent(f exchange.ConsentForm, cause error) error {
	e := &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Register", Msg: cause.Error(),
		Hint: "see the API description for the fields of a consent on each channel", Err: cause}
	switch {
	case f.Signature == nil && len(f.Evidence) == 0:
		e.Pointer = "/evidence"
		e.Msg = "evidence is required: send a list with the SM3 hash of the signed form or of the login record, " +
			"in hexadecimal"
	case f.Channel == "window" && len(f.Officers) != 2:
		e.Pointer = "/officers"
		e.Msg = "officers must name two different officers on the roster, who witnessed the consent"
	}
	return e
}

// RegisterDeceased records that a near relative wants the records of somebody who has died. It
// opens nothing before the holder has found that so: whoever is called dead is asked nothing and
// told nothing.
func (m *Manager) RegisterDeceased(ctx context.Context, system, key string, f exchange.DeceasedForm) (exchange.AuthorityInfo, error) {
	const op = "broker.RegisterDeceased"
	return m.register(ctx, op, "deceased\x00"+system+"\x00"+key, f, f.Covered, func(id ledger.ID) (registered, error) {
		record, err := m.CheckDeceased(ctx, system, id, f)
		if err != nil {
			return registered{}, err
		}
		return m.prepareGiven(ctx, system, record)
	})
}

// CheckDeceased is the guard of a near relative's application, alone or in a case. It returns the record to register.
func (m *Manager) CheckDeceased(ctx context.Context, system string, id ledger.ID,
	f exchange.DeceasedForm) (none authority.Record, _ error) {
	const op = "broker.RegisterDeceased"
	if err := m.member.CheckSubject(f.Relative.Subject); err != nil {
		err.Pointer = "/relative/subject/id"
		return none, err
	}
	if err := m.mayAsk(ctx, system, f.Covered); err != nil {
		return none, err
	}
	if err := m.witnessed(ctx, op, f.Officers); err != nil {
		return none, err
	}
	law, err := m.member.Law(ctx)
	if err != nil {
		return none, err
	}
	record, err := authority.FromDeceased(id, m.member.Self, f, law, m.member.Clock())
	if err != nil {
		return none, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Msg: err.Error(),
			Hint: "see the API description for the fields of a near relative's request", Err: err}
	}
	if err := m.checkRelative(ctx, law, f); err != nil {
		return none, err
	}
	return record, m.checkDeputy(ctx, record)
}

func (m *Manager) newConsent(ctx context.Context, system string, id ledger.ID, f exchange.ConsentForm) (registered, error) {
	for at, d := range map[string]*exchange.Deputy{"/guardian": f.Guardian, "/agent": f.Agent, "/representative": f.Representative} {
		if d == nil {
			continue
		}
		if err := m.member.CheckSubject(d.Subject); err != nil {
			err.Pointer = at + "/subject/id"
			return registered{}, err
		}
	}
	if err := m.mayAsk(ctx, system, f.Covered); err != nil {
		return registered{}, err
	}
	law, err := m.member.Law(ctx)
	if err != nil {
		return registered{}, err
	}
	withdraw, err := m.cfg.Notices.CheckShown(law, f.Notice)
	if err != nil {
		return registered{}, err
	}
	f.Withdraw = []string{withdraw}
	if f.Signature != nil {
		if id, _, err = m.ownID(*f.Signature); err != nil {
			return registered{}, err
		}
		if fact, err := m.member.Fact(ctx, ledger.FactAuthority, id.String()); fact != nil || err != nil {
			return registered{Key: id.String()}, errors.Join(err, m.sameOwn(id, f, law))
		}
	}
	if f.Signature == nil {
		if err := m.witnessed(ctx, "broker.Register", f.Officers); err != nil {
			return registered{}, err
		}
	}
	if err := m.CheckScans(ctx, f.Subject, f.Evidence); err != nil {
		return registered{}, err
	}
	if err := m.confirmDeputies(ctx, &f); err != nil {
		return registered{}, err
	}
	record, err := authority.FromConsent(id, m.member.Self, f, law, m.member.Clock())
	if err != nil {
		return registered{}, unacceptableConsent(f, err)
	}
	if f.Signature != nil {
		if err := m.checkOwn(ctx, record); err != nil {
			return registered{}, err
		}
	}
	if err := m.checkDeputy(ctx, record); err != nil {
		return registered{}, err
	}
	return m.prepareGiven(ctx, system, record)
}

// prepareRecord returns the registration of a legal basis, with the entry that commits to it. It stores nothing.
func (m *Manager) prepareRecord(id ledger.ID, record authority.Record) (registered, error) {
	raw, err := record.Encode()
	if err != nil {
		return registered{}, err
	}
	rec := authorityRecord{Opening: authority.Opening{Record: raw, Salt: local.Nonce()}}
	if record.Collection.Own != nil || record.Order != nil {
		rec.Salt, err = m.ownSalt(id, raw)
	} else if record.Sheet != nil {
		rec.Salt, err = m.sheetSalt(id)
	}
	if err != nil {
		return registered{}, err
	}
	commitment, err := record.Commitment(m.member.Engine, rec.Salt[:])
	if err != nil {
		return registered{}, err
	}
	stored, err := m.authorities.Set([]byte(id.String()), rec)
	if err != nil {
		return registered{}, err
	}
	save := func(with []records.Change) error {
		if record.Basis == exchange.BasisConsent {
			return m.keepGiven(id, record, append(with, stored)...)
		}
		return m.member.DB.Commit(append(with, stored)...)
	}
	entry := m.member.FactEntry(ledger.FactChange{Type: ledger.FactAuthority, Key: id.String(), Action: ledger.Set,
		Provider: record.Provider, Grantee: m.member.Self, NotBefore: record.NotBefore, NotAfter: record.NotAfter,
		MaxReads: record.Use.MaxReads, Commitment: commitment})
	if err := m.hideScan(&entry, record); err != nil {
		return registered{}, err
	}
	encoded, err := entry.Encode()
	return registered{Key: id.String(), Entry: encoded, save: save}, err
}

// AttachAuthority opens the authority record to the holder. One that this node
// does not hold, or holds for another unit than the one that asks, is named all the same: the
// holder denies, and that is recorded.
func (m *Manager) AttachAuthority(ctx context.Context, r *decision.Request, q exchange.Question) error {
	if q.Authority == "" {
		return nil
	}
	r.Authority = &decision.AuthorityProof{Key: q.Authority}
	if q.Unit != "" {
		if err := m.CheckUnit(q.Authority, q.Unit); exchange.Is(err, exchange.NotFound) {
			return nil
		} else if err != nil {
			return err
		}
	}
	own, err := m.standsAs(ctx, q.Authority)
	if err != nil {
		return err
	}
	if len(own) > 0 {
		r.Authority.Record, r.Authority.Salt, r.Authority.Wider = own[0].Record, own[0].Salt, own[1:]
	}
	return nil
}

// Record returns an authority record that this department has registered, as it is now.
func (m *Manager) Record(ctx context.Context, id string) (r authority.Record, known bool, err error) {
	own, err := m.standsAs(ctx, id)
	if err != nil || len(own) == 0 {
		return r, false, err
	}
	r, err = authority.Decode(own[0].Record)
	return r, true, err
}

// ledgerStatus is Status without regard to whether this node can still open the record.
func (m *Manager) ledgerStatus(ctx context.Context, id string) (exchange.AuthorityInfo, error) {
	missing := &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Authority",
		Msg: "this department is not a party to such a legal basis", Hint: "check the id"}
	info := exchange.AuthorityInfo{ID: id}
	f, err := m.fact(ctx, id)
	if err != nil {
		return info, err
	}
	own, known, err := m.Record(ctx, id)
	if err != nil {
		return info, err
	}
	info.Basis = string(own.Basis)
	err = m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		if f = v.Fact(ledger.FactAuthority, id); f == nil {
			return nil
		}
		if e := v.Fact(ledger.FactEmergency, id); e != nil && e.Provider == f.Provider && e.Grantee == f.Grantee {
			info.Basis = string(exchange.BasisEmergency)
		}
		state := decision.AuthorityStatus(v, f).At(v.Now())
		info.Confirmation = decision.Confirmation(v, id)
		if state == policy.StateActive && info.Confirmation == "" && known && m.awaits(v, own) {
			state = policy.StatePending
		}
		info.State, info.Provider, info.Grantee = string(state), f.Provider, f.Grantee
		info.NotBefore, info.NotAfter = local.FromMillis(f.NotBefore*1000), local.FromMillis(f.NotAfter*1000)
		info.MaxReads, info.Reads = f.MaxReads, f.Reads
		return nil
	})
	if err != nil {
		return exchange.AuthorityInfo{}, local.LedgerError("broker.Authority", err)
	}
	if f == nil || f.Provider != m.member.Self && f.Grantee != m.member.Self {
		return exchange.AuthorityInfo{}, missing
	}
	hash, err := m.member.Ledger.LeafHash(f.Version - 1)
	info.Receipt = ledger.PublicReceipt(m.member.Ledger.Origin(), f.Author, f.Entry, f.Version-1, hash, f.Time)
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
	// Released is set if this department no longer needed the authority, and the subject has withdrawn nothing.
	Released bool `cbor:"4,keyasint,omitempty"`
}

func withdrawalKey(id string) []byte { return []byte("withdrawal " + id) }

// Withdraw records that the subject takes the authority back. Once it returns,
// no node commits or releases another access that rests on it. Withdrawing
// again is no error. The reason stays with this department, sealed.
func (m *Manager) Withdraw(ctx context.Context, system, id string, from exchange.Heard, reason string) (exchange.AuthorityInfo, error) {
	return m.endOn(ctx, id, from, withdrawal{System: system, Reason: reason})
}

// Release is Withdraw for a legal basis that this department no longer needs. The scans of a consent stay usable.
func (m *Manager) Release(ctx context.Context, system, id, reason string) error {
	release := withdrawal{System: system, Reason: reason, Released: true}
	_, err := m.endOn(ctx, id, exchange.Heard{LoggedIn: true}, release)
	return err
}

// endOn is end, once the statement that it rests on is recorded.
func (m *Manager) endOn(ctx context.Context, id string, from exchange.Heard, w withdrawal) (
	exchange.AuthorityInfo, error) {
	return m.end(ctx, id, w, func(info exchange.AuthorityInfo) error {
		return m.cfg.Views.RecordStatement(ctx, w.System, from, "withdrawn", info)
	})
}

// end is Withdraw, on whatever word first accepts.
func (m *Manager) end(ctx context.Context, id string, w withdrawal, first func(exchange.AuthorityInfo) error) (
	exchange.AuthorityInfo, error) {
	defer m.member.DB.Lock("withdraw\x00" + id)()
	info, err := m.ledgerStatus(ctx, id)
	if err != nil || ended(info) && w.Released {
		return info, err
	}
	if ended(info) {
		return info, m.forgetRelease(id)
	}
	if err := first(info); err != nil {
		return info, err
	}
	if err := m.endReplacement(ctx, id, w); err != nil {
		return info, err
	}
	entry := m.member.FactEntry(ledger.FactChange{Type: ledger.FactAuthority, Key: id, Action: ledger.Withdraw,
		Provider: info.Provider, Grantee: info.Grantee})
	w.Entry = entry.ID
	if err := m.withdrawals.Put(withdrawalKey(id), w); err != nil {
		return info, err
	}
	placed, err := m.member.Ledger.Append(ctx, entry)
	if err != nil {
		return info, local.LedgerError("broker.Withdraw", err)
	}
	m.member.Log.Info("authority withdrawn", "system", w.System, "authority", id, "index", placed.Index,
		"result", placed.Result.String())
	// An entry that came second is refused too, and then the state says so.
	if info, err = m.ledgerStatus(ctx, id); err == nil && !ended(info) {
		return info, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeStale, Op: "broker.Withdraw",
			Msg:  "the ledger refused the withdrawal: " + placed.Slot.String(),
			Hint: "notify the node's operator: the legal basis is still active"}
	}
	return info, err
}

// witnessed refuses officers who are not two people who are serving. The holder takes this department's
// word for them, so an officer who invents a colleague would forge a consent alone.
func (m *Manager) witnessed(ctx context.Context, op string, officers []exchange.Operator) error {
	_, err := m.Witnesses(ctx, op, officers)
	return err
}

// Witnesses returns the roster tickets of the officers who witnessed a consent. They must be different people.
func (m *Manager) Witnesses(ctx context.Context, op string, officers []exchange.Operator) ([]authority.Ticket, error) {
	var seen []authority.Ticket
	for i, o := range officers {
		pointer := fmt.Sprintf("/officers/%d", i)
		t, err := m.member.ActiveTicket(ctx, op, pointer, o, false)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(seen, t.SamePerson) {
			return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer,
				Msg: "the same person as another officer", Hint: "name the two officers who were present"}
		}
		seen = append(seen, t)
	}
	return seen, nil
}
