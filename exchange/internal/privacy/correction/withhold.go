package correction

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/rowname"
	"xinqiao/exchange/internal/privacy/correction/disputed"
	"xinqiao/ledger"
)

// caseOf describes what a correction of a field in an access disputes.
func caseOf(body ledger.Body, w Message) (disputed.Case, error) {
	q, err := local.ReadUnverified(body.Request)
	showsValues := slices.ContainsFunc(body.Views, func(v exchange.View) bool {
		total, isTotal := v.Total()
		return v.Field == w.Field && (!isTotal || total.Sum)
	})
	var row rowname.Row
	if OwnRequest(body) != nil {
		row, _ = rowname.Cut(w.Wish)
	}
	return disputed.Case{Access: w.Entry, Proposed: w.Value, Counted: w.Field != "" && !showsValues,
		Query: disputed.Query{Item: body.Item, Subject: body.Subject, Name: q.SubjectName, Params: q.Params,
			Field: w.Field, Row: row}}, err
}

// snapshot reads the value that a request disputes, before anybody at the holder can see the request and act on it.
// The node keeps no copy of the values that it has served.
func (s *Service) snapshot(ctx context.Context, body ledger.Body, w Message) *disputed.Snapshot {
	c, err := caseOf(body, w)
	if err != nil {
		return nil
	}
	return s.disputed.Snapshot(ctx, c.Query)
}

// disputedBy returns the case of a correction that was answered at a time. It is not ok if the access was erased.
func (s *Service) disputedBy(c *correction, answered int64) (_ disputed.Case, ok bool, err error) {
	_, entry, err := s.member.Access(s.member.Self, c.Filed.Entry)
	if err != nil {
		return disputed.Case{}, false, err
	}
	body, gap, err := s.member.BodyOf(entry)
	if err != nil || gap != "" {
		return disputed.Case{}, false, err
	}
	dispute, err := caseOf(body, *c.Filed)
	dispute.Wrong = c.Wrong
	dispute.Since = answered
	return dispute, err == nil, err
}

// withhold opens the case of a correction that the holder is about to report as corrected.
func (s *Service) withhold(ctx context.Context, id ledger.ID, c *correction) error {
	dispute, ok, err := s.disputedBy(c, s.member.Clock().UnixMilli())
	if !ok {
		return err
	}
	return s.disputed.Open(ctx, id, dispute)
}

// reopen gives a correction that is already answered its case, if it has none or a restore has lost the details.
func (s *Service) reopen(id ledger.ID) error {
	defer s.member.DB.Lock(correctionLock(id))()
	c, _, err := s.corrections.Get(id[:])
	if err != nil || !c.spreads(s.member.Self) || c.Filed == nil {
		return err
	}
	dispute, ok, err := s.disputedBy(&c, c.Ruled.At)
	if !ok {
		return err
	}
	return s.disputed.Reopen(id, dispute)
}

// Disputed returns the withheld fields. Its first call opens the cases that stored corrections lack.
func (s *Service) Disputed() (*disputed.Fields, error) {
	if s.reopened.Load() {
		return s.disputed, nil
	}
	keys, err := s.corrections.Keys()
	for _, key := range keys {
		if failure := s.reopen(ledger.ID(key)); local.IsTransient(failure) {
			err = errors.Join(err, failure)
		} else if failure != nil { // one damaged record must not stop every exchange
			s.member.Log.Error("failed to read a correction", "correction", ledger.ID(key).String(), "err", failure)
		}
	}
	s.reopened.Store(err == nil)
	return s.disputed, err
}

// ReviewLoop ends the cases whose source has changed, until ctx ends.
func (s *Service) ReviewLoop(ctx context.Context) {
	_, _ = s.Disputed() // the next request repeats it
	s.disputed.Wake()
	s.disputed.Run(ctx)
}

// Entry has the cases reviewed when this department records a load.
func (s *Service) Entry(t ledger.VerifiedLeaf) {
	if f := t.Entry.Fact; f != nil && f.Type == ledger.FactLoad && t.Entry.Author == s.member.Self {
		s.disputed.Wake()
	}
}

// Withholds reports whether a permitted request depends on a field that was reported as corrected and has not changed.
func (s *Service) Withholds(ctx context.Context, item exchange.CatalogueItem, req *decision.Request) (bool, error) {
	fields, err := s.Disputed()
	if err != nil {
		return false, err
	}
	return fields.Withholds(ctx, item, req)
}
