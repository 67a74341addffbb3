// Package definition reads the matter definitions that departments have published, and verifies their signatures.
package definition

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
)

// maxCached bounds the cache of parsed bundles.
const maxCached = 256

// A Registry is safe for concurrent use. The definitions that it returns are shared, and must not be changed.
type Registry struct {
	// Endpoints lists the endpoints that Uses adds, with the faults that only their node knows. It may be nil.
	Endpoints func(ctx context.Context, all bool) ([]impact.Use, error)

	member *local.Member
	files  memo.Table[gm.Digest, matterfile.File] // by the digest of their text
	last   lastSurvey

	mu     sync.Mutex
	parsed map[versions][]matter.Definition
}

// versions identifies a bundle and the membership by which it was verified.
type versions struct{ bundle, member uint64 }

// New returns the registry of p's ledger.
func New(p *local.Member) *Registry {
	return &Registry{member: p, parsed: map[versions][]matter.Definition{}}
}

// Definitions lists the definitions in force, by matter and lead.
func (r *Registry) Definitions(ctx context.Context) ([]matter.Definition, error) {
	var p publications
	err := r.member.Ledger.Read(ctx, func(v *ledger.View) error {
		p = publishedIn(v)
		return nil
	})
	return r.openAll(r.member.Ledger.PartSource(), p), err // outside the view: a city's take seconds to parse
}

// InForce is Definitions for any view, also one of the past.
func (r *Registry) InForce(v *ledger.View) []matter.Definition {
	return r.openAll(v.PartSource(), publishedIn(v))
}

// publications are the leads' bundles in force, and what has moved since.
type publications struct {
	bundles []published
	moved   ledger.Successions
}

// published is a lead's bundle with its membership.
type published struct{ bundle, member *ledger.Fact }

func publishedIn(v *ledger.View) publications {
	p := publications{moved: v.Successions()}
	for _, f := range v.All(ledger.FactMatters) {
		if member := v.Fact(ledger.FactMember, f.Key); f.In(v.Now()) && member.In(v.Now()) {
			p.bundles = append(p.bundles, published{f, member})
		}
	}
	return p
}

// openAll returns the definitions in the bundles. A matter that has moved ends its old lead's definition.
func (r *Registry) openAll(src parts.Source, p publications) (all []matter.Definition) {
	for _, b := range p.bundles {
		all = append(all, r.open(src, b.bundle, b.member)...)
	}
	all = slices.DeleteFunc(all, func(d matter.Definition) bool { return p.moved.Lead(d.Lead, d.Matter) != d.Lead })
	slices.SortFunc(all, func(a, b matter.Definition) int {
		return cmp.Or(cmp.Compare(a.Matter, b.Matter), cmp.Compare(a.Lead, b.Lead))
	})
	return all
}

// Definition returns a matter's definition in force. Publication refuses a second lead; if two have published at the
// same time, each uses its own definition and the others get an error.
func (r *Registry) Definition(ctx context.Context, m exchange.Matter) (matter.Definition, error) {
	all, err := r.Definitions(ctx)
	if err != nil {
		return matter.Definition{}, err
	}
	all = slices.DeleteFunc(all, func(d matter.Definition) bool { return d.Matter != m })
	if i := slices.IndexFunc(all, func(d matter.Definition) bool { return d.Lead == r.member.Self }); i >= 0 {
		return all[i], nil
	}
	switch len(all) {
	case 0:
		return matter.Definition{}, r.undefined(ctx, m)
	case 1:
		return all[0], nil
	}
	return matter.Definition{}, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
		Op: "definition.Read", Msg: fmt.Sprintf("both %s and %s claim to lead this matter", all[0].Lead, all[1].Lead),
		Hint: "one of them must remove its definition and run xinqiao matter publish"}
}

// HasStep reports whether a definition in force gives a department a step in a matter.
func (r *Registry) HasStep(ctx context.Context, m exchange.Matter, dept exchange.Dept) (bool, error) {
	all, err := r.Definitions(ctx)
	return slices.ContainsFunc(all, func(d matter.Definition) bool {
		return d.Matter == m && slices.ContainsFunc(d.Steps, func(st matter.Step) bool { return st.Department == dept })
	}), err
}

// undefined returns the error for a matter without a definition in force. It names the successor, if there is one.
func (r *Registry) undefined(ctx context.Context, m exchange.Matter) error {
	var moved ledger.Successions
	if err := r.member.Ledger.Read(ctx, func(v *ledger.View) error {
		moved = v.Successions()
		return nil
	}); err != nil {
		return err
	}
	for _, from := range slices.Sorted(maps.Keys(moved)) {
		if to := moved.Lead(from, m); to != from {
			return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "definition.Read",
				Pointer: "/matter", Msg: fmt.Sprintf("this matter has moved to %s, which has not published it yet", to),
				Hint: "that department runs xinqiao member inherit, then xinqiao matter sign and publish"}
		}
	}
	return notFound("no definition of this matter is in force")
}

// DefinitionAt returns one version of a definition, even if it has been replaced or has expired. It follows the
// lead's publications back through the ledger, so it does not find one that has been archived.
func (r *Registry) DefinitionAt(
	ctx context.Context, m exchange.Matter, lead exchange.Dept, version uint32,
) (matter.Definition, error) {
	var f, member *ledger.Fact
	err := r.member.Ledger.Read(ctx, func(v *ledger.View) error {
		f, member = v.Fact(ledger.FactMatters, string(lead)), v.Fact(ledger.FactMember, string(lead))
		return nil
	})
	if err == nil && f != nil && f.Serial > uint64(version) {
		f, err = r.earlier(f, uint64(version))
	}
	if err == nil && f != nil {
		member, err = r.member.Ledger.MemberFor(member, f.Time)
	}
	if err != nil && !errors.Is(err, ledger.ErrArchived) {
		return matter.Definition{}, err
	}
	if f != nil && f.Active && f.Serial == uint64(version) {
		for _, d := range r.open(r.member.Ledger.PartSource(), f, member) {
			if d.Matter == m {
				return d, nil
			}
		}
	}
	return matter.Definition{}, notFound(fmt.Sprintf("this node has no version %d of the matter from %s",
		version, lead))
}

// earlier returns the version of f with the given serial, or nil.
func (r *Registry) earlier(f *ledger.Fact, serial uint64) (*ledger.Fact, error) {
	for version := f.Version; version > 0; {
		leaf, e, err := r.member.EntryAt(version - 1)
		if err != nil || e.Fact == nil || e.Fact.Serial < serial {
			return nil, err
		}
		c := e.Fact
		if c.Serial == serial {
			return &ledger.Fact{Type: c.Type, Key: c.Key, Version: version, Active: true, Serial: c.Serial,
				NotBefore: c.NotBefore, NotAfter: c.NotAfter, Content: c.Content, Commitment: c.Commitment,
				Time: leaf.At()}, nil
		}
		version = c.Replaces
	}
	return nil, nil
}

// open returns the definitions in a bundle. One that two administrators have not signed defines nothing.
func (r *Registry) open(src parts.Source, f, member *ledger.Fact) []matter.Definition {
	key := versions{f.Version, member.Ref().Version}
	r.mu.Lock()
	list, known := r.parsed[key]
	r.mu.Unlock()
	if known {
		return list
	}
	// Without the lock: outside a view, src takes the ledger's, which those who wait here may hold.
	files, err := r.verify(src, f, member)
	if err != nil {
		r.member.Log.Warn("ignoring a department's matter definitions", "lead", f.Key, "err", err)
	}
	for _, file := range files {
		list = append(list, file.Definition)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.parsed) >= maxCached {
		clear(r.parsed)
	}
	r.parsed[key] = list
	return list
}

// verify checks a bundle's signatures as of its publication, and parses it. The caller checks its validity now.
func (r *Registry) verify(src parts.Source, f, member *ledger.Fact) ([]matterfile.File, error) {
	terms, err := decision.BundleTerms(r.member.Ledger.Origin(), f, member, time.Unix(f.NotBefore, 0))
	if err != nil {
		return nil, err
	}
	signed, err := decision.SignedBundle(src, f)
	if err == nil {
		err = signed.Check(r.member.Engine, terms)
	}
	if err != nil {
		return nil, err
	}
	return r.Parse(exchange.Dept(f.Key), uint32(f.Serial), signed.Files)
}

// Parse is matter.ParseBundle, but does not parse a text again that it has seen lately.
func (r *Registry) Parse(lead exchange.Dept, version uint32, texts map[string][]byte) ([]matterfile.File, error) {
	return matterfile.ParseBundleWith(lead, version, texts, func(name string, text []byte) (matterfile.File, error) {
		f, err := memo.Get(&r.files, r.member.Engine.Sum(text), func() (matterfile.File, int, error) {
			f, err := matterfile.Parse(name, text)
			return f, len(text), err
		})
		f.Name = name
		return f, err
	})
}

func notFound(msg string) error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "definition.Read", Msg: msg,
		Hint: "list the matters with xinqiao matter list; " +
			"the lead department publishes one with xinqiao matter publish"}
}
