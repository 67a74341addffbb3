package counter

import (
	"bytes"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/ledger"
)

const (
	counterPage = 30
	maxScanned  = 5000 // cases that one page of a search by name reads; names are not indexed
)

// A Listed is a case in a counter's list.
type Listed struct {
	cases.Summary
	Applicant string
	Operator  exchange.Operator
	Decision  *cases.Decision
}

// Find returns a page of the counter's cases, newest first, and the cursor of the next. A search is an audited read.
// It takes a case's number in any spelling, the identifier of one of its parties, or a full name. A name finds the
// cases of the parties who have it, and those of namesakes, the clerks who have it.
func (d Desk) Find(ctx context.Context, search, cursor string, namesakes []exchange.Operator) (
	list []Listed, next string, err error) {
	if search == "" {
		return d.page(cursor, counterPage, func(*casefile.Record) bool { return true })
	}
	drafts, err := d.drafts()
	if err != nil {
		return nil, "", err
	}
	found, err := d.store.Cited(exchange.Case(search))
	if err != nil {
		return nil, "", err
	}
	found = append(found, drafts.matching(func(r *casefile.Record) bool {
		return r.Number.Key() == exchange.Case(search).Key()
	})...)
	if len(found) > 0 {
		read := d.searchRead(len(found))
		read.For["case"] = string(found[0].Number)
		list, err = d.audited(ctx, found, read, "")
		return list, "", err
	}
	who := normalize.ParseSubject(search, d.member.Population)
	if found, err = d.casesOf(who); err != nil {
		return nil, "", err
	}
	found = append(found, drafts.matching(func(r *casefile.Record) bool { return r.PersonOf(who) != nil })...)
	if len(found) == 0 && who.Document == "" && !d.member.Population.Has(who.ID) {
		return d.findName(ctx, search, cursor, namesakes)
	}
	list, err = d.audited(ctx, found, d.searchRead(len(found)), who.Key())
	return list, "", err
}

// casesOf returns the submitted cases in which somebody is a party.
func (d Desk) casesOf(who exchange.Subject) ([]*casefile.Record, error) {
	ids, err := d.store.ByPerson(who)
	if err != nil {
		return nil, err
	}
	return d.store.LoadAll(ids)
}

type draftList []*casefile.Record

func (drafts draftList) matching(matches func(*casefile.Record) bool) []*casefile.Record {
	return slices.DeleteFunc(slices.Clone(drafts), func(r *casefile.Record) bool { return !matches(r) })
}

// drafts returns the counter's drafts. They are not indexed, but they expire soon, so they are among its newest cases.
func (d Desk) drafts() (drafts draftList, err error) {
	ids, err := d.store.AtCounter(d.Caller.System, nil, maxScanned)
	if err != nil {
		return nil, err
	}
	oldest := d.member.Clock().Add(-casefile.DraftLife).Unix()
	for _, id := range ids {
		switch r, err := d.store.Load(id); {
		case exchange.Is(err, exchange.NotFound):
		case err != nil:
			return nil, err
		case r.Created < oldest:
			return drafts, nil
		case r.State == cases.Draft:
			drafts = append(drafts, r)
		}
	}
	return drafts, nil
}

// findName records the search under each person whom it finds. The name itself is not recorded.
func (d Desk) findName(ctx context.Context, name, cursor string, namesakes []exchange.Operator) (
	[]Listed, string, error) {
	found := map[string]int{} // cases by subject
	list, next, err := d.page(cursor, maxScanned, func(r *casefile.Record) bool {
		matches := slices.Contains(namesakes, r.Staff.Operator)
		for _, p := range r.People {
			if same, _ := normalize.Equal("text", p.Name, name); same {
				found[p.Subject.Key()]++
				matches = true
			}
		}
		return matches
	})
	if err != nil {
		return nil, "", err
	}
	if len(found) == 0 {
		found[""] = len(list)
	}
	for subject, count := range found {
		if err := d.cfg.Audit(ctx, d.searchRead(count), subject); err != nil {
			return nil, "", err
		}
	}
	return list, next, nil
}

// page lists the cases that match, among at most limit from a cursor on. It may be short although there is a next one.
func (d Desk) page(cursor string, limit int, matches func(*casefile.Record) bool) (
	list []Listed, next string, err error) {
	var from []byte
	if id, err := ledger.ParseID(cursor); err == nil {
		from = id[:]
	}
	ids, err := d.store.AtCounter(d.Caller.System, from, limit+1)
	for i, id := range ids {
		if len(list) == counterPage || i == limit {
			return list, id.String(), err
		}
		r, err := d.store.Owned(d.Caller, id)
		if err != nil && !exchange.Is(err, exchange.NotFound) {
			return nil, "", err
		}
		if err == nil && matches(r) {
			list = append(list, d.listed(r))
		}
	}
	return list, "", err
}

// audited records a search, and lists those of its results that are the counter's, newest first.
func (d Desk) audited(ctx context.Context, found []*casefile.Record, read exchange.Viewing, subject string) (
	list []Listed, err error) {
	if err := d.cfg.Audit(ctx, read, subject); err != nil {
		return nil, err
	}
	slices.SortFunc(found, func(a, b *casefile.Record) int { return bytes.Compare(b.ID[:], a.ID[:]) })
	for _, r := range found {
		if r.System == d.Caller.System {
			list = append(list, d.listed(r))
		}
	}
	return list, nil
}

func (d Desk) listed(r *casefile.Record) Listed {
	return Listed{r.Summary(d.member.Clock(), d.Caller.Language), r.Applicant().Name, r.Staff.Operator,
		r.Decision.Report()}
}

func (d Desk) searchRead(results int) exchange.Viewing {
	read := casefile.AuditedRead("search", d.Caller.System, d.Clerk.Operator)
	read.Entries = results
	return read
}
