package server

import (
	_ "embed"
	"html/template"
	"net/http"
	"strings"
)

//go:embed sheet.html
var sheetPage string

// printSheet answers with a consent sheet as a page to print.
func (s *server) printSheet(w http.ResponseWriter, r *http.Request, sys System) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}
	paragraphs, language, err := s.cfg.Cases.Sheet(r.Context(), caseCaller(r, sys), id, r.PathValue("party"))
	if err != nil {
		return err
	}
	page, err := template.New("sheet").Parse(sheetPage)
	if err != nil {
		return err
	}
	title, header, _ := strings.Cut(paragraphs[0], "\n\n")
	footer := len(paragraphs) - 2 // the declaration and the signature
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'")
	return page.Execute(w, map[string]any{"Language": language, "Title": title, "Header": header,
		"Lines": paragraphs[1:footer], "Footer": paragraphs[footer:]})
}
