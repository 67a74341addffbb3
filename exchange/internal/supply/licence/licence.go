package licence

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/schema"
	"xinqiao/exchange/internal/supply/licence/refused"
	"xinqiao/ledger"
)

// licence is the register's line about one licence, in its current version.
type licence struct {
	ID        string                `cbor:"1,keyasint"` // exchange.ECertID
	Item      exchange.Item         `cbor:"2,keyasint"`
	Subject   exchange.Subject      `cbor:"3,keyasint"`
	Material  [16]byte              `cbor:"4,keyasint"`
	State     exchange.LicenceState `cbor:"5,keyasint"`
	Since     int64                 `cbor:"6,keyasint"` // Unix ms
	Reason    string                `cbor:"7,keyasint,omitempty"`
	IssuedAt  int64                 `cbor:"8,keyasint"` // Unix seconds, as those that follow
	ValidFrom int64                 `cbor:"9,keyasint,omitempty"`
	ValidTo   int64                 `cbor:"10,keyasint,omitempty"`
	Form      gm.Digest             `cbor:"11,keyasint"` // keyed digest of what it was issued by
	// Unplaced is the material until the vault has it, and Unsaid what the ledger does not
	// say yet. Both are kept first, so that a stop in between loses neither.
	Unplaced []byte         `cbor:"12,keyasint,omitempty"`
	Unsaid   []StatusChange `cbor:"13,keyasint,omitempty"`
	Files    []string       `cbor:"14,keyasint,omitempty"` // exchange.Part
}

// A StatusChange is a new status of one version of a licence.
type StatusChange struct {
	Material [16]byte              `cbor:"1,keyasint"`
	State    exchange.LicenceState `cbor:"2,keyasint"`
}

// final reports a state that no licence leaves.
func final(s exchange.LicenceState) bool {
	return s == exchange.LicenceRevoked || s == exchange.LicenceReplaced
}

// reconcile has a line of the register say what the ledger does, and reports whether it did before. They
// differ after a restore, and answers go by the ledger; what waits to be said counts unless it comes too late.
func (r *Registry) reconcile(ctx context.Context, l *licence) (agreed bool, err error) {
	said, _, err := r.Status(ctx, r.member.Self, &Ref{Material: l.Material})
	if err != nil {
		return false, local.LedgerError("broker.Licence", err)
	}
	if said == "" || said == l.State || len(l.Unsaid) > 0 && !final(said) {
		return true, nil
	}
	l.State, l.Reason = said, ""
	return false, r.adoptStatusTime(l)
}

func (l *licence) stateAt(now time.Time) (exchange.LicenceState, time.Time) {
	if l.ValidTo != 0 && now.Unix() >= l.ValidTo && !final(l.State) {
		return exchange.LicenceExpired, local.FromMillis(l.ValidTo * 1000)
	}
	return l.State, local.FromMillis(l.Since)
}

func (l *licence) public(issuer exchange.Dept, now time.Time) exchange.Licence {
	out := exchange.Licence{ID: l.ID, Item: l.Item, Issuer: issuer, Subject: l.Subject, IssuedAt: local.FromSeconds(l.IssuedAt), ValidFrom: local.FromSeconds(l.ValidFrom),
		ValidTo: local.FromSeconds(l.ValidTo), Reason: l.Reason, Material: ledger.ID(l.Material).String()}
	out.State, out.Since = l.stateAt(now)
	return out
}

func licenceError(pointer, msg, hint string) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeLicence, Pointer: pointer, Op: "broker.Licence", Msg: msg, Hint: hint}
}

// licenceKey names the register's line about a subject's licence of an item.
func (r *Registry) licenceKey(item exchange.Item, s exchange.Subject) ([]byte, error) {
	tag, err := r.member.Keys.LocalTag("licence", []byte(string(item)+"\x00"+local.SubjectKey(s)))
	return tag[:], err
}

// licenceName leads from an identifier, whatever its version, to that line.
func (r *Registry) licenceName(id exchange.ECertID) ([]byte, error) {
	tag, err := r.member.Keys.LocalTag("licencename", []byte(id.Type+"\x00"+id.Issuer+"\x00"+id.Serial))
	return tag[:], err
}

// Issue issues an electronic licence of this department, or the next version of one.
// To issue the same again gives the same licence.
func (r *Registry) Issue(ctx context.Context, system string, f exchange.LicenceForm) (exchange.Licence, error) {
	if err := refuseDeposit(f.Item); err != nil {
		return exchange.Licence{}, err
	}
	return r.issue(ctx, system, f, false)
}

// issue serves Issue and Check, so that both refuse the same forms. A dry run returns before
// the first write.
func (r *Registry) issue(ctx context.Context, system string, f exchange.LicenceForm, dryRun bool) (
	exchange.Licence, error) {
	var none exchange.Licence
	if err := f.Check(r.member.PopulationOf(f.Subject)); err != nil {
		return none, err
	}
	key, err := r.licenceKey(f.Item, f.Subject)
	if err != nil {
		return none, err
	}
	defer r.lock(key)()
	item, err := r.licensed(ctx, f) // under the lock, so that no file goes that it names
	if err != nil {
		return none, err
	}
	seals, err := r.formSeals(ctx, f, item)
	if err != nil {
		return none, err
	}
	form, err := r.member.Keys.LocalTag("form", canon.MustMarshal(f))
	if err != nil {
		return none, err
	}
	name, err := r.licenceName(exchange.ECertID{Type: f.Type, Issuer: item.Provider, Serial: f.Serial})
	if err != nil {
		return none, err
	}
	defer r.member.DB.Lock("licencename\x00" + string(name))() // no two subjects get one serial number
	if key, err = r.lineFor(item, key, name); err != nil {
		return none, err
	}
	l, known, err := r.licences.Get(key)
	if err != nil {
		return none, err
	}
	isNew := !known || l.Form != form
	if isNew {
		if err := r.admitLicence(f, seals); err != nil {
			return none, err
		}
		if known { // it may have been revoked, and the register be from before
			if err := r.member.CatchUp(ctx); err != nil {
				return none, err
			}
			if _, err := r.reconcile(ctx, &l); err != nil {
				return none, err
			}
		}
		before := l.Files
		if l, err = r.newLicence(ctx, l, known, f, item); err != nil {
			return none, err
		}
		if err := r.checkRoom(item, key); err != nil || dryRun {
			return none, err
		}
		l.Form = form
		if err := r.keepLicence(key, l, before); err != nil {
			return none, err
		}
		r.member.Crash("licence-before-vault")
	} else if !dryRun {
		if err := r.replaceLost(ctx, key, l, f, item); err != nil {
			return none, err
		}
	}
	if dryRun {
		return none, nil
	}
	if l, err = r.settle(ctx, key); err != nil {
		return none, err
	}
	state, _ := l.stateAt(r.member.Clock())
	sole := item.Rows == nil && state != exchange.LicenceExpired
	if err := r.refused.Resolve(refused.Issued{Form: f, New: isNew, Sole: sole}); err != nil {
		return none, err
	}
	r.member.Log.Info("licence issued", "system", system, "item", string(f.Item), "material", ledger.ID(l.Material).String())
	issued, err := r.shownLicence(ctx, l)
	issued.Seals = seals
	return issued, err
}

// Check returns the error with which Issue would refuse the form now. It changes nothing.
func (r *Registry) Check(ctx context.Context, f exchange.LicenceForm) error {
	if err := refuseDeposit(f.Item); err != nil {
		return err
	}
	_, err := r.issue(ctx, "", f, true)
	return err
}

// licensed returns the catalogue's entry of what is to be issued.
func (r *Registry) licensed(ctx context.Context, f exchange.LicenceForm) (item exchange.CatalogueItem, err error) {
	known := false
	err = r.member.Ledger.Read(ctx, func(v *ledger.View) error {
		item, known = r.member.Reader.Holdings(v, r.member.Self).Item(f.Item)
		return r.member.RequireBootstrapped("broker.IssueLicence", v)
	})
	switch {
	case err != nil:
		return item, local.LedgerError("broker.IssueLicence", err)
	case !known || !IsItem(item):
		return item, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Pointer: "/item", Op: "broker.IssueLicence",
			Msg:  "this department's catalogue has no such licence",
			Hint: "a licence is an active item with the field " + string(exchange.ECertField)}
	}
	return item, r.conforms(f, item)
}

// conforms holds what is to be issued to the item's schema, and the files that it names to what
// this node was given for the subject.
func (r *Registry) conforms(f exchange.LicenceForm, item exchange.CatalogueItem) error {
	itemSchema, err := schema.Of(item)
	if err != nil {
		return err
	}
	// The node makes the identifier, and of files there need not be any.
	at, values := map[exchange.Field]int{}, map[exchange.Field]string{exchange.ECertField: ""}
	bad := func(name exchange.Field, msg string) error {
		i, named := at[name]
		if !named {
			i = len(f.Fields)
		}
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: fmt.Sprintf("/fields/%d", i), Op: "broker.IssueLicence", Msg: msg,
			Hint: "xinqiao catalogue schema " + string(item.Item) + " shows the record's schema"}
	}
	for i, field := range f.Fields {
		if _, twice := values[field.Field]; twice {
			at[field.Field] = i
			return bad(field.Field, "field "+string(field.Field)+
				" appears twice, or is the identifier, which the node generates: remove it")
		}
		at[field.Field], values[field.Field] = i, field.Value
	}
	if err := normalize.CheckName(fmt.Sprintf("/fields/%d", at[item.NameField]), values[item.NameField]); err != nil {
		return err
	}
	if flaws := itemSchema.Check(values); flaws != nil {
		return bad(flaws[0].Field, flaws.Error())
	}
	for _, c := range item.Fields {
		if c.Type == exchange.PartType && !r.placed(f, values[c.Name]) {
			return bad(c.Name,
				"field "+string(c.Name)+" refers to no file uploaded for this subject: upload the file first")
		}
	}
	return nil
}

// newLicence certifies what f says, as what follows the line before where there is one.
func (r *Registry) newLicence(ctx context.Context, before licence, known bool, f exchange.LicenceForm,
	item exchange.CatalogueItem) (l licence, err error) {
	now := r.member.Clock()
	id := exchange.ECertID{Type: f.Type, Issuer: item.Provider, Serial: f.Serial, Version: 1}
	l = licence{Item: f.Item, Subject: f.Subject, State: exchange.LicenceValid, Since: now.UnixMilli(), IssuedAt: now.Unix(),
		ValidFrom: local.ToSeconds(f.ValidFrom), ValidTo: local.ToSeconds(f.ValidTo), Unsaid: before.Unsaid}
	switch state, _ := before.stateAt(now); {
	case f.Replaces != "" && (!known || before.ID != f.Replaces || final(state)):
		return l, licenceError("/replaces",
			"this is not the current version of one of the subject's licences, or it was revoked",
			"xinqiao licence show prints the current version")
	case f.Replaces != "":
		last, err := exchange.ParseECertID(before.ID)
		if err != nil {
			return l, err
		}
		id.Version = last.Version + 1
		l.Unsaid = append(l.Unsaid, StatusChange{before.Material, exchange.LicenceReplaced})
	case known && !final(state) && state != exchange.LicenceExpired:
		return l, licenceError("/subject", "the subject has such a licence already",
			"name it in replaces to issue its next version, or revoke it; "+
				"a subject can have several, each with its own serial number, if the item declares rows")
	default:
		if err := r.unused(id); err != nil {
			return l, err
		}
	}
	if err := id.Check(r.member.Population); err != nil {
		return l, err
	}
	l.ID = id.String()
	if l.Material, err = r.materialID(ctx, l.ID); err != nil {
		return l, err
	}
	return r.certify(l, f, item)
}

// certify signs the material of a line.
func (r *Registry) certify(l licence, f exchange.LicenceForm, item exchange.CatalogueItem) (licence, error) {
	cert, key, err := r.member.Signer("broker.IssueLicence")
	if err != nil {
		return l, err
	}
	fields := []material.FieldValue{{Field: exchange.ECertField, Value: l.ID}}
	for _, field := range f.Fields {
		fields = append(fields, material.FieldValue{Field: field.Field, Value: field.Value})
	}
	for _, c := range item.Fields { // of files there need not be any
		if !slices.ContainsFunc(fields, func(v material.FieldValue) bool { return v.Field == c.Name }) {
			fields = append(fields, material.FieldValue{Field: c.Name})
		}
	}
	l.Files = filesOf(item, fields)
	m, err := material.Issue(r.member.Engine, key, rand.Reader, material.Draft{Item: f.Item, Schema: item.Version, Subject: f.Subject, Issuer: r.member.Self,
		Cert: cert, IssuedAt: local.FromSeconds(l.IssuedAt), ValidFrom: f.ValidFrom, ValidTo: f.ValidTo,
		Licence: true, Fields: fields, ID: l.Material})
	if errors.Is(err, material.ErrDraft) {
		return l, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.IssueLicence",
			Msg: err.Error(), Hint: "see the API description for the fields of a licence", Err: err}
	}
	if err != nil {
		return l, err
	}
	l.Unplaced, err = m.Encode()
	return l, err
}

// unused refuses a serial number that another licence has, or had.
func (r *Registry) unused(id exchange.ECertID) error {
	name, err := r.licenceName(id)
	if err != nil {
		return err
	}
	_, taken, err := r.serials.Get(name)
	if err == nil && taken {
		return licenceError("/serial", "another licence has this serial number, or had it",
			"choose a new one: serial numbers of revoked licences cannot be reused")
	}
	return err
}

// keepLicence keeps a line of the register, and marks it as something to be settled. before are
// the files that the line named.
func (r *Registry) keepLicence(key []byte, l licence, before []string) error {
	id, bad := exchange.ParseECertID(l.ID)
	if bad != nil {
		return bad
	}
	name, err := r.licenceName(id)
	if err != nil {
		return err
	}
	changes, err := r.filesGo(key, l, before)
	if err != nil {
		return err
	}
	slot, err := r.noteSlot(key)
	if err != nil {
		return err
	}
	changes = append(append(changes, slot...), r.endOf(key, l), r.serials.Set(name, key),
		r.unsettled.Enqueue(key, struct{}{}))
	return r.licences.Put(key, l, changes...)
}

// settle has the vault and the ledger hold what the register's line says.
func (r *Registry) settle(ctx context.Context, key []byte) (l licence, err error) {
	l, known, err := r.licences.Get(key)
	if err != nil || !known {
		return l, err
	}
	if l.Unplaced == nil && l.Unsaid == nil {
		return l, nil
	}
	if err := r.store(ctx, key, l); err != nil {
		return l, err
	}
	r.member.Crash("licence-before-ledger")
	if len(l.Unsaid) > 0 {
		if err := r.PublishStatus(ctx, l.Unsaid); err != nil {
			return l, err
		}
	}
	if l.Unplaced != nil {
		if err := r.markIssued(ctx, l.Item); err != nil {
			return l, err
		}
		r.member.Trace(ctx)
	}
	l.Unplaced, l.Unsaid = nil, nil
	return l, r.licences.Put(key, l, r.unsettled.Done(key))
}

// settleEvery bounds how long the ledger waits for what a stop has left unsaid.
const settleEvery = time.Second

// CommitLoop finishes what a stop or a ledger without a quorum has held up, until ctx ends.
func (r *Registry) CommitLoop(ctx context.Context) {
	r.unsettled.Every(ctx, r.member.Log, settleEvery, "failed to record licence status changes", r.CommitPending)
}

// CommitPending makes one attempt to commit each queued change.
func (r *Registry) CommitPending(ctx context.Context) error {
	return r.unsettled.RunOnce(ctx, func(ctx context.Context, job jobs.Job[struct{}]) error {
		defer r.lock(job.Key)()
		_, err := r.settle(ctx, job.Key)
		return err
	})
}

// Change suspends, resumes or revokes a licence of this department. Once it returns,
// no node releases another answer that shows the licence as valid. To say the same again
// changes nothing.
func (r *Registry) Change(ctx context.Context, system string, c exchange.LicenceChange) (exchange.Licence, error) {
	var none exchange.Licence
	if err := c.Check(); err != nil {
		return none, err
	}
	key, l, err := r.findLicence(c.ID)
	if err != nil {
		return none, err
	}
	defer r.lock(key)()
	if l, _, err = r.licences.Get(key); err != nil {
		return none, err
	}
	if l.State == c.State && len(l.Unsaid) == 0 { // nothing would be appended, which would show that this node is behind
		if err := r.member.CatchUp(ctx); err != nil {
			return none, err
		}
	}
	agreed, err := r.reconcile(ctx, &l)
	if err != nil {
		return none, err
	}
	switch state, _ := l.stateAt(r.member.Clock()); {
	case l.ID != c.ID:
		return r.changeOther(ctx, system, l, c)
	case l.State == c.State && agreed: // again, after a failure perhaps
	case final(state) && state != c.State:
		return none, licenceError("/state", "the licence was "+string(state)+", which is final", "issue a new one")
	case state == exchange.LicenceExpired && c.State == exchange.LicenceValid:
		return none, licenceError("/state", "the licence has expired", "issue its next version with a later expiry")
	default:
		l.State, l.Since, l.Reason = c.State, r.member.Clock().UnixMilli(), c.Reason
		l.Unsaid = append(l.Unsaid, StatusChange{l.Material, c.State})
		if err := r.keepLicence(key, l, l.Files); err != nil {
			return none, err
		}
	}
	if l, err = r.settle(ctx, key); err != nil {
		return none, err
	}
	r.member.Log.Info("licence changed", "system", system, "state", string(c.State), "reason", c.Reason, "material", ledger.ID(l.Material).String())
	return r.shownLicence(ctx, l)
}

// Get returns the current version of a licence of this department. The register does not keep a licence that has ended
// once its subject has a new one.
func (r *Registry) Get(ctx context.Context, id string) (exchange.Licence, error) {
	_, l, err := r.findLicence(id)
	if err != nil {
		return exchange.Licence{}, err
	}
	if !sameLicence(id, l.ID) {
		return exchange.Licence{}, licenceError("/id",
			"this licence is no longer valid, and its subject has been issued another one",
			"use the identifier of the new licence")
	}
	return r.shownLicence(ctx, l)
}

// sameLicence reports whether two well-formed identifiers differ at most in their version.
func sameLicence(a, b string) bool {
	first, _ := exchange.ParseECertID(a)
	second, _ := exchange.ParseECertID(b)
	first.Version = second.Version
	return first == second
}

func (r *Registry) shownLicence(ctx context.Context, l licence) (exchange.Licence, error) {
	if _, err := r.reconcile(ctx, &l); err != nil {
		return exchange.Licence{}, err
	}
	return l.public(r.member.Self, r.member.Clock()), nil
}

// findLicence returns the register's line about a licence, in whatever version it is.
func (r *Registry) findLicence(id string) (key []byte, l licence, err error) {
	parsed, bad := exchange.ParseECertID(id)
	if bad != nil {
		bad.Pointer = "/id"
		return nil, l, bad
	}
	name, err := r.licenceName(parsed)
	if err != nil {
		return nil, l, err
	}
	key, known, err := r.serials.Get(name)
	if err == nil && known {
		l, known, err = r.licences.Get(key)
	}
	if err == nil && !known {
		err = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Pointer: "/id", Op: "broker.Licence",
			Msg:  "this department has issued no such licence",
			Hint: "contact the issuer whose code is in the identifier"}
	}
	return key, l, err
}
