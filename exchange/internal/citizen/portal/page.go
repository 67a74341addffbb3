package portal

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/lang"
)

// A frame is the data of a template. The page's own data is V.
type frame struct {
	departments map[exchange.Dept]lang.Text
	self        string // the masked number of who has logged in
	them        string // what the pages call whom they act for

	Lang, Other lang.Language
	Page        string
	Here        string    // to come back to after switching the language
	Person      string    // the end of the person's number; empty without a session
	ActingFor   string    // the end of the number of whom they act for
	AtCounter   bool      // the login is one that officers have made
	Expires     time.Time // of the session
	Now         time.Time
	Centre      exchange.Dept
	Contact     string // the centre's; may be empty
	Done        string // confirms the form that led here
	V           any    // nil on the pages of most refused forms
	ID          string // in the path
	Fault       string // why the form was refused
	refusal
}

func (p *portal) render(q *request, page string, view any, body *bytes.Buffer) error {
	f := frame{departments: p.Departments(), Lang: q.language, Other: q.language.Other(), Page: page, Here: "/",
		Expires: q.login.Expires, Now: p.Clock(), Centre: p.Centre, Contact: p.Contact, V: view, ID: q.PathValue("id"),
		refusal: q.refusal}
	if q.Method == http.MethodGet && page != "problem" {
		f.Here = q.URL.RequestURI()
	}
	if strings.HasPrefix(page, "record") { // a record cannot be shown again without a new proof
		f.Here = "/records"
	}
	if q.loggedIn {
		f.Person = numberEnd(q.login.Person())
		f.ActingFor = q.actingFor()
		f.AtCounter = q.login.Method == citizen.AtCounter
		f.self = viewlog.Masked(q.login.Person())
	}
	if f.ActingFor != "" {
		f.them = messages.Lookup(nounFor(q.login.Subject, f.Now)).In(q.language)
	}
	f.Done, _ = f.text("done." + q.URL.Query().Get("done"))
	f.Fault, _ = f.text(q.refusal.Key)
	q.header.Set("Content-Type", "text/html; charset=utf-8")
	q.header.Set("Content-Language", string(q.language))
	return p.pages.Render(body, page, "layout", f)
}

// text returns the text for a key. While the person acts for another, the key "for.KEY" takes precedence. In such a
// text, "you" is still who has logged in, and {them} is the other.
func (f frame) text(key string) (string, bool) {
	if f.ActingFor != "" && messages.Has("for."+key) {
		key = "for." + key
	}
	return strings.ReplaceAll(messages.Lookup(key).In(f.Lang), "{them}", f.them), messages.Has(key)
}

// T returns the text for a key, with the arguments in its verbs. An unknown key is an error.
func (f frame) T(key string, args ...any) (string, error) {
	text, ok := f.text(key)
	if !ok {
		return "", fmt.Errorf("the message catalogue has no key %q", key)
	}
	return fmt.Sprintf(text, args...), nil
}

// Label returns the text for a value of an enumeration, or the value itself if a newer member has sent an unknown one.
func (f frame) Label(enumeration string, value any) string {
	if text, ok := f.text(fmt.Sprint(enumeration, ".", value)); ok {
		return text
	}
	return fmt.Sprint(value)
}

// In returns a name in the page's language.
func (f frame) In(t lang.Text) string { return t.In(f.Lang) }

// Name returns a department's name.
func (f frame) Name(d exchange.Dept) string {
	if name := f.departments[d].In(f.Lang); name != "" {
		return name
	}
	return string(d)
}

// Names returns the names of departments as a list.
func (f frame) Names(list []exchange.Dept) string {
	var all []string
	for _, d := range list {
		all = append(all, f.Name(d))
	}
	return strings.Join(all, messages.Format(f.Lang, "separator"))
}

// Day formats the day of t in Beijing time.
func (f frame) Day(t time.Time) string {
	return t.In(exchange.Zone()).Format(messages.Format(f.Lang, "layout.day"))
}

// Clock formats the time of day of t in Beijing time.
func (frame) Clock(t time.Time) string { return t.In(exchange.Zone()).Format("15:04") }

// Time formats day and time of day.
func (f frame) Time(t time.Time) string { return f.Day(t) + " " + f.Clock(t) }

// LastDay formats the last day before a deadline, or before any other end that is not part of its period.
func (f frame) LastDay(due time.Time) string { return f.Day(due.Add(-time.Second)) }

// Distinct leaves out a field that is also requested in a mode that discloses more.
func (frame) Distinct(fields []citizen.Field) []citizen.Field {
	return slices.DeleteFunc(slices.Clone(fields), func(f citizen.Field) bool {
		return slices.ContainsFunc(fields, func(o citizen.Field) bool { return o.Name == f.Name && o.Mode > f.Mode })
	})
}

// With returns the frame with other data, for a shared template.
func (f frame) With(view any) frame {
	f.V = view
	return f
}

// Limit returns a limit that a form states.
func (frame) Limit(name string) int {
	return map[string]int{
		"text": citizen.MaxText, "complaints": citizen.MaxOpenComplaints, "complaintDays": citizen.ComplaintDays,
		"topicTitle": citizen.MaxTopicTitle, "topicText": citizen.MaxTopicText, "topics": citizen.MaxOpenTopics,
		"topicDays": citizen.TopicWorkdays, "replyDays": citizen.ReplyWorkdays,
		"purpose": exchange.MaxCertificatePurpose, "certificateDays": maxCertificateDays,
		"corrected": citizen.MaxCorrected,
	}[name]
}
