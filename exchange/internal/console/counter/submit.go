package counter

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
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/signing"
)

const (
	maxScanBytes = 64 << 20 // of one submission
	maxScans     = 16       // in one field, as in the API
)

// acceptScans replaces each uploaded file with its token, which a refused form carries on.
func (r counter) acceptScans() error {
	tokens := url.Values{}
	var refused error
	err := r.Upload(maxScanBytes, func(part *multipart.Part) error {
		content, err := io.ReadAll(part)
		if err != nil || len(content) == 0 {
			return err
		}
		token, err := r.desk.AcceptScan(r.PathValue("id"), part.FileName(), content)
		if exchange.Is(err, exchange.Invalid) { // read on, so that the form keeps its other fields
			refused = web.Invalid(part.FormName(), "counter.no-document", part.FileName())
			return nil
		}
		tokens.Add(part.FormName()+"-hash", token)
		return err
	})
	maps.Copy(r.Form.Values, tokens)
	return cmp.Or(err, refused)
}

// files returns the names of the accepted files in a field, by hash.
func (r counter) files(p casecounter.PersonView, field string) map[string]string {
	files := map[string]string{}
	for _, token := range r.Form.Values[p.Party.Party+"-"+field+"-hash"] {
		if hash, name, ok := r.desk.Scan(r.PathValue("id"), token); ok {
			files[hash] = name
		}
	}
	return files
}

func (r counter) scans(p casecounter.PersonView, field string) ([]string, error) {
	list := slices.Sorted(maps.Keys(r.files(p, field)))
	if len(list) == 0 || len(list) > maxScans {
		return nil,
			web.Invalid(p.Party.Party+"-"+field, "counter.no-scan", p.Name, webui.Key("counter."+field), maxScans)
	}
	return list, nil
}

func (r counter) officers() []exchange.Operator {
	return []exchange.Operator{r.desk.Clerk.Operator, exchange.Operator(r.Form.Text("witness"))}
}

func (r counter) signedSheet(m exchange.Matter, p casecounter.PersonView) (s cases.SignedSheet, err error) {
	prefix := p.Party.Party + "-"
	s = cases.SignedSheet{Party: p.Party.Party, Root: p.Sheet.Root, Channel: "window", Officers: r.officers()}
	s.Agreed = slices.DeleteFunc(p.Sheet.Numbers(), func(n int) bool {
		return !slices.Contains(r.Form.Values[prefix+"agreed"], strconv.Itoa(n))
	})
	if (len(s.Agreed) == 0) != r.Form.Has(prefix+"nothing") { // a forgotten sheet would decline everything
		return s, web.Invalid(prefix+"agreed", "counter.no-choice", p.Name)
	} else if len(s.Agreed) == 0 {
		return s, nil
	}
	s.Evidence, err = r.scans(p, "scan")
	if err != nil ||
		r.Form.Text(prefix+"number")+r.Form.Text(prefix+"proof-hash")+r.Form.Text(prefix+"capacity") == "" {
		return s, err
	}
	d := &exchange.Deputy{MinorsView: exchange.MinorsView(r.Form.Text(prefix + "view"))}
	if d.Subject, err = r.subject(prefix, web.Invalid("", "counter.deputy-of", p.Name)); err != nil {
		return s, err
	}
	if r.Form.Text(prefix+"from")+r.Form.Text(prefix+"until") != "" {
		d.Mandate = &exchange.Mandate{Matter: m, Items: p.Items, NotBefore: r.Form.Time(prefix+"from", time.DateOnly),
			NotAfter: r.Form.EndOfDay(prefix + "until")}
	}
	switch ward := r.Form.Text(prefix+"capacity") == "guardian"; {
	case ward && d.Mandate != nil:
		return s, web.Invalid(prefix+"capacity", "counter.guardian-mandate")
	case ward, p.Minor:
		s.Guardian = d
	case p.Subject.Kind == exchange.Organisation:
		s.Representative = d
	default:
		s.Agent = d
	}
	if s.Agent != nil || d.Mandate != nil || r.Form.Has(prefix+"proof-hash") { // otherwise the registers are asked
		d.Evidence, err = r.scans(p, "proof")
	}
	return s, err
}

// submit opens a draft once the staff have signed its requests and a witness has confirmed its sheets and duties.
func (r counter) submit(v casecounter.View) error {
	a := cases.Application{Plan: v.ID, Staff: r.staff()}
	places := map[string][]place{} // by the application's list
	var witnessed []signing.Field
	for _, p := range v.People {
		own := place{p.Name, p.Party.Party + "-"}
		if name, ok := r.confirmedInAdvance(p.Party); ok {
			a.Names = append(a.Names, name)
			places["names"] = append(places["names"], own)
			witnessed = append(witnessed, enteredAgain(p.Party))
		}
		if len(p.ForHeir) > 0 {
			heir, fields, err := r.heir(v, p)
			if err != nil {
				return err
			}
			a.Heirs = append(a.Heirs, heir)
			places["heirs"] = append(places["heirs"], own)
			witnessed = append(witnessed, fields...)
		}
		if p.Sheet == nil {
			witnessed = append(witnessed, r.witnessFields(p, cases.SignedSheet{})...)
			continue
		}
		sheet, err := r.signedSheet(v.Matter, p)
		if err != nil {
			return err
		}
		a.Sheets = append(a.Sheets, sheet)
		places["sheets"] = append(places["sheets"], own)
		witnessed = append(witnessed, r.witnessFields(p, sheet)...)
	}
	requests, err := r.batchRequests(v, cases.ForApplication, "", &a.Signatures)
	if err != nil {
		return err
	}
	if len(witnessed) > 0 {
		s := statement("witness", v, witnessed...)
		witness := r.Statement(s, func(ctx context.Context, s signing.Signed) (string, error) {
			return "", r.desk.KeepWitness(ctx, r.desk.Caller, v.ID, canon.MustMarshal(s))
		})
		if witness.Signer, err = r.colleague("witness"); err != nil {
			return err
		}
		requests = append(requests, witness)
	}
	err = r.desk.Check(r.Context(), r.desk.Caller, a)
	conflict := exchange.Is(err, exchange.Conflict) && !signerPointer.MatchString(exchange.AsError(err).Pointer)
	switch {
	case conflict && v.Extends != "":
		return web.Invalid("", "counter.extension-outdated")
	case conflict:
		return web.Invalid("", "counter.number-taken")
	case err != nil:
		return r.explainApplication(err, places)
	}
	return r.collect(requests, func(ctx context.Context) (string, error) {
		_, err := r.desk.Submit(ctx, r.desk.Caller, a)
		return caseAddress(cmp.Or(v.Extends, v.ID)), r.explainApplication(err, places)
	})
}

// statement returns a statement about a case.
func statement(kind string, v casecounter.View, fields ...signing.Field) signing.Statement {
	head := []signing.Field{{Name: "sheet-case", Value: v.Title + " " + string(v.Case.Case)}}
	return signing.Statement{Kind: kind, Fields: append(head, fields...)}
}

func (r counter) witnessFields(p casecounter.PersonView, s cases.SignedSheet) []signing.Field {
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
	files := r.files(p, "scan")
	maps.Copy(files, r.files(p, "proof"))
	if s.Guardian != nil && !p.Minor {
		fields = append(fields, signing.Field{Name: "sheet-guardian", Value: s.Guardian.Subject.Key()})
	} else if d := cmp.Or(s.Guardian, s.Agent, s.Representative); d != nil {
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
