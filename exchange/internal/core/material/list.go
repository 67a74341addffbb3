package material

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

const (
	domainList   = "xinqiao/material-list/v1"
	domainRow    = "xinqiao/material-row/v1"
	domainTotals = "xinqiao/material-totals/v1"
)

// ErrTooLarge reports rows that do not fit into one response.
var ErrTooLarge = errors.New("the rows are too large together")

// A List is the presentation of an item that is a list. Unlike a Material it is signed for one request, and has nothing
// but the requested views. If those are all totals, it has no rows and its size does not depend on their number.
// It prints redacted.
type List struct {
	Body   []byte       `cbor:"1,keyasint"` // exactly what was signed
	Sig    gm.Signature `cbor:"2,keyasint"`
	Salt   gm.Digest    `cbor:"3,keyasint"`
	Rows   []ShownRow   `cbor:"4,keyasint,omitempty"`
	Totals []Finding    `cbor:"5,keyasint,omitempty"`
}

// A ShownRow is one row of a List: either a finding for each view, or the presentation of a licence.
type ShownRow struct {
	Findings []Finding     `cbor:"1,keyasint,omitempty"` // in the order of the views; Part holds a value
	Licence  *Presentation `cbor:"2,keyasint,omitempty"`
}

// listBody is what the holder signs. Field numbers are final.
type listBody struct {
	Suite    string          `cbor:"1,keyasint"`
	Item     exchange.Item   `cbor:"2,keyasint"`
	Schema   uint32          `cbor:"3,keyasint"`
	Issuer   exchange.Dept   `cbor:"4,keyasint"`
	Cert     gm.Digest       `cbor:"5,keyasint"`
	Subject  gm.Digest       `cbor:"6,keyasint"`
	IssuedAt int64           `cbor:"7,keyasint"` // Unix seconds
	Params   exchange.Params `cbor:"8,keyasint,omitempty"`
	Count    uint32          `cbor:"9,keyasint"`            // of the rows shown
	Rows     []gm.Digest     `cbor:"10,keyasint,omitempty"` // in their order
	Totals   gm.Digest       `cbor:"11,keyasint"`
}

// numberedRow is what a row's digest is made of.
type numberedRow struct {
	Number uint32   `cbor:"1,keyasint"` // from 1
	Row    ShownRow `cbor:"2,keyasint"`
}

// ListDraft is what a holder certifies about a list.
type ListDraft struct {
	Item    exchange.CatalogueItem
	Subject exchange.Subject
	Cert    gm.Digest // SM3 of the holder's signing certificate
	At      time.Time
	Params  exchange.Params
	Views   []exchange.View
	Rows    []Row // after Order
	// Expect returns what the fields of a row are compared with, byte for byte. It is called only for mode Compare.
	Expect func(Row) (map[exchange.Field]string, error)
}

// SplitViews separates the views that each row shows from the predicates over the whole list.
func SplitViews(views []exchange.View) (perRow, totals []exchange.View) {
	for _, v := range views {
		if v.IsTotal() {
			totals = append(totals, v)
		} else {
			perRow = append(perRow, v)
		}
	}
	return perRow, totals
}

// IssueList signs exactly the views of d. The salt comes from rand.
func IssueList(e gm.Engine, s Signer, rand io.Reader, d ListDraft) (List, error) {
	if err := checkViews(d.Views); err != nil {
		return List{}, err
	}
	l, err := d.show()
	if err != nil {
		return List{}, err
	}
	if _, err := io.ReadFull(rand, l.Salt[:]); err != nil {
		return List{}, fmt.Errorf("issue %s: random bytes: %w", d.Item.Item, err)
	}
	b := listBody{Suite: gm.Suite, Item: d.Item.Item, Schema: d.Item.Version, Issuer: d.Item.Holder, Cert: d.Cert,
		Subject: commitSubject(e, l.Salt, d.Subject), IssuedAt: d.At.Unix(), Params: d.Params,
		Count: uint32(len(l.Rows))}
	var size int
	if b.Rows, b.Totals, size = l.digests(e); size > maxListSize {
		return List{}, ErrTooLarge
	}
	l.Body = canon.MustMarshal(b)
	if l.Sig, err = s.Sign(domainList, l.Body); err != nil {
		return List{}, fmt.Errorf("issue %s: %w", d.Item.Item, err)
	}
	return l, nil
}

// maxListSize bounds the encoded rows. It leaves room in the response for an annotation of each row's files.
const maxListSize = 3 << 20

func (d *ListDraft) show() (l List, err error) {
	perRow, totals := SplitViews(d.Views)
	for _, v := range totals {
		f, err := total(v, d.Rows)
		if err != nil {
			return l, err
		}
		l.Totals = append(l.Totals, f)
	}
	if len(perRow) == 0 {
		return l, nil
	}
	l.Rows = make([]ShownRow, len(d.Rows))
	for i, row := range d.Rows {
		if l.Rows[i], err = d.showRow(row, perRow); err != nil {
			return l, err
		}
	}
	return l, nil
}

func (d *ListDraft) showRow(row Row, views []exchange.View) (shown ShownRow, err error) {
	var expect map[exchange.Field]string
	if slices.ContainsFunc(views, func(v exchange.View) bool { return v.Mode == exchange.Compare }) {
		if expect, err = d.Expect(row); err != nil {
			return shown, err
		}
	}
	for _, v := range views {
		value, present := row.Value(v.Field)
		f := Finding{Field: v.Field, Mode: v.Mode, Part: value}
		if v.Mode != exchange.Value {
			f, err = find(v, value, expect, d.At)
		}
		if !present || errors.Is(err, ErrPredicate) {
			return shown, CellError{v.Field}
		} else if err != nil {
			return shown, err
		}
		shown.Findings = append(shown.Findings, f)
	}
	if row.Licence == nil {
		return shown, nil
	}
	p, err := row.Licence.Present(views, expect, d.At)
	return ShownRow{Licence: &p}, err
}

// digests returns what the signed body has of the rows and totals, and the size of the encoded rows.
func (l List) digests(e gm.Engine) (rows []gm.Digest, totals gm.Digest, size int) {
	for i, row := range l.Rows {
		encoded := canon.MustMarshal(numberedRow{Number: uint32(i + 1), Row: row})
		rows, size = append(rows, gm.Commit(e, domainRow, l.Salt[:], encoded)), size+len(encoded)
	}
	return rows, gm.Commit(e, domainTotals, l.Salt[:], canon.MustMarshal(append([]Finding{}, l.Totals...))), size
}

// Cert returns the SM3 of the certificate with which the list claims to be signed.
func (l List) Cert() (gm.Digest, error) {
	var b listBody
	if err := canon.Unmarshal(l.Body, &b); err != nil {
		return gm.Digest{}, fmt.Errorf("%w: %w", ErrForm, err)
	}
	return b.Cert, nil
}

// VerifiedList is what a List proved.
type VerifiedList struct {
	IssuedAt time.Time
	Totals   []exchange.Disclosed
	// Rows is nil if only totals were requested. Of a row that is no licence, only Fields is set.
	Rows []Verified
}

// Verify checks the list against the holder's key, w and the request's parameters: the signature, that the rows are
// all there and in their order, and that exactly the views of w are shown. A licence in a row may be signed with an
// earlier certificate, so verifyLicence checks it.
func (l List) Verify(e gm.Engine, issuer gm.PublicKey, w Want, params exchange.Params,
	verifyLicence func(*Presentation, Want) (Verified, error)) (VerifiedList, error) {
	b, err := l.verifyBody(e, issuer, w, params)
	if err != nil {
		return VerifiedList{}, err
	}
	out, err := l.show(w, verifyLicence)
	if err == nil {
		out.IssuedAt = instant(b.IssuedAt)
	}
	return out, err
}

// Shown is [Presentation.Shown] for a list. Its result has no IssuedAt.
func (l List) Shown(views []exchange.View) (VerifiedList, error) {
	if err := checkViews(views); err != nil {
		return VerifiedList{}, err
	}
	return l.show(Want{Views: views}, func(p *Presentation, w Want) (Verified, error) { return p.Shown(w.Views) })
}

func (l List) show(w Want, verifyLicence func(*Presentation, Want) (Verified, error)) (out VerifiedList, err error) {
	var none VerifiedList
	perRow, totals := SplitViews(w.Views)
	if out.Totals, err = disclose(l.Totals, totals); err != nil {
		return none, err
	}
	if len(perRow) > 0 {
		out.Rows = make([]Verified, len(l.Rows))
	} else if len(l.Rows) > 0 {
		return none, fmt.Errorf("%w: it has rows", ErrViews)
	}
	w.Views = perRow
	for i, row := range l.Rows {
		switch {
		case row.Licence == nil:
			out.Rows[i].Fields, err = disclose(row.Findings, perRow)
		case len(row.Findings) > 0:
			err = ErrViews
		default:
			out.Rows[i], err = verifyLicence(row.Licence, w)
		}
		if err != nil {
			return none, fmt.Errorf("row %d: %w", i+1, err)
		}
	}
	return out, nil
}

func (l List) verifyBody(e gm.Engine, issuer gm.PublicKey, w Want, params exchange.Params) (b listBody, err error) {
	if err := checkViews(w.Views); err != nil {
		return b, err
	}
	if !e.Verify(issuer, gm.Preimage(domainList, l.Body), l.Sig) {
		return b, fmt.Errorf("%w: the signature does not hold", ErrForged)
	}
	if err := canon.Unmarshal(l.Body, &b); err != nil || b.Suite != gm.Suite || b.IssuedAt <= 0 ||
		b.Count > exchange.MaxRows {
		return b, fmt.Errorf("%w: its signed part", ErrForm)
	}
	if b.Item != w.Item || b.Issuer != w.Issuer || b.Cert != w.Cert ||
		b.Subject != commitSubject(e, l.Salt, w.Subject) ||
		!maps.Equal(b.Params, params) {
		return b, fmt.Errorf("%w: item, issuer, certificate, subject or parameters", ErrOther)
	}
	if int(b.Count) != len(l.Rows) {
		return b, fmt.Errorf("%w: it has %d rows instead of %d", ErrForged, len(l.Rows), b.Count)
	}
	if rows, totals, _ := l.digests(e); !slices.Equal(rows, b.Rows) || totals != b.Totals {
		return b, fmt.Errorf("%w: a row or total was changed or moved", ErrForged)
	}
	return b, nil
}

// disclose pairs findings with the views that they must answer, in order.
func disclose(findings []Finding, views []exchange.View) (out []exchange.Disclosed, err error) {
	if len(findings) != len(views) {
		return nil, fmt.Errorf("%w: %d views instead of %d", ErrViews, len(findings), len(views))
	}
	for i, v := range views {
		f, want := findings[i], about(v)
		want.Holds = f.Holds && v.Mode != exchange.Value
		if v.Mode == exchange.Value || v.Mode == exchange.Mask {
			want.Part = f.Part
		}
		if f != want {
			return nil, fmt.Errorf("%w: %s %s is missing", ErrViews, v.Field, v.Mode)
		}
		out = append(out, exchange.Disclosed{View: v, Value: f.Part, Holds: f.Holds})
	}
	return out, nil
}

// Values calls visit with each value that the rows show.
func (l List) Values(visit func(exchange.Field, string)) {
	for _, row := range l.Rows {
		if row.Licence != nil {
			row.Licence.Values(visit)
		}
		for _, f := range row.Findings {
			if f.Mode == exchange.Value {
				visit(f.Field, f.Part)
			}
		}
	}
}

// String withholds the rows.
func (l List) String() string { return "list withheld" }

// GoString withholds the rows.
func (l List) GoString() string { return l.String() }

// LogValue withholds the rows.
func (l List) LogValue() slog.Value { return slog.StringValue(l.String()) }
