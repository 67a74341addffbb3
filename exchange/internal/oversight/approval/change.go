package approval

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// Stage is what a change waits for.
type Stage string

// The stages.
const (
	Current     Stage = "current" // nothing: the texts match the version that was published last
	Broken      Stage = "broken"  // a repair of the files
	Unsigned    Stage = "unsigned"
	HalfSigned  Stage = "half"
	Unpublished Stage = "unpublished"
)

// A Change is the state of the rules, the restrictions, the roster or the matters.
type Change struct {
	Kind     rule.Kind
	Stage    Stage
	Version  uint64 // that waits, or the current one; 0 if there is none
	Problem  error  // of Broken
	Revision string // changes with the texts and with each signature
	Renewal  bool   // the texts are unchanged, and their signatures expire soon
	Outdated bool   // the signed file is older than the ledger's version, as after a restore
	Revived  []governance.Revival
	Since    time.Time
	Due      time.Time              // zero without a deadline
	First    exchange.Administrator // who has signed, of HalfSigned
	Returned *Return                // until it is signed again or reverted

	Payload    signing.Payload              // what the signer page receives
	Roster     governance.RosterChange      // of a roster
	Names      map[exchange.Operator]string // of its people, where the configuration does not have them
	Rules      []policy.Rule                // those in new or changed files
	Before     []policy.Rule                // those that were in changed or removed files
	Files      map[string][]byte
	Vocabulary rule.Vocabulary

	Matters  []matterfile.File
	Findings []matterfile.Finding // about Matters; Changes leaves them out

	// Save is set, and nothing else but Kind, for a proposed edit that needs no new version: a name, or a return to
	// what is signed. It writes the files on one administrator's statement.
	Save     func(context.Context, signing.Signed) error
	Replaces bool // a proposed edit voids the signature of the version that waits

	edit *Edit // nil for what the files say

	confirmed bool
	sign      func(rule.Signer) error
	next      *governance.Signing // of Unsigned and HalfSigned

	bundle  rule.Bundle     // what the rules or the restrictions would be
	staffed []exchange.Role // in which anybody would serve
	// everybody is the attachment with all of a large roster, for those who are not in signedLast.
	everybody  []byte
	signedLast []string // the administrators who signed the version that it replaces
}

func signs(role exchange.AdminRole) bool {
	return role == exchange.OwnerAdmin || role == exchange.SecurityAdmin
}

// WaitsFor reports whether an administrator in the role can take the next step.
func (c Change) WaitsFor(role exchange.AdminRole) bool {
	return signs(role) && !c.Refused() &&
		(c.Stage == Unsigned || c.Stage == Unpublished || c.Stage == HalfSigned && c.First.Role != role)
}

// ConfirmRevived notes that the signer has seen Revived, and agrees. Without it, Sign refuses such a change.
func (c *Change) ConfirmRevived() { c.confirmed = true }

// PayloadFor returns what an administrator's signer page receives. Of a large roster it has only the people who change,
// unless the administrator has not signed the previous version, and so has to read it all.
func (c Change) PayloadFor(administrator string) signing.Payload {
	p := c.Payload
	if c.everybody != nil && !slices.Contains(c.signedLast, administrator) {
		p.Attachment = c.everybody
	}
	return p
}

// Changes returns the state of each kind of bundle.
func (s *Service) Changes(ctx context.Context) ([]Change, error) {
	s.files.Lock()
	defer s.files.Unlock()
	return s.changes(ctx, bundleKinds()...)
}

// Change returns the state of one kind of bundle, or an error of kind NotFound.
func (s *Service) Change(ctx context.Context, kind rule.Kind) (Change, error) {
	if !slices.Contains(bundleKinds(), kind) {
		return Change{}, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "no such bundle"}
	}
	s.files.Lock()
	defer s.files.Unlock()
	list, err := s.changes(ctx, kind)
	if err != nil {
		return Change{}, err
	}
	if err := s.review(ctx, &list[0]); err != nil {
		return Change{Kind: kind, Stage: Broken, Problem: err}, nil
	}
	return list[0], nil
}

func (s *Service) changes(ctx context.Context, kinds ...rule.Kind) (list []Change, err error) {
	snapshot, err := s.cfg.Publisher.RuleSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	for _, kind := range kinds {
		c := s.readCurrent(kind, snapshot)
		if err := s.addNames(ctx, &c, snapshot); err != nil {
			return nil, err
		}
		if err := s.addReturn(&c, snapshot); err != nil {
			return nil, err
		}
		list = append(list, c)
	}
	return list, nil
}

// read fills in a change of which only the kind is set.
func (s *Service) read(c *Change, snapshot governance.Snapshot) (err error) {
	now := s.cfg.Clock()
	until := now.AddDate(1, 0, 0) // as xinqiao policy sign
	var next *governance.Signing
	var attached signing.Change
	var changed []authority.Ticket
	if c.Kind == rule.KindRoster {
		roster, err := s.cfg.Drafts.Roster(snapshot, now, until)
		if e := c.edit; e != nil {
			roster, err = governance.NextRosterReinstating(s.cfg.Engine, s.cfg.Self, s.cfg.RulesDir, e.People, snapshot,
				now, until, e.Reinstate...)
		}
		if err != nil {
			return err
		}
		if roster != nil {
			next, c.sign, c.Roster, attached.Tickets = &roster.Signing, roster.Sign, roster.Change, roster.Tickets()
			c.staffed = roster.Staffed
			changed = roster.ChangedTickets()
		}
	} else if c.Kind == rule.KindMatters {
		if next, err = s.nextMatters(c.edit, snapshot, now, until); err != nil {
			return err
		}
		c.sign = next.Sign
	} else if c.edit != nil {
		next, err = governance.RuleSigning(s.cfg.Engine, s.cfg.Self, s.cfg.RulesDir, c.edit.Rules, snapshot, now, until)
		if c.sign = next.Sign; err != nil {
			return err
		}
	} else {
		list, err := governance.Signings(s.cfg.Engine, s.cfg.Self, s.cfg.RulesDir, snapshot, now, until)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(list, func(g governance.Signing) bool { return g.Kind == c.Kind }); i >= 0 {
			next, c.sign = &list[i], list[i].Sign
		}
	}
	if next == nil {
		return s.readSigned(c, snapshot)
	}
	if err := s.parse(c, next, snapshot); err != nil {
		return err
	}
	if err := s.describe(c, next, attached, snapshot); err != nil {
		return err
	}
	return c.abridge(changed, snapshot.Member(s.cfg.Self).Administrators)
}

// abridge leaves the unchanged people out of the payload of a large roster.
func (c *Change) abridge(changed []authority.Ticket, administrators []exchange.Administrator) (err error) {
	bundle, previous := c.next.Bundle()
	if len(changed) == 0 || previous == nil || rule.TextSize(c.next.Files) <= rule.MaxUndivided {
		return nil
	}
	for _, a := range administrators {
		if previous.SignedBy(a.Key) {
			c.signedLast = append(c.signedLast, a.ID)
		}
	}
	c.everybody = c.Payload.Attachment
	c.Payload, err = signing.NewBundlePayload(bundle.Manifest,
		signing.Change{Files: c.next.Files, Previous: previous, Tickets: changed})
	return err
}

// readSigned fills in a change whose texts need no signature.
func (s *Service) readSigned(c *Change, snapshot governance.Snapshot) error {
	_, m, err := governance.ReadSigned(s.cfg.RulesDir, c.Kind)
	c.Stage, c.Version = Current, snapshot.Rules.Bundles[c.Kind].Serial
	if m.Version > c.Version {
		c.Stage, c.Version = Unpublished, m.Version
		c.Since, c.Due = signedAt(m)
	}
	c.Revision = fmt.Sprint(c.Version)
	return err
}

// signedAt returns when a manifest got its first signature, and the deadline for publishing it.
func signedAt(m rule.Manifest) (at, due time.Time) {
	start := time.Unix(m.NotBefore, 0)
	return start.Add(governance.ClockSkewAllowance), start.Add(rule.PublishWithin)
}

// parse applies the checks of xinqiao policy sign, and finds the rules that have changed.
func (s *Service) parse(c *Change, next *governance.Signing, snapshot governance.Snapshot) error {
	if c.Kind == rule.KindMatters {
		files, err := s.cfg.ParseMatters(s.cfg.Self, 0, next.Files)
		c.Matters = files
		c.Files = next.Files
		return err
	}
	var book governance.RuleBook
	if c.Kind == rule.KindRoster {
		err := book.LoadBaseline(s.cfg.Self, snapshot)
		c.Vocabulary = book.Vocabulary
		return err
	}
	book, err := s.cfg.Drafts.RuleBook(snapshot)
	if err != nil {
		return err
	}
	vocabulary := book.Vocabulary
	vocabulary.Published = c.Kind == rule.KindRestrictions // they may speak of other departments' items
	c.bundle, err = rule.ParsePublished(s.cfg.Self, next.Files, s.cfg.Publisher.KeptRules(snapshot, next.Files),
		vocabulary)
	if err != nil || c.Kind != rule.KindRules {
		return err
	}
	c.Before, c.Rules = next.ChangedRules()
	c.Files = next.Files
	c.Vocabulary = book.Vocabulary
	for i := 0; i < len(c.Rules) && err == nil; i++ { // rules do not overlap, so each can be checked alone
		_, err = rule.Accesses(c.Rules[i:i+1], book.Baseline, s.cfg.Clock())
	}
	return err
}

func (s *Service) describe(c *Change, next *governance.Signing, attached signing.Change,
	snapshot governance.Snapshot) (err error) {
	c.next = next
	c.Revived = next.Revived
	bundle, previous := next.Bundle()
	attached.Files, attached.Previous = next.Files, previous
	if c.Payload, err = signing.NewBundlePayload(bundle.Manifest, attached); err != nil {
		return err
	}
	c.Stage, c.Version = Unsigned, next.Manifest.Version
	_, onFile, _ := governance.ReadSigned(s.cfg.RulesDir, c.Kind) // version 0 if it is lost
	c.Outdated = onFile.Version < snapshot.Rules.Bundles[c.Kind].Serial
	c.Renewal = previous != nil && maps.EqualFunc(next.Files, next.Last, bytes.Equal)
	if previous != nil {
		var last rule.Manifest
		if err := canon.Unmarshal(previous.Manifest, &last); err != nil {
			return err
		}
		if end := time.Unix(last.NotAfter, 0); !s.cfg.Clock().Add(governance.RenewalWindow).Before(end) {
			c.Due = end
		}
	}
	// Until the first signature, each reading draws new dates, and new salts for those who join a roster.
	var content any = next.Files
	if c.Kind == rule.KindRoster {
		content = c.Roster
	}
	if next.Second {
		c.Stage, content = HalfSigned, bundle
		at, due := signedAt(next.Manifest)
		if c.Since = at; c.Due.IsZero() || due.Before(c.Due) {
			c.Due = due
		}
		for _, a := range snapshot.Member(s.cfg.Self).Administrators {
			if bundle.SignedBy(a.Key) {
				c.First = a
			}
		}
	}
	c.Revision, err = s.revision(c.Kind, c.Version, next.Manifest.Previous, content)
	return err
}

// Sign adds an administrator's signature of c.Payload to the bundle, and publishes it after the second. It writes the
// same files as xinqiao policy sign. It returns ErrChanged if the files are no longer as c shows them.
func (s *Service) Sign(ctx context.Context, c Change, by exchange.Administrator, sig gm.Signature) error {
	key, err := rule.ReadAdminKey(by.Key)
	if err != nil {
		return err
	}
	s.files.Lock()
	defer s.files.Unlock()
	if c.sign == nil || c.Refused() {
		return ErrChanged
	}
	if len(c.Revived) > 0 && !c.confirmed {
		return ErrRevives
	}
	c.next.ConfirmRevived()
	if err = s.apply(ctx, c); err == nil {
		err = c.sign(presigned{key, sig})
	}
	if err != nil {
		return fmt.Errorf("sign %s version %d: %w", c.Kind, c.Version, err)
	}
	s.cfg.Log.Info("bundle signed", "kind", c.Kind, "version", c.Version, "administrator", by.ID)
	if c.Stage != HalfSigned {
		return s.cfg.Replicate()
	}
	return s.publish(ctx, c.Kind)
}

// Publish publishes a bundle that has both signatures. Its error is ErrUnpublished, with the cause.
func (s *Service) Publish(ctx context.Context, kind rule.Kind) error {
	s.files.Lock()
	defer s.files.Unlock()
	return s.publish(ctx, kind)
}

func (s *Service) publish(ctx context.Context, kind rule.Kind) error {
	if err := s.cfg.Publisher.PublishKind(ctx, kind); err != nil {
		s.cfg.Log.Warn("failed to publish a signed bundle", "kind", kind, "err", err)
		return fmt.Errorf("%w: %w", ErrUnpublished, err)
	}
	return s.forgetBefore(kind)
}

// presigned is a rule.Signer for a signature that the signer page has made.
type presigned struct {
	key gm.PublicKey
	sig gm.Signature
}

func (p presigned) Sign(string, []byte) (gm.Signature, error) { return p.sig, nil }

func (p presigned) SignPublic() gm.PublicKey { return p.key }
