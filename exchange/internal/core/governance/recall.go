package governance

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

const maxRecallReason = 300 // characters

var errRecallFuture = errors.New("the period ends in the future: correct the data first, then recall")

// A Recall is the document by which a holder recalls responses, with the signatures that it has so far.
type Recall struct {
	ID       string
	Form     exchange.RecallForm
	Manifest rule.Manifest
	Bundle   rule.Signed
}

// NewRecall returns a recall without signatures. It can be published for a week.
func NewRecall(e gm.Engine, origin string, holder exchange.Dept, f exchange.RecallForm, now time.Time) (Recall, error) {
	if f.To.After(now) {
		return Recall{}, errRecallFuture
	}
	if normalize.FindIDs(exchange.Person, f.Reason, exchange.Real) != nil {
		return Recall{}, errors.New("the reason has a citizen number: every member reads it, and it cannot be erased")
	}
	content, err := newDecision(e, origin, holder, rule.KindRecall, f, now)
	if err != nil {
		return Recall{}, err
	}
	return ReadRecall(e, content)
}

// RecallOfLoad returns the form, without a reason, that recalls the responses from the load at a ledger index. history
// is the item's, newest first.
func RecallOfLoad(history []exchange.LoadEntry, index uint64, now time.Time) (f exchange.RecallForm, found bool) {
	i := slices.IndexFunc(history, func(e exchange.LoadEntry) bool { return e.Index == index })
	if i < 0 || history[i].Load == 0 {
		return f, false
	}
	f = exchange.RecallForm{Item: history[i].Item, Load: history[i].Load, To: now}
	for _, e := range history {
		end := e.Time.Add(ledger.ClockBound) // an access has the holder's time, and this is the leader's
		switch {
		case e.Load == f.Load:
			f.From = e.Time
		case e.Index > index && end.Before(f.To):
			f.To = end
		}
	}
	return f, true
}

// ReadRecall decodes a recall and checks its form. Verify checks the signatures.
func ReadRecall(e gm.Engine, content []byte) (r Recall, err error) {
	var ok bool
	r.Bundle, r.Manifest, ok = readDecision(e, content, rule.KindRecall, &r.Form)
	if !ok {
		return r, errors.New("the file is not a recall, or was changed: create it with xinqiao recall sign")
	}
	sum := e.Sum(r.Bundle.Manifest)
	r.ID = hex.EncodeToString(sum[:len(ledger.ID{})])
	switch f := r.Form; {
	case !f.Item.Valid():
		err = errors.New(`item does not have the form "class/name"`)
	case f.From.Unix() <= 0 || !f.From.Before(f.To):
		err = errors.New("the period does not begin before it ends")
	case strings.TrimSpace(f.Reason) == "" || len([]rune(f.Reason)) > maxRecallReason || !policy.Printable(f.Reason):
		err = fmt.Errorf("the reason must be one line of at most %d characters", maxRecallReason)
	}
	return r, err
}

// Sign adds the signature of an owner or a security administrator, unless that role has signed already.
func (r *Recall) Sign(by rule.Signer, administrators []exchange.Administrator, now time.Time) error {
	return signDecision(&r.Bundle, by, administrators, now)
}

// Verify checks that an owner and a security administrator of the holder have signed a recall that is published at a
// time.
func (r Recall) Verify(e gm.Engine, origin string, holder exchange.Dept, member ledger.Member, at time.Time) error {
	if r.Form.To.After(at.Add(5 * time.Minute)) {
		return errRecallFuture
	}
	return r.Bundle.Check(e, rule.Terms{Origin: origin, Publisher: holder, Kind: rule.KindRecall, Version: 1,
		NotBefore: r.Manifest.NotBefore, NotAfter: r.Manifest.NotAfter, Published: at, Now: at,
		Administrators: member.Administrators})
}
