package portal

import (
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/webui"
)

// A pendingFetch waits in the session while the person is at their identity provider. It could outgrow a cookie.
type pendingFetch struct {
	form      recordForm
	challenge citizen.Challenge
}

// A proofView offers the ways to prove one request.
type proofView struct {
	formView
	Challenge citizen.Challenge
	ByKey     bool
	Issuers   []issuerView
}

func (p *portal) askForProof(q *request, form recordForm) (any, error) {
	offer, r, err := p.checkForm(q, form)
	if err != nil {
		return nil, err
	}
	challenge, err := p.OwnRecords.Challenge(q.Context(), q.login, r)
	if err != nil {
		return nil, err
	}
	v := proofView{formView: formView{offer, form}, Challenge: challenge,
		ByKey: slices.Contains(offer.Methods, citizen.ByKey)}
	if slices.Contains(offer.Methods, citizen.ByOIDC) {
		settings, err := p.Logins.Settings(q.Context())
		if err != nil {
			return nil, err
		}
		v.Issuers = issuerViews(settings, q.language)
		p.sessions.update(q.token(), func(s *session) { s.pending = &pendingFetch{form, challenge} })
	}
	return page{"record_proof", v}, nil
}

// resume returns the session's pending fetch if it has this nonce. From then on, a refusal brings its form back.
func (p *portal) resume(q *request, nonce string) (*pendingFetch, error) {
	s, ok := p.sessions.find(q.token(), p.Clock())
	if !ok {
		return nil, errNoSession()
	}
	if s.pending == nil || s.pending.challenge.Nonce != nonce {
		return nil, errDenied("superseded", "the session has begun another request since")
	}
	q.fields = s.pending.form.Inputs()
	return s.pending, nil
}

// fetchByOIDC is the identity provider's callback for a pending fetch.
func (p *portal) fetchByOIDC(q *request, nonce, verifier string) (any, error) {
	pending, err := p.resume(q, nonce)
	if err != nil {
		return nil, err
	}
	proof, err := p.oidcCredentials(q, pending.challenge.Token, verifier)
	if err != nil {
		return nil, asRefusedProof(err)
	}
	return p.fetch(q, pending.form, proof)
}

func (p *portal) recordChallenge(q *request) (any, error) {
	var forms []recordForm
	if err := q.decode("records", &forms); err != nil {
		return nil, err
	}
	if len(forms) > citizen.MaxProven || len(forms) > 0 && len(q.fields) > 1 {
		return nil, errInvalid(fmt.Sprintf("records: want at most %d, and no other field", citizen.MaxProven))
	}
	if len(forms) == 0 {
		form, err := q.recordForm()
		if err != nil {
			return nil, err
		}
		forms = append(forms, form)
	}
	var requests []citizen.RecordRequest
	for _, form := range forms {
		_, r, err := p.checkForm(q, form)
		if err != nil {
			return nil, err
		}
		requests = append(requests, r)
	}
	c, err := p.OwnRecords.Challenge(q.Context(), q.login, requests...)
	return challengeView{Challenge: c.Token, Nonce: c.Nonce, Expires: c.Expires}, err
}

func (p *portal) recordStatement(q *request) (any, error) {
	statement, err := p.Logins.ToSign(q.fields["challenge"], exchange.Subject{})
	if err != nil {
		return nil, asRefusedProof(err)
	}
	return download{"request.bin", "application/octet-stream", statement}, nil
}

// asRefusedProof keeps a refusal by the login's code from reading as the end of the session.
func asRefusedProof(err error) error {
	if e := exchange.AsError(err); e.Kind == exchange.Unauthenticated {
		return errDenied("proof", e.Msg)
	}
	return err
}

// explainFetch gives a denial the explanation that tells the person what to do.
func explainFetch(err error) error {
	e := *exchange.AsError(err)
	if e.Kind != exchange.Denied || hasCode(&e, exchange.DenyRelationship) {
		return err
	}
	if refused, ok := errors.AsType[webui.Refusal](err); ok {
		if _, field, _, _ := refused.Refusal(); field == "certificates" {
			return err
		}
	}
	switch {
	case hasCode(&e, exchange.DenyParam):
		e.Pointer = "/params"
		e.Err = citizen.Fault("period")
	case hasCode(&e, exchange.DenyExhausted):
		e.Err = citizen.Fault("daily")
	case hasCode(&e, exchange.DenyAssurance):
		e.Err = citizen.Fault("method")
	case hasCode(&e, exchange.DenyProof):
		e.Err = citizen.Fault("proof")
	case hasCode(&e, exchange.DenyQuarantined, exchange.DenyIncomplete, exchange.DenyBadValue, exchange.DenyRows,
		exchange.DenyDocument, exchange.DenyMaterial):
		e.Err = citizen.Fault("data")
	default:
		e.Err = citizen.Fault("withheld")
	}
	return &e
}
