package oversight

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/oversight/signing"
)

// Reviews is the node's review cases.
type Reviews interface {
	Summaries(review.Officer) ([]review.Summary, error)
	View(ctx context.Context, o review.Officer, id string) (review.View, error)
	OpenFlag(ctx context.Context, o review.Officer, flag string) (id string, err error)
	OpenEntry(ctx context.Context, o review.Officer, index uint64) (id string, err error)
	Take(review.Officer, review.Act) error
	Statement(context.Context, review.Officer, review.Act) (signing.Statement, error)
	Sign(context.Context, review.Act, signing.Signed) error
}

const reviewsAddress = "/console/reviews"

func reviewer(r *web.Request) review.Officer {
	return review.Officer{ID: r.Officer, Role: r.Role}
}

// caseItem is a case in a list.
type caseItem struct {
	review.Summary
	Title   string
	Overdue bool
}

type reviewsView struct {
	Closed  bool
	Verdict exchange.Verdict
	Period  listPeriod
	Cases   []caseItem
	Pager   web.Pager
}

func (c *pages) reviewList(r *web.Request) error {
	q := r.URL.Query()
	v := reviewsView{Closed: q.Get("state") == "closed", Verdict: exchange.Verdict(q.Get("verdict"))}
	all, err := c.Reviews.Summaries(reviewer(r))
	if err != nil {
		return err
	}
	if v.Period, err = listPeriodOf(q); err != nil {
		return err
	}
	if v.Verdict != "" && !slices.Contains(exchange.Verdicts(), v.Verdict) {
		return web.Malformed("unknown verdict")
	}
	all = slices.DeleteFunc(all, func(s review.Summary) bool {
		return (s.State == exchange.ReviewClosed) != v.Closed || v.Verdict != "" && s.Verdict != v.Verdict ||
			!v.Period.has(closedAt(s.Review))
	})
	if !v.Closed { // by deadline, then the oldest of those without one
		slices.SortFunc(all, func(a, b review.Summary) int {
			if a.Due.IsZero() != b.Due.IsZero() {
				return b.Due.Compare(a.Due)
			}
			return cmp.Or(a.Due.Compare(b.Due), a.Opened.Compare(b.Opened))
		})
	}
	all, v.Pager = web.Paginate(r, all)
	for _, s := range all {
		v.Cases = append(v.Cases, caseItem{s, caseTitle(r, s.Review), overdue(r, s.Review)})
	}
	return r.Render("reviews", v, nil)
}

// closedAt returns when a verdict got its second signature, or the zero time.
func closedAt(v exchange.Review) time.Time {
	for _, s := range v.Steps {
		if s.Action == exchange.StepConfirmed {
			return s.At
		}
	}
	return time.Time{}
}

func overdue(r *web.Request, v exchange.Review) bool {
	return !v.Due.IsZero() && !r.Clock().Before(v.Due)
}

// caseTitle names the people under review.
func caseTitle(r *web.Request, v exchange.Review) string {
	var people []string
	for _, o := range v.Operators {
		people = append(people, r.Name(o.Department)+" "+
			r.OperatorName(o.Department, o.Operator))
	}
	switch people = append(people, v.Viewers...); len(people) {
	case 0:
		return r.T("review.title.nobody")
	case 1:
		return people[0]
	}
	return r.T("review.title.several", people[0], len(people)-1)
}

func (c *pages) openReview(r *web.Request) error {
	r.Form.Uses("entry")
	var id string
	index, err := strconv.ParseUint(r.Form.Get("entry"), 10, 64)
	if flag := r.Form.Get("flag"); flag != "" {
		id, err = c.Reviews.OpenFlag(r.Context(), reviewer(r), flag)
	} else if err == nil {
		id, err = c.Reviews.OpenEntry(r.Context(), reviewer(r), index)
	} else {
		return web.Malformed("the form names no flag or entry")
	}
	return r.Done(reviewsAddress+"/"+id, err)
}

type reviewView struct {
	review.View
	Title           string
	Overdue         bool
	Verdicts        []exchange.Verdict
	Rows            view.Rows
	OperatorOptions []web.Option // who can be suspended
}

// erasedSince reports whether an erasure has deleted the review's texts since a form was shown.
func erasedSince(v exchange.Review, form url.Values) bool {
	seen, _ := strconv.Atoi(form.Get("seen"))
	return slices.ContainsFunc(v.Steps[min(max(seen, 0), len(v.Steps)):],
		func(s exchange.ReviewStep) bool { return s.Action == exchange.StepErased })
}

func (c *pages) reviewPage(r *web.Request) (err error) {
	v := reviewView{Verdicts: exchange.Verdicts()}
	v.View, err = c.Reviews.View(r.Context(), reviewer(r), r.PathValue("id"))
	if exchange.Is(err, exchange.NotFound) && r.Role == exchange.OwnerAdmin {
		// An owner loses sight of a review when somebody else signs it or sends it back.
		r.Status = http.StatusNotFound
		r.Form.Refuse(web.Conflict("review.gone"))
		return c.reviewList(r)
	} else if err != nil {
		return err
	}
	if r.Form.Refused() == nil && erasedSince(v.Review, r.Form.Values) {
		r.Form.Reset()
	}
	for _, id := range v.Serving {
		v.OperatorOptions = append(v.OperatorOptions, web.Option{Value: string(id), Label: r.OperatorName("", id)})
	}
	v.Title, v.Overdue = caseTitle(r, v.Review), overdue(r, v.Review)
	v.Rows, err = c.RowsAt(r, v.Entries, "review", v.ID)
	return r.Render("review", v, err)
}

func (c *pages) reviewStep(r *web.Request) error {
	act := review.Act{Case: r.PathValue("id"), Action: exchange.ReviewAction(r.Form.Get("action"))}
	act.Seen, _ = strconv.Atoi(r.Form.Get("seen")) // zero is stale
	r.Form.Uses("action", "text")
	switch act.Action {
	case exchange.StepAsked:
		act.Due = r.Form.EndOfDay("due")
	case exchange.StepProposed:
		act.Verdict = exchange.Verdict(r.Form.Get("verdict"))
	case exchange.StepSuspended:
		r.Form.Uses("action", "text", "operator")
		act.Operator = exchange.Operator(r.Form.Get("operator"))
	}
	part := map[exchange.ReviewAction]string{exchange.StepAsked: "ask", exchange.StepJustified: "record",
		exchange.StepProposed: "propose", exchange.StepReturned: "return", exchange.StepSuspended: "suspend"}
	act.Text = r.Form.As("text", part[act.Action]+"-text")
	if !act.NeedsSignature() {
		return r.Done(r.URL.Path, c.Reviews.Take(reviewer(r), act))
	}
	statement, err := c.Reviews.Statement(r.Context(), reviewer(r), act)
	if err != nil {
		return err
	}
	return r.Sign(statement, func(ctx context.Context, s signing.Signed) (string, error) {
		return r.URL.Path, c.Reviews.Sign(ctx, act, s)
	})
}

func (c *pages) reviewTasks(r *web.Request) (tasks []web.Task, err error) {
	all, err := c.Reviews.Summaries(reviewer(r))
	for _, s := range all {
		if s.Mine {
			tasks = append(tasks, web.Task{Kind: r.T("review.kind"), Address: reviewsAddress + "/" + s.ID,
				Title: r.T("review.task."+string(s.State), caseTitle(r, s.Review)), Since: s.Opened, Due: s.Due})
		}
	}
	return tasks, err
}

func (c *pages) reviewFigures(r *web.Request, from, to time.Time) ([]web.FigureGroup, error) {
	all, err := c.Reviews.Summaries(reviewer(r))
	within := listPeriod{from, to}
	counts := map[exchange.Verdict]int{}
	for _, s := range all {
		if within.has(closedAt(s.Review)) {
			counts[s.Verdict]++
		}
	}
	group := web.FigureGroup{Title: r.T("review.figures")}
	for _, v := range exchange.Verdicts() {
		group.Figures = append(group.Figures, web.Figure{Label: r.T("review.verdict." + string(v)), Count: counts[v],
			Address: reviewsAddress + "?state=closed&verdict=" + string(v) + "&" + within.query()})
	}
	return []web.FigureGroup{group}, err
}
