package endpoint

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"mime"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/core/template"
)

// A requestTemplate says where the body of a call has each value.
type requestTemplate struct {
	*template.Message
	inputs []input
	// fixed are the template's other values. A call must repeat them: one of them may select another operation of the
	// old service, whose response would mean something else.
	fixed  map[string]string
	lists  map[string]int // a call with a longer list asks about more than one response can say
	params []string
}

// An input is a placeholder with its path.
type input struct {
	template.Placeholder
	path string
}

func (t *requestTemplate) has(name string) bool {
	return slices.ContainsFunc(t.Slots, func(s template.Slot) bool { return s.Name == name })
}

var (
	paramName = regexp.MustCompile(`^param\.([\w-]+)(\.first|\.last)?$`)
	echoName  = regexp.MustCompile(`^echo\.[\w-]+$`)
)

func (e *Endpoint) parseRequest() error {
	if e.Request == "" {
		return nil
	}
	m, err := template.ParseMessage(e.Request, template.MessageOptions{Charset: e.charset})
	if err == nil {
		e.request = &requestTemplate{Message: m}
		err = cmp.Or(e.checkRequestSlots(), e.request.locate())
	}
	if err != nil {
		return fmt.Errorf("request: %w", err)
	}
	return nil
}

func (e *Endpoint) checkRequestSlots() error {
	t := e.request
	for _, s := range t.Slots {
		if err := e.checkRequestSlot(s); err != nil {
			return err
		}
	}
	if !t.has(subject) {
		return errors.New("it has no {subject}: put that in place of the person's or organisation's number")
	}
	for _, f := range e.Fields {
		if f.Mode == exchange.Compare && !t.has(expectPrefix+string(f.Field)) {
			return fmt.Errorf("it has no {%s%s}, the value to compare that field with", expectPrefix, f.Field)
		}
	}
	return nil
}

func (e *Endpoint) checkRequestSlot(s template.Slot) error {
	compared, isExpected := strings.CutPrefix(s.Name, expectPrefix)
	switch {
	case paramName.MatchString(s.Name):
		return e.checkParamSlot(s)
	case s.Name == authority && e.IsDuty():
		return errors.New("it has {authority}, but the node registers a statutory duty for each call")
	case isExpected && !e.compares(exchange.Field(compared)):
		return fmt.Errorf("it has {%s}, but fields does not have %s in the mode compare", s.Name, compared)
	case !isExpected && !isCallValue(s.Name):
		return fmt.Errorf("{%s} is not a placeholder of a request: use {subject}, {subject.name}, {operator}, {case}, "+
			"{authority}, {supervisor}, {param.NAME}, {expect.FIELD} or {echo.NAME}", s.Name)
	case s.Format != "":
		return fmt.Errorf("{%s} takes no format", s.Name)
	}
	return nil
}

// isCallValue reports whether a placeholder can stand in a request and in its responses alike.
func isCallValue(name string) bool {
	return name == subject || name == subjectName || slices.Contains(headerValues(), name) || echoName.MatchString(name)
}

// checkParamSlot accepts {param.NAME}, or both {param.NAME.first:FORMAT} and {param.NAME.last:FORMAT}.
func (e *Endpoint) checkParamSlot(s template.Slot) error {
	t := e.request
	m := paramName.FindStringSubmatch(s.Name)
	name, end := m[1], m[2]
	if _, fixed := e.Params[name]; fixed {
		return fmt.Errorf("it has {%s}, but params fixes that parameter", s.Name)
	}
	if !slices.Contains(t.params, name) {
		t.params = append(t.params, name)
	}
	key := paramPrefix + name
	switch {
	case end == "" && s.Format != "":
		return fmt.Errorf("{%s} takes no format", s.Name)
	case end != "" && (!t.has(key+".first") || !t.has(key+".last")):
		return fmt.Errorf("it needs both {%s.first} and {%s.last}", key, key)
	case s.Format != "" && (!strings.Contains(s.Format, "yyyy") || !strings.Contains(s.Format, "MM")):
		return fmt.Errorf("the format of {%s} needs yyyy and MM", s.Name)
	}
	if err := checkFormat(s.Format); err != nil {
		return fmt.Errorf("{%s} %w", s.Name, err)
	}
	return nil
}

// locate finds the path of each placeholder: it is where two messages with different values differ.
func (t *requestTemplate) locate() error {
	one, other, err := probeTwice(t.Message)
	if err != nil {
		return err
	}
	shape, others := one.Shape(), other.Shape().Texts
	t.fixed = map[string]string{}
	t.lists = shape.Lists
	for _, path := range slices.Sorted(maps.Keys(shape.Texts)) {
		text := shape.Texts[path]
		if text == others[path] {
			t.fixed[path] = text
			continue
		}
		i, _ := strconv.Atoi(text[1:]) // see probe
		t.inputs = append(t.inputs, input{Placeholder: t.Slots[i].Placeholder, path: path})
	}
	if len(t.inputs) != len(t.Slots) {
		return errors.New("a placeholder stands where no value can be read, such as in a namespace or an xsi attribute")
	}
	return nil
}

// ReadBody takes the values of a body in the form of the endpoint's template. Old callers often name the wrong media
// type, so only the charset of contentType counts.
func (c *Call) ReadBody(raw []byte, contentType string) error {
	t := c.endpoint.request
	_, params, _ := mime.ParseMediaType(contentType)
	charset := t.Charset
	if declared := strings.ToLower(params["charset"]); strings.HasPrefix(declared, "gb") ||
		strings.HasPrefix(declared, "utf") && utf8.Valid(raw) && (t.Syntax != template.URLEncoded || charset == "") {
		charset = declared
	}
	body, err := parse(t.Syntax, raw, charset)
	if err != nil {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeJSON,
			Msg:  fmt.Sprintf("the body cannot be read as %s: %v", t.Syntax, err),
			Hint: "send a message like the endpoint's request template"}
	}
	for _, in := range t.inputs { // all of them, so that an error can echo the call's serial number
		err = cmp.Or(err, c.readInput(body, in))
	}
	return cmp.Or(t.checkLists(body), err, c.require(subject), t.checkFixed(body), c.joinPeriods())
}

func parse(syntax template.Syntax, raw []byte, charset string) (document.Value, error) {
	if syntax == template.URLEncoded {
		return document.ParseForm(raw, charset)
	}
	return document.Parse(raw, charset)
}

func (c *Call) readInput(body document.Value, in input) error {
	value, _, err := body.Get(in.path)
	text, single := value.Text()
	if err != nil || !single {
		return invalid(in.path, "%s %s is not one single value: compare the body with the request template",
			title(in.Name), describe(in.path))
	}
	if in.Format != "" && text != "" {
		layout, _ := template.TimeLayout(in.Format) // checked with the template
		month, err := time.Parse(layout, strings.TrimSpace(text))
		if err != nil {
			return invalid(in.path, "%s %s does not have the format %s", title(in.Name), describe(in.path), in.Format)
		}
		text = month.Format("2006-01")
	}
	return c.set(in.Name, in.path, text)
}

func (t *requestTemplate) checkLists(body document.Value) error {
	for _, path := range slices.Sorted(maps.Keys(t.lists)) {
		if list, _, _ := body.Get(path); len(list.Elements()) > max(t.lists[path], 1) {
			return invalid(path, "the list at %s has more elements than in the request template: "+
				"make one call for each subject", cmp.Or(path, "the top of the body"))
		}
	}
	return nil
}

func (t *requestTemplate) checkFixed(body document.Value) error {
	for _, path := range slices.Sorted(maps.Keys(t.fixed)) {
		value, _, _ := body.Get(path)
		if text, _ := value.Text(); strings.TrimSpace(text) != strings.TrimSpace(t.fixed[path]) {
			return invalid(path, "the value %s is not the one in the request template; "+
				"if it varies from call to call, remove it from the template", describe(path))
		}
	}
	return nil
}

// joinPeriods requires the template's parameters, and makes one value of the two ends of a period.
func (c *Call) joinPeriods() error {
	t := c.endpoint.request
	for _, name := range t.params {
		key := paramPrefix + name
		first, last := key+".first", key+".last"
		if t.has(first) {
			period := c.values[first] + "/" + c.values[last]
			if err := cmp.Or(c.require(first), c.require(last), c.set(key, c.places[first], period)); err != nil {
				return err
			}
		}
		if err := c.require(key); err != nil {
			return err
		}
	}
	return nil
}
