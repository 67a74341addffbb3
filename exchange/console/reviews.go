package console

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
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

func (c *console) reviewsArea() area {
	if c.cfg.Reviews == nil {
		return area{}
	}
	const investigators = roleAudit | roleSecurity
	return area{
		routes: []route{
			{"GET /console/reviews", investigators | roleOwner, c.reviewList},
			{"POST /console/reviews", investigators, c.openReview},
			{"POST /console/ledger/review", roleAudit, c.reviewSearch},
			{"GET /console/reviews/{id}", investigators | roleOwner, c.reviewPage},
			{"POST /console/reviews/{id}", investigators | roleOwner, c.reviewStep},
		},
		menu:    []menuItem{{"menu.reviews", reviewsAddress, investigators | roleOwner}},
		tasks:   c.reviewTasks,
		figures: c.reviewFigures,
	}
}

func reviewer(r *http.Request) review.Officer {
	return review.Officer{ID: visitOf(r).officer, Role: visitOf(r).role}
}

// caseItem is a case in a list.
type caseItem struct {
	review.Summary
	Title   string
	Overdue bool
}

type reviewsView struct {
	Refused string
	Closed  bool
	Verdict exchange.Verdict
	Period  listPeriod
	Cases   []caseItem
	Pager   listPager
}

func (c *console) reviewList(w http.ResponseWriter, r *http.Request) error {
	return c.showReviews(w, r, http.StatusOK, "")
}

func (c *console) showReviews(w http.ResponseWriter, r *http.Request, status int, refused string) error {
	q := r.URL.Query()
	v := reviewsView{Refused: refused, Closed: q.Get("state") == "closed", Verdict: exchange.Verdict(q.Get("verdict"))}
	all, err := c.cfg.Reviews.Summaries(reviewer(r))
	if err != nil {
		return err
	}
	if v.Period, err = listPeriodOf(q); err != nil {
		return err
	}
	if v.Verdict != "" && !slices.Contains(exchange.Verdicts(), v.Verdict) {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "unknown verdict"}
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
	all, v.Pager = listPage(r, all)
	for _, s := range all {
		v.Cases = append(v.Cases, caseItem{s, c.caseTitle(r, s.Review), c.overdue(s.Review)})
	}
	return c.page(w, r, status, "reviews", v)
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

func (c *console) overdue(v exchange.Review) bool {
	return !v.Due.IsZero() && !c.cfg.Clock().Before(v.Due)
}

// caseTitle names the people under review.
func (c *console) caseTitle(r *http.Request, v exchange.Review) string {
	var people []string
	for _, o := range v.Operators {
		people = append(people, c.cfg.Name(o.Department, string(visitOf(r).lang))+" "+
			c.frame(r).OperatorName(o.Department, o.Operator))
	}
	switch people = append(people, v.Viewers...); len(people) {
	case 0:
		return c.text(r, "review.title.nobody")
	case 1:
		return people[0]
	}
	return c.text(r, "review.title.several", people[0], len(people)-1)
}

// refusal returns the status and the explanation of a refused step. The status is 0 for any other error.
func (c *console) refusal(r *http.Request, err error) (status int, text string) {
	var refusal review.Refusal
	if !errors.As(err, &refusal) {
		return 0, ""
	}
	switch status = http.StatusBadRequest; refusal {
	case review.ErrOwnAct, review.ErrRole, review.ErrSamePerson:
		status = http.StatusForbidden
	case review.ErrStale, review.ErrNotWaiting, review.ErrState, review.ErrNotServing:
		status = http.StatusConflict
	}
	return status, c.text(r, refusal.Key())
}

// signedStep returns the action that takes a signed step and then continues at address.
func signedStep(address string, sign func(context.Context, signing.Signed) error) signing.Action {
	return func(ctx context.Context, s signing.Signed) (string, error) {
		err := sign(ctx, s)
		if refusal, ok := errors.AsType[review.Refusal](err); ok {
			err = textError(refusal.Key())
		}
		return address, err
	}
}

func (c *console) openReview(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	var id string
	index, err := strconv.ParseUint(r.PostForm.Get("entry"), 10, 64)
	if flag := r.PostForm.Get("flag"); flag != "" {
		id, err = c.cfg.Reviews.OpenFlag(r.Context(), reviewer(r), flag)
	} else if err == nil {
		id, err = c.cfg.Reviews.OpenEntry(r.Context(), reviewer(r), index)
	} else {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "the form names no flag or entry"}
	}
	if status, text := c.refusal(r, err); status != 0 {
		return c.showReviews(w, r, status, text)
	} else if err != nil {
		return err
	}
	http.Redirect(w, r, reviewsAddress+"/"+id, http.StatusSeeOther)
	return nil
}

type reviewView struct {
	review.View
	Title    string
	Overdue  bool
	Verdicts []exchange.Verdict
	Rows     rowsView
	Refused  string
	typed    url.Values // the form that was refused, or not signed
}

// Typed returns what a refused or unsigned form of an action had in a field.
func (v reviewView) Typed(action exchange.ReviewAction, field string) string {
	if v.typed.Get("action") != string(action) {
		return ""
	}
	return v.typed.Get(field)
}

// Orphaned returns the text of a refused form that the page no longer offers.
func (v reviewView) Orphaned() string {
	offered := map[exchange.ReviewAction]bool{exchange.StepAsked: v.CanRecord, exchange.StepJustified: v.CanRecord,
		exchange.StepProposed: v.CanPropose, exchange.StepReturned: v.CanConfirm,
		exchange.StepSuspended: v.CanSuspend && len(v.Serving) > 0}
	if offered[exchange.ReviewAction(v.typed.Get("action"))] {
		return ""
	}
	return v.typed.Get("text")
}

// erasedSince reports whether an erasure has deleted the review's texts since a form was shown.
func erasedSince(v exchange.Review, form url.Values) bool {
	seen, _ := strconv.Atoi(form.Get("seen"))
	return slices.ContainsFunc(v.Steps[min(max(seen, 0), len(v.Steps)):],
		func(s exchange.ReviewStep) bool { return s.Action == exchange.StepErased })
}

func (c *console) reviewPage(w http.ResponseWriter, r *http.Request) error {
	return c.showReview(w, r, http.StatusOK, "")
}

func (c *console) showReview(w http.ResponseWriter, r *http.Request, status int, refused string) (err error) {
	v := reviewView{Verdicts: exchange.Verdicts(), Refused: refused}
	v.View, err = c.cfg.Reviews.View(r.Context(), reviewer(r), r.PathValue("id"))
	if exchange.Is(err, exchange.NotFound) && visitOf(r).role == exchange.OwnerAdmin {
		// An owner loses sight of a review when somebody else signs it or sends it back.
		return c.showReviews(w, r, http.StatusNotFound, cmp.Or(refused, c.text(r, "review.gone")))
	} else if err != nil {
		return err
	}
	if typed := c.typedForm(r, reviewsAddress+"/"+v.ID); refused != "" || !erasedSince(v.Review, typed) {
		v.typed = typed
	}
	v.Title, v.Overdue = c.caseTitle(r, v.Review), c.overdue(v.Review)
	if v.Rows, err = c.rowsAt(r, v.Entries, "review", v.ID); err != nil {
		return err
	}
	return c.page(w, r, status, "review", v)
}

func (c *console) reviewStep(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	f := r.PostForm
	act := review.Act{Case: r.PathValue("id"), Action: exchange.ReviewAction(f.Get("action")), Text: f.Get("text"),
		Verdict: exchange.Verdict(f.Get("verdict")), Operator: exchange.Operator(f.Get("operator"))}
	act.Seen, _ = strconv.Atoi(f.Get("seen")) // zero is stale
	if day, err := time.ParseInLocation(time.DateOnly, strings.TrimSpace(f.Get("due")), exchange.Zone()); err == nil {
		act.Due = day.AddDate(0, 0, 1)
	}
	var statement signing.Statement
	var err error
	if act.NeedsSignature() {
		statement, err = c.cfg.Reviews.Statement(r.Context(), reviewer(r), act)
	} else {
		err = c.cfg.Reviews.Take(reviewer(r), act)
	}
	if status, text := c.refusal(r, err); status != 0 {
		return c.showReview(w, r, status, text)
	} else if err != nil {
		return err
	}
	address := reviewsAddress + "/" + act.Case
	if !act.NeedsSignature() {
		http.Redirect(w, r, address, http.StatusSeeOther)
		return nil
	}
	return c.requestSignature(w, r, statement, address, signedStep(address,
		func(ctx context.Context, s signing.Signed) error { return c.cfg.Reviews.Sign(ctx, act, s) }))
}

func (c *console) reviewTasks(r *http.Request) (tasks []task, err error) {
	all, err := c.cfg.Reviews.Summaries(reviewer(r))
	for _, s := range all {
		if s.Mine {
			tasks = append(tasks, task{Kind: c.text(r, "review.kind"), Address: reviewsAddress + "/" + s.ID,
				Title: c.text(r,
					"review.task."+string(s.State), c.caseTitle(r, s.Review)), Since: s.Opened, Due: s.Due})
		}
	}
	return tasks, err
}

func (c *console) reviewFigures(r *http.Request, from, to time.Time) ([]figureGroup, error) {
	all, err := c.cfg.Reviews.Summaries(reviewer(r))
	within := listPeriod{from, to}
	counts := map[exchange.Verdict]int{}
	for _, s := range all {
		if within.has(closedAt(s.Review)) {
			counts[s.Verdict]++
		}
	}
	group := figureGroup{Title: c.text(r, "review.figures")}
	for _, v := range exchange.Verdicts() {
		group.Figures = append(group.Figures, figure{c.text(r, "review.verdict."+string(v)), counts[v],
			reviewsAddress + "?state=closed&verdict=" + string(v) + "&" + within.query()})
	}
	return []figureGroup{group}, err
}
