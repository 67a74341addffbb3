package match

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/roll"
	"xinqiao/exchange/matches"
	"xinqiao/policy"
)

// The outcomes of a confirmed hit, beside those of an exchange.
const (
	outcomePending    = "pending"    // no request has been answered yet
	outcomeUnreadable = "unreadable" // the response may no longer be read
)

// Report calls row with the header of a report, and then with each row. The cells are not escaped.
func (s *Service) Report(ctx context.Context, by matches.Caller, id string, which matches.Report,
	row func([]string) error) error {
	r, err := s.find(by, id)
	switch {
	case err != nil:
		return err
	case which == matches.NotSent:
		return s.reportBadLines(r, row)
	case which == matches.Roll:
		return s.reportRoll(ctx, r, row)
	case which != matches.Hits && which != matches.Confirmed:
		return invalid("", "a match has the reports roll, hits, not-sent and confirmed")
	}
	if err := s.mayRead(ctx, r); err != nil {
		return err
	}
	if which == matches.Confirmed {
		return s.reportConfirmed(ctx, r, row)
	}
	if err := row(hitHeader()); err != nil {
		return err
	}
	return s.eachHit(r, func(_ int, h hit) error { return row(h.cells()) })
}

func hitHeader() []string { return []string{"id", "name", "result", "line"} }

func (h hit) cells() []string {
	result := matches.Unsure
	if h.Found {
		result = matches.Found
	}
	return []string{h.ID, h.Name, result, fmt.Sprint(h.Line)}
}

// reportRoll shows what the officers sign. Otherwise the operator alone would decide who is on the roll.
func (s *Service) reportRoll(ctx context.Context, r *record, row func([]string) error) error {
	if !isOpen(r.State) {
		return conflict("the match has ended, and its roll was deleted")
	}
	data, err := s.files.read(r.folder().roll(), r.RollSize)
	if err != nil {
		return err
	}
	if err := row([]string{"id", "name"}); err != nil {
		return err
	}
	for id, name := range roll.File(data).People(pauser(ctx, s.cfg.Yield)) {
		if err := row([]string{id, name}); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) reportBadLines(r *record, row func([]string) error) error {
	data, err := s.files.read(r.folder().badLines(), r.BadSize)
	if err != nil {
		return err
	}
	if err := row([]string{"line", "cause", "description"}); err != nil {
		return err
	}
	for text := range strings.Lines(string(data)) {
		line, cause, _ := strings.Cut(strings.TrimSpace(text), " ")
		if err := row([]string{line, cause, matches.Cause(cause).Text().EN}); err != nil {
			return err
		}
	}
	return nil
}

// NamedBadLines is the report matches.NotSent with the columns line, name and cause. The names are empty once they
// have been deleted.
func (s *Service) NamedBadLines(by matches.Caller, id string, row func([]string) error) error {
	r, err := s.find(by, id)
	if err != nil {
		return err
	}
	data, err := s.files.read(r.folder().badNames(), r.NamesSize)
	if err != nil && !exchange.Is(err, exchange.Expired) {
		return err
	}
	names := "name\n" + string(data)
	return s.reportBadLines(r, func(cells []string) error {
		var name string
		name, names, _ = strings.Cut(names, "\n")
		return row([]string{cells[0], name, cells[1]})
	})
}

func (s *Service) reportConfirmed(ctx context.Context, r *record, row func([]string) error) error {
	if r.Confirmation == nil {
		return conflict("the hits have not been confirmed")
	}
	header := append(hitHeader(), "outcome", "reasons", "exchange", "entry")
	for _, v := range r.Confirmation.Form.Fields {
		header = append(header, strings.TrimSpace(fmt.Sprint(v.Field, " ", v.Mode, " ", v.Predicate)))
	}
	if err := row(header); err != nil {
		return err
	}
	postponed := slices.Sorted(slices.Values(r.Postponed))
	return s.eachHit(r, func(position int, h hit) error {
		if _, waits := slices.BinarySearch(postponed, position); waits || position >= r.triedHits() {
			h.Exchange = "" // it may be that of an earlier confirmation
		}
		a, outcome, err := s.outcomeOf(ctx, r, h)
		if err != nil {
			return err
		}
		if len(a.Rows) == 0 {
			a.Rows = []exchange.Row{{}}
		}
		for _, listed := range a.Rows {
			values := valuesOf(r.Confirmation.Form.Fields, slices.Concat(a.Fields, listed.Fields))
			if err := row(slices.Concat(h.cells(), outcome, values)); err != nil {
				return err
			}
		}
		return nil
	})
}

// outcomeOf returns the response that confirms a hit, and the four cells that describe it.
func (s *Service) outcomeOf(ctx context.Context, r *record, h hit) (exchange.Answer, []string, error) {
	if h.Exchange == "" {
		return exchange.Answer{}, []string{outcomePending, "", "", ""}, nil
	}
	a, err := s.cfg.Exchange.Answered(ctx, r.System, h.Exchange)
	if isFinal(err) {
		return exchange.Answer{}, []string{outcomeUnreadable, string(exchange.AsError(err).Code), h.Exchange, ""}, nil
	}
	var codes []string
	for _, code := range policy.Codes(a.Reasons) {
		codes = append(codes, string(code))
	}
	return a, []string{a.Outcome.String(), strings.Join(codes, " "), a.ID, fmt.Sprint(a.Receipt.Index)}, err
}

func valuesOf(views []exchange.View, shown []exchange.Disclosed) []string {
	values := make([]string, len(views))
	for _, d := range shown {
		switch i := slices.Index(views, d.View); {
		case i < 0:
		case d.View.Mode >= exchange.Mask:
			values[i] = d.Value
		default:
			values[i] = strconv.FormatBool(d.Holds)
		}
	}
	return values
}
