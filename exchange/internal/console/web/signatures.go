package web

import (
	"context"
	"errors"
	"net/http"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
)

// Signatures holds the requests that wait for an officer's signer page. *signing.Requests implements it.
type Signatures interface {
	Origin() string
	Add(officer string, r signing.Request) (id string)
	Status(officer, id string) signing.Status
	Decline(officer, id string) signing.State
}

// Sign asks the officer to sign s, and redirects to the waiting page. run is called after this request has ended; if
// it returns a webui.Refusal, the waiting page explains that.
func (r *Request) Sign(s signing.Statement, run signing.Action) error {
	if r.server.Signatures == nil {
		return &exchange.Error{Kind: exchange.Unavailable, Msg: "this node takes no signatures"}
	}
	return r.Await(r.Statement(s, run))
}

// Statement returns the request to sign s. It fills in the statement's origin and department.
func (r *Request) Statement(s signing.Statement, run signing.Action) signing.Request {
	s.Origin = r.server.Signatures.Origin()
	s.Department = r.Self
	return signing.NewStatementRequest(s, "", run)
}

// Await is Sign for any request, or a chain of them.
func (r *Request) Await(request signing.Request) error {
	request.Back = r.page
	r.keep(r.input())
	for step := &request; step != nil; step = step.Then {
		run := step.Run
		last := step.Then == nil
		view, _ := r.ViewPayload(step.Payload) // the waiting page reports the error
		step.Names = step.Names.With(view, r.departmentName, r.RosterName)
		record := r.signatureRecorder(view.Title)
		step.Run = func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (next string, err error) {
			err = record(by.ID, func(*adminlog.Event) error {
				next, err = run(ctx, by, sig)
				return err
			})
			if refusal, ok := errors.AsType[webui.Refusal](err); ok {
				return "", refusal // without its cause, which could let the officer sign again
			}
			if err == nil && last {
				r.signed(next)
			}
			return next, err
		}
	}
	return r.redirect("/console/signatures/" + r.server.Signatures.Add(r.Officer, request))
}

// departmentName returns a department's name in both languages, or nothing if the node knows only its code.
func (r *Request) departmentName(d exchange.Dept) lang.Text {
	if r.Name(d) == string(d) {
		return lang.Text{}
	}
	return lang.Text{ZH: r.server.Name(d, string(lang.ZH)), EN: r.server.Name(d, string(lang.EN))}
}

// signed drops the input that has taken effect.
func (r *Request) signed(next string) {
	r.server.drafts.drop(r.Officer, r.page)
	if d, ok := r.unused(next); ok {
		r.server.drafts.put(r.Officer, d)
	}
}

type signatureView struct {
	signing.Status
	View    signing.View
	Paused  bool // the page does not reload itself
	Failure string
}

// signaturePage waits for a signature. No page relies on a script, so the page reloads until the request has ended.
func (s *server) signaturePage(r *Request) (err error) {
	v := signatureView{Status: s.Signatures.Status(r.Officer, r.PathValue("id")), Paused: r.URL.Query().Has("paused")}
	v.Back = local(v.Back)
	switch v.State {
	case signing.Unknown:
		r.Status = http.StatusNotFound
		return r.Render("signatures", v, nil)
	case signing.Done:
		return r.Redirect(v.Next)
	case signing.Waiting, signing.Running:
		if !v.Paused {
			r.Response.Header().Set("Refresh", "2; url="+r.URL.Path) // an inherited fragment would only scroll
		}
	case signing.Failed:
		v.Failure = signatureFailure(r, v.Err)
	}
	v.View, err = r.ViewPayload(v.Payload)
	return r.Render("signatures", v, err)
}

// ViewPayload returns what the signer page shows of a payload.
func (r *Request) ViewPayload(p signing.Payload) (signing.View, error) {
	return signing.NewViewer(r.Engine).View(p, "")
}

// signatureFailure explains the error of a signed action, and logs one that has no text of its own.
func signatureFailure(r *Request, err error) string {
	if refusal, ok := errors.AsType[webui.Refusal](err); ok {
		return r.message(refusal)
	}
	r.Fault = err
	switch exchange.AsError(err).Kind {
	case exchange.Conflict, exchange.NotFound:
		return r.T("signatures.failed.conflict")
	case exchange.Denied, exchange.Invalid:
		return r.T("signatures.failed.refused")
	}
	return r.T("signatures.failed.internal")
}

func (s *server) cancelSignature(r *Request) error {
	id := r.PathValue("id")
	next := s.Signatures.Status(r.Officer, id).Back
	if state := s.Signatures.Decline(r.Officer, id); state != signing.Declined && state != signing.Unknown {
		next = "/console/signatures/" + id // it was signed in the meantime
	}
	return r.Redirect(local(next))
}
