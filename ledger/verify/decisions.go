package verify

import (
	"cmp"
	"encoding/hex"
	"errors"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
)

// Evaluator makes a decision once more. It returns a *Failure when the rules of then do not
// give what was recorded, and otherwise why it cannot tell, or "" when they do. This
// package knows no rules: whoever runs it brings the judge.
type Evaluator func(Past) (Gap, error)

// Past is an access with everything that its decision rested on, all of it proven.
type Past struct {
	Origin string // of the ledger
	Leaf   ledger.Leaf
	Entry  ledger.Entry
	Body   ledger.Body
	Facts  []ledger.Recorded
	Before []ledger.Recorded // the entries of the file in front of it
	// Parts has the parts of the documents among Facts. If it is nil, they are among Facts themselves.
	Parts parts.Source
	// Signed reports whether a department has signed body in the domain at a time, under the
	// certificate (DER), which is held to the trust file.
	Signed func(dept exchange.Dept, der []byte, at time.Time, domain string, body []byte, sig gm.Signature) error
}

// Gap says why a decision was not made once more. The words are an interface.
type Gap string

// The gaps.
const (
	GapStale    Gap = "stale"       // it took no effect, and was made anew
	GapSealed   Gap = "undisclosed" // the detail is not in the file
	GapFacts    Gap = "no-facts"    // what it rested on is not in the file
	GapUnread   Gap = "unread"      // the holder refused the message before it asked any rule
	GapWithheld Gap = "withheld"    // the rules permit it; the holder says that it had nothing that it could show
)

// Decided says what became of judging an access again.
type Decided struct {
	Judged bool `json:"judged"`        // the rules of then give the recorded outcome and reasons
	Why    Gap  `json:"why,omitempty"` // or why nobody can tell from this file
}

// Decision names the leaves that show what the decision of an entry rested on.
type Decision struct {
	Entry uint64   `json:"entry"`
	Facts []uint64 `json:"facts"` // ledger indices, ascending
}

// checkFacts proves what each decision rested on, and holds it to what the entry and its
// detail name. With all leaves proven it looks for certificates that had ended.
func (v *verifier) checkFacts() error {
	proven := map[uint64]ledger.Recorded{}
	for _, d := range v.manifest.Decisions {
		past, err := v.past(d.Entry)
		if err != nil {
			return err
		}
		for _, index := range d.Facts {
			fact, again := proven[index]
			if !again {
				if fact, err = v.proveLeaf(index); err != nil {
					return err
				}
				proven[index] = fact
			}
			past.Facts = append(past.Facts, fact)
		}
		if err := v.checkDependencies(d, past); err != nil {
			return err
		}
		v.pasts[d.Entry] = past
	}
	return v.checkEndings(proven)
}

// past returns an access with its detail, both proven before.
func (v *verifier) past(index uint64) (p Past, err error) {
	raw, err := v.file(bodyFile(index))
	if err != nil {
		return p, err
	}
	leaf, entry, err := ledger.DecodeLeaf(v.files[leafFile(index)])
	if err != nil {
		return p, fail(ReasonLeaf, leafFile(index), "%w", err)
	}
	return v.pastOf(bodyFile(index), leaf, entry, raw)
}

func (v *verifier) pastOf(name string, leaf ledger.Leaf, entry ledger.Entry, body []byte) (p Past, err error) {
	p = Past{Origin: v.trust.Origin, Signed: v.signedBy, Leaf: leaf, Entry: entry}
	for _, e := range v.engines {
		if p.Body, _, err = ledger.DecodeBody(e, body); err != nil {
			return p, fail(ReasonBody, name, "%w", err)
		}
		if gm.Commit(e, ledger.DomainRequest, nil, p.Body.Request) != entry.Access.Request {
			return p, fail(ReasonRequest, name, "the disclosed request does not match the entry's request hash")
		}
	}
	return p, nil
}

func (v *verifier) proveLeaf(index uint64) (ledger.Recorded, error) {
	leaf, entry, err := v.checkLeaf(index)
	return ledger.Recorded{Index: index, Leaf: leaf, Entry: entry}, err
}

// checkDependencies holds the facts to be those that the decision names: all of them, and no
// others.
func (v *verifier) checkDependencies(d Decision, p Past) error {
	name := leafFile(d.Entry)
	if p.Leaf.Result != ledger.Committed {
		return fail(ReasonBasis, name, "decision inputs are listed for an entry that took no effect")
	}
	needed, err := dependencies(p.Entry.Access, p.Body, d.Entry, p.Facts)
	if err != nil {
		return fail(ReasonBasis, name, "%w", err)
	}
	if !slices.Equal(needed, d.Facts) {
		return fail(ReasonBasis, name, "the file lists inputs that the decision does not reference")
	}
	return nil
}

var errMissing = errors.New("a decision input is missing or invalid")

// dependencies returns the indices of those of the leaves that show what an access at index
// rested on, in order.
func dependencies(a *ledger.Access, b ledger.Body, at uint64, leaves []ledger.Recorded) ([]uint64, error) {
	named, err := a.Dependencies(b)
	if err != nil {
		return nil, err
	}
	placed := make(map[uint64]ledger.Recorded, len(leaves))
	for _, r := range leaves {
		placed[r.Index] = r
	}
	needed := map[uint64]bool{}
	for _, n := range named {
		for struck, before := true, at; struck; {
			fact, there := placed[n.Version-1]
			if !there || !fact.Names(n) || fact.Index >= before {
				return nil, errMissing
			}
			if needed[fact.Index] { // it has led back already: each of many strikes may be named itself
				break
			}
			needed[fact.Index], before = true, fact.Index
			if fact.Final() {
				set, err := withdrawn(fact, leaves)
				if err != nil {
					return nil, err
				}
				needed[set.Index] = true
			}
			n, struck = fact.Struck()
		}
	}
	urgent := map[uint64]bool{}
	for _, r := range leaves {
		if a.Urgent(r) && r.Index < min(at, b.Emergencies.Newest) {
			needed[r.Index], urgent[r.Index] = true, true
		}
	}
	for _, r := range leaves { // which parts a decision reads is for the judge, and their digests prove them
		if c := r.Entry.Fact; c != nil && c.Type == ledger.FactPart && r.Leaf.Result == ledger.Committed &&
			r.Index < at {
			needed[r.Index] = true
		}
	}
	// More of them convict whoever has counted: that is for the judge.
	if len(named) == 0 && len(urgent) == 0 || uint64(len(urgent)) < b.Emergencies.Count {
		return nil, errMissing
	}
	return slices.Sorted(maps.Keys(needed)), nil
}

// withdrawn returns the last of the leaves that had set what a fact withdrew for good.
func withdrawn(fact ledger.Recorded, leaves []ledger.Recorded) (set ledger.Recorded, err error) {
	err = errMissing
	for _, r := range leaves {
		if fact.Withdrew(r) && (err != nil || r.Index > set.Index) {
			set, err = r, nil
		}
	}
	return set, err
}

// signedBy is Past.Signed.
func (v *verifier) signedBy(dept exchange.Dept, der []byte, at time.Time, domain string, body []byte, sig gm.Signature) error {
	fingerprint, err := v.sum(der)
	if err != nil {
		return err
	}
	key, err := v.identified("", dept, hex.EncodeToString(fingerprint[:]), der, at)
	if err != nil {
		return err
	}
	return v.signed(ReasonRequest, "", key, domain, body, sig)
}

// reevaluateAll has each decision made once more for which the file has the facts, and says of
// the others why not.
func (v *verifier) reevaluateAll() error {
	if v.Evaluator == nil {
		return nil
	}
	if v.stretch != nil {
		return v.summariseDecisions()
	}
	var before []ledger.Recorded
	for i := range v.evidence.Entries {
		f := &v.evidence.Entries[i]
		if f.Outcome == "" {
			leaf, entry, err := ledger.DecodeLeaf(v.files[leafFile(f.Index)])
			if err != nil {
				return fail(ReasonLeaf, leafFile(f.Index), "%w", err)
			}
			before = append(before, ledger.Recorded{Index: f.Index, Leaf: leaf, Entry: entry})
			continue
		}
		past, there := v.pasts[f.Index]
		gap := GapFacts
		switch {
		case f.Result != ledger.Committed.String():
			gap = GapStale
		case f.Detail == nil:
			gap = GapSealed
		case there:
			past.Before = before
			var err error
			if gap, err = v.Evaluator(past); err != nil {
				if why, ok := errors.AsType[*Failure](err); ok {
					why.File = cmp.Or(why.File, leafFile(f.Index))
				}
				return err
			}
		}
		f.Decision = &Decided{Judged: gap == "", Why: gap}
	}
	return nil
}
