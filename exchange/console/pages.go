package console

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/lang"
)

// The embedded files are parsed once, and the results are read-only.
var (
	embeddedTexts = sync.OnceValues(readTexts)
	embeddedPages = sync.OnceValues(func() (webui.Pages, error) { return webui.ParsePages(files) })
)

// readTexts merges the message catalogues of all areas.
func readTexts() (lang.Catalogue, error) {
	dirs, err := fs.Glob(files, "i18n/*")
	if err != nil {
		return nil, err
	}
	all := lang.Catalogue{}
	for _, dir := range dirs {
		texts, err := lang.Load(files, dir)
		if err != nil {
			return nil, err
		}
		for key, text := range texts {
			if _, taken := all[key]; taken {
				return nil, fmt.Errorf("load message catalogue %s: key %q is defined twice", dir, key)
			}
			all[key] = text
		}
	}
	return all, nil
}

// timeView is a moment: Local for reading, UTC as its tooltip.
type timeView struct{ Local, UTC string }

func when(t time.Time) timeView {
	return timeView{Local: t.In(exchange.Zone()).Format(time.DateTime), UTC: t.UTC().Format(time.RFC3339)}
}

// Date returns the day.
func (t timeView) Date() string { return t.Local[:len(time.DateOnly)] }

// Clock returns the time of day.
func (t timeView) Clock() string { return t.Local[len(time.DateOnly)+1:] }

// frame is what the layout shows around a page. The page's own view is V.
type frame struct {
	console *console
	Lang    lang.Language
	Other   lang.Language // the language to switch to
	Officer string
	Role    exchange.AdminRole
	Menu    []menuSection
	Self    string
	CSS     string
	Icon    string
	Here    string // to come back to after switching the language
	Page    string
	Form    url.Values // of formPage
	Alert   string     // of formPage
	V       any
}

// T returns the text for a key, with arguments put into its verbs. One that ends in -withdrawn is
// that of what was withdrawn. A missing key shows itself; tests see to it that none is missing.
func (f frame) T(key string, args ...any) string {
	text, ok := f.console.words[key]
	if fact, withdrawn := strings.CutSuffix(key, "-withdrawn"); withdrawn && !ok {
		return f.T("withdrawn", f.T(fact))
	}
	if !ok {
		return key
	}
	if len(args) > 0 {
		return fmt.Sprintf(text.In(f.Lang), args...)
	}
	return text.In(f.Lang)
}

// text is frame.T in the request's language.
func (c *console) text(r *http.Request, key string, args ...any) string {
	return c.frame(r).T(key, args...)
}

// frame returns a frame that can translate and name things for the request.
func (c *console) frame(r *http.Request) frame {
	v := visitOf(r)
	return frame{console: c, Lang: v.lang, Officer: v.officer, Role: v.role, Form: v.form, Alert: v.alert}
}

// Deadline formats the end of a period. One that ends at midnight is named by its last day.
func (frame) Deadline(t time.Time) string {
	if end := when(t); end.Clock() != "00:00:00" {
		return end.Local[:len(inputTime)]
	}
	return when(t.Add(-time.Second)).Date()
}

// Auditor reports whether the officer may open ledger pages.
func (f frame) Auditor() bool { return f.Role == exchange.AuditAdmin }

// With returns the frame with another view, to pass to a shared template.
func (f frame) With(view any) frame {
	f.V = view
	return f
}

// When prepares a time for the template "time".
func (frame) When(t time.Time) timeView { return when(t) }

// Name returns what people call a department.
func (f frame) Name(d exchange.Dept) string {
	if d == "" {
		return ""
	}
	return f.console.cfg.Name(d, string(f.Lang))
}

// Purpose returns what people call a purpose.
func (f frame) Purpose(p exchange.Purpose) string { return f.console.cfg.Purpose(p, string(f.Lang)) }

func (c *console) page(w http.ResponseWriter, r *http.Request, status int, name string, view any) error {
	here := r.URL.RequestURI()
	if r.Method != http.MethodGet { // a refused form: its own address may not be a page
		if from, err := url.Parse(r.Referer()); err == nil {
			here = from.RequestURI()
		}
	}
	v, f := visitOf(r), c.frame(r)
	f.Other, f.Menu, f.CSS, f.Icon, f.Here, f.Page, f.V = lang.EN, c.menu(r), c.css, c.icon, local(here), name, view
	if v.lang == lang.EN {
		f.Other = lang.ZH
	}
	f.Self = f.Name(c.cfg.Self)
	var b bytes.Buffer // so that a failing page is not half sent
	if err := c.pages.Render(&b, name, f); err != nil {
		return fmt.Errorf("make page %s: %w", name, err)
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Language", string(v.lang))
	w.WriteHeader(status)
	w.Write(b.Bytes()) // a browser that has gone cannot be told
	return nil
}

// problemView is a page that says what went wrong.
type problemView struct {
	Key   string // of the words
	Code  exchange.Code
	Trace string
}

func (c *console) problem(w http.ResponseWriter, r *http.Request, e *exchange.Error) {
	status, key := http.StatusInternalServerError, "problem.internal"
	switch e.Kind {
	case exchange.NotFound:
		status, key = http.StatusNotFound, "problem.not_found"
	case exchange.Invalid:
		status, key = http.StatusBadRequest, "problem.invalid"
	case exchange.Conflict:
		status, key = http.StatusConflict, "problem.conflict"
	case exchange.Expired:
		status = http.StatusGone
		key = "problem.expired"
	case exchange.Denied, exchange.Unauthenticated:
		status, key = http.StatusForbidden, "problem.denied"
	case exchange.Unavailable, exchange.Undetermined:
		status, key = http.StatusServiceUnavailable, "problem.unavailable"
	}
	if e.Code == exchange.CodeIndexing {
		key = "problem.indexing"
	}
	if err := c.page(w, r, status, "problem", problemView{Key: key, Code: e.Code, Trace: visitOf(r).trace}); err != nil {
		visitOf(r).err = err
		http.Error(w, "internal", http.StatusInternalServerError)
	}
}

// asset is one file of static/, under an address that changes with its content.
type asset struct {
	content []byte
	media   string
}

// readAssets joins the style sheets, the common one first, and names each asset by its content.
func (c *console) readAssets() error {
	sheets, err := fs.Glob(files, "static/*.css")
	if err != nil {
		return err
	}
	const common = "static/console.css"
	sheets = slices.Insert(slices.DeleteFunc(sheets, func(name string) bool { return name == common }), 0, common)
	c.assets = map[string]asset{}
	if c.css, err = c.addAsset(sheets...); err != nil {
		return err
	}
	c.icon, err = c.addAsset("static/icon.svg")
	return err
}

func (c *console) addAsset(names ...string) (address string, err error) {
	var content []byte
	for _, name := range names {
		raw, err := files.ReadFile(name)
		if err != nil {
			return "", err
		}
		content = append(content, raw...)
	}
	ext := path.Ext(names[0])
	sum := c.cfg.Engines[0].Sum(content)
	file := strings.TrimSuffix(path.Base(names[0]), ext) + "." + hex.EncodeToString(sum[:8]) + ext
	c.assets[file] = asset{content: content, media: mime.TypeByExtension(ext)}
	return "/console/static/" + file, nil
}

func (c *console) static(w http.ResponseWriter, r *http.Request) error {
	a, ok := c.assets[r.PathValue("file")]
	if !ok {
		return c.nowhere(w, r)
	}
	w.Header().Set("Content-Type", a.media)
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	w.Write(a.content)
	return nil
}
