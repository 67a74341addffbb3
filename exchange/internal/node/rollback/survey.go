package rollback

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/deposit"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
)

// A Survey is a recovery.Survey that also reads the department's marks, which name its lost deposits.
type Survey struct {
	host   *host.Host
	db     *records.DB
	public *recovery.Survey
	traces []ledger.Recorded
}

// NewSurvey returns a Survey for the records in db.
func NewSurvey(h *host.Host, db *records.DB) *Survey {
	return &Survey{host: h, db: db, public: recovery.NewSurvey(h.Config.Department, h.ID.Engine, db, h.Clock())}
}

// Add takes the next entry.
func (s *Survey) Add(r ledger.Recorded) {
	s.public.Add(r)
	if r.Leaf.Result == ledger.Committed && r.Entry.Author == s.host.Config.Department && isTrace(r.Entry) {
		s.traces = append(s.traces, r)
	}
}

// Losses is recovery.Survey.Losses with the lost deposits.
func (s *Survey) Losses(ctx context.Context, before []byte, restored func(ledger.FactType) bool) (
	recovery.Losses, error) {
	losses, err := s.public.Losses(before, restored)
	if err != nil {
		return losses, err
	}
	deposits, err := s.lostDeposits(ctx)
	losses.Lost = slices.DeleteFunc(losses.Lost, func(l recovery.Loss) bool {
		_, isDeposit := deposits[l.ID] // the status list does not tell it from a licence
		return isDeposit && l.Kind == recovery.LostLicence
	})
	for _, l := range deposits {
		losses.Lost = append(losses.Lost, l)
	}
	slices.SortStableFunc(losses.Lost, func(a, b recovery.Loss) int { return cmp.Compare(a.Index, b.Index) })
	return losses, err
}

// lostDeposits returns the lost deposits by the ids of their materials.
func (s *Survey) lostDeposits(ctx context.Context) (map[string]recovery.Loss, error) {
	h := s.host
	var items []exchange.CatalogueItem
	if err := h.Ledger.Read(ctx, func(v *ledger.View) error {
		reader := decision.NewReader(h.ID.Engine, h.Ledger.Origin(), h.Log)
		for _, l := range reader.Holdings(v, h.Config.Department).Items {
			items = append(items, *l.CatalogueItem)
		}
		return nil
	}); err != nil {
		return nil, err
	}
	find, lost := deposit.LostFinder(s.db, items), map[string]recovery.Loss{}
	for _, r := range slices.Backward(s.traces) { // a deposit that was sent again is listed with its first mark
		raw, err := mask(h, r.Entry.ID, r.Entry.Statement.Commitment)
		if err != nil {
			return nil, err
		}
		mark := decodeMark(raw)
		identifier, err := find(mark)
		if err != nil {
			return nil, err
		}
		if identifier == "" {
			continue
		}
		material, err := licence.MaterialOf(h.ID.Keys, identifier)
		if err != nil {
			return nil, err
		}
		lost[ledger.ID(material).String()] = recovery.Loss{Kind: recovery.LostDeposit, ID: mark.ID.String(),
			Index: r.Index, Time: r.Leaf.At()}
	}
	return lost, nil
}
