package web

import (
	"bytes"
	"context"
	"fmt"
	"html"
	"io"
	"log/slog"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

const (
	notePage     = "/console/note"
	noteTemplate = `{{define "title"}}Note{{end}}{{define "main"}}
<form id="page" method="post">{{template "multi-form" .}}
{{template "field" (.Field "note.title" "text*")}}{{template "field" (.Field "note.remark" "text")}}
<button id="publish" {{.Ask "note.title" ""}}></button></form>{{end}}`
	noteTexts = `{"note.title": "Title", "note.remark": "Remark"}`

	titleRefused = `<p id="title-why" class="alert why">`
	restoredNote = `id="restored"`
)

// A notebook is a console with one form, which saves a title.
type notebook struct {
	t       *testing.T
	handler http.Handler
	now     time.Time
	saving  func() // if set, it runs in the middle of the action

	mu    sync.Mutex
	saved []string
}

func newNotebook(t *testing.T) *notebook {
	t.Helper()
	n := &notebook{t: t, now: time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)}
	area := &Area{Files: fstest.MapFS{
		"templates/note.html":  {Data: []byte(noteTemplate)},
		"i18n/note/en.json":    {Data: []byte(noteTexts)},
		"i18n/note/zh-CN.json": {Data: []byte(noteTexts)},
	}}
	area.Form(notePage, RoleOwner, func(r *Request) error { return r.Render("note", nil, nil) }, n.save)
	site, err := Load(area)
	if err != nil {
		t.Fatal(err)
	}
	n.handler = New(Config{
		Node: Node{Engine: gm.Emmansun(), Clock: func() time.Time { return n.now }, Log: slog.New(slog.DiscardHandler),
			Read: func(_ context.Context, handler func() error) error { return handler() }},
		Redeem: func(code string) (string, bool) { return code, true },
		Role:   func(context.Context, string) exchange.AdminRole { return exchange.OwnerAdmin },
	}, site, []*Area{area})
	return n
}

func (n *notebook) save(r *Request) error {
	err := r.Upload(1<<20, func(file *multipart.Part) error {
		_, err := io.Copy(io.Discard, file)
		return err
	})
	if err != nil {
		return err
	}
	if r.Form.Text("title") == "" {
		return Invalid("title", "form.required")
	}
	if r.Form.Has("rename") {
		r.Form.Uses("rename", "title")
	}
	if n.saving != nil {
		n.saving()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.saved = append(n.saved, r.Form.Text("title"))
	return r.Done(notePage, r.Context().Err())
}

func (n *notebook) pass(d time.Duration) { n.now = n.now.Add(d) }

func (n *notebook) wantsSaved(titles ...string) {
	n.t.Helper()
	if !slices.Equal(n.saved, titles) {
		n.t.Errorf("saved %q, want %q", n.saved, titles)
	}
}

// A browser keeps cookies, and follows no redirect.
type browser struct {
	*notebook
	cookies map[string]*http.Cookie
}

func (n *notebook) browserOf(officer string) browser {
	b := browser{n, map[string]*http.Cookie{}}
	b.login(officer)
	return b
}

func (b browser) login(officer string) reply {
	return b.post("/console/login", url.Values{"code": {officer}})
}

func (b browser) request(method, address, body string) *http.Request {
	r := httptest.NewRequest(method, address, strings.NewReader(body))
	r.Header.Set("Accept-Language", "en")
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Sec-Fetch-Mode", "navigate")
	for _, c := range b.cookies {
		r.AddCookie(c)
	}
	return r
}

func (b browser) send(r *http.Request) reply {
	w := httptest.NewRecorder()
	b.handler.ServeHTTP(w, r)
	for _, c := range w.Result().Cookies() {
		b.cookies[c.Name] = c
	}
	return reply{b.t, w}
}

func (b browser) get(address string) reply { return b.send(b.request(http.MethodGet, address, "")) }

func (b browser) post(address string, form url.Values) reply {
	return b.send(b.request(http.MethodPost, address, form.Encode()))
}

// fill opens a page, and returns its form with the two values.
func (b browser) fill(address, title, remark string) url.Values {
	form := b.get(address).form()
	form.Set("title", title)
	form.Set("remark", remark)
	return form
}

// leaveDraft has a page's form refused for its empty title, and returns the page that says so.
func (b browser) leaveDraft(address, remark string) reply {
	b.t.Helper()
	b.post(address, b.fill(address, "", remark)).leadsTo(address)
	return b.get(address)
}

type reply struct {
	t *testing.T
	*httptest.ResponseRecorder
}

// form returns what the page's form would submit.
func (r reply) form() url.Values {
	_, source, _ := strings.Cut(r.Body.String(), `<form id="page"`)
	form := url.Values{}
	for _, tag := range regexp.MustCompile(`<input[^>]*>`).FindAllString(source, -1) {
		form.Add(attribute(tag, "name"), attribute(tag, "value"))
	}
	return form
}

// target returns the address to which a button sends the form.
func (r reply) target(id string) string {
	r.t.Helper()
	address := attribute(regexp.MustCompile(`<button id="`+id+`"[^>]*>`).FindString(r.Body.String()), "formaction")
	if address == "" {
		r.t.Fatalf("the page has no button %s with an address:\n%s", id, r.Body)
	}
	return address
}

func attribute(tag, name string) string {
	_, rest, _ := strings.Cut(tag, " "+name+`="`)
	value, _, _ := strings.Cut(rest, `"`)
	return html.UnescapeString(value)
}

// leadsTo checks a redirect, without its fragment.
func (r reply) leadsTo(address string) {
	r.t.Helper()
	got, _, _ := strings.Cut(r.Header().Get("Location"), "#")
	if r.Code != http.StatusSeeOther || got != address {
		r.t.Errorf("status %d to %q, want 303 to %q", r.Code, got, address)
	}
}

// shows checks the page's status, its two fields, and parts of its source.
func (r reply) shows(status int, title, remark string, parts ...string) {
	r.t.Helper()
	form := r.form()
	if r.Code != status || form.Get("title") != title || form.Get("remark") != remark {
		r.t.Errorf("status %d with %v, want %d with title %q and remark %q", r.Code, form, status, title, remark)
	}
	for _, part := range parts {
		if !strings.Contains(r.Body.String(), part) {
			r.t.Errorf("the page lacks %q:\n%s", part, r.Body)
		}
	}
}

func TestLateFormWaitsForTheSameOfficer(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	form := b.fill(notePage, "late", "kept")
	b.pass(idle)
	b.post(notePage, form).leadsTo("/console/login?kept")

	b.login("zhao").leadsTo("/console/")
	b.get(notePage).shows(http.StatusOK, "", "")

	b.login("wang").leadsTo(notePage)
	page := b.get(notePage)
	page.shows(http.StatusOK, "late", "kept", restoredNote)
	b.wantsSaved()
	b.post(notePage, page.form()).leadsTo(notePage)
	b.wantsSaved("late")
	b.login("wang").leadsTo("/console/")
}

func TestFormActsOnlyAsTheOfficerWhoOpenedIt(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	form := b.fill(notePage, "title", "remark")
	b.login("zhao")
	b.post(notePage, form).shows(http.StatusConflict, "", "")
	b.get(notePage).shows(http.StatusOK, "", "")
	b.wantsSaved()
}

func TestFormIsKeptAfterALoginElsewhere(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	form := b.fill(notePage, "title", "remark")
	elsewhere := b.browserOf("wang")
	b.post(notePage, form).leadsTo("/console/login?kept")
	elsewhere.get(notePage).shows(http.StatusOK, "title", "remark")
	b.wantsSaved()
}

func TestConcurrentRepeatsActOnce(t *testing.T) {
	t.Parallel()
	for _, cancelled := range []bool{false, true} {
		t.Run(fmt.Sprint("cancelled=", cancelled), func(t *testing.T) {
			b := newNotebook(t).browserOf("wang")
			form := b.fill(notePage, "once", "")
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var repeats sync.WaitGroup
			b.saving = sync.OnceFunc(func() {
				if cancelled {
					cancel()
				}
				for range 8 {
					body, sender := io.Pipe()
					repeat := b.request(http.MethodPost, notePage, "")
					repeat.Body = body
					repeats.Go(func() { b.send(repeat).leadsTo(notePage) })
					_, _ = io.WriteString(sender, form.Encode()) // returns once the server has read it
					sender.Close()
				}
			})
			b.send(b.request(http.MethodPost, notePage, form.Encode()).WithContext(ctx)).leadsTo(notePage)
			repeats.Wait()
			b.wantsSaved("once")
		})
	}
}

func TestOtherSubmissionsAreNoRepeats(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	b.post(notePage, b.fill(notePage, "a", ""))
	form := b.fill(notePage, "a", "") // another showing
	b.post(notePage, form)
	form.Set("title", "b")
	b.post(notePage, form)
	b.pass(doubleClick)
	b.post(notePage, form)
	b.wantsSaved("a", "a", "b", "b")
}

func TestRefusalRedirectsOnlyABrowser(t *testing.T) {
	t.Parallel()
	const remark = `"<b>备注`
	b := newNotebook(t).browserOf("wang")
	b.leaveDraft(notePage, remark).shows(http.StatusBadRequest, "", remark, titleRefused)
	b.get(notePage).shows(http.StatusOK, "", remark, restoredNote)

	for _, form := range []url.Values{b.fill(notePage, "", "program"), {"remark": {"program"}}} {
		r := b.request(http.MethodPost, notePage, form.Encode())
		r.Header.Del("Sec-Fetch-Mode")
		b.send(r).shows(http.StatusBadRequest, "", "program", titleRefused)
	}
}

func TestSuccessDropsTheDraft(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	b.leaveDraft(notePage, "remark")
	b.post(notePage, b.fill(notePage, "title", "remark")).leadsTo(notePage)
	b.get(notePage).shows(http.StatusOK, "", "")
}

func TestUsesKeepsTheOtherFields(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	form := b.fill(notePage, "used", "other")
	form.Set("rename", "")
	for range 2 { // the repeat keeps them too
		b.post(notePage, form).leadsTo(notePage)
		b.get(notePage).shows(http.StatusOK, "", "other")
	}
	b.wantsSaved("used")
}

func TestAskActsOnlyOnceConfirmed(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	asked := b.post(b.get(notePage).target("publish"), b.fill(notePage, "title", "remark"))
	address, _, _ := strings.Cut(asked.Header().Get("Location"), "#")
	question := b.get(address)
	question.shows(http.StatusOK, "title", "remark", `id="confirmed"`)
	b.get(notePage).shows(http.StatusOK, "title", "remark")
	b.wantsSaved()
	b.post(notePage, question.form()).leadsTo(notePage)
	b.get(address).leadsTo(notePage) // Back does not ask again
	b.wantsSaved("title")
}

func TestLanguageButtonKeepsInputAndTranslatesTheRefusal(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	page := b.leaveDraft(notePage, "first")
	for i, message := range []string{"请填写或选择。", "Fill in or choose a value."} {
		remark := fmt.Sprint("change ", i)
		form := page.form()
		form.Set("remark", remark)
		b.post(page.target("language"), form).leadsTo(notePage)
		page = b.get(notePage)
		page.shows(http.StatusBadRequest, "", remark, titleRefused+message)
	}
}

func TestClearDropsTheDraft(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	b.leaveDraft(notePage, "remark")
	page := b.get(notePage)
	b.post(page.target("clear-form"), page.form()).leadsTo(notePage)
	b.get(notePage).shows(http.StatusOK, "", "")
}

func TestEachOfficerHasTenDrafts(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	other := b.browserOf("zhao")
	other.leaveDraft(notePage, "other")
	address := func(i int) string { return fmt.Sprint(notePage, "?n=", i) }
	for i := range 11 {
		b.leaveDraft(address(i), fmt.Sprint(i))
	}
	b.get(address(0)).shows(http.StatusOK, "", "")
	for i := 1; i <= 10; i++ {
		b.get(address(i)).shows(http.StatusOK, "", fmt.Sprint(i))
	}
	other.get(notePage).shows(http.StatusOK, "", "other")
}

func TestDraftLastsEightHours(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	b.leaveDraft(notePage, "remark")
	b.pass(8*time.Hour - time.Second)
	b.login("wang")
	b.get(notePage).shows(http.StatusOK, "", "remark")
	b.pass(time.Second)
	b.get(notePage).shows(http.StatusOK, "", "")
}

func TestFieldsAfterATooLargeFileAreKept(t *testing.T) {
	t.Parallel()
	b := newNotebook(t).browserOf("wang")
	form := b.fill(notePage, "before", "after")
	var body bytes.Buffer // writes to it do not fail
	parts := multipart.NewWriter(&body)
	for _, name := range []string{"_page", "_token", "title"} {
		_ = parts.WriteField(name, form.Get(name))
	}
	file, _ := parts.CreateFormFile("scan", "large.pdf")
	_, _ = file.Write(make([]byte, 3<<20))
	_ = parts.WriteField("remark", form.Get("remark"))
	_ = parts.Close()

	r := b.request(http.MethodPost, notePage, body.String())
	r.Header.Set("Content-Type", parts.FormDataContentType())
	b.send(r).leadsTo(notePage)
	b.get(notePage).shows(http.StatusBadRequest, "before", "after", "the limit of 1 MB")
	b.wantsSaved()
}

func TestLongFieldShowsOnlyItsChoices(t *testing.T) {
	t.Parallel()
	f := Field{values: []string{"7"}}
	for i := range maxShown {
		f.Options = append(f.Options, Option{Value: fmt.Sprint(i)})
	}
	if f.IsLong() || len(f.Shown().Options) != maxShown {
		t.Errorf("of %d options, %d are shown", maxShown, len(f.Shown().Options))
	}
	f.Options = append(f.Options, Option{Value: "last"})
	if shown := f.Shown().Options; len(shown) != 1 || shown[0].Value != "7" || len(f.Folded().Options) != maxShown {
		t.Errorf("shown: %v; folded: %d", shown, len(f.Folded().Options))
	}
}
