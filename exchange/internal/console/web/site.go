package web

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"maps"
	"mime"
	"path"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/lang"
)

//go:embed templates static i18n
var files embed.FS

// A Site is the parsed files of all areas. It is read-only.
type Site struct {
	messages  lang.Catalogue
	pages     webui.Pages
	assets    map[string][]byte // by address
	css, icon string            // addresses
	script    script
}

// A script is the console's only one, for the keyboard. The content security policy admits it by its hash.
type script struct {
	Address   string
	Integrity string // browsers take only SHA-2 here
}

// Load reads the areas' files. Their texts, template parts and styles are each joined.
func Load(areas ...*Area) (*Site, error) {
	s := &Site{assets: map[string][]byte{}}
	all := []fs.FS{files}
	funcs := template.FuncMap{}
	for _, a := range areas {
		all = append(all, a.Files)
		maps.Copy(funcs, a.Funcs)
	}
	s.messages = lang.Load(all...)
	var pagesErr, cssErr, iconErr, scriptErr error
	s.pages, pagesErr = webui.ParsePages(funcs, all...)
	s.css, cssErr = s.addAsset(all, "console", ".css")
	s.icon, iconErr = s.addAsset(all, "icon", ".svg")
	s.script.Address, scriptErr = s.addAsset(all, "console", ".js")
	sum := sha256.Sum256(s.assets[s.script.Address])
	s.script.Integrity = "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
	return s, errors.Join(pagesErr, cssErr, iconErr, scriptErr)
}

// Locale returns the texts in a language.
func (s *Site) Locale(l lang.Language) Locale { return Locale{l, s.messages} }

// addAsset joins the static files of a type, under an address that changes with their content.
func (s *Site) addAsset(all []fs.FS, name, ext string) (address string, err error) {
	var content []byte
	for files, name := range webui.Glob(all, "static/*"+ext) {
		raw, err := fs.ReadFile(files, name)
		if err != nil {
			return "", err
		}
		content = append(content, raw...)
	}
	sum := gm.Emmansun().Sum(content)
	address = fmt.Sprintf("/console/static/%s.%x%s", name, sum[:8], ext)
	s.assets[address] = content
	return address, nil
}

func (s *Site) static(r *Request) error {
	content, ok := s.assets[r.URL.Path]
	if !ok {
		return NotFound()
	}
	r.Response.Header().Set("Content-Type", mime.TypeByExtension(path.Ext(r.URL.Path)))
	r.Response.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	r.Response.Write(content)
	return nil
}
