package server

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange/api"
	"xinqiao/exchange/lang"
)

//go:embed docs.html
var docsPage string

//go:embed docs.css
var docsStyle string

// Docs returns the handler of /docs and /docs.css: openapi.yaml and ERRORS.md as a page to
// read. It needs no network, no script and no credentials; the contract is public. The page is
// made for the first who reads it: most processes serve none. ?lang= or Accept-Language selects the language.
func Docs() http.Handler {
	pages := sync.OnceValues(docs)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		if r.URL.Path == "/docs.css" {
			h.Set("Content-Type", "text/css; charset=utf-8")
			w.Write([]byte(docsStyle))
			return
		}
		byLanguage, err := pages()
		if err != nil { // a mistake in what is built in, which TestDocs finds
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		h.Set("Content-Type", "text/html; charset=utf-8")
		h.Set("Vary", "Accept-Language")
		l := language(r)
		if chosen := r.URL.Query().Get("lang"); chosen != "" {
			l = lang.Of(chosen)
		}
		w.Write(withCurrentExpiry(byLanguage[l]))
	})
}

// docs makes the page of the contract that is built in, in each language.
func docs() (map[lang.Language][]byte, error) {
	var c contract
	var order struct{ Paths yaml.MapSlice }
	for _, v := range []any{&c, &order} {
		if err := yaml.UnmarshalWithOptions([]byte(api.OpenAPI), v, yaml.UseOrderedMap()); err != nil {
			return nil, fmt.Errorf("read openapi.yaml for its page: %w", err)
		}
	}
	sections := c.sections(order.Paths)
	pages := map[lang.Language][]byte{}
	for _, l := range []lang.Language{lang.ZH, lang.EN} {
		either := func(zh, en string) string { return lang.Text{ZH: zh, EN: en}.In(l) }
		half := func(separator, both string) string {
			zh, en, _ := strings.Cut(both, separator)
			return either(zh, en)
		}
		t, err := template.New("docs").Funcs(template.FuncMap{"prose": prose, "name": lastOf, "sample": sample,
			"json": exampleJSON, "either": either, "half": half, "language": func() string { return string(l) },
			"T": func(key string) string { return messages.Format(l, key) }}).Parse(docsPage)
		if err != nil {
			return nil, err
		}
		var page bytes.Buffer
		err = t.Execute(&page, struct {
			contract
			Sections []section
			Worked   []operation
			Codes    []errorCode
		}{c, sections, c.worked(sections), errorTable()})
		if err != nil {
			return nil, err
		}
		pages[l] = page.Bytes()
	}
	return pages, nil
}

// contract is what the page shows of openapi.yaml.
type contract struct {
	Info       struct{ Title, Version, Description string }
	Tags       []struct{ Name, Description string }
	Examples   []struct{ Operation, URL string } `yaml:"x-examples"`
	Paths      map[string]map[string]operation
	Components struct {
		Security   map[string]struct{ Description string } `yaml:"securitySchemes"`
		Parameters map[string]parameter
		Responses  map[string]response
		Schemas    properties
	}
}

type operation struct {
	Method, Path string `yaml:"-"`
	ExampleURL   string `yaml:"-"`

	ID          string `yaml:"operationId"`
	Tags        []string
	Summary     string
	Description string
	Chinese     string `yaml:"x-description-zh"`
	Parameters  []parameter
	Body        struct{ Content content } `yaml:"requestBody"`
	Responses   map[string]response
}

type parameter struct {
	Ref         string `yaml:"$ref"`
	Name, In    string
	Description string
	Required    bool
	Schema      schema
}

type response struct {
	Ref         string `yaml:"$ref"`
	Description string
	Content     content
}

type content map[string]struct {
	Schema  schema
	Example any
}

// Schema is that of the first and only media type; nil where there is none.
func (c content) Schema() *schema {
	for _, m := range c {
		return &m.Schema
	}
	return nil
}

type schema struct {
	Ref         string `yaml:"$ref"`
	Type        any
	Description string
	Pattern     string
	Format      string
	Enum        []any
	Required    []string
	Items       *schema
	AllOf       []schema `yaml:"allOf"`
	OneOf       []schema `yaml:"oneOf"`
	Properties  properties
}

// Needs says whether a member has to be there.
func (s schema) Needs(member string) bool {
	for _, r := range s.Required {
		if r == member {
			return true
		}
	}
	return false
}

// Of is the schema that a member or the elements of a list refer to.
func (s schema) Of() schema {
	switch {
	case s.Items != nil:
		return s.Items.Of()
	case len(s.AllOf) == 1:
		return s.AllOf[0]
	case len(s.OneOf) == 2 && s.OneOf[1].Type == "null":
		return s.OneOf[0]
	}
	if types, nullable := s.Type.([]any); nullable { // the page says once that null means absent
		s.Type = types[0]
		s.Enum = slices.DeleteFunc(slices.Clone(s.Enum), func(v any) bool { return v == nil })
	}
	return s
}

// properties keep the order of the file, in which the members that matter stand first.
type properties []struct {
	Name   string
	Schema schema
}

// UnmarshalYAML implements yaml.BytesUnmarshaler.
func (p *properties) UnmarshalYAML(raw []byte) error {
	var order yaml.MapSlice
	if err := yaml.Unmarshal(raw, &order); err != nil {
		return err
	}
	var by map[string]schema
	if err := yaml.Unmarshal(raw, &by); err != nil {
		return err
	}
	*p = make(properties, len(order))
	for i, o := range order {
		(*p)[i].Name = fmt.Sprint(o.Key)
		(*p)[i].Schema = by[(*p)[i].Name]
	}
	return nil
}

// section is the operations with one tag, in the order of the file.
type section struct {
	Name, Title string
	Operations  []operation
}

func (c contract) sections(paths yaml.MapSlice) []section {
	tagged := map[string][]operation{}
	for _, path := range paths {
		methods, _ := path.Value.(yaml.MapSlice)
		for _, method := range methods {
			op := c.operation(fmt.Sprint(method.Key), fmt.Sprint(path.Key))
			tagged[op.Tags[0]] = append(tagged[op.Tags[0]], op)
		}
	}
	var list []section
	for _, tag := range c.Tags {
		list = append(list, section{tag.Name, tag.Description, tagged[tag.Name]})
	}
	return list
}

// operation returns an operation with its references resolved.
func (c contract) operation(method, path string) operation {
	op := c.Paths[path][method]
	op.Method = strings.ToUpper(method)
	op.Path = path
	for i, p := range op.Parameters {
		if p.Ref != "" {
			op.Parameters[i] = c.Components.Parameters[lastOf(p.Ref)]
		}
	}
	for status, r := range op.Responses {
		if r.Ref != "" {
			op.Responses[status] = c.Components.Responses[lastOf(r.Ref)]
		}
	}
	for _, e := range c.Examples {
		if e.Operation == op.ID {
			op.ExampleURL = e.URL
		}
	}
	return op
}

// lastOf is the name in a reference.
func lastOf(ref string) string { return ref[strings.LastIndexByte(ref, '/')+1:] }

// prose sets the little Markdown that openapi.yaml has: paragraphs, lists with "-" and `code`.
func prose(text string) template.HTML {
	var b strings.Builder
	for _, block := range strings.Split(strings.TrimSpace(text), "\n\n") {
		open, item, end := "<p>", "", "</p>"
		if strings.HasPrefix(block, "- ") {
			open, item, end = "<ul><li>", "</li><li>", "</li></ul>"
			block = block[2:]
		}
		block = template.HTMLEscapeString(block)
		if item != "" {
			block = strings.ReplaceAll(block, "\n- ", item)
		}
		for i, part := range strings.Split(block, "`") {
			if i%2 == 1 {
				part = "<code>" + part + "</code>"
			}
			open += part
		}
		b.WriteString(open + end)
	}
	return template.HTML(b.String()) // escaped above; the text is compiled in
}

type errorCode struct{ Code, Chinese, English string }

// errorTable reads the rows of ERRORS.md, which a test holds against the code.
func errorTable() (list []errorCode) {
	for line := range strings.Lines(api.ErrorCodes) {
		cells := strings.Split(line, " | ")
		if code, found := strings.CutPrefix(cells[0], "| `"); found && len(cells) == 3 {
			list = append(list, errorCode{strings.TrimSuffix(code, "`"), cells[1], strings.TrimSuffix(strings.TrimSpace(cells[2]), " |")})
		}
	}
	return list
}
