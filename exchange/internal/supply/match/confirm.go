package match

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/matches"
	"xinqiao/policy/catalogue"
)

// confirmsPerStep is how many requests share one write of the progress.
const confirmsPerStep = 8

// Confirm starts an ordinary request about each hit, under a statutory duty of its own. The same form resumes a
// confirmation that has stopped, and another form starts again.
func (s *Service) Confirm(ctx context.Context, by matches.Caller, id string, f matches.ConfirmForm) (
	matches.Match, error) {
	return s.update(ctx, by, id, func(r *record) error {
		if err := s.mayRead(ctx, r); err != nil {
			return err
		}
		if err := s.checkConfirmForm(ctx, r, f); err != nil {
			return err
		}
		switch {
		case r.Confirmation != nil && sameForm(r.Confirmation.Form, f):
		case r.confirming():
			return conflict("another confirmation is running: wait for it, or cancel it")
		default:
			r.Confirmation = &matches.Confirmation{Form: f}
			r.Postponed = nil
			r.Attempt++
		}
		r.Confirmation.Running = r.Confirmation.Answered() < r.hits()
		r.note(nil)
		return nil
	})
}

func sameForm(a, b matches.ConfirmForm) bool {
	return a.Item == b.Item && a.Supervisor == b.Supervisor && slices.Equal(a.Fields, b.Fields) &&
		maps.Equal(a.Params, b.Params)
}

// confirmation returns the request that confirms a hit, which still needs its subject and its duty.
func (r *record) confirmation(f matches.ConfirmForm) exchange.Question {
	q := r.question()
	q.Item = f.Item
	q.Views = f.Fields
	q.Params = f.Params
	q.Supervisor = f.Supervisor // the match's supervisor has signed only the match
	return q
}

func (s *Service) checkConfirmForm(ctx context.Context, r *record, f matches.ConfirmForm) error {
	if err := r.confirmation(f).Check(s.member.Population); err != nil {
		return err
	}
	item, err := s.item(ctx, r.Form.Holder, f.Item)
	switch {
	case err != nil:
		return err
	case !catalogue.Offers(item, exchange.Person, r.Form.Purpose, nil):
		return invalid("/item", "%s cannot be requested about a person for the match's purpose", f.Item)
	case !catalogue.Offers(item, exchange.Person, r.Form.Purpose, f.Fields):
		return invalid("/fields", "%s does not offer these fields in these modes", f.Item)
	}
	if err := item.CheckParams(f.Params); err != nil {
		return err
	}
	return nil
}

// confirmSome sends the requests about the next hits, one at a time, and stores their progress up to a failure.
//
// A hit for which the source is unavailable is postponed, because the holder may be withholding that person's data
// alone. The step fails for this cause only if it has answered no hit.
func (s *Service) confirmSome(ctx context.Context, r *record) error {
	if err := s.checkResult(ctx, r); err != nil {
		return err
	}
	next := r.nextHits()
	n := next[0] / pageSize
	page, err := s.readPage(r, n)
	if err != nil {
		return err
	}
	progress := *r.Confirmation
	postponed := slices.Clone(r.Postponed)
	var failed, unavailable error
	for _, position := range next {
		err := s.confirmOne(ctx, r, &page[position%pageSize], &progress)
		if err != nil && !hasCode(err, exchange.CodeSource) {
			failed = err
			break
		}
		postponed = slices.DeleteFunc(postponed, func(p int) bool { return p == position })
		if err != nil {
			unavailable = err
			postponed = append(postponed, position)
		}
	}
	if err := s.writePages(ctx, r, n, page); err != nil {
		return cmp.Or(failed, err)
	}
	if progress.Answered() == r.Confirmation.Answered() {
		failed = cmp.Or(failed, unavailable)
	}
	progress.Running = progress.Answered() < r.hits()
	r.Confirmation = &progress
	r.Postponed = postponed
	return failed
}

// triedHits returns how many hits, from the first one on, are answered or postponed.
func (r *record) triedHits() int { return r.Confirmation.Answered() + len(r.Postponed) }

// nextHits returns the positions of the hits for one step, all on one page. The postponed ones come last.
func (r *record) nextHits() []int {
	var next []int
	for position := r.triedHits(); position < r.hits() && len(next) < confirmsPerStep; position++ {
		next = append(next, position)
	}
	if next == nil {
		next = slices.Clone(r.Postponed[:min(len(r.Postponed), confirmsPerStep)])
	}
	page := next[0] / pageSize
	return slices.DeleteFunc(next, func(position int) bool { return position/pageSize != page })
}

func (s *Service) confirmOne(ctx context.Context, r *record, h *hit, progress *matches.Confirmation) error {
	q := r.confirmation(progress.Form)
	q.Subject = exchange.Subject{Kind: exchange.Person, ID: h.ID}
	item, err := s.item(ctx, q.Holder, q.Item)
	if err != nil {
		return err
	}
	if item.NameField != "" {
		q.SubjectName = h.Name
	}
	if q.Authority, err = s.registerDuty(ctx, r, h.ID, q, 1); err != nil {
		return err
	}
	a, err := s.cfg.Exchange.Ask(ctx, r.System, r.requestKey(h.ID), q)
	switch {
	case err != nil:
		return err
	case a.Outcome == exchange.Allowed:
		progress.Allowed++
	case a.Outcome == exchange.NoRecord:
		progress.NoRecord++
	case slices.ContainsFunc(a.Reasons, func(why exchange.Reason) bool { return !isPersonal(why, q) }):
		return denialOf(a) // every further request would be denied too
	default:
		progress.Denied++
	}
	h.Exchange = a.ID
	return nil
}

// isPersonal reports whether a denial depends on the person or their data, so that the next hit may be answered.
func isPersonal(why exchange.Reason, q exchange.Question) bool {
	switch why.Code {
	case exchange.DenyIdentity, exchange.DenyIncomparable, exchange.DenyQuarantined, exchange.DenyIncomplete,
		exchange.DenyBadValue, exchange.DenyRows, exchange.DenyMaterial, exchange.DenyProbes:
		return true
	case exchange.DenySupervisor: // a minor
		return q.Supervisor == ""
	}
	return why.Code == exchange.DenyExhausted && why.Detail == "per_case"
}
