package consent

import (
	"cmp"
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// Registers says who may act for whom. Package relationship implements it.
type Registers = interface {
	// ConfirmFor makes a clerk's recorded request. The confirmation can be used until a time.
	ConfirmFor(ctx context.Context, clerk exchange.Operator, subject, actor exchange.Subject,
		until time.Time) (*exchange.RelationshipRef, error)
	// MayAct reports whether a confirmation still holds or, without one, that the pair is not blocked.
	MayAct(ctx context.Context, subject, actor exchange.Subject, ref *exchange.RelationshipRef) (bool, error)
}

// NotConfirmed is the refusal of somebody who wants to act for another. It gives no reason.
func NotConfirmed() *exchange.Error {
	return &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyRelationship,
		Msg:     "it is not confirmed that this person may act for the subject",
		Hint:    "check both identifiers; paper evidence is enough unless the subject has a block",
		Reasons: []exchange.Reason{{Code: exchange.DenyRelationship}}}
}

// MayAct is Registers.MayAct. Without Registers, only paper evidence counts.
func (m *Manager) MayAct(ctx context.Context, subject, actor exchange.Subject,
	ref *exchange.RelationshipRef) (bool, error) {
	if m.Registers == nil {
		return ref == nil, nil
	}
	return m.Registers.MayAct(ctx, subject, actor, ref)
}

// Unblocked reports that the pair is not blocked and, if the actor has only paper, that the subject has no block.
func (m *Manager) Unblocked(ctx context.Context, subject, actor exchange.Subject, onPaper bool) (bool, error) {
	if m.CheckBlocks == nil {
		return m.MayAct(ctx, subject, actor, nil)
	}
	return m.CheckBlocks(ctx, subject, actor, onPaper)
}

// dependsOnPaper reports whether only paper shows that a record's deputy may act by law. A mandate is the subject's own
// choice, and the holder confirms a near relative.
func dependsOnPaper(r authority.Record) bool {
	d := r.Collection.Deputy
	return d != nil && d.Relationship == nil && d.Mandate == nil && r.Collection.Assurance != policy.Relative
}

// mayActUnder reports whether the person who has acted for a record's subject may do so now.
func (m *Manager) mayActUnder(ctx context.Context, r authority.Record) (bool, error) {
	actor, ref := r.Representative()
	if dependsOnPaper(r) {
		return m.Unblocked(ctx, r.Subject, actor, true)
	}
	return m.MayAct(ctx, r.Subject, actor, ref)
}

// ConfirmDeputy asks the registers about a guardian or legal representative who has no paper evidence, or whose subject
// has a block, and returns a copy with the confirmation. It returns any other deputy as it is.
func (m *Manager) ConfirmDeputy(ctx context.Context, d *exchange.Deputy, clerk exchange.Operator,
	subject exchange.Subject, until time.Time) (_ *exchange.Deputy, err error) {
	if d == nil || d.Mandate != nil || d.Relationship != nil || m.Registers == nil {
		return d, nil
	}
	confirmed := *d
	if len(d.Evidence) > 0 {
		confirmed.Relationship, err = m.confirmPaper(ctx, clerk, subject, d.Subject, until)
	} else {
		confirmed.Relationship, err = m.Registers.ConfirmFor(ctx, clerk, subject, d.Subject, until)
	}
	return &confirmed, err
}

// confirmPaper admits an actor with paper evidence. If the subject has a block, it returns a register's confirmation.
func (m *Manager) confirmPaper(ctx context.Context, clerk exchange.Operator, subject, actor exchange.Subject,
	until time.Time) (*exchange.RelationshipRef, error) {
	if enough, err := m.Unblocked(ctx, subject, actor, true); enough || err != nil {
		return nil, err
	}
	// A blocked person's attempts must not use up the quota of guesses that the other parent needs.
	if may, err := m.Unblocked(ctx, subject, actor, false); !may {
		return nil, cmp.Or(err, error(NotConfirmed()))
	}
	ref, err := m.Registers.ConfirmFor(ctx, clerk, subject, actor, until)
	if exchange.Is(err, exchange.Denied) || err != nil && clerk == "" { // their hints would ask for paper
		return nil, NotConfirmed()
	}
	return ref, err
}

// checkRelative is confirmPaper for the near relative of a child who has died. Any other needs no register.
func (m *Manager) checkRelative(ctx context.Context, law profile.Profile, f exchange.DeceasedForm) error {
	if policy.AgeOf(law, f.Subject, m.member.Clock()) == policy.Adult {
		return nil
	}
	_, err := m.confirmPaper(ctx, cmp.Or(f.Officers...), f.Subject, f.Relative.Subject, f.NotAfter)
	return err
}

// confirmDeputies applies ConfirmDeputy to a form, in the name of its first officer.
func (m *Manager) confirmDeputies(ctx context.Context, f *exchange.ConsentForm) (err error) {
	clerk := cmp.Or(f.Officers...)
	if f.Guardian, err = m.ConfirmDeputy(ctx, f.Guardian, clerk, f.Subject, f.NotAfter); err != nil {
		return err
	}
	f.Representative, err = m.ConfirmDeputy(ctx, f.Representative, clerk, f.Subject, f.NotAfter)
	return err
}

// checkDeputy refuses a legal basis whose deputy every holder would deny.
func (m *Manager) checkDeputy(ctx context.Context, r authority.Record) error {
	d := r.Collection.Deputy
	if d != nil && d.Ward && d.MinorsView != "" { // the notices would call the person a minor
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/guardian/minorsView",
			Msg:  "the subject is an adult",
			Hint: "an adult signs in person; for an appointed guardian, omit minorsView"}
	}
	if d == nil || d.Relationship != nil { // the register has just answered
		return nil
	}
	if may, err := m.mayActUnder(ctx, r); err != nil || may {
		return err
	}
	return NotConfirmed()
}

// prepareGiven is prepareRecord for a legal basis that a deputy may have given.
func (m *Manager) prepareGiven(ctx context.Context, system string, r authority.Record) (registered, error) {
	if d := r.Collection.Deputy; d != nil {
		if err := m.recordAct(ctx, system, r.Basis, r.Subject, d.Subject); err != nil {
			return registered{}, err
		}
	}
	if err := m.MarkScans(ctx, r); err != nil {
		return registered{}, err
	}
	return m.prepareRecord(r.ID, r)
}

// AdmitGuardian checks and records a guardian's consent to a deposit, which has no legal basis on the ledger.
func (m *Manager) AdmitGuardian(ctx context.Context, clerk exchange.Operator,
	subject, guardian exchange.Subject) error {
	if _, err := m.confirmPaper(ctx, clerk, subject, guardian, m.member.Clock().Add(time.Hour)); err != nil {
		return err
	}
	return m.recordAct(ctx, "node", exchange.BasisConsent, subject, guardian)
}

// recordAct puts on both people's lists that one has given a legal basis for the other.
func (m *Manager) recordAct(ctx context.Context, system string, basis exchange.BasisKind,
	subject, actor exchange.Subject) error {
	act := viewlog.Act{Kind: string(basis), At: m.member.Self}
	return viewlog.RecordAct(ctx, m.cfg.Views.RecordBounded, system, act, subject, actor)
}
