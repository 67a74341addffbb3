package ledger

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
)

// An access does not name its licences, because that would link their uses. So the state machine cannot tell which
// accesses a change of a status list affects, and one with FactChange.Continues leaves the check to the holder.
//
// The holder checks just before it signs the access's frame. Only its own frames change its list, and a frame commits
// only directly after the one whose hash it contains. The list that it checks is therefore the list at the commit,
// even if its replica lags, it has restarted, or the fate of an earlier frame is unknown.

// ErrStatusChanged means that an access was not appended, because a change of the holder's status list affects it.
var ErrStatusChanged = errors.New("the licence status list has changed since the decision")

// AppendAccess is Append for an access. If the holder's status list has been continued since the decision, it returns
// ErrStatusChanged unless unaffected accepts the current list; Append always does. unaffected runs on another
// goroutine, may see unverified facts, and must not call the Ledger.
func AppendAccess(ctx context.Context, l *Ledger, e Entry, unaffected func(*View) bool) (Placed, error) {
	placed, err := l.appendAll(ctx, unaffected, e)
	if err != nil {
		return Placed{}, err
	}
	return placed[0], nil
}

// statusUse is an entry's relation to its author's status list.
type statusUse struct {
	continues  bool   // the entry continues the list
	version    uint64 // in the basis of an access that is no denial
	unaffected func(*View) bool
}

func statusUseOf(e Entry, unaffected func(*View) bool) statusUse {
	if a := e.Access; a != nil && a.Outcome != exchange.Refused {
		return statusUse{version: a.Basis.At(SlotStatus).Version, unaffected: unaffected}
	}
	return statusUse{continues: e.Fact != nil && e.Fact.Continues}
}

// orderByStatus fails the accesses of a frame that the current status list affects, and moves changes of the list
// behind the other entries. v must be the state from which the frame takes its predecessor.
func orderByStatus(v *View, author exchange.Dept, frame []*appending) []*appending {
	list := v.Fact(FactStatus, string(author))
	var changes []*appending
	frame = slices.DeleteFunc(frame, func(a *appending) bool {
		switch use := a.status; {
		case use.continues:
			changes = append(changes, a)
		case list == nil || !list.Active || list.Version == use.version || !list.continues(use.version):
			return false // the state machine decides
		case use.unaffected != nil && use.unaffected(v):
			return false
		default:
			select {
			case a.fail <- ErrStatusChanged:
			default:
			}
		}
		return true
	})
	return append(frame, changes...)
}

// EarlierStatusVersion returns the newest version among the earlier parts of a department's status list, in constant
// time. It is 0 if there are none, and in a view of the past.
func (v *View) EarlierStatusVersion(dept exchange.Dept) uint64 {
	version := v.state.earlierStatus[dept]
	v.high = max(v.high, version)
	return version
}
