package decision

import (
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy/rule"
)

// BundleTerms is what the ledger says about the signed bundle in a fact: rules,
// restrictions or roster of the member, nil when there is none.
func BundleTerms(origin string, f, member *ledger.Fact, now time.Time) (rule.Terms, error) {
	kind := map[ledger.FactType]rule.Kind{ledger.FactRules: rule.KindRules,
		ledger.FactRestrictions: rule.KindRestrictions,
		ledger.FactRoster:       rule.KindRoster, ledger.FactMatters: rule.KindMatters,
		ledger.FactSignedSystems: rule.KindSystems}[f.Type]
	t := rule.Terms{Origin: origin, Publisher: exchange.Dept(f.Key), Kind: kind, Version: f.Serial,
		NotBefore: f.NotBefore, NotAfter: f.NotAfter,
		Published: f.Time, Now: now}
	if member == nil {
		return t, nil
	}
	m, err := ledger.DecodeMember(member.Content)
	t.Administrators = m.Administrators
	return t, err
}

// A head is a published bundle whose signatures hold: its files, or else the root of its parts.
type head struct {
	files map[string][]byte
	root  gm.Digest
}

func (h head) inParts() bool { return h.root != gm.Digest{} }

// head verifies the bundle in a fact that is in force.
func (rd *Reader) head(v *ledger.View, f *ledger.Fact) (head, error) {
	member := v.Fact(ledger.FactMember, f.Key)
	return parse(&rd.mu, &rd.heads, f, [2]uint64{member.Ref().Version}, func([]byte) (head, error) {
		terms, err := BundleTerms(rd.origin, f, member, v.Now())
		if err != nil {
			return head{}, err
		}
		s, m, err := decodeHead(f)
		if err != nil {
			return head{}, err
		}
		return head{files: s.Files, root: m.Root}, s.CheckHead(rd.engine, terms)
	})
}

// decodeHead refuses a manifest whose root is not the one for which the ledger has all parts.
func decodeHead(f *ledger.Fact) (rule.Signed, rule.Manifest, error) {
	s, m, err := rule.DecodeSigned(f.Content)
	if err == nil && m.InParts() && m.Root != f.Commitment {
		err = fmt.Errorf("%w: %w", rule.ErrBundle, rule.ErrFiles)
	}
	return s, m, err
}

// SignedBundle returns the bundle in a fact with all its files, whether or not it stands in parts. The caller checks
// its signatures.
func SignedBundle(src parts.Source, f *ledger.Fact) (rule.Signed, error) {
	s, m, err := decodeHead(f)
	if err != nil || !m.InParts() {
		return s, err
	}
	data, err := src.Join(m.Root)
	if err != nil {
		return s, fmt.Errorf("%w: %w", rule.ErrBundle, err)
	}
	s.Files, err = m.Kind.FilesIn(data)
	return s, err
}

// BaselineFiles returns the file of a baseline's fact, whether or not it stands in parts.
func BaselineFiles(src parts.Source, f *ledger.Fact) (map[string][]byte, error) {
	if baselineInParts(f) {
		text, err := src.Text(f.Commitment)
		return map[string][]byte{rule.BaselineFile: text}, err
	}
	files, err := rule.DecodeBundle(f.Content)
	if err == nil && !rule.FitsOneEntry(files) {
		err = fmt.Errorf("%w: a baseline of this size stands in parts", rule.ErrBundle)
	}
	return files, err
}

func baselineInParts(f *ledger.Fact) bool { return len(f.Content) == 0 && f.Commitment != gm.Digest{} }

// Proving is Ledger.Proving together with the parts that the decision has read: the baseline, the rules of its item,
// and its people's places on the roster.
func Proving(e gm.Engine, l *ledger.Ledger, a *ledger.Access, b ledger.Body) ([]uint64, error) {
	facts, err := l.Proving(a, b)
	if err != nil {
		return facts, err
	}
	// A denial may name any versions and carry any request. Nobody can re-evaluate it then, with or without parts.
	var q Request
	if _, err := ReadSigned(b.Request, &q); err != nil {
		return facts, nil
	}
	then, err := l.Then(a, b, time.Time{})
	if err != nil {
		return facts, nil
	}
	read, err := l.ProvingParts(func(src parts.Source) error { return readParts(e, src, then, q) })
	if errors.Is(err, parts.ErrMalformed) || errors.Is(err, parts.ErrMissing) {
		err = nil // the decision stopped at the same part
	}
	return append(facts, read...), err
}

func readParts(e gm.Engine, src parts.Source, v *ledger.View, q Request) (err error) {
	if f := v.Fact(ledger.FactBaseline, string(exchange.Authority)); f != nil && baselineInParts(f) {
		_, err = src.Join(f.Commitment)
	}
	find := func(t ledger.FactType, dept exchange.Dept, key gm.Digest) {
		if f := v.Fact(t, string(dept)); f != nil && f.Commitment != (gm.Digest{}) {
			_, failure := src.Find(f.Commitment, key)
			err = errors.Join(err, failure)
		}
	}
	find(ledger.FactRules, q.Holder, rule.ItemKey(e, q.Item))
	for _, p := range q.People() {
		ticket := p.Ticket()
		find(ledger.FactRoster, q.Requester, ticket.Digest(e))
	}
	for _, ticket := range q.basisOfficers() {
		find(ledger.FactRoster, q.Requester, ticket.Digest(e))
	}
	return err
}
