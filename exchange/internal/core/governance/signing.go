package governance

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// RuleKinds lists the signed bundles that a department writes as text.
func RuleKinds() []rule.Kind { return []rule.Kind{rule.KindRules, rule.KindRestrictions} }

// BundleKinds lists all signed bundles that a department publishes.
func BundleKinds() []rule.Kind { return append(RuleKinds(), rule.KindRoster) }

// signedFile is where a bundle lies that its administrators have signed, in the directory
// of the rules; halfFile where it waits for the second of them.
func signedFile(dir string, k rule.Kind) string { return filepath.Join(dir, string(k)+".signed") }

func halfFile(dir string, k rule.Kind) string { return filepath.Join(dir, string(k)+".half") }

// Signing is a bundle that an administrator is about to sign.
type Signing struct {
	Kind     rule.Kind
	Manifest rule.Manifest
	Files    map[string][]byte
	Last     map[string][]byte // what it replaces, as its signatures prove; nil when there is nothing
	Before   uint64            // the version of that, or 0. Versions go up by one: see rule.PublishWithin
	Second   bool              // another administrator has signed it already
	// Revived lists what it brings back that an earlier version had and a later one removed, and the restrictions that
	// it lifts. Sign then needs ConfirmRevived.
	Revived []Revival

	confirmed bool
	next      rule.Signed
	last      *rule.Signed // nil without Last
	dir       string
	engine    gm.Engine
	now       time.Time
	known     []exchange.Administrator // none where the snapshot does not have the department yet
}

// RenewalWindow is how long before its end a bundle may be signed again without a change.
const RenewalWindow = 30 * 24 * time.Hour

// Errors of Signing.Sign.
var (
	// ErrSignedAlready: the second signature has to be another administrator's.
	ErrSignedAlready = errors.New("this key has already signed: the other administrator must sign")
	// ErrNotSigner: the authority has not admitted the key for this.
	ErrNotSigner = errors.New("this is not the key of an owner or a security administrator of the department")
)

// drafts is what somebody who signs goes by.
type drafts struct {
	engine     gm.Engine
	dept       exchange.Dept
	dir        string
	snapshot   Snapshot
	now, until time.Time                // what is begun is valid from an hour ago, since clocks differ, until until
	known      []exchange.Administrator // none where the snapshot does not have the department yet
}

func newDrafts(e gm.Engine, dept exchange.Dept, dir string, s Snapshot, now, until time.Time) (drafts, error) {
	d := drafts{engine: e, dept: dept, dir: dir, snapshot: s, now: now, until: until}
	if s.Rules == nil {
		return d, errNoRules
	}
	if m := s.Member(dept); m.Active {
		d.known = m.Administrators
	}
	return d, nil
}

// Signings returns what of the rules in dir waits for a signature: texts that differ from
// the newest signed ones, on the ledger as s has it or in dir, and bundles that end soon.
func Signings(e gm.Engine, dept exchange.Dept, dir string, s Snapshot, now, until time.Time) (list []Signing, err error) {
	d, err := newDrafts(e, dept, dir, s, now, until)
	if err != nil {
		return nil, err
	}
	texts := map[rule.Kind]map[string][]byte{}
	if texts[rule.KindRules], texts[rule.KindRestrictions], err = ReadRules(dir); err != nil {
		return nil, err
	}
	for _, kind := range RuleKinds() {
		next, err := d.next(kind, texts[kind])
		if err != nil {
			return nil, err
		}
		if next != nil {
			list = append(list, *next)
		}
	}
	return list, nil
}

// RuleSigning returns the given rule files, in place of those in dir, if they need a signature, or nil.
func RuleSigning(e gm.Engine, dept exchange.Dept, dir string, files map[string][]byte, s Snapshot,
	now, until time.Time) (*Signing, error) {
	d, err := newDrafts(e, dept, dir, s, now, until)
	if err != nil {
		return nil, err
	}
	return d.next(rule.KindRules, files)
}

// last returns the newest signed bundle of a kind, zero if there is none that counts, and
// whether its signatures prove it.
func (d drafts) last(kind rule.Kind) (last rule.Signed, was rule.Manifest, proven bool, err error) {
	last, was, err = newestSigned(d.dir, kind, d.snapshot, d.now)
	if err != nil {
		return last, was, false, err
	}
	proven = signedBefore(d.engine, d.dept, kind, last, was, d.snapshot.Origin, d.known)
	if !proven && len(d.known) > 0 {
		return rule.Signed{}, rule.Manifest{}, false, nil
	}
	return last, was, proven, nil
}

// ClockSkewAllowance is how long before its signing a bundle begins: clocks are apart.
const ClockSkewAllowance = time.Hour

// next returns the bundle of these files when it waits for a signature, nil when it does not.
func (d drafts) next(kind rule.Kind, files map[string][]byte) (*Signing, error) {
	last, was, proven, err := d.last(kind)
	if err != nil {
		return nil, err
	}
	// An outdated file cannot be published, so it is signed again even if nothing differs from the ledger.
	same := maps.EqualFunc(last.Files, files, bytes.Equal) && !Outdated(d.dir, kind, d.snapshot, d.now)
	if kind == rule.KindSystems && was.Version > d.snapshot.Rules.Bundles[kind].Serial {
		same = same && d.now.Sub(time.Unix(was.NotBefore, 0)) <= rule.PublishWithin // it never comes up for renewal
	}
	if same && (was.Version == 0 || d.now.Add(RenewalWindow).Before(time.Unix(was.NotAfter, 0))) {
		return nil, nil // nothing was written, or nothing has changed
	}
	m := rule.Manifest{Origin: d.snapshot.Origin, Publisher: d.dept, Kind: kind, Version: max(d.snapshot.Rules.Bundles[kind].Serial, was.Version) + 1,
		NotBefore: d.now.Add(-ClockSkewAllowance).Unix(), NotAfter: d.until.Unix()}
	next := &Signing{Kind: kind, Files: files, dir: d.dir, engine: d.engine, now: d.now, known: d.known}
	if proven {
		m.Previous, next.Last, next.Before = d.engine.Sum(last.Manifest), last.Files, was.Version
		next.last = &last
	}
	next.Manifest = m
	if kind != rule.KindRoster && kind != rule.KindSystems {
		next.Revived = d.revivedInFiles(next)
	}
	if next.next, err = newBundle(d.engine, m, files); err != nil {
		return nil, err
	}
	half, begun, err := unlessReturned(halfFile(d.dir, kind))
	if err != nil {
		return nil, err
	}
	// Of what the first has signed the second takes over the validity alone. All else
	// has to come out of these texts again, whatever that manifest says.
	m.NotBefore, m.NotAfter = begun.NotBefore, begun.NotAfter
	again, err := newBundle(d.engine, m, files)
	if err != nil {
		return nil, err
	}
	late := d.now.Sub(time.Unix(begun.NotBefore, 0)) > rule.PublishWithin
	if len(half.Signatures) == 1 && bytes.Equal(again.Manifest, half.Manifest) && !late {
		next.next, next.Manifest, next.Second = half, begun, true
	}
	return next, nil
}

// Bundle returns the bundle with its signatures so far, and the version that it replaces, or nil.
func (s *Signing) Bundle() (next rule.Signed, previous *rule.Signed) { return s.next, s.last }

// ChangedRules returns the rules of the files that differ between the two versions: as they were, and as they are to
// be. It reads them as the ledger does, so also those that name a retired code.
func (s *Signing) ChangedRules() (before, after []policy.Rule) {
	differing := func(files, others map[string][]byte) []policy.Rule {
		var rules []policy.Rule
		for _, name := range slices.Sorted(maps.Keys(files)) {
			if bytes.Equal(files[name], others[name]) {
				continue
			}
			if r, err := rule.ReadRule(name, files[name]); err == nil {
				rules = append(rules, r)
			}
		}
		return rule.Isolated(s.Manifest.Publisher, rules).Rules
	}
	return differing(s.Last, s.Files), differing(s.Files, s.Last)
}

// Sign adds a signature and writes the bundle where the second administrator finds it, or
// where the node does.
func (s *Signing) Sign(by rule.Signer) error {
	me := rule.AdminKey(by.SignPublic())
	if s.next.SignedBy(me) {
		return ErrSignedAlready
	}
	if len(s.known) > 0 && !slices.ContainsFunc(s.known, func(a exchange.Administrator) bool {
		return a.Key == me && a.SignsAt(s.now) && (a.Role == exchange.OwnerAdmin || a.Role == exchange.SecurityAdmin)
	}) {
		return ErrNotSigner
	}
	if len(s.Revived) > 0 && !s.confirmed {
		return ErrRevives
	}
	if err := checkSignatures(s.dir, s.next); err != nil {
		return err
	}
	next := s.next // which stays as it is if the signature is not written
	if err := next.Sign(by); err != nil {
		return err
	}
	if m := s.Manifest; s.Second && len(s.known) > 0 {
		if err := next.Check(s.engine, rule.Terms{Origin: m.Origin, Publisher: m.Publisher, Kind: m.Kind,
			Version: m.Version, NotBefore: m.NotBefore,
			NotAfter: m.NotAfter, Published: s.now, Now: s.now, Administrators: s.known}); err != nil {
			return fmt.Errorf("%s: %w", filepath.Base(halfFile(s.dir, s.Kind)), err)
		}
	}
	if err := s.write(next); err != nil {
		return err
	}
	s.next = next
	return nil
}

func (s *Signing) write(next rule.Signed) error {
	b, err := next.Encode()
	if err != nil {
		return err
	}
	if !s.Second {
		return os.WriteFile(halfFile(s.dir, s.Kind), b, 0o644)
	}
	if err := os.WriteFile(signedFile(s.dir, s.Kind), b, 0o644); err != nil {
		return err
	}
	return os.Remove(halfFile(s.dir, s.Kind))
}

// newestSigned returns the newest bundle of a kind that is there; none is zero.
func newestSigned(
	dir string, kind rule.Kind, s Snapshot, now time.Time,
) (last rule.Signed, m rule.Manifest, err error) {
	if last, m, err = ReadSigned(dir, kind); err != nil {
		return last, m, err
	}
	held := s.Rules.Bundles[kind]
	switch {
	case (held.Serial == 0 || held.Serial < m.Version) && !s.disowns(last, m, now) && !Forked(dir, kind, s):
		return last, m, nil
	case held.Content == nil: // withdrawn, or put there by somebody else: it is signed anew
		return rule.Signed{}, rule.Manifest{}, nil
	}
	return rule.DecodeSigned(held.Content)
}

// disowns reports whether a bundle is not published yet, and one of its signers has left. It never will be published,
// and their key may have been stolen, so nothing is compared with it.
func (s Snapshot) disowns(b rule.Signed, m rule.Manifest, now time.Time) bool {
	left := func(a exchange.Administrator) bool { return !a.SignsAt(now) && b.SignedBy(a.Key) }
	return m.Version > s.Rules.Bundles[m.Kind].Serial && slices.ContainsFunc(s.Member(m.Publisher).Administrators, left)
}

// signedBefore reports whether two who were administrators when its validity began have
// signed a bundle. Who runs the node could otherwise have the signers compare theirs with
// something else than what was in force.
func signedBefore(e gm.Engine, dept exchange.Dept, kind rule.Kind, last rule.Signed, m rule.Manifest, origin string, known []exchange.Administrator) bool {
	began := time.Unix(m.NotBefore, 0)
	return m.Version > 0 && last.Check(e, rule.Terms{Origin: origin, Publisher: dept, Kind: kind, Version: m.Version, NotBefore: m.NotBefore,
		NotAfter: m.NotAfter, Published: began, Now: began, Administrators: known}) == nil
}

// readBundleFile reads a bundle from a file, without a version when there is none.
func readBundleFile(path string) (s rule.Signed, m rule.Manifest, err error) {
	b, err := os.ReadFile(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return s, m, nil
	case err != nil:
		return s, m, fmt.Errorf("%w: %w", rule.ErrBundle, err)
	}
	if s, m, err = rule.DecodeSigned(b); err != nil {
		return s, m, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	return s, m, nil
}

// ReadSigned reads the fully signed bundle of a kind from a rules directory. Its version is 0 if there is none,
// or if it was completed after its return.
func ReadSigned(dir string, kind rule.Kind) (rule.Signed, rule.Manifest, error) {
	return unlessReturned(signedFile(dir, kind))
}
