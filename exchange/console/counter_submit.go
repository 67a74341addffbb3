package console

import (
	"cmp"
	"context"
	"io"
	"maps"
	"mime/multipart"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/oversight/signing"
)

const (
	maxScanBytes = 64 << 20 // of one submission
	maxScans     = 16       // in one field, as in the API
)

// acceptScans replaces each uploaded file with its token, which a refused form carries on.
func (c counter) acceptScans() error {
	tokens := url.Values{}
	var refused error
	err := c.upload(c.w, c.r, maxScanBytes, func(part *multipart.Part) error {
		content, err := io.ReadAll(part)
		if err != nil || len(content) == 0 {
			return err
		}
		token, err := c.desk.AcceptScan(c.r.PathValue("id"), part.FileName(), content)
		if exchange.Is(err, exchange.Invalid) { // read on, so that the form keeps its other fields
			refused = c.refuse(c.r, "counter.no-document", part.FileName())
			return nil
		}
		tokens.Add(part.FormName()+"-hash", token)
		return err
	})
	maps.Copy(c.r.PostForm, tokens)
	return cmp.Or(err, refused)
}

// files returns the names of the accepted files in a field, by hash.
func (c counter) files(p casework.PersonView, field string) map[string]string {
	files := map[string]string{}
	for _, token := range c.r.PostForm[p.Party.Party+"-"+field+"-hash"] {
		if hash, name, ok := c.desk.Scan(c.r.PathValue("id"), token); ok {
			files[hash] = name
		}
	}
	return files
}

func (c counter) scans(p casework.PersonView, field string) ([]string, error) {
	list := slices.Sorted(maps.Keys(c.files(p, field)))
	if len(list) == 0 || len(list) > maxScans {
		return nil, c.refuse(c.r, "counter.no-scan", p.Name, c.text(c.r, "counter."+field), maxScans)
	}
	return list, nil
}

func (c counter) signedSheet(m exchange.Matter, p casework.PersonView) (s cases.SignedSheet, err error) {
	prefix := p.Party.Party + "-"
	s = cases.SignedSheet{Party: p.Party.Party, Root: p.Sheet.Root, Channel: "window",
		Officers: []exchange.Operator{c.desk.Clerk.Operator, exchange.Operator(c.typed("witness"))}}
	s.Agreed = slices.DeleteFunc(p.Sheet.Numbers(), func(n int) bool {
		return !slices.Contains(c.r.PostForm[prefix+"agreed"], strconv.Itoa(n))
	})
	if (len(s.Agreed) == 0) != c.r.PostForm.Has(prefix+"nothing") { // a forgotten sheet would decline everything
		return s, c.refuse(c.r, "counter.no-choice", p.Name)
	} else if len(s.Agreed) == 0 {
		return s, nil
	}
	s.Evidence, err = c.scans(p, "scan")
	if err != nil || c.typed(prefix+"number")+c.typed(prefix+"proof-hash") == "" {
		return s, err
	}
	d := &exchange.Deputy{MinorsView: exchange.MinorsView(c.typed(prefix + "view"))}
	if d.Subject, err = c.subject(prefix, c.text(c.r, "counter.deputy-of", p.Name)); err != nil {
		return s, err
	}
	if c.typed(prefix+"from")+c.typed(prefix+"until") != "" {
		d.Mandate = &exchange.Mandate{Matter: m, Items: p.Items, NotBefore: c.day(prefix+"from", 0),
			NotAfter: c.day(prefix+"until", 1)}
	}
	switch {
	case p.Minor:
		s.Guardian = d
	case p.Subject.Kind == exchange.Organisation:
		s.Representative = d
	default:
		s.Agent = d
	}
	d.Evidence, err = c.scans(p, "proof")
	return s, err
}

// submit opens a draft once the staff have signed its requests and a witness has confirmed its sheets and duties.
func (c counter) submit(v casework.View) error {
	a := cases.Application{Plan: v.ID, Staff: c.staff()}
	var names []string
	var witnessed []signing.Field
	for _, p := range v.People {
		if p.Sheet == nil {
			witnessed = append(witnessed, c.witnessFields(p, cases.SignedSheet{})...)
			continue
		}
		sheet, err := c.signedSheet(v.Matter, p)
		if err != nil {
			return err
		}
		a.Sheets, names = append(a.Sheets, sheet), append(names, p.Name)
		witnessed = append(witnessed, c.witnessFields(p, sheet)...)
	}
	requests, err := c.batchRequests(v, cases.ForApplication, "", &a.Signatures)
	if err != nil {
		return err
	}
	if len(witnessed) > 0 {
		s := c.statement("witness", v, witnessed...)
		witness := signing.NewStatementRequest(s, "", func(ctx context.Context, s signing.Signed) (string, error) {
			return "", c.desk.KeepWitness(ctx, v.ID, canon.MustMarshal(s))
		})
		if witness.Signer, err = c.colleague("witness"); err != nil {
			return err
		}
		requests = append(requests, witness)
	}
	if err := c.desk.Check(c.r.Context(), a); exchange.Is(err, exchange.Conflict) {
		return c.refuse(c.r, "counter.number-taken")
	} else if err != nil {
		return c.explain(err, names...)
	}
	return c.collect(requests, func(ctx context.Context) (string, error) {
		_, err := c.desk.Submit(ctx, c.desk.Caller, a)
		return caseAddress(v.ID), c.explain(err, names...)
	})
}

// statement returns a statement about a case.
func (c counter) statement(kind string, v casework.View, fields ...signing.Field) signing.Statement {
	head := []signing.Field{{Name: "sheet-case", Value: v.Title + " " + string(v.Case.Case)}}
	return signing.Statement{Kind: kind, Origin: c.cfg.Signatures.Origin(), Department: c.cfg.Self,
		Fields: append(head, fields...)}
}

func (c counter) witnessFields(p casework.PersonView, s cases.SignedSheet) []signing.Field {
	if len(s.Agreed) == 0 && len(p.Duties) == 0 {
		return nil
	}
	fields := []signing.Field{{Name: "sheet-person", Value: p.Name + " " + p.Subject.Key()}}
	if len(p.Duties) > 0 {
		fields = append(fields, signing.Field{Name: "sheet-duties", Value: strings.Join(p.Duties, "\n")})
	}
	if len(s.Agreed) == 0 {
		return fields
	}
	files := c.files(p, "scan")
	maps.Copy(files, c.files(p, "proof"))
	if d := cmp.Or(s.Guardian, s.Agent, s.Representative); d != nil {
		fields = append(fields, signing.Field{Name: "sheet-deputy", Value: d.Subject.Key()})
	}
	var lines []string
	for _, n := range s.Agreed {
		lines = append(lines, p.Lines[n])
	}
	return append(fields, signing.Field{Name: "sheet-lines", Value: strings.Join(lines, "\n")},
		signing.Field{Name: "sheet-root", Value: s.Root},
		signing.Field{Name: "sheet-scans", Value: strings.Join(slices.Sorted(maps.Values(files)), "\n")})
}
