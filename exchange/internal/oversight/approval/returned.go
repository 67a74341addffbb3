package approval

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/ledger/durable"
	"xinqiao/policy/rule"
)

// MaxReturnReason is the length of the longest reason for returning a change, in characters.
const MaxReturnReason = 500

// A Return is the second signer's refusal of a change.
type Return struct {
	Version uint64             `cbor:"1,keyasint"`
	Author  exchange.AdminRole `cbor:"2,keyasint"` // who had signed
	By      string             `cbor:"3,keyasint"`
	Role    exchange.AdminRole `cbor:"4,keyasint"`
	Reason  string             `cbor:"5,keyasint"`
	Unix    int64              `cbor:"6,keyasint"`
}

// Time returns when the change was returned.
func (r Return) Time() time.Time { return time.Unix(r.Unix, 0) }

func returnKey(kind rule.Kind) []byte { return []byte("returned/" + kind) }

// MayReturn reports whether an administrator in the role can return the change.
func (c Change) MayReturn(role exchange.AdminRole) bool {
	return c.Stage == HalfSigned && signs(role) && c.First.Role != role
}

// MayRevert reports whether the change was returned, and can be discarded.
func (c Change) MayRevert() bool {
	if c.Returned == nil || c.Stage != Unsigned {
		return c.Returned != nil && c.Stage == Current
	}
	// A version that has expired is not known here, and a department cannot do without its restrictions.
	return c.next.Before > 0 && c.Roster.Unnamed == 0 || c.Version == 1 && c.Kind != rule.KindRestrictions
}

// addReturn sets c.Returned, unless somebody has signed since.
func (s *Service) addReturn(c *Change, snapshot governance.Snapshot) error {
	r, found, err := s.returns.Get(returnKey(c.Kind))
	if found && r.Version > snapshot.Rules.Bundles[c.Kind].Serial && c.Stage != HalfSigned && c.Stage != Unpublished {
		c.Returned = &r
	}
	return err
}

// A Decision is a statement for an administrator to sign, and what their signature then does. Run returns ErrChanged
// if the change is no longer as they saw it.
type Decision struct {
	Statement signing.Statement
	Run       func(context.Context, signing.Signed) error
}

// Return prepares to void the first signature of a change. Its texts stay, for the author to edit or revert.
func (s *Service) Return(c Change, by exchange.AdminRole, reason string) (Decision, error) {
	if !c.MayReturn(by) {
		return Decision{}, ErrChanged
	}
	reason, fault := audit.CleanText(reason, MaxReturnReason)
	if fault != "" {
		return Decision{}, webui.Refuse(exchange.Invalid, "reason", "approvals.return.error.reason", MaxReturnReason)
	}
	d := s.decision("change-return", c, func(signed signing.Signed) error {
		// The record comes first: while the signature counts, addReturn ignores it.
		r := Return{Version: c.Version, Author: c.First.Role, By: signed.Signer, Role: signed.Role, Reason: reason,
			Unix: s.cfg.Clock().Unix()}
		if err := s.returns.Put(returnKey(c.Kind), r); err != nil {
			return err
		}
		return c.next.Return(func(path string, content []byte) error {
			return durable.Replace(path, 0o644, durable.Bytes(content), nil)
		})
	})
	d.Statement.Fields = append(d.Statement.Fields, signing.Field{Name: "reason", Value: reason})
	return d, nil
}

// Revert prepares to discard a returned change, so that the files say what was signed last.
func (s *Service) Revert(c Change) (Decision, error) {
	if !c.MayRevert() {
		return Decision{}, ErrChanged
	}
	return s.decision("change-revert", c, func(signing.Signed) error {
		if c.Stage == Unsigned { // a returned reinstatement leaves nothing in the files
			if err := s.restore(c); err != nil {
				return err
			}
		}
		return s.returns.Delete(returnKey(c.Kind))
	}), nil
}

func (s *Service) decision(kind string, c Change, act func(signing.Signed) error) Decision {
	statement := signing.Statement{Kind: kind, Fields: []signing.Field{{Name: "bundle", Value: string(c.Kind)},
		{Name: "version", Value: fmt.Sprint(c.Version)}, {Name: "revision", Value: c.Revision}}}
	return Decision{Statement: statement, Run: func(ctx context.Context, signed signing.Signed) error {
		s.files.Lock()
		defer s.files.Unlock()
		if err := s.apply(ctx, c); err != nil {
			return err
		}
		if err := act(signed); err != nil {
			return fmt.Errorf("%s of %s version %d: %w", kind, c.Kind, c.Version, err)
		}
		s.cfg.Log.Info("change decided", "decision", kind, "kind", c.Kind, "administrator", signed.Signer)
		return s.keep(signed)
	}}
}

// keep stores the statement on which the files were changed, and copies them to the standby.
func (s *Service) keep(signed signing.Signed) error {
	key := fmt.Appendf(nil, "edit/%d/%.8x", s.cfg.Clock().Unix(), signed.Signature)
	return errors.Join(s.answers.Put(key, signed), s.cfg.Replicate())
}
