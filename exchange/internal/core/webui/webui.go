// Package webui has the headers, cookies and template loading that the console and the portal share.
package webui

import (
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"iter"
	"net/http"
	"net/url"
	"path"
	"strings"
	"sync"

	"xinqiao/exchange/lang"
)

const languageCookie = "__Host-xinqiao-lang"

// SetHeaders forbids every script, every outside resource, framing and caching.
func SetHeaders(h http.Header) {
	h.Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self'; "+
		"base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("X-Frame-Options", "DENY")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Permissions-Policy", "camera=(), geolocation=(), microphone=()")
}

// Cookie returns a cookie that only this host gets back, over TLS, in same-site requests. An empty value removes it.
func Cookie(name, value string) *http.Cookie {
	c := &http.Cookie{Name: name, Value: value, Path: "/", Secure: true, HttpOnly: true,
		SameSite: http.SameSiteStrictMode}
	if value == "" {
		c.MaxAge = -1
	}
	return c
}

// LanguageCookie returns the cookie that keeps a choice of language for a year.
func LanguageCookie(l lang.Language) *http.Cookie {
	c := Cookie(languageCookie, string(l))
	c.MaxAge, c.SameSite = 365*24*3600, http.SameSiteLaxMode // also after a login at an identity provider
	return c
}

// Language returns the language of the cookie, then of the browser, then Chinese.
func Language(r *http.Request) lang.Language {
	if c, err := r.Cookie(languageCookie); err == nil {
		if l, known := lang.Parse(c.Value); known {
			return l
		}
	}
	return lang.Negotiate(r.Header.Values("Accept-Language")...)
}

// LocalAddress returns next if it is an address of this site below root, and root otherwise.
func LocalAddress(next, root string) string {
	u, err := url.Parse(next)
	if err != nil || u.IsAbs() || u.Host != "" || u.User != nil || strings.ContainsAny(next, "\\\r\n\t") ||
		!strings.HasPrefix(u.Path, root) || strings.Contains(u.Path, "..") || strings.Contains(u.Path, "//") {
		return root
	}
	return (&url.URL{Path: u.Path, RawQuery: u.RawQuery}).String()
}

// Pages holds a site's templates by base name.
type Pages map[string]func() (*template.Template, error)

// ParsePages parses the files of templates/ and templates/parts/. A page gets its own copy of the parts, which costs
// more than parsing, when it is first rendered.
func ParsePages(funcs template.FuncMap, all ...fs.FS) (Pages, error) {
	parts := template.New("").Funcs(funcs)
	for files, name := range Glob(all, "templates/parts/*.html") {
		if _, err := parts.ParseFS(files, name); err != nil {
			return nil, fmt.Errorf("read layout: %w", err)
		}
	}
	pages := Pages{}
	for files, name := range Glob(all, "templates/*.html") {
		if _, err := template.New("").Funcs(funcs).ParseFS(files, name); err != nil {
			return nil, fmt.Errorf("read page %s: %w", name, err)
		}
		pages[strings.TrimSuffix(path.Base(name), ".html")] = sync.OnceValues(func() (*template.Template, error) {
			clone, err := parts.Clone()
			if err != nil {
				return nil, err
			}
			return clone.ParseFS(files, name)
		})
	}
	return pages, nil
}

// Render writes one of a page's templates.
func (p Pages) Render(w io.Writer, name, part string, data any) error {
	page, err := p[name]()
	if err != nil {
		return fmt.Errorf("read page %s: %w", name, err)
	}
	return page.ExecuteTemplate(w, part, data)
}

// Glob yields the matches of a well-formed pattern in several file systems.
func Glob(all []fs.FS, pattern string) iter.Seq2[fs.FS, string] {
	return func(yield func(fs.FS, string) bool) {
		for _, files := range all {
			names, _ := fs.Glob(files, pattern)
			for _, name := range names {
				if !yield(files, name) {
					return
				}
			}
		}
	}
}
