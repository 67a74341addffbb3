package notice

import (
	"cmp"
	"context"

	"xinqiao/exchange"
)

// UnblockedFunc reports whether no block stands between an actor and a subject. If the actor has only paper evidence,
// every block of the subject counts. It fails while a register cannot tell.
type UnblockedFunc func(ctx context.Context, subject, actor exchange.Subject, onPaper bool) (bool, error)

// Addressing says whether somebody who has acted for a subject may be written to.
type Addressing int

// The results of Addressees.Check.
const (
	AddressUnknown Addressing = iota // a register cannot tell
	AddressAllowed
	AddressBlocked
)

// Addressees checks the addressees of one page of messages. It asks once about each, and stops waiting for a register
// that is down.
type Addressees struct {
	tracker *Tracker
	checked map[addressee]Addressing
	isDown  bool
}

type addressee struct {
	subject, actor exchange.Subject
	onPaper        bool
}

// Addressees returns the checker for a new page.
func (tr *Tracker) Addressees() *Addressees {
	return &Addressees{tracker: tr, checked: map[addressee]Addressing{}}
}

// Check asks the registers about an actor. Without one, the message goes to the subject.
func (a *Addressees) Check(ctx context.Context, subject exchange.Subject, actor *exchange.Subject,
	onPaper bool) Addressing {
	if actor == nil {
		return AddressAllowed
	}
	who := addressee{subject, *actor, onPaper}
	if result, checked := a.checked[who]; checked || a.isDown {
		return result
	}
	switch unblocked, err := a.tracker.Unblocked(ctx, subject, *actor, onPaper); {
	case err != nil:
		a.checked[who] = AddressUnknown
		a.isDown = exchange.AsError(err).Code == exchange.CodePeerDown
	case unblocked:
		a.checked[who] = AddressAllowed
	default:
		a.checked[who] = AddressBlocked
	}
	return a.checked[who]
}

// address removes from a notice whoever is not known to be unblocked.
func (a *Addressees) address(ctx context.Context, out *exchange.OwedNotice, n notice) Addressing {
	result := a.Check(ctx, n.Subject, cmp.Or(n.Guardian, n.Agent, n.Relative), n.Guardian != nil && !n.Confirmed)
	if result != AddressAllowed {
		out.Guardian = nil
		out.Agent = nil
		out.Relative = nil
	}
	out.Blocked = result == AddressBlocked
	return result
}
