package match

import (
	"context"
	"time"

	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/matches"
	"xinqiao/ledger"
)

// recordLife is how long the form and bad lines of a match outlast its roll and its hits. They name nobody.
const recordLife = 30 * 24 * time.Hour

// Cancel stops a match and deletes its roll, or stops a confirmation. What has ended stays as it is.
func (s *Service) Cancel(ctx context.Context, by matches.Caller, id string) (matches.Match, error) {
	return s.update(ctx, by, id, func(r *record) error {
		switch {
		case r.confirming():
			r.Confirmation.Running = false
			r.note(nil)
		case isOpen(r.State):
			r.State = matches.Cancelled
			r.note(nil)
			return s.withdrawDuty(ctx, r)
		}
		return nil
	})
}

// withdrawDuty puts a cancellation on the ledger, so that no restore revives the match.
func (s *Service) withdrawDuty(ctx context.Context, r *record) error {
	const op = "match.Cancel"
	if err := s.member.Sync(ctx); err != nil {
		return err
	}
	duty, err := s.member.Fact(ctx, ledger.FactAuthority, r.Authority)
	if err != nil || duty == nil || !duty.Active {
		return local.LedgerError(op, err)
	}
	entry := s.member.FactEntry(ledger.FactChange{Type: ledger.FactAuthority, Key: r.Authority,
		Action: ledger.Withdraw, Provider: r.Form.Holder, Grantee: s.member.Self})
	return s.member.Append(ctx, op, entry)
}

// Expire deletes a match in three stages: its roll and the names on its bad lines after a day, its hits once they may
// not be read, and then the rest.
func (s *Service) Expire(ctx context.Context) error {
	lockName := func(key []byte) string { return matchFolder(key).lockName() }
	return s.ends.Fire(ctx, s.member.Clock(), lockName, s.expire)
}

func (s *Service) expire(t records.Timer) ([]records.Change, error) {
	r, err := s.load(t.Key)
	if err == ErrNoMatch { // the node stopped while it prepared the match
		return s.files.remove(matchFolder(t.Key).all())
	} else if err != nil {
		return nil, err
	}
	now := s.member.Clock()
	end := local.Later(r.Expires, r.HitsUntil)
	expired := []file{r.folder().badNames()} // no timer fires before r.Expires
	if now.Before(end) {
		names, err := s.files.remove(expired...)
		return append(names, s.ends.Set(records.Timer{At: end, Key: r.key})), err
	}
	if r.Result != nil {
		expired = append(expired, r.hitFolder().all())
	}
	hits, err := s.files.remove(expired...)
	if err != nil {
		return nil, err
	}
	if !now.Before(end.Add(recordLife)) {
		rest, err := s.files.remove(r.folder().all())
		return append(append(hits, rest...), s.matches.Unset(r.key), s.due.Done(r.key)), err
	}
	if isOpen(r.State) {
		r.stop(ErrTooLate)
		r.note(ErrTooLate)
	}
	stored, err := s.changesOf(r, 0)
	return append(append(hits, stored...), s.ends.Set(records.Timer{At: end.Add(recordLife), Key: r.key})), err
}
