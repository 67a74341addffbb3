package server

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/core/normalize"
)

// maxEntries bounds the entries of one evidence file.
const maxEntries = 100

// A restorableLedger is a Ledger that names the members whose accesses a search may lack after a restore.
type restorableLedger interface {
	Missing(ctx context.Context, q exchange.LedgerQuery) (exchange.Missing, error)
}

func (s *server) entries(w http.ResponseWriter, r *http.Request, sys System) error {
	q, err := query(r, "", "department", "outcome", "kind", "from", "to", "item", "purpose", "case", "operator",
		"unit", "authority", "reason", "cursor", "limit", "partial")
	if err != nil {
		return err
	}
	in := api.LedgerSearch{Department: exchange.Dept(q.Get("department")), Outcome: q.Get("outcome"), Kind: q.Get("kind"),
		Item: exchange.Item(q.Get("item")), Purpose: exchange.Purpose(q.Get("purpose")), Authority: q.Get("authority"), Case: exchange.Case(q.Get("case")), Operator: exchange.Operator(q.Get("operator")), Unit: exchange.Unit(q.Get("unit")),
		Reason: exchange.Code(q.Get("reason")), Cursor: q.Get("cursor")}
	if in.Limit, err = limitOf(q.Get("limit")); err != nil {
		return err
	}
	in.Partial = q.Get("partial") == "true"
	if !slices.Contains([]string{"", "true", "false"}, q.Get("partial")) {
		return invalid(exchange.CodeField, "/partial", "partial is not true or false")
	}
	for name, t := range map[string]*time.Time{"from": &in.From, "to": &in.To} {
		if v := q.Get(name); v != "" {
			if *t, err = time.Parse(time.RFC3339, v); err != nil {
				return invalid(exchange.CodeField, "/"+name, "%s is not %s", name, timeFormat)
			}
		}
	}
	return s.page(w, r, sys, in)
}

func (s *server) search(w http.ResponseWriter, r *http.Request, sys System) error {
	var in api.LedgerSearch
	if err := s.body(w, r, &in); err != nil {
		return err
	}
	hideSubject(w, r, normalize.ParseSubject(in.Subject, s.cfg.Population))
	if in.Limit == 0 {
		in.Limit = defaultLimit
	}
	return s.page(w, r, sys, in)
}

func (s *server) page(w http.ResponseWriter, r *http.Request, sys System, in api.LedgerSearch) error {
	in.Subject, in.Case = normalize.SearchID(in.Subject, s.cfg.Population), normalize.Case(in.Case)
	q, err := ledgerQuery(in, s.searchPopulation(in.Subject))
	if err != nil {
		return err
	}
	// A page may be of another length than the one before, and a time be written in another zone.
	conditions := in
	conditions.Cursor, conditions.Limit, conditions.From, conditions.To = "", 0, time.Time{}, time.Time{}
	conditions.Partial = false
	l := s.listing(sys, "ledger", conditions, in.From.UnixMilli(), in.To.UnixMilli())
	if q.Page.Cursor, err = l.place(in.Cursor); err != nil {
		return err
	}
	var missing exchange.Missing
	if restorable, ok := s.cfg.Ledger.(restorableLedger); ok {
		if missing, err = restorable.Missing(r.Context(), q); err != nil {
			return err
		}
	}
	rows, next, err := s.cfg.Ledger.Search(r.Context(), sys.Name, q)
	if err != nil {
		return err
	}
	page := s.toPage(r, rows, l.cursor(next))
	page.Missing = missing
	if u := s.cfg.Ledger.Unsearched(); u.Entries > 0 && q.From.Before(u.Before) {
		page.Unsearched = &api.Unsearched{Entries: u.Entries, Before: u.Before}
	}
	return reply(w, http.StatusOK, page)
}

func (s *server) toPage(r *http.Request, rows []exchange.LedgerRow, next string) api.LedgerPage {
	out := api.LedgerPage{Rows: make([]api.Row, len(rows)), Next: next}
	for i, row := range rows {
		out.Rows[i] = s.toRow(row, language(r))
	}
	return out
}

// feed gives a log platform what is new since the row that it had last.
func (s *server) feed(r call) (any, error) {
	q, err := query(r.Request, "", "after", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := limitOf(q.Get("limit"))
	if err != nil {
		return nil, err
	}
	after := int64(-1)
	if v := q.Get("after"); v != "" && v != "-1" {
		index, err := parseIndex(v)
		if err != nil {
			return nil, err
		}
		after = int64(index)
	}
	rows, err := s.cfg.Ledger.Feed(r.Context(), after, limit)
	return s.toPage(r.Request, rows, ""), err
}

func ledgerQuery(in api.LedgerSearch, people exchange.Population) (exchange.LedgerQuery, error) {
	q := exchange.LedgerQuery{Dept: in.Department, Kind: in.Kind, From: in.From, To: in.To, Item: in.Item, Purpose: in.Purpose, Case: in.Case, Operator: in.Operator, Unit: in.Unit, Authority: in.Authority, Reason: in.Reason,
		Subject: in.Subject, Partial: in.Partial, Page: exchange.Page{Limit: in.Limit}}
	bad := func(name, what string) (exchange.LedgerQuery, error) {
		return exchange.LedgerQuery{}, invalid(exchange.CodeField, "/"+name, "%s %s", name, what)
	}
	if in.Outcome != "" {
		var err error
		if q.Outcome, err = exchange.ParseOutcome(in.Outcome); err != nil {
			return bad("outcome", "is not allowed, no_record or denied")
		}
	}
	switch {
	case in.Department != "" && !in.Department.Valid():
		return bad("department", "is not the name of a department")
	case in.Kind != "" && !exchange.Purpose(in.Kind).Valid():
		return bad("kind", "is not the name of a kind of entry")
	case in.Item != "" && !in.Item.Valid():
		return bad("item", `does not have the form "class/name"`)
	case in.Purpose != "" && !in.Purpose.Valid():
		return bad("purpose", "is not the name of a purpose")
	case in.Authority != "" && !exchange.ValidID(in.Authority):
		return bad("authority", "is not the id of an authority record")
	case in.Case != "" && !in.Case.Valid():
		return bad("case", "is not a case number")
	case in.Reason != "" && (!strings.HasPrefix(string(in.Reason), "XQ-DENY-") || !only(string(in.Reason), "-")):
		return bad("reason", "is not a code of denial")
	case in.Operator != "" && !in.Operator.Valid():
		return bad("operator", "is not an operator's identifier")
	case in.Unit != "" && !in.Unit.Valid():
		return bad("unit", "is not the name of a unit")
	case in.Subject != "" && !people.Has(in.Subject):
		return bad("subject", "is not an identifier of 18 characters, or its check character does not fit; "+
			"write another document as DOCUMENT:NUMBER or passport:COUNTRY:NUMBER")
	case in.Limit < 1 || in.Limit > maxLimit:
		return bad("limit", "is not a number from 1 to 200")
	case !in.From.IsZero() && !in.To.IsZero() && in.To.Before(in.From):
		return bad("to", "is before from")
	}
	return q, nil
}

func parseIndex(s string) (uint64, error) {
	n, err := strconv.ParseUint(s, 10, 53) // exact in every JSON reader
	if err != nil || strconv.FormatUint(n, 10) != s {
		return 0, invalid(exchange.CodeField, "", "the entry's index is not a number from 0")
	}
	return n, nil
}

func (s *server) entry(r call) (any, error) {
	index, err := parseIndex(r.PathValue("index"))
	if err != nil {
		return nil, err
	}
	row, err := s.cfg.Ledger.Row(r.Context(), r.sys.Name, index)
	return s.toRow(row, language(r.Request)), err
}

func (s *server) proof(r call) (any, error) {
	index, err := parseIndex(r.PathValue("index"))
	if err != nil {
		return nil, err
	}
	p, err := s.cfg.Ledger.Proof(r.Context(), index)
	if err != nil {
		return nil, err
	}
	if p.Path == nil {
		p.Path = [][]byte{} // a tree of one leaf has an empty path, which is not null
	}
	return p, nil
}

func (s *server) checkpoint(w http.ResponseWriter, r *http.Request, _ System) error {
	note, err := s.cfg.Ledger.Checkpoint(r.Context())
	if err != nil {
		return err
	}
	return plain(w, note)
}

func (s *server) evidence(w http.ResponseWriter, r *http.Request, sys System) error {
	q, err := query(r, "entry")
	if err != nil {
		return err
	}
	if n := len(q["entry"]); n == 0 || n > maxEntries {
		return invalid(exchange.CodeField, "", "the query does not name 1 to %d entries as entry=…", maxEntries)
	}
	var indices []uint64
	for _, v := range q["entry"] {
		index, err := parseIndex(v)
		if err != nil {
			return err
		}
		indices = append(indices, index)
	}
	slices.Sort(indices)
	file, err := s.cfg.Ledger.Evidence(r.Context(), sys.Name, slices.Compact(indices))
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/zip")
	h.Set("Content-Disposition", `attachment; filename="evidence.zip"`)
	h.Set("Content-Length", strconv.Itoa(len(file)))
	w.WriteHeader(http.StatusOK)
	w.Write(file)
	return nil
}

// searchPopulation is Config.PopulationOf for an identifier of unknown kind.
func (s *server) searchPopulation(id string) exchange.Population {
	if s.cfg.Population.Has(id) {
		return s.cfg.Population
	}
	return s.cfg.PopulationOf(exchange.Subject{Kind: exchange.Organisation, ID: id})
}
