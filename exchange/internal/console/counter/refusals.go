package counter

import (
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
)

// subject reads the fields of the template "counter-subject". who names the person as an argument of a refusal.
func (r counter) subject(prefix string, who any) (exchange.Subject, error) {
	s := exchange.Subject{Kind: exchange.Person, ID: r.Form.Text(prefix + "number")}
	if kind := r.Form.Text(prefix + "document"); kind == string(exchange.Organisation) {
		s.Kind = exchange.Organisation
	} else if kind != "" {
		s.Document = exchange.Document(kind)
		s.BirthDate = r.Form.Text(prefix + "born")
		s.Country = r.Form.Text(prefix + "country")
	}
	s, ok := r.desk.Subject(s)
	switch length := utf8.RuneCountInString(strings.Join(strings.Fields(s.ID), "")); {
	case ok:
		return s, nil
	case s.Document == "" && length != 18:
		return s, web.Invalid(prefix+"number", "counter.bad-number.length", who, length)
	case s.Document == "" && s.Check(exchange.Real) == nil:
		return s, web.Invalid(prefix+"number", "counter.bad-number.real", who)
	case s.Document == "":
		return s, web.Invalid(prefix+"number", "counter.bad-number.check", who)
	case s.BirthDate == "":
		return s, web.Invalid(prefix+"born", "counter.bad-number.born", who)
	case s.Document == exchange.Passport && len(s.Country) != 3:
		return s, web.Invalid(prefix+"country", "counter.bad-number.country", who)
	}
	return s, web.Invalid(prefix+"number", "counter.bad-number", who)
}

var pointerIndex = regexp.MustCompile(`/\d+`)

// A place is one element of a list in a request: what the clerk calls it, and how its fields' names begin.
type place struct {
	name   any
	prefix string
}

// explain gives a text and a field to an error of the API, by the place in the request that it points to.
func (r counter) explain(err error, places ...place) error {
	if !exchange.Is(err, exchange.Invalid) {
		return err
	}
	pointer := exchange.AsError(err).Pointer
	pattern := pointerIndex.ReplaceAllString(pointer, "/n")
	key := "counter.error" + strings.ReplaceAll(pattern, "/", ".")
	if r.Optional(key) == "" {
		key = "counter.error"
	}
	fields := map[string]string{"/case": "case", "/notAfter": "ends", "/parties/n/name": "name",
		"/parties/n/subject": "number", "/sheets/n": "deputy", "/sheets/n/guardian": "number",
		"/sheets/n/evidence": "scan", "/names/n/reason": "name-reason", "/witness": "witness",
		"/supervisor": "supervisor", "/reason": "reason", "/result": "result", "/heirs/n": "relative",
		"/names/n/number": "again"}
	i, err := strconv.Atoi(strings.TrimPrefix(pointerIndex.FindString(pointer), "/"))
	if err == nil && i < len(places) {
		if places[i].name == nil { // the label names it
			return web.Invalid(places[i].prefix, key)
		}
		return web.Invalid(places[i].prefix+fields[pattern], "form.about", places[i].name, webui.Key(key))
	}
	return web.Invalid(fields[pattern], key)
}

var signerPointer = regexp.MustCompile(`^/\w+/(\d+)/(guardian|representative|agent|relative)(/evidence)?$`)

// explainApplication is explain for a submission. It puts what a register has said beside the signer's field.
func (r counter) explainApplication(err error, byList map[string][]place) error {
	if err == nil {
		return nil
	}
	e := exchange.AsError(err)
	list, _, _ := strings.Cut(strings.TrimPrefix(e.Pointer, "/"), "/")
	places := byList[list]
	match := signerPointer.FindStringSubmatch(e.Pointer)
	if match == nil || e.Kind == exchange.Invalid && match[3] == "" {
		return r.explain(err, places...)
	}
	key := "counter.signer." + string(e.Code)
	switch {
	case e.Kind == exchange.Unavailable || e.Kind == exchange.Undetermined:
		key = "counter.signer.unavailable"
	case match[2] == "relative":
		key = "counter.signer.relative"
	case r.Optional(key) == "":
		key = "counter.signer.no-register"
	}
	field := "number"
	if match[2] == "relative" {
		field = "relative"
	}
	i, _ := strconv.Atoi(match[1])
	return web.Invalid(places[i].prefix+field, "form.about", places[i].name, webui.Key(key))
}
