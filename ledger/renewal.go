package ledger

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// IsRenewal reports whether a key whose certificate has expired may sign the entry: it sets its author's own
// certificates, or enables the feature that permits this. A withdrawn or replaced certificate signs nothing.
func (e Entry) IsRenewal() bool {
	return e.enablesRenewals() ||
		e.Fact != nil && e.Fact.Type == FactCert && e.Fact.Action == Set && e.Fact.Key == string(e.Author)
}

// LastValid returns the end of a certificate's validity if err says that it was asked about at another time.
func LastValid(err error) (time.Time, bool) {
	period, ok := errors.AsType[interface {
		error
		NotAfter() time.Time
	}](err)
	if !ok {
		return time.Time{}, false
	}
	return period.NotAfter(), true
}

// renews reports whether a frame has only renewals, and FeatureRenewals is enabled before or by it.
func (s *State) renews(f *parsedFrame) bool {
	return !slices.ContainsFunc(f.entries, func(e Entry) bool { return !e.IsRenewal() }) &&
		(s.takesLateRenewals() || f.entries[0].enablesRenewals())
}

// onlyRenewals reports whether all leaves of the frame that the first of items began are renewals.
func onlyRenewals(items []newLeaf) bool {
	return !slices.ContainsFunc(items, func(n newLeaf) bool {
		return n.leaf.Frame == items[0].leaf.Frame && !n.entry.IsRenewal()
	})
}

// usable identifies a signing certificate that is valid from now until expiryMargin has passed.
func (l *Ledger) usable(cert []byte, now time.Time) (dept string, key gm.PublicKey, err error) {
	if _, _, err = l.idents.At(cert, now); err != nil {
		return "", key, err
	}
	return l.idents.At(cert, now.Add(expiryMargin))
}

// CheckSigner returns an error that names the cause if a department cannot sign new entries now: its certificate is
// withdrawn or has expired, or it is this node's and the key is missing.
func (l *Ledger) CheckSigner(dept exchange.Dept) error {
	l.mu.RLock()
	cert, now := l.state.signCert(dept), l.now()
	l.mu.RUnlock()
	if cert == nil {
		return keyError(fmt.Sprintf("the ledger has no certificate in force for %s", dept),
			"wait until this node has caught up; if it has, the sharing authority sets one with xinqiao member set")
	}
	if _, _, err := l.usable(cert, now); err != nil {
		return expiredError(dept, err)
	}
	if _, ok := l.cfg.Signers(l.state.prints.of(cert)); dept == l.cfg.Self && !ok {
		return errNoKey()
	}
	return nil
}

func keyError(msg, hint string) *exchange.Error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys, Op: "ledger.Sign", Msg: msg, Hint: hint,
		Err: ErrNotProposed}
}

func errNoKey() error {
	return keyError("the keyring lacks the key of this department's certificate in the ledger",
		"the node's operator must install the current keyring and run xinqiao renew")
}

func expiredError(dept exchange.Dept, cause error) *exchange.Error {
	msg := exchange.Messagef("the certificate of %s is invalid", dept)
	if end, ok := LastValid(cause); ok {
		msg = exchange.Messagef("the certificate of %s is valid only until %s", dept, end.UTC().Format(time.RFC3339))
	}
	e := keyError(msg.Error(), "it must be renewed; see xinqiao manual operate/renewal")
	e.Key = msg
	return e
}

// signable fails the entries that this node cannot sign, and returns the others. They would otherwise keep a renewal
// in the same frame from being accepted.
func (l *Ledger) signable(batch []*appending) []*appending {
	err := l.CheckSigner(l.cfg.Self)
	if err == nil {
		return batch
	}
	return slices.DeleteFunc(batch, func(a *appending) bool {
		if !a.renewal {
			giveUp([]*appending{a}, err)
		}
		return !a.renewal
	})
}

// clockStopped reports whether expired certificates keep this node from recording a clock entry as the leader.
func (l *Ledger) clockStopped() bool {
	voters := l.electorate()
	expired := func(dept exchange.Dept) bool { return l.CheckSigner(dept) != nil }
	return expired(l.cfg.Self) || len(slices.DeleteFunc(slices.Clone(voters.witnesses), expired)) < voters.quorum()
}
