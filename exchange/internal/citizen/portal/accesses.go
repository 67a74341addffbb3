package portal

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

// An accessesView has one page of cases in HTML, and all accesses in JSON.
type accessesView struct {
	citizen.AccessList
	Complete bool   `json:"complete"`
	Notice   string `json:"notice"` // on deferred notices; the same for everybody, so that it tips nobody off

	Cases                                []*caseAccesses `json:"-"`
	Misused, Page, Pages, Previous, Next int             `json:"-"`
}

// caseAccesses are one department's accesses under one case number, or those whose case is unknown.
type caseAccesses struct {
	Newest                 citizen.Access
	Alike                  [][]citizen.Access // those of one element differ only in time
	Items, Laws, Orders    []string
	Count, Denied, Misused int
	positions              map[string]int // in Alike
}

func (c *caseAccesses) add(a citizen.Access) {
	timeless := a
	timeless.ID, timeless.Index, timeless.Time = "", 0, time.Time{}
	key := fmt.Sprintf("%#v", timeless)
	if _, ok := c.positions[key]; !ok {
		c.positions[key], c.Alike = len(c.Alike), append(c.Alike, nil)
		c.Items = slices.Compact(slices.Sorted(slices.Values(append(c.Items, string(a.Item)))))
		cited := &c.Laws
		if a.Basis == "legal_claim" {
			cited = &c.Orders
		}
		*cited = slices.Compact(slices.Sorted(slices.Values(append(*cited, a.Laws...))))
	}
	c.Alike[c.positions[key]] = append(c.Alike[c.positions[key]], a)
	c.Count++
	if a.Outcome == exchange.Refused {
		c.Denied++
	}
	if a.MisuseBy != "" {
		c.Misused++
	}
}

// groupByCase keeps the accesses' order, except that cases with misuse come first.
func groupByCase(accesses []citizen.Access) (cases []*caseAccesses) {
	byKey := map[[3]string]*caseAccesses{}
	for _, a := range accesses {
		key := [3]string{string(a.Requester), string(a.Matter), string(a.Case)}
		if a.Basis == string(exchange.BasisSubjectRequest) { // its case number means nothing to the person
			a.Case = ""
			key[2] = fmt.Sprintln(a.Holder, a.Actor, a.Check)
		}
		if byKey[key] == nil {
			byKey[key] = &caseAccesses{Newest: a, positions: map[string]int{}}
			cases = append(cases, byKey[key])
		}
		byKey[key].add(a)
	}
	slices.SortStableFunc(cases, func(a, b *caseAccesses) int { return cmp.Compare(b.Misused, a.Misused) })
	return cases
}

func (p *portal) accesses(q *request) (any, error) {
	list, err := p.Accesses.List(q.Context(), q.login)
	if err != nil {
		return nil, err
	}
	v := accessesView{AccessList: list, Complete: list.Complete(), Notice: messages.Format(q.language,
		"accesses.deferred")}
	if q.format == asJSON {
		return v, nil
	}
	cases := groupByCase(list.Accesses)
	for _, c := range cases {
		v.Misused += c.Misused
	}
	page, _ := strconv.Atoi(q.URL.Query().Get("page")) // anything else is the first page
	v.Pages = max(1, (len(cases)+casesPerPage-1)/casesPerPage)
	v.Page = min(max(page, 1), v.Pages)
	v.Previous, v.Next = v.Page-1, (v.Page+1)%(v.Pages+1)
	v.Cases = cases[(v.Page-1)*casesPerPage : min(v.Page*casesPerPage, len(cases))]
	return v, nil
}

func (p *portal) proof(q *request) (any, error) {
	file, err := p.Accesses.Download(q.Context(), q.login)
	return download{"my-accesses.zip", "application/zip", file}, err
}

func (p *portal) printable(q *request) (any, error) {
	file, err := p.Statements.Printable(q.Context(), q.login, q.language)
	return download{"my-accesses.html", "text/html; charset=utf-8", file}, err
}
