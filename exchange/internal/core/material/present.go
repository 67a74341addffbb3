package material

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// Presentation is what leaves the holder: the signed body, and salt and value of
// the fields that are shown. It prints redacted.
//
// Disclosed fields are certified by the issuer's signature over Body. Findings are
// not: the holder computes them from a field that it does not show, and they are
// certified by the holder's signature over the response that carries the
// presentation, together with the time they were computed for and the request that
// names what was compared. A presentation with findings proves nothing outside of
// that response.
type Presentation struct {
	Body        []byte       `cbor:"1,keyasint"`
	Sig         gm.Signature `cbor:"2,keyasint"`
	SubjectSalt gm.Digest    `cbor:"3,keyasint"`
	Disclosed   []Disclosure `cbor:"4,keyasint,omitempty"`
	Findings    []Finding    `cbor:"5,keyasint,omitempty"`
}

// Finding is what the holder says of a field that it does not show: whether it has
// a value, equals the one that was stated, or fulfils a predicate, or what is left of
// it when it is masked.
type Finding struct {
	Field     exchange.Field `cbor:"1,keyasint"`
	Predicate string         `cbor:"2,keyasint,omitempty"`
	Holds     bool           `cbor:"3,keyasint"`
	Mode      exchange.Mode  `cbor:"4,keyasint,omitempty"` // zero for a predicate, which was there first
	Part      string         `cbor:"5,keyasint,omitempty"` // of the value, in mode Mask
}

// about returns the finding of a view, without what was found.
func about(v exchange.View) Finding {
	f := Finding{Field: v.Field, Predicate: v.Predicate, Mode: v.Mode}
	if v.Mode == exchange.Predicate {
		f.Mode = 0
	}
	return f
}

// Want is what a presentation must be about and show. Zero values match nothing,
// At excepted.
type Want struct {
	Item    exchange.Item
	Subject exchange.Subject
	Views   []exchange.View
	Issuer  exchange.Dept
	Cert    gm.Digest // of the issuer's signing certificate
	At      time.Time // must lie in the material's validity; zero leaves that to the caller, who finds it in Verified
}

// Verified is what a presentation proved.
type Verified struct {
	MaterialID [16]byte
	IssuedAt   time.Time
	ValidFrom  time.Time            // zero: no bound
	ValidTo    time.Time            // zero: no bound
	Licence    bool                 // whether it still stands, the ledger says
	Fields     []exchange.Disclosed // in the order of the views asked for
}

// Present shows exactly the views, with predicates decided as of asOf. expect holds
// what the fields in mode Compare are compared with; one that it lacks is ErrViews. A
// field that the material does not have is ErrNoField, an empty view list or a view
// named twice is ErrViews, and a material outside its validity is ErrValidity.
func (m Material) Present(views []exchange.View, expect map[exchange.Field]string, asOf time.Time) (Presentation, error) {
	if err := checkViews(views); err != nil {
		return Presentation{}, err
	}
	b, err := decodeBody(m.Body)
	if err != nil {
		return Presentation{}, err
	}
	if !b.inForce(asOf) {
		return Presentation{}, ErrValidity
	}
	p := Presentation{Body: slices.Clone(m.Body), Sig: m.Sig, SubjectSalt: m.SubjectSalt}
	for _, v := range views {
		i := slices.IndexFunc(m.Disclosures, func(d Disclosure) bool { return d.Field == v.Field })
		if i < 0 {
			return Presentation{}, fmt.Errorf("%w: %s", ErrNoField, v.Field)
		}
		if v.Mode == exchange.Value {
			p.Disclosed = append(p.Disclosed, m.Disclosures[i])
			continue
		}
		f, err := find(v, m.Disclosures[i].Value, expect, asOf)
		if err != nil {
			return Presentation{}, err
		}
		p.Findings = append(p.Findings, f)
	}
	return p, nil
}

// find says of a value what a mode below Value discloses.
func find(v exchange.View, value string, expect map[exchange.Field]string, asOf time.Time) (f Finding, err error) {
	f = about(v)
	switch v.Mode {
	case exchange.Exists:
		f.Holds = value != ""
	case exchange.Compare:
		stated, ok := expect[v.Field]
		if !ok || stated == "" {
			return f, fmt.Errorf("%w: nothing to compare %s with", ErrViews, v.Field)
		}
		f.Holds = value == stated
	case exchange.Predicate:
		f.Holds, err = EvalPredicate(v.Predicate, v.Field, value, asOf)
	case exchange.Mask:
		f.Part, f.Holds = Mask(value), value != ""
	default:
		err = fmt.Errorf("%w: %s of %s", ErrViews, v.Mode, v.Field)
	}
	return f, err
}

// Verify checks the presentation against the issuer's key and w: the issuer's
// signature, item, issuer, certificate and subject, that each shown field opens a
// digest of the signed body, and that exactly the views of w are there; one more
// or one less is ErrViews.
func (p Presentation) Verify(e gm.Engine, issuer gm.PublicKey, w Want) (Verified, error) {
	if err := checkViews(w.Views); err != nil {
		return Verified{}, err
	}
	b, err := verifyBody(e, issuer, p.Body, p.Sig, p.SubjectSalt, w)
	if err != nil {
		return Verified{}, err
	}
	if err := b.opened(e, p.Disclosed); err != nil {
		return Verified{}, err
	}
	return p.show(b, w.Views)
}

// Shown returns what the presentation shows, if that is exactly the views. It checks no signature or digest, so the
// caller must have verified the holder's signature on the response that carries it.
func (p Presentation) Shown(views []exchange.View) (Verified, error) {
	b, err := decodeBody(p.Body)
	if err := cmp.Or(checkViews(views), err); err != nil {
		return Verified{}, err
	}
	return p.show(b, views)
}

func (p Presentation) show(b body, views []exchange.View) (Verified, error) {
	// As many as there are views, none twice, and each view found: then they
	// are the same set.
	if len(p.Disclosed)+len(p.Findings) != len(views) {
		return Verified{}, fmt.Errorf("%w: %d views instead of %d", ErrViews, len(p.Disclosed)+len(p.Findings),
			len(views))
	}
	h := b.head()
	out := Verified{MaterialID: h.ID, IssuedAt: h.IssuedAt, ValidFrom: h.ValidFrom, ValidTo: h.ValidTo, Licence: h.Licence}
	for _, v := range views {
		d, ok := p.shown(v)
		if !ok {
			return Verified{}, fmt.Errorf("%w: %s %s is missing", ErrViews, v.Field, v.Mode)
		}
		out.Fields = append(out.Fields, d)
	}
	return out, nil
}

// Head reads what the presentation says of its material. Verify believes it.
func (p Presentation) Head() (Head, error) {
	b, err := decodeBody(p.Body)
	if err != nil {
		return Head{}, err
	}
	return b.head(), nil
}

// Values calls visit with each value that the presentation shows.
func (p Presentation) Values(visit func(exchange.Field, string)) {
	for _, d := range p.Disclosed {
		visit(d.Field, d.Value)
	}
}

// shown finds the view in what the presentation shows.
func (p Presentation) shown(v exchange.View) (exchange.Disclosed, bool) {
	if v.Mode == exchange.Value {
		i := slices.IndexFunc(p.Disclosed, func(d Disclosure) bool { return d.Field == v.Field })
		if i < 0 {
			return exchange.Disclosed{}, false
		}
		return exchange.Disclosed{View: v, Value: p.Disclosed[i].Value}, true
	}
	want := about(v)
	i := slices.IndexFunc(p.Findings, func(f Finding) bool {
		return f.Field == want.Field && f.Predicate == want.Predicate && f.Mode == want.Mode
	})
	if i < 0 || v.Mode != exchange.Mask && p.Findings[i].Part != "" {
		return exchange.Disclosed{}, false
	}
	return exchange.Disclosed{View: v, Value: p.Findings[i].Part, Holds: p.Findings[i].Holds}, true
}

// verifyBody checks everything that does not depend on which fields are shown.
func verifyBody(e gm.Engine, issuer gm.PublicKey, raw []byte, sig gm.Signature, salt gm.Digest, w Want) (body, error) {
	if !e.Verify(issuer, gm.Preimage(domainBody, raw), sig) {
		return body{}, fmt.Errorf("%w: the signature does not hold", ErrForged)
	}
	b, err := decodeBody(raw)
	if err != nil {
		return body{}, err
	}
	switch {
	case b.Item != w.Item:
		return body{}, fmt.Errorf("%w: item", ErrOther)
	case b.Issuer != w.Issuer:
		return body{}, fmt.Errorf("%w: issuer", ErrOther)
	case b.Cert != w.Cert || w.Cert == gm.Digest{}:
		return body{}, fmt.Errorf("%w: certificate", ErrOther)
	case !validSubject(w.Subject) || b.Subject != commitSubject(e, salt, w.Subject):
		return body{}, fmt.Errorf("%w: subject", ErrOther)
	case !w.At.IsZero() && !b.inForce(w.At):
		return body{}, ErrValidity
	}
	return b, nil
}

// checkViews refuses what is not a request for something, each thing once.
func checkViews(views []exchange.View) error {
	if len(views) == 0 || len(views) > exchange.MaxViews {
		return fmt.Errorf("%w: %d views are asked for", ErrViews, len(views))
	}
	seen := make(map[exchange.View]bool, len(views))
	for _, v := range views {
		if !v.Valid() || seen[v] {
			return fmt.Errorf("%w: a view is malformed or named twice", ErrViews)
		}
		seen[v] = true
	}
	return nil
}

// String withholds the fields.
func (p Presentation) String() string { return "presentation withheld" }

// GoString withholds the fields.
func (p Presentation) GoString() string { return p.String() }

// LogValue withholds the fields.
func (p Presentation) LogValue() slog.Value { return slog.StringValue(p.String()) }

// String withholds what was found.
func (f Finding) String() string { return string(f.Field) + " " + f.Predicate + " withheld" }

// GoString withholds what was found.
func (f Finding) GoString() string { return f.String() }
