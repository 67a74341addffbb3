package broker

import (
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/policy"
)

// datedSource is a Source whose data can be older than the request, as an export is.
type datedSource interface {
	// FetchDated is Fetch, and also returns the time of the data, zero if it is current. "No record" has one too.
	FetchDated(context.Context, policy.Permit, exchange.Subject) (material.Material, time.Time, error)
}

// recordReader reads an item that has one record per subject.
type recordReader struct{ *sourceQuery }

func (r recordReader) read(ctx context.Context) (result, error) {
	if r.item.NeedsLists() { // parameters, such as a year, select the record from the subject's rows
		return r.readRows(ctx, r.presentRow)
	}
	m, err := r.fetchMaterial(ctx)
	if err != nil {
		return r.resultOfError(ctx, err)
	}
	return r.present(m), nil
}

func (r recordReader) fetchMaterial(ctx context.Context) (material.Material, error) {
	dated, ok := r.cfg.Source.(datedSource)
	if !ok {
		return r.cfg.Source.Fetch(ctx, r.permit, r.req.Subject)
	}
	m, at, err := dated.FetchDated(ctx, r.permit, r.req.Subject)
	r.noteDataTime(at)
	return m, err
}

// presentRow signs the only row as a material, unless it is a licence and so signed already.
func (r recordReader) presentRow(rows []material.Row) (result, error) {
	switch {
	case len(rows) == 0:
		return r.decision.noRecord(), nil
	case len(rows) > 1:
		return result{}, &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIdentity,
			Msg: `several rows are in the period: remove the duplicates, or declare "rows" in the catalogue`}
	case rows[0].Licence != nil:
		return r.present(*rows[0].Licence), nil
	}
	cert, key, err := r.member.Signer(opAnswer)
	if err != nil {
		return result{}, err
	}
	m, err := material.Issue(r.member.Engine, key, rand.Reader, material.Draft{Item: r.item.Item,
		Schema:  r.item.Version,
		Subject: r.req.Subject, Issuer: r.member.Self, Cert: cert, IssuedAt: r.decision.at, Fields: rows[0].Fields})
	if err != nil {
		return result{}, err
	}
	return r.present(m), nil
}

// present checks a material against the request, and removes everything but the permitted views.
func (r recordReader) present(m material.Material) result {
	d := r.decision
	head, err := m.Head()
	switch {
	case err != nil:
		return r.fault(exchange.DenyMaterial, "the source returned no material", err)
	case !r.member.HasCert(head.Cert):
		return r.fault(exchange.DenyMaterial,
			"the material was signed with a certificate that is no longer valid: issue it again", nil)
	case !r.isRequested(&m, head):
		return r.fault(exchange.DenyMaterial, "the source returned a record of another subject or item", nil)
	}
	value := material.Row{Licence: &m}.Value
	if why, differs := r.nameDiffers(value); differs {
		return d.nameDenial(why)
	}
	r.noteBirthDate(material.Row{Licence: &m})
	expect, err := expectations(r.req.Expect, d.inputs.Fields, value)
	if why, incomparable := dataFault(err); incomparable {
		return d.guessDenial(why) // it shows that the values are not identical
	}
	if status := d.inputs.Licences.Of(head.ID); status != exchange.LicenceValid {
		return dataDenial(exchange.Reason{Code: exchange.DenyMaterial, Detail: string(status)})
	}
	if head.Licence {
		r.licences.NoteRequest(r.req.Item, r.req.Subject)
	}
	shown, err := m.Present(r.permit.Views(), expect, d.at)
	switch {
	case errors.Is(err, material.ErrValidity):
		return dataDenial(exchange.Reason{Code: exchange.DenyMaterial, Detail: string(exchange.LicenceExpired)})
	case errors.Is(err, material.ErrNoField) || errors.Is(err, material.ErrPredicate):
		return r.fault(exchange.DenyField, "the rule permits more than the material can show", err)
	case err != nil:
		return r.fault(exchange.DenyMaterial, "the material cannot be presented", err)
	}
	return d.allowed(content{record: &shown, material: head.ID, files: attachments(r.item, shown.Values)})
}

// nameDiffers compares the subject's name in the request, if it has one, with the record's.
func (r recordReader) nameDiffers(value func(exchange.Field) (string, bool)) (why exchange.Reason, differs bool) {
	if r.req.SubjectName == "" {
		return why, false
	}
	field := r.decision.inputs.NameField
	stored, present := value(field) // a source omits a damaged cell
	equal, err := normalize.Equal("text", stored, r.req.SubjectName)
	if err != nil || !present || stored == "" {
		return exchange.Reason{Code: exchange.DenyIncomparable, Detail: string(field)}, !equal
	}
	return exchange.Reason{Code: exchange.DenyIdentity, Detail: "name"}, !equal
}

// expectations returns the stated values, each replaced by the stored one where only their spelling differs.
func expectations(stated map[exchange.Field]string, fields []exchange.CatalogueField,
	value func(exchange.Field) (string, bool)) (map[exchange.Field]string, error) {
	expect := maps.Clone(stated)
	for _, field := range fields {
		if _, compared := stated[field.Name]; !compared {
			continue
		}
		stored, _ := value(field.Name)
		equal, err := normalize.Equal(field.Type, stored, stated[field.Name])
		if err != nil {
			return nil, &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIncomparable,
				Msg:     "field " + string(field.Name),
				Reasons: []exchange.Reason{{Code: exchange.DenyIncomparable, Detail: string(field.Name)}}}
		}
		if equal {
			expect[field.Name] = stored
		}
	}
	return expect, nil
}
