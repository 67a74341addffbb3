package console

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/signing"
)

// Signatures holds the requests that wait for an officer's signer page. *signing.Requests implements it.
type Signatures interface {
	Origin() string
	Add(officer string, r signing.Request) (id string)
	Status(officer, id string) signing.Status
	Decline(officer, id string) signing.State
	Unsent(officer, back string) map[string][]string
}

func (c *console) signaturesArea() area {
	if c.cfg.Signatures == nil {
		return area{}
	}
	return area{routes: []route{
		{"GET /console/signatures/{id}", anyOfficer, c.signaturePage},
		{"POST /console/signatures/{id}/cancel", anyOfficer, c.cancelSignature},
	}}
}

// requestSignature asks the request's officer to sign s, and redirects to the waiting page. It fills in the
// statement's origin and department. back is the address for an officer who cancels. run is called after this request
// has ended; if it returns a textError, the waiting page shows that text.
func (c *console) requestSignature(w http.ResponseWriter, r *http.Request, s signing.Statement, back string,
	run signing.Action) error {
	if c.cfg.Signatures == nil {
		return &exchange.Error{Kind: exchange.Unavailable, Msg: "this node takes no signatures"}
	}
	s.Origin, s.Department = c.cfg.Signatures.Origin(), c.cfg.Self
	c.awaitSignature(w, r, signing.NewStatementRequest(s, back, run))
	return nil
}

func (c *console) awaitSignature(w http.ResponseWriter, r *http.Request, request signing.Request) {
	request.Form = r.PostForm
	for step, act := &request, visitOf(r).act; step != nil && act != nil && c.cfg.AdminLog != nil; step = step.Then {
		view, _ := c.viewPayload(step.Payload) // the waiting page reports the error
		act.Outcome, act.Title = adminlog.Pending, [2]string{view.Title.ZH, view.Title.EN}
		run, e := step.Run, adminlog.Event{Kind: adminlog.Signature, Action: act.Action, Title: act.Title,
			Target: targetOf(r)}
		step.Run = func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (next string, err error) {
			e.Who = by.ID
			err = c.cfg.AdminLog.Do(e, func(*adminlog.Event) error { next, err = run(ctx, by, sig); return err })
			return next, err
		}
	}
	id := c.cfg.Signatures.Add(visitOf(r).officer, request)
	http.Redirect(w, r, "/console/signatures/"+id, http.StatusSeeOther)
}

// typedForm returns what the page at address puts into its form: the fields of a refused POST, or else those that the
// officer submitted there and did not sign.
func (c *console) typedForm(r *http.Request, address string) url.Values {
	if r.Method == http.MethodPost || c.cfg.Signatures == nil {
		return r.PostForm
	}
	return c.cfg.Signatures.Unsent(visitOf(r).officer, address)
}

// A textError is the text that explains a failure to the officer, or its key.
type textError string

func (e textError) Error() string { return string(e) }

type signatureView struct {
	signing.Status
	View    signing.View
	Paused  bool   // the page does not reload itself
	Failure string // a text's key
}

// signaturePage waits for a signature. The console has no script, so the page reloads until the request has ended.
func (c *console) signaturePage(w http.ResponseWriter, r *http.Request) error {
	v := signatureView{Status: c.cfg.Signatures.Status(visitOf(r).officer, r.PathValue("id")),
		Paused: r.URL.Query().Has("paused")}
	v.Back = local(v.Back)
	switch v.State {
	case signing.Unknown:
		return c.page(w, r, http.StatusNotFound, "signatures", v)
	case signing.Done:
		http.Redirect(w, r, local(v.Next), http.StatusSeeOther)
		return nil
	case signing.Waiting, signing.Running:
		if !v.Paused {
			w.Header().Set("Refresh", "2")
		}
	case signing.Failed:
		v.Failure = signatureFailure(r, v.Err)
	}
	var err error
	if v.View, err = c.viewPayload(v.Payload); err != nil {
		return err
	}
	return c.page(w, r, http.StatusOK, "signatures", v)
}

func (c *console) viewPayload(p signing.Payload) (signing.View, error) {
	viewer, err := signing.NewViewer(c.cfg.Engines[0])
	if err != nil {
		return signing.View{}, err
	}
	return viewer.View(p, "")
}

// signatureFailure explains the error of a signed action, and logs one that has no text of its own.
func signatureFailure(r *http.Request, err error) (key string) {
	if text, ok := errors.AsType[textError](err); ok {
		return string(text)
	}
	visitOf(r).err = err
	switch exchange.AsError(err).Kind {
	case exchange.Conflict, exchange.NotFound:
		return "signatures.failed.conflict"
	case exchange.Denied, exchange.Invalid:
		return "signatures.failed.refused"
	}
	return "signatures.failed.internal"
}

func (c *console) cancelSignature(w http.ResponseWriter, r *http.Request) error {
	officer, id := visitOf(r).officer, r.PathValue("id")
	next := c.cfg.Signatures.Status(officer, id).Back
	if state := c.cfg.Signatures.Decline(officer, id); state != signing.Declined && state != signing.Unknown {
		next = "/console/signatures/" + id // it was signed in the meantime
	}
	http.Redirect(w, r, local(next), http.StatusSeeOther)
	return nil
}
