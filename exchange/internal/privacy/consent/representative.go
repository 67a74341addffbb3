package consent

import (
	"cmp"
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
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
		Hint:    "check both identifiers; paper evidence is accepted unless the register's holder has blocked the pair",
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

// ConfirmDeputy asks the registers about a guardian or legal representative who has no paper evidence, and returns a
// copy with the confirmation. It returns any other deputy as it is.
func (m *Manager) ConfirmDeputy(ctx context.Context, d *exchange.Deputy, clerk exchange.Operator,
	subject exchange.Subject, until time.Time) (_ *exchange.Deputy, err error) {
	if d == nil || len(d.Evidence) > 0 || d.Mandate != nil || d.Relationship != nil || m.Registers == nil {
		return d, nil
	}
	confirmed := *d
	confirmed.Relationship, err = m.Registers.ConfirmFor(ctx, clerk, subject, d.Subject, until)
	return &confirmed, err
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
	if d.Ward {
		if err := m.party.RequireFeature(ledger.FeatureRepresentatives, "an adult's guardian"); err != nil {
			return err
		}
	}
	return m.refuseBlocked(ctx, r.Subject, d.Subject)
}

func (m *Manager) refuseBlocked(ctx context.Context, subject, actor exchange.Subject) error {
	if may, err := m.MayAct(ctx, subject, actor, nil); err != nil || may {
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
	return m.prepareRecord(r.ID, r)
}

// AdmitGuardian checks and records a guardian's consent to a deposit, which has no legal basis on the ledger.
func (m *Manager) AdmitGuardian(ctx context.Context, subject, guardian exchange.Subject) error {
	if err := m.refuseBlocked(ctx, subject, guardian); err != nil {
		return err
	}
	return m.recordAct(ctx, "node", policy.Consent, subject, guardian)
}

// recordAct puts on both people's lists that one has given a legal basis for the other.
func (m *Manager) recordAct(ctx context.Context, system string, basis policy.BasisKind,
	subject, actor exchange.Subject) error {
	if !m.party.Ledger.Enabled(ledger.FeatureRepresentatives) {
		return nil
	}
	act := viewlog.Act{Kind: string(basis), At: m.party.Self}
	return viewlog.RecordAct(ctx, m.cfg.Views.RecordBounded, system, act, subject, actor)
}
