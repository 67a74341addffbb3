package console

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

const counterPath = "/console/counter"

// Counter handles cases for clerks, with the backends of the API.
type Counter interface {
	Desk(ctx context.Context, clerk exchange.Operator, l lang.Language) (casework.Desk, error)
	Definitions(ctx context.Context) ([]matter.Definition, error)
	// WriteCopy writes the annotated copy of a file in a response to system.
	WriteCopy(ctx context.Context, system, id string, field exchange.Field, open func(size int64) io.Writer) error
}

func (c *console) counterArea() area {
	if c.cfg.Counter == nil || c.cfg.Signatures == nil {
		return area{}
	}
	return area{menu: []menuItem{{"menu.counter", counterPath, roleClerk}}, routes: []route{
		c.clerkRoute("GET /console/counter", counter.list),
		c.clerkRoute("POST /console/counter", counter.search),
		c.clerkRoute("GET /console/counter/new/{matter}", counter.newCase),
		c.clerkRoute("POST /console/counter/new/{matter}", counter.newCase),
		c.clerkRoute("GET /console/counter/cases/{id}", counter.showCase),
		c.clerkRoute("POST /console/counter/cases/{id}", counter.showCase),
		c.clerkRoute("GET /console/counter/cases/{id}/print/{party}", counter.print),
		c.clerkRoute("GET /console/counter/files/{id}/{field}", counter.download),
	}}
}

// A counter is one request of a clerk.
type counter struct {
	*console
	w    http.ResponseWriter
	r    *http.Request
	desk casework.Desk
}

func (c *console) clerkRoute(pattern string, handle func(counter) error) route {
	return route{pattern, roleClerk, func(w http.ResponseWriter, r *http.Request) error {
		desk, err := c.cfg.Counter.Desk(r.Context(), signing.OperatorOf(visitOf(r).officer), visitOf(r).lang)
		if err == nil && !hasFiles(r) {
			err = form(w, r)
		}
		if err != nil {
			return err
		}
		return handle(counter{c, w, r, desk})
	}}
}

func hasFiles(r *http.Request) bool {
	return strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/")
}

func (c counter) typed(name string) string { return strings.TrimSpace(c.r.PostForm.Get(name)) }

// matters lists those that this department leads.
func (c counter) matters() ([]matter.Definition, error) {
	all, err := c.cfg.Counter.Definitions(c.r.Context())
	return slices.DeleteFunc(all, func(d matter.Definition) bool { return d.Lead != c.cfg.Self }), err
}

type counterList struct {
	Matters []matter.Definition
	Cases   []casework.Listed
	Search  string // the session's token for the search, if there is one
	Next    string
	Batches []task
}

func (c counter) list() (err error) {
	v := counterList{Search: c.r.Form.Get("q")}
	if c.cfg.Batches != nil {
		v.Batches, _ = c.batchTasks(c.r) // the counter also works while the flags do not
	}
	search := visitOf(c.r).session.recall(v.Search)
	if v.Matters, err = c.matters(); err == nil {
		v.Cases, v.Next, err = c.desk.List(search, c.r.Form.Get("cursor"))
	}
	return c.formPage(c.w, c.r, "counter", v, url.Values{"search": {search}}, err)
}

func (c counter) search() error {
	redirect(c.w, c.r, counterPath+"?q="+visitOf(c.r).session.remember(width.Fold.String(c.typed("search"))))
	return nil
}

// subject reads the fields of the template "counter-subject". who names the person in an error.
func (c counter) subject(prefix, who string) (exchange.Subject, error) {
	s := exchange.Subject{Kind: exchange.Person, ID: c.typed(prefix + "number")}
	if kind := c.typed(prefix + "document"); kind == string(exchange.Organisation) {
		s.Kind = exchange.Organisation
	} else if kind != "" {
		s.Document, s.BirthDate, s.Country = exchange.Document(kind), c.typed(prefix+"born"), c.typed(prefix+"country")
	}
	s, ok := c.desk.Subject(s)
	if !ok {
		return s, c.refuse(c.r, "counter.bad-number", who)
	}
	return s, nil
}

var pointerIndex = regexp.MustCompile(`/\d+`)

// explain translates a refusal by the place in the request that it points to. names has a name for each element of the
// list there.
func (c counter) explain(err error, names ...string) error {
	if !exchange.Is(err, exchange.Invalid) {
		return err
	}
	pointer := exchange.AsError(err).Pointer
	key := "counter.error" + strings.ReplaceAll(pointerIndex.ReplaceAllString(pointer, ".n"), "/", ".")
	if _, known := c.words[key]; !known {
		key = "counter.error"
	}
	if i, err := strconv.Atoi(strings.TrimPrefix(pointerIndex.FindString(pointer), "/")); err == nil && i < len(names) {
		return c.refuse(c.r, "counter.error-at", names[i], c.text(c.r, key))
	}
	return c.refuse(c.r, key)
}

// Signer returns what people call an officer.
func (f frame) Signer(officer string) string {
	if f.Role != signing.Clerk {
		return officer
	}
	return f.OperatorName("", signing.OperatorOf(officer))
}

// Local returns a text of a matter's definition.
func (f frame) Local(t matter.Text) string { return lang.Text(t).In(f.Lang) }
