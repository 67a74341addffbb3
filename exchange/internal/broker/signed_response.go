package broker

import (
	"cmp"
	"context"
	"errors"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// ErrNoMaterial is the cause of a missing signed response if the holder has released nothing in that exchange.
var ErrNoMaterial = errors.New("the exchange has no material")

// A SignedResponse is a response as its holder has signed it, with what a certificate needs to know about it.
type SignedResponse struct {
	Answer    exchange.Answer
	Signed    []byte
	Detail    ledger.Body
	Corrected bool
}

// SignedResponses gives a requester the parts of a response certificate.
type SignedResponses struct{ b *Broker }

// SignedResponsesOf returns those of a broker.
func SignedResponsesOf(b *Broker) SignedResponses { return SignedResponses{b} }

// Get returns a signed response to the system that requested it. It is refused whenever [Broker.Outcome] is.
func (s SignedResponses) Get(ctx context.Context, system, id string) (none SignedResponse, _ error) {
	const op = "broker.SignedResponse"
	answer, err := s.b.Outcome(ctx, system, id)
	if err != nil {
		return none, err
	}
	if answer.Outcome == exchange.Undecided {
		return none, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNoCertificate, Op: op,
			Err: ErrNoMaterial, Msg: "the holder has not responded yet",
			Hint: "download the certificate when the exchange has ended"}
	}
	key, err := ledger.ParseID(answer.ID)
	if err != nil {
		return none, err
	}
	signed, _, err := s.b.tables.signed.Get(key[:]) // first, so that an erasure in between is seen as one
	if err != nil {
		return none, err
	}
	stored, found, err := s.b.tables.answers.Get(key[:])
	if err != nil || !found {
		return none, cmp.Or(err, error(noResponse(op)))
	}
	if err := checkCertifiable(op, stored.Answer, signed); err != nil {
		return none, err
	}
	_, entry, err := s.b.member.Access(stored.Author, stored.Entry)
	if err != nil {
		return none, err
	}
	detail, gap, err := s.b.member.BodyOf(entry)
	if err != nil || gap != "" { // it was erased a moment ago
		return none, cmp.Or(err, error(noResponse(op)))
	}
	corrected, err := s.b.corrections.Affect(ctx, entry, key, detail.Views)
	return SignedResponse{Answer: answer, Signed: signed, Detail: detail, Corrected: corrected}, err
}

func checkCertifiable(op string, a answerRecord, signed []byte) error {
	missing := &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNoCertificate, Op: op}
	switch {
	case !a.certifiable():
		missing.Msg = "the holder released no material in this exchange, so there is no certificate"
		missing.Hint = "to prove a denial, export the ledger entry as evidence"
		missing.Err = ErrNoMaterial
	case len(signed) == 0:
		missing.Msg = "this node stored the response without the holder's signature"
		missing.Hint = "request the material again, or export the ledger entry as evidence of the request"
	default:
		return nil
	}
	return missing
}

// RecordDownload records an audited read. It returns the entry's index, and the record that the entry commits to.
func (s SignedResponses) RecordDownload(ctx context.Context, v exchange.Viewing, subject string) (
	index uint64, record []byte, err error) {
	id, record, err := s.b.views.RecordProvable(ctx, v, subject)
	if err != nil {
		return 0, nil, err
	}
	index, _, _, err = s.b.member.Ledger.Await(ctx, s.b.member.Self, id)
	return index, record, local.LedgerError("broker.RecordDownload", err)
}
