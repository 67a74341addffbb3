package audit

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
	"xinqiao/ledger/merkle"
	"xinqiao/ledger/verify"
)

// errLedger reports leaves that are not those of the tree head with which they come, or
// not those that another department has disclosed.
var errLedger = errors.New("these leaves are not the ledger's")

// An Opener opens a sealed detail with the authority's key.
type Opener func(entry ledger.ID, sealed []byte) ([]byte, error)

// Signed checks the requester's signature of body, by its certificate with this fingerprint.
type Signed func(cert gm.Digest, domain string, body []byte, sig gm.Signature) error

// Asked reports whether the requester has signed for all that a detail and its entry say
// about the question. Package broker knows the form of requests.
type Asked func(a *ledger.Access, d ledger.Body, by Signed) error

// An Audit is what departments have disclosed so far. It is not safe for concurrent use.
type Audit struct {
	// Identifiers returns the keys under which a table's index may have a subject. New sets it to the subject alone.
	Identifiers func(subject string) []string

	trust  verify.Trust
	engine gm.Engine
	open   Opener
	asked  Asked
	only   *string // see Restrict

	next     uint64 // the one after the last entry that anybody has disclosed
	covered  map[exchange.Dept][]span
	accesses map[uint64]*access
	erased   map[erased]Erasure
}

// erased names an access whose detail is gone.
type erased struct {
	holder exchange.Dept
	entry  ledger.ID
}

// access is one access of the ledger, and its detail once somebody has disclosed it.
type access struct {
	ledger.Access
	id     ledger.ID
	row    exchange.LedgerRow
	detail *ledger.Body
	proof  proof // of detail
	from   map[exchange.Dept]statement
	later  uint64 // the entry by which the holder says that the detail was erased later on

	table   []index.TablePart
	indexed bool // a party has disclosed the index of all the table's columns
}

// statement is what a department has disclosed of a detail. The better one of two files counts.
type statement uint8

const (
	closed  statement = iota + 1 // it does not open
	another                      // it is not what the entry commits to
	given
)

// proof says what shows that the requester has asked for what a detail says. The better one
// of two files counts: one may lack a certificate.
type proof uint8

const (
	unproven proof = iota
	forged
	proven
)

// New begins an audit.
func New(t verify.Trust, e gm.Engine, open Opener, asked Asked) *Audit {
	return &Audit{trust: t, engine: e, open: open, asked: asked, covered: map[exchange.Dept][]span{},
		Identifiers: func(subject string) []string { return []string{subject} },
		accesses:    map[uint64]*access{}, erased: map[erased]Erasure{}}
}

// Add takes in one department's disclosure. After an error nothing of it counts.
func (a *Audit) Add(r io.Reader) error {
	d, h, err := newReader(a.engine, r)
	if err != nil {
		return err
	}
	signers, err := verify.NewSigners(a.trust, h.Certificates)
	if err != nil {
		return err
	}
	head, err := signers.HeadAfter(h.Membership, h.Note)
	if err != nil {
		return err
	}
	edge, err := merkle.NewEdge(a.engine, h.First, h.Edge)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrFormat, err)
	}
	if h.First >= head.Size {
		return fmt.Errorf("%w: it has no entry", ErrFormat)
	}
	accesses, gone, has := map[uint64]*access{}, map[erased]Erasure{}, span{first: h.First, next: head.Size}
	for at := h.First; at < head.Size; at++ {
		var x Disclosed
		if err := d.next(&x); err != nil {
			return err
		}
		leaf, e, err := ledger.DecodeLeaf(x.Leaf)
		if err != nil {
			return fmt.Errorf("%w: leaf %d: %w", ErrFormat, at, err)
		}
		if has.end = leaf.At(); at == h.First {
			has.begin = has.end
		}
		hash := merkle.LeafHash(a.engine, x.Leaf)
		edge.Append(hash)
		switch {
		case e.Access != nil:
			accesses[at] = a.read(h.Dept, at, leaf, e, hash, x, signers)
			if err := a.readTable(d, h.Dept, accesses[at], x.TableParts); err != nil {
				return err
			}
		case e.Erase != nil && leaf.Result == ledger.Committed:
			gone[erased{e.Erase.Holder, e.Erase.Entry}] = Erasure{Order: at, By: e.Author, Time: leaf.At(), Reason: e.Erase.Reason.String()}
		}
	}
	sum, sig, err := d.signature()
	if err != nil {
		return err
	}
	if edge.Size() != head.Size || edge.Root() != head.Root {
		return fmt.Errorf("%w: they lead to another root", errLedger)
	}
	if err := signers.Signed(h.Dept, h.Signer, time.Unix(h.Created, 0), domain, sum, sig); err != nil {
		return err
	}
	if err := signers.Follow(has.end, time.Unix(h.Created, 0)); err != nil {
		return err
	}
	return a.merge(h.Dept, has, accesses, gone)
}

func (a *Audit) read(by exchange.Dept, at uint64, leaf ledger.Leaf, e ledger.Entry, hash gm.Digest, d Disclosed, signers verify.Signers) *access {
	x := &access{Access: *e.Access, id: e.ID, from: map[exchange.Dept]statement{}, row: exchange.LedgerRow{Index: at, Entry: e.ID.String(), Kind: e.Kind.String(), Result: leaf.Result.String(), Time: leaf.At(),
		Author: e.Author, Holder: e.Access.Holder, Requester: e.Access.Requester, Class: e.Access.Class, Outcome: e.Access.Outcome, Leaf: hex.EncodeToString(hash[:])}}
	if by == x.Holder {
		x.later = d.Erased
	}
	if len(d.Detail) == 0 {
		return x
	}
	raw, err := a.open(e.ID, d.Detail)
	if err != nil {
		x.from[by] = closed
		return x
	}
	body, commitment, err := ledger.DecodeBody(a.engine, raw)
	if err != nil || commitment != e.Access.Body {
		x.from[by] = another
		return x
	}
	x.detail, x.from[by] = &body, given
	err = a.asked(e.Access, body, func(cert gm.Digest, domain string, b []byte, sig gm.Signature) error {
		err := signers.Signed(x.Requester, cert, leaf.At(), domain, b, sig)
		if err != nil { // it may have ended while the entry was on its way
			err = signers.Signed(x.Requester, cert, time.UnixMilli(e.Origin), domain, b, sig)
		}
		return err
	})
	var f *verify.Failure
	switch {
	case err == nil:
		x.proof = proven
	case !errors.As(err, &f) || f.Reason == verify.ReasonManifestSig:
		x.proof = forged
	}
	return x
}

// merge adds a disclosure that holds in itself.
func (a *Audit) merge(by exchange.Dept, has span, accesses map[uint64]*access, gone map[erased]Erasure) error {
	for at, x := range accesses {
		if known := a.accesses[at]; known != nil && known.row.Leaf != x.row.Leaf {
			return fmt.Errorf("%w: entry %d is another than in the files before; keep all of them, they convict somebody", errLedger, at)
		}
	}
	a.next = max(a.next, has.next)
	a.covered[by] = joined(a.covered[by], has)
	for at, x := range accesses {
		known := a.accesses[at]
		if known == nil {
			a.accesses[at] = x
			continue
		}
		known.from[by] = max(known.from[by], x.from[by])
		known.later = max(known.later, x.later)
		known.table = append(known.table, x.table...)
		known.indexed = known.indexed || x.indexed
		if x.detail != nil {
			known.detail, known.proof = x.detail, max(known.proof, x.proof)
		}
	}
	maps.Copy(a.erased, gone)
	return nil
}

// Search returns the accesses that match, newest first: those about a subject, or of an
// operator, wherever they were. Only details that were disclosed can match, and of them only
// what the requester has signed for: nobody is listed on another's word.
func (a *Audit) Search(q exchange.LedgerQuery) (all []exchange.LedgerRow, err error) {
	key := []byte(rand.Text()) // the index keeps tags of subjects; this one is gone with it
	x := index.New(func(subject string) index.Tag {
		d := gm.HMAC(a.engine, key, []byte(subject))
		return index.Tag(d[:])
	})
	for _, at := range slices.Sorted(maps.Keys(a.accesses)) {
		one := a.accesses[at]
		x.Add(one.row)
		if d := one.detail; d != nil && one.proof == proven {
			x.Open(one.Holder, one.row.Entry,
				index.Detail{Subject: d.Subject.Key(), Item: d.Item, Views: d.Views, Purpose: d.Purpose, Case: d.Case,
					Operator: d.Operator, Unit: d.Unit, Supervisor: d.Supervisor, Authority: d.Authority,
					Signed: d.Signed, Rule: d.Rule, Reasons: d.Reasons, Deferred: d.Deferred})
		}
	}
	x.SetCosigned(a.next)
	finder := x.WithTables(a.tablesWith(q.Subject))
	for {
		rows, next, err := finder.Search(q)
		if err != nil {
			return nil, err
		}
		all = append(all, rows...)
		if next == "" {
			return all, nil
		}
		q.Page.Cursor = next
	}
}
