package endpoint

import (
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/core/template"
)

// A probe fills a template in order to examine it. Each value is the probe's digit and the number of the slot, which
// fits every place.
type probe struct {
	digit   string
	message *template.Message
}

func (probe) Rows() int { return 1 }

func (p probe) Value(s template.Slot, _ int) (string, error) {
	return p.digit + strconv.Itoa(slices.Index(p.message.Slots, s)), nil
}

func (p probe) document() (document.Value, error) {
	raw, err := p.message.Bytes(p)
	if err != nil {
		return document.Value{}, err
	}
	return parse(p.message.Syntax, raw, p.message.Charset)
}

// probeTwice returns two messages that are equal in the template's fixed values, and in nothing else.
func probeTwice(m *template.Message) (one, other document.Value, err error) {
	if one, err = (probe{digit: "1", message: m}).document(); err != nil {
		return one, other, err
	}
	other, err = probe{digit: "2", message: m}.document()
	return one, other, err
}

// checkDistinct refuses templates under which a caller could take one outcome for another.
func (e *Endpoint) checkDistinct() error {
	if e.allowed == nil {
		return nil
	}
	allowed, err := examine(allowedSetting, e.allowed)
	if err != nil {
		return err
	}
	noRecord, err := examine(noRecordSetting, e.noRecord)
	if err != nil {
		return err
	}
	e.blankIsNoRecord = maps.EqualFunc(allowed.fixed, noRecord.fixed, alike) &&
		!slices.ContainsFunc(allowed.containers, noRecord.lacks)
	if e.blankIsNoRecord && !slices.ContainsFunc(e.allowed.Slots, e.isField) {
		return errors.New("allowed and no_record say the same, so the caller could not tell them apart")
	}
	if e.fault != nil {
		return e.checkFault()
	}
	if e.noRecord.Syntax == template.URLEncoded && len(noRecord.fixed) == 0 { // any text is a form without fields
		return errors.New("no_record is a form without a fixed value, so the caller would take an error for it: " +
			"add the template error")
	}
	return nil
}

func (e *Endpoint) isField(s template.Slot) bool {
	_, ok := e.views[s.Name]
	return ok
}

// An outline is what a successful response has, whatever its values are.
type outline struct {
	sample     document.Value
	fixed      map[string]string // by path
	containers []string          // the paths of the objects and elements that have placeholders
}

func examine(setting string, m *template.Message) (outline, error) {
	one, other, err := probeTwice(m)
	if errors.Is(err, document.ErrFault) {
		return outline{}, fmt.Errorf("%s is a SOAP fault, so the caller would take an error for it", setting)
	} else if err != nil {
		return outline{}, fmt.Errorf("%s: %w", setting, err)
	}
	o := outline{sample: one, fixed: map[string]string{}}
	others := other.Shape().Texts
	for path, text := range one.Shape().Texts {
		if others[path] == text {
			o.fixed[path] = text
		} else {
			o.containers = append(o.containers, path[:strings.LastIndex(path, "/")])
		}
	}
	return o, nil
}

func (o outline) lacks(path string) bool {
	value, found, _ := o.sample.Get(path)
	return !found || value.Content() == "null"
}

// checkFault requires a value by which the caller recognises an error. The node cannot know which value the caller
// reads, and a different message text is not enough, so the configuration must say.
func (e *Endpoint) checkFault() error {
	mark, fixed, err := valueAt(e.fault, e.ErrorAt)
	e.faultIsSOAP = errors.Is(err, document.ErrFault)
	switch {
	case e.faultIsSOAP:
		return nil
	case err != nil:
		return fmt.Errorf("error: %w", err)
	case !strings.HasPrefix(e.ErrorAt, "/"):
		return errors.New("the template error needs error_at: the path of the value by which the caller recognises " +
			"an error, such as /code")
	case !fixed || mark == "":
		return fmt.Errorf("the template error must have a fixed value at %s, the path in error_at", e.ErrorAt)
	}
	for _, success := range []struct {
		setting string
		message *template.Message
	}{{allowedSetting, e.allowed}, {noRecordSetting, e.noRecord}} {
		if value, fixed, _ := valueAt(success.message, e.ErrorAt); !fixed || alike(value, mark) {
			return fmt.Errorf("the caller could take an error or a denial for %s: the two templates need "+
				"different fixed values at %s", success.setting, e.ErrorAt)
		}
	}
	return nil
}

// valueAt returns the single value at a path of a template, or "". fixed is false if that is a placeholder.
func valueAt(m *template.Message, path string) (text string, fixed bool, err error) {
	one, other, err := probeTwice(m)
	value, _, _ := one.Get(path)
	otherValue, _, _ := other.Get(path)
	text, _ = value.Text()
	otherText, _ := otherValue.Text()
	return strings.TrimSpace(text), text == otherText, err
}

// alike reports whether a caller in a loosely typed language could take two values for equal.
func alike(a, b string) bool { return loosely(a) == loosely(b) }

func loosely(text string) string {
	text = strings.ToLower(text)
	if number, ok := new(big.Float).SetString(text); ok && len(text) < 20 && !strings.ContainsAny(text, "ep") {
		return number.Text('f', -1)
	}
	switch text {
	case "", "false", "null":
		return "0"
	case "true":
		return "1"
	}
	return text
}
