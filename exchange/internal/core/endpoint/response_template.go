package endpoint

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/template"
)

// The placeholders of responses, beside fields and the values of the call.
const (
	exchangeID   = "exchange.id"
	dataTime     = "exchange.as_of"
	rowCount     = "rows.count"
	errorCode    = "error.code"
	errorMessage = "error.message"
	errorStatus  = "error.status"
)

// The settings that are templates of responses.
const (
	allowedSetting  = "allowed"
	noRecordSetting = "no_record"
	errorSetting    = "error"
)

func (e *Endpoint) parseResponses() (err error) {
	switch {
	case e.Allowed == "" && e.NoRecord == "" && e.Error == "" && e.ErrorAt == "":
		return nil
	case e.Allowed == "" || e.NoRecord == "":
		return errors.New("responses need both templates, allowed and no_record, or neither")
	case e.Error == "" && e.ErrorAt != "":
		return errors.New("error_at needs the template error")
	}
	if e.allowed, err = e.parseResponse(allowedSetting, e.Allowed); err != nil {
		return err
	}
	if e.noRecord, err = e.parseResponse(noRecordSetting, e.NoRecord); err != nil {
		return err
	}
	if e.Error != "" {
		if e.fault, err = e.parseResponse(errorSetting, e.Error); err != nil {
			return err
		}
	}
	return e.checkAllShown()
}

func (e *Endpoint) parseResponse(setting, text string) (*template.Message, error) {
	m, err := template.ParseMessage(text, template.MessageOptions{Charset: e.charset, PerRow: e.perRow})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", setting, err)
	}
	if e.allowed != nil && m.Syntax != e.allowed.Syntax {
		return nil, fmt.Errorf("%s is %s, but allowed is %s", setting, m.Syntax, e.allowed.Syntax)
	}
	for _, s := range m.Slots {
		if err := e.checkResponseSlot(setting, s); err != nil {
			return nil, fmt.Errorf("%s: {%s} %w", setting, s.Name, err)
		}
	}
	return m, nil
}

func (e *Endpoint) checkResponseSlot(setting string, s template.Slot) error {
	view, isField := e.views[s.Name]
	switch {
	case isField && setting == allowedSetting:
		return checkFieldSlot(view, s)
	case s.Name == dataTime && setting != errorSetting:
		return checkFormat(s.Format)
	case s.Format != "" && !isField:
		return errors.New("takes no format")
	case s.Name == rowCount && setting == allowedSetting, s.Name == errorStatus && setting == errorSetting:
		return nil
	case isCallValue(s.Name):
		return e.checkEchoSlot(s)
	case s.Name == exchangeID, (s.Name == errorCode || s.Name == errorMessage) && setting == errorSetting:
		return checkQuoted(s)
	case isField:
		return errors.New("is a field, and only the template allowed has values")
	}
	return fmt.Errorf("is not a placeholder that can be used here; the endpoint's fields are %s",
		strings.Join(e.names, ", "))
}

func checkFieldSlot(view exchange.View, s template.Slot) error {
	switch {
	case view.Mode == exchange.Mask && s.Format != "":
		return errors.New("is masked, so it takes no format")
	case view.Mode == exchange.Mask:
		return checkQuoted(s)
	case view.Mode == exchange.Value:
		return checkFormat(s.Format)
	}
	yes, no := truths(s.Format)
	if yes == "" || no == "" || yes == no || strings.Contains(no, "/") {
		return errors.New("is true or false, so its format is two different words, as in 1/0")
	}
	if s.Bare && !(template.IsBare(yes) && template.IsBare(no)) {
		return checkQuoted(s)
	}
	return nil
}

// truths returns the words for true and false in a format.
func truths(format string) (yes, no string) {
	if format == "" {
		return "true", "false"
	}
	yes, no, _ = strings.Cut(format, "/")
	return yes, no
}

func checkFormat(format string) error {
	if format == "" {
		return nil
	}
	if _, err := template.TimeLayout(format); err != nil {
		return fmt.Errorf("has an unknown %w", err)
	}
	// Other systems write both months and minutes as mm or as MM. Here one would silently stand for the other.
	date, clock, _ := strings.Cut(format, "HH")
	if strings.Contains(date, "mm") || strings.Contains(clock, "MM") && !strings.Contains(clock, "dd") {
		return fmt.Errorf("has the format %s: write the month as MM, and the minutes as mm after HH", format)
	}
	return nil
}

func checkQuoted(s template.Slot) error {
	if s.Bare {
		return errors.New("is a text: put it in quotes")
	}
	return nil
}

// checkEchoSlot accepts a value of the call, if a call can have it.
func (e *Endpoint) checkEchoSlot(s template.Slot) error {
	inRequest := e.request != nil && e.request.has(s.Name)
	switch {
	case echoName.MatchString(s.Name) && inRequest:
		return nil
	case echoName.MatchString(s.Name), s.Name == subjectName && e.request != nil && !inRequest:
		return errors.New("repeats a value of the call, but the template request does not have it")
	}
	return checkQuoted(s)
}

// checkAllShown refuses a field that would be read and then thrown away. A call that only asks whether there is a
// record still needs a field, and exists discloses the least.
func (e *Endpoint) checkAllShown() error {
	for _, name := range e.names {
		shown := slices.ContainsFunc(e.allowed.Slots, func(s template.Slot) bool { return s.Name == name })
		if !shown && e.views[name].Mode != exchange.Exists {
			return fmt.Errorf("allowed has no {%s}: add it, or remove that field from fields", name)
		}
	}
	return nil
}
