package portal

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

// A handler returns a download, a redirect, a page that it chooses, or data for its route's page and for JSON.
type (
	download struct {
		name, media string
		content     []byte
	}
	redirect string
	page     struct {
		name string
		view any
	}
)

// respond writes a handler's result to body and returns the status.
func (p *portal) respond(q *request, rt route, result any, body *bytes.Buffer) (int, error) {
	switch r := result.(type) {
	case download:
		q.header.Set("Content-Type", r.media)
		q.header.Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", r.name))
		body.Write(r.content)
		return http.StatusOK, nil
	case page:
		return p.respond(q, route{page: r.name}, r.view, body)
	case redirect:
		q.header.Set("Location", string(r))
		return http.StatusSeeOther, nil
	}
	switch {
	case q.format == asJSON:
		q.header.Set("Content-Type", "application/json")
		list, isComplaints := result.(complaintList)
		if isComplaints { // apps expect an array as their data
			result = list.Complaints
		}
		return http.StatusOK, json.NewEncoder(body).Encode(struct {
			Data      any                  `json:"data"`
			Names     names                `json:"names"`
			ActingFor string               `json:"actingFor,omitempty"`
			Lost      []citizen.LostPeriod `json:"lost,omitempty"`
		}{result, p.namesIn(result, q.language), q.actingFor(), list.Lost})
	case rt.next != "":
		q.header.Set("Location", strings.Replace(rt.next, "{id}", url.PathEscape(q.PathValue("id")), 1))
		return http.StatusSeeOther, nil
	}
	return http.StatusOK, p.render(q, rt.page, result, body)
}

func errNotFound() error { return &exchange.Error{Kind: exchange.NotFound} }

func errInvalid(msg string) error { return &exchange.Error{Kind: exchange.Invalid, Msg: msg} }

func errRefused(msg string) error { return &exchange.Error{Kind: exchange.Unauthenticated, Msg: msg} }

func errNoSession() error { return errRefused("the session is missing or has expired") }

func errDenied(fault citizen.Fault, msg string) error {
	return &exchange.Error{Kind: exchange.Denied, Msg: msg, Err: fault}
}

// hasCode reports whether the error, or one of its reasons, has one of the codes.
func hasCode(e *exchange.Error, codes ...exchange.Code) bool {
	return slices.Contains(codes, e.Code) ||
		slices.ContainsFunc(e.Reasons, func(r exchange.Reason) bool { return slices.Contains(codes, r.Code) })
}

// A problem is an error as a page, or as an RFC 9457 document.
type problem struct {
	Status int    `json:"status"`
	Code   string `json:"code"`
	Title  string `json:"title"`
	Hint   string `json:"hint"`
	Detail string `json:"detail,omitempty"` // in English, for developers
	Field  string `json:"field,omitempty"`

	Reasons []exchange.Reason `json:"reasons,omitempty"` // of a holder's denial
}

// classify leaves out the message of NotFound, so that another person's record looks exactly like a missing one.
func classify(e *exchange.Error) problem {
	if hasCode(e, exchange.DenyRelationship) {
		return problem{Status: http.StatusForbidden, Code: "relationship"}
	}
	switch e.Code {
	case exchange.CodeRate:
		return problem{Status: http.StatusTooManyRequests, Code: "rate"}
	case exchange.CodeUnknownItem: // about rules and grants, not about the person
		return problem{Status: http.StatusNotFound, Code: "not_found", Detail: e.Msg}
	case exchange.CodeBusy:
		return problem{Status: http.StatusServiceUnavailable, Code: "busy"}
	}
	switch e.Kind {
	case exchange.NotFound:
		return problem{Status: http.StatusNotFound, Code: "not_found"}
	case exchange.Invalid:
		return problem{Status: http.StatusBadRequest, Code: "invalid", Detail: e.Msg}
	case exchange.TooLarge:
		return problem{Status: http.StatusRequestEntityTooLarge, Code: "too_large", Detail: e.Msg}
	case exchange.Unauthenticated:
		return problem{Status: http.StatusUnauthorized, Code: "login", Detail: e.Msg}
	case exchange.Denied:
		return problem{Status: http.StatusForbidden, Code: "denied", Detail: e.Msg, Reasons: e.Reasons}
	case exchange.Conflict:
		return problem{Status: http.StatusConflict, Code: "conflict", Detail: e.Msg}
	case exchange.Unavailable, exchange.Undetermined:
		return problem{Status: http.StatusServiceUnavailable, Code: "unavailable"}
	}
	return problem{Status: http.StatusInternalServerError, Code: "internal"}
}

// problem writes err to body and returns the status.
func (p *portal) problem(q *request, err error, body *bytes.Buffer) int {
	e := exchange.AsError(err)
	if q.Context().Err() != nil { // the client has gone, or the time is up
		e = &exchange.Error{Kind: exchange.Unavailable}
	}
	v := classify(e)
	key := "problem." + v.Code + ".hint"
	field, explanation := q.explain(e)
	if messages.Has(explanation) {
		v.Field = field
		key = explanation
	}
	if key == "fault.challenge" {
		fresh, _ := p.Logins.Challenge(q.Context()) // without one, the next attempt is refused in the same way
		q.fields["challenge"] = fresh.Token
	}
	v.Title, v.Hint = messages.Lookup("problem."+v.Code).In(q.language), messages.Lookup(key).In(q.language)
	switch v.Code {
	case "internal":
		p.Log.Error("portal request failed", "route", q.Pattern, "err", err)
	case "unavailable":
		p.Log.Warn("portal request failed", "route", q.Pattern, "err", err)
	case "login":
		q.header.Set("WWW-Authenticate", `Bearer realm="portal"`)
	case "rate":
		q.header.Set("Retry-After", "60")
	case "busy":
		q.header.Set("Retry-After", "2")
	}
	if q.format == asJSON {
		q.header.Set("Content-Type", "application/problem+json")
		err = json.NewEncoder(body).Encode(v)
	} else if q.formPage() != "" {
		q.refuse(v.Field, key)
		err = p.renderRefused(q, body)
	} else {
		if v.Detail != "" { // it is in English, so the page leaves it out
			p.Log.Info("portal request refused", "route", q.Pattern, "reason", v.Detail)
		}
		err = p.render(q, "problem", v, body)
	}
	if err != nil {
		p.Log.Error("failed to write the portal's error page", "route", q.Pattern, "err", err)
	}
	return v.Status
}
