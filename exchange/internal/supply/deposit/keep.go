package deposit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// licenceType ends the licence type of every deposit, after the department's credit code.
const licenceType = "999"

// Keep records the person's consent and then stores the deposit. The same system, key and form give the same deposit,
// whatever failed in between.
func (k *Keeper) Keep(ctx context.Context, system, key string, f exchange.DepositForm) (exchange.Deposit, error) {
	p := k.cfg.Member
	if err := f.Check(p.Population); err != nil {
		return exchange.Deposit{}, err
	}
	name, err := p.Keys.LocalTag("idempotency", []byte("deposit\x00"+system+"\x00"+key))
	if err != nil {
		return exchange.Deposit{}, err
	}
	digest, err := p.Keys.LocalTag("form", canon.MustMarshal(f))
	if err != nil {
		return exchange.Deposit{}, err
	}
	id := ledger.ID(name[:len(ledger.ID{})])
	defer k.cfg.DB.Lock(string(keyOf(id)))()
	lost, err := k.getLost(id)
	if err != nil {
		return exchange.Deposit{}, err
	}
	if lost != nil && lost.Deposit.withdrawn() {
		return lost.Deposit.public(id, p.Clock()), nil
	}
	d, err := k.get(id)
	if err == nil && d == nil {
		d = &deposit{Form: f, Digest: digest, At: p.Clock().Unix(), Until: f.KeepUntil.Unix()}
		d.Form.KeepUntil = time.Time{}
		err = k.admit(ctx, id, d)
	}
	switch {
	case err != nil:
		return exchange.Deposit{}, err
	case d.Digest != digest:
		return exchange.Deposit{}, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: "deposit",
			Msg: "this idempotency key was used for another deposit", Hint: "use a new key for each deposit"}
	}
	out := d.public(id, p.Clock())
	if out.State != exchange.LicenceValid {
		return out, nil
	}
	if err := k.markKept(ctx, id, d); err != nil {
		return out, err
	}
	issued, err := k.cfg.Licences.IssueDeposit(ctx, system, d.licenceForm(id))
	if err == nil && lost != nil {
		err = k.resumeLost(ctx, system, id, lost)
	}
	out.Seals = issued.Seals
	return out, err
}

// licenceForm returns what the department signs: the person's fields, with the provenance and the date.
func (d *deposit) licenceForm(id ledger.ID) exchange.LicenceForm {
	parsed, _ := exchange.ParseECertID(d.Licence) // admit has made it
	day := time.Unix(d.At, 0).In(exchange.Zone()).Format(time.DateOnly)
	return exchange.LicenceForm{Item: d.Form.Item, Subject: d.Form.Subject, Type: parsed.Type, Serial: serial(id),
		ValidTo: local.FromSeconds(d.Until), Fields: append(slices.Clip(d.Form.Fields),
			exchange.LicenceField{Field: exchange.DepositProvenance, Value: string(d.Form.Provenance)},
			exchange.LicenceField{Field: exchange.DepositedOn, Value: day})}
}

func serial(id ledger.ID) string { return strings.ToUpper(id.String()) }

func licenceID(item exchange.CatalogueItem, id ledger.ID) string {
	return exchange.ECertID{Type: item.Provider + licenceType, Issuer: item.Provider, Serial: serial(id),
		Version: 1}.String()
}

// admit checks a new deposit, and stores its record. A refused one leaves nothing.
func (k *Keeper) admit(ctx context.Context, id ledger.ID, d *deposit) error {
	now, until := time.Unix(d.At, 0), time.Unix(d.Until, 0)
	if !until.After(now) || until.After(now.AddDate(exchange.MaxDepositYears, 0, 0)) {
		return invalid("/keepUntil", fmt.Sprintf("keepUntil has passed, or is more than %d years away",
			exchange.MaxDepositYears), "use the date to which the person has agreed")
	}
	item, err := k.item(ctx, d.Form.Item)
	if err != nil {
		return err
	}
	if !item.FindsBy(d.Form.Subject) {
		return invalid("/subject/document", "the item does not list this kind of document, so nobody could reuse it",
			"add it to the item's documents in the catalogue")
	}
	if err := k.checkConsent(ctx, d.Form, now); err != nil {
		return err
	}
	if err := k.checkScans(ctx, d.Form); err != nil {
		return err
	}
	if err := k.refuseFetched(d.Form.Fields); err != nil {
		return err
	}
	d.Licence = licenceID(item, id)
	if err := k.cfg.Licences.CheckDeposit(ctx, d.licenceForm(id)); err != nil {
		return err
	}
	change, err := k.table.Set(keyOf(id), until, record{Deposit: d})
	if err != nil {
		return err
	}
	return k.reindex(d.Form.Subject, func(ids []ledger.ID) []ledger.ID { return append(ids, id) }, change)
}

func (k *Keeper) item(ctx context.Context, name exchange.Item) (item exchange.CatalogueItem, err error) {
	p, known := k.cfg.Member, false
	err = p.Ledger.Read(ctx, func(v *ledger.View) error {
		item, known = p.Reader.Holdings(v, p.Self).Item(name)
		return p.RequireBootstrapped("deposit", v)
	})
	switch {
	case err != nil:
		return item, local.LedgerError("deposit", err)
	case !known:
		return item, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Op: "deposit",
			Pointer: "/item", Msg: "this department's catalogue has no such item",
			Hint: "publish it first: see xinqiao manual integrate/deposits"}
	}
	return item, nil
}

// checkConsent verifies that the right person has consented, before officers who are on the roster.
func (k *Keeper) checkConsent(ctx context.Context, f exchange.DepositForm, now time.Time) error {
	for i, officer := range f.Consent.Officers {
		pointer := fmt.Sprint("/consent/officers/", i)
		if _, err := k.cfg.Member.ActiveTicket(ctx, "deposit", pointer, officer, false); err != nil {
			return err
		}
	}
	law, err := k.cfg.Member.Law(ctx)
	if err != nil {
		return err
	}
	switch age, guardian := policy.AgeOf(law, f.Subject, now), f.Consent.Guardian; {
	case guardian == nil && age == policy.Child:
		return invalid("/consent/guardian", fmt.Sprintf("a guardian consents for a child under %d", law.ConsentAge),
			"name the guardian, and add the proof of guardianship to the evidence")
	case guardian == nil:
		return nil
	case f.Subject.Kind != exchange.Person:
		return invalid("/consent/guardian", "only a person has a guardian", "remove guardian")
	case guardian.Same(f.Subject) || policy.AgeOf(law, *guardian, now) != policy.Adult:
		return invalid("/consent/guardian", "the guardian is not another person of full age", "check the identifier")
	}
	return k.cfg.AdmitGuardian(ctx, cmp.Or(f.Consent.Officers...), f.Subject, *f.Consent.Guardian)
}
