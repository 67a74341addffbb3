// Package certify makes response certificates: files with which this department can prove what holders told it. The
// argument is in ledger/verify/DESIGN.md.
package certify

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

const op = "node.Certificate"

// maxSigned bounds the signed responses in one file, in bytes. It leaves room for their evidence and for base64.
const maxSigned = 128 << 20

// A Service makes certificates. It is safe for concurrent use.
type Service struct {
	Member    *local.Member
	Cluster   *cluster.Cluster
	Responses broker.SignedResponses
	Ledger    query.Reader
	Recalled  func(context.Context, exchange.Answer) (bool, error)
}

// OfResponse returns the certificate of one response, to the system that requested it.
func (s Service) OfResponse(ctx context.Context, system, id string, l lang.Language) ([]byte, error) {
	r, err := s.get(ctx, system, id)
	if err != nil {
		return nil, err
	}
	by := exchange.Viewing{Sight: exchange.BySystem, By: system}
	return s.issue(ctx, by, []broker.SignedResponse{r}, 0, l)
}

// OfFiling returns one certificate for a case's materials. It leaves out, and counts, those that may no longer be read.
// If none is left, it returns the refusal of the first.
func (s Service) OfFiling(ctx context.Context, f casework.Filing, l lang.Language) ([]byte, error) {
	var responses []broker.SignedResponse
	var refusal error
	omitted := f.Withheld
	for _, id := range f.Responses {
		r, err := s.get(ctx, f.System, id)
		switch {
		case err == nil:
			responses = append(responses, r)
		case errors.Is(err, broker.ErrNoMaterial):
		case refused(err):
			omitted++
			refusal = cmp.Or(refusal, err)
		default:
			return nil, err
		}
	}
	if len(responses) == 0 {
		none := &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNoCertificate, Op: op,
			Msg:  "this department has received no material in this case that the caller may read",
			Hint: "download the certificate when the case has a material"}
		return nil, cmp.Or(refusal, error(none))
	}
	return s.issue(ctx, f.Reader, responses, omitted, l)
}

// refused reports whether a response is known to be unavailable. After any other error, the node cannot tell.
func refused(err error) bool {
	return slices.Contains([]exchange.Kind{exchange.NotFound, exchange.Denied, exchange.Expired}, exchange.KindOf(err))
}

func (s Service) get(ctx context.Context, system, id string) (broker.SignedResponse, error) {
	if !s.Cluster.CaughtUp() {
		return broker.SignedResponse{}, cluster.NotCaughtUp(op)
	}
	return s.Responses.Get(ctx, system, id)
}

// issue records the download before it builds the file, because the file proves that record.
func (s Service) issue(ctx context.Context, by exchange.Viewing, responses []broker.SignedResponse, omitted int,
	l lang.Language) (_ []byte, err error) {
	statement, err := s.statement(ctx, responses, omitted)
	if err != nil {
		return nil, err
	}
	proof := verify.ResponseProof{Statement: statement}
	if proof.Download, proof.Record, err = s.recordDownload(ctx, by, responses, statement); err != nil {
		return nil, err
	}
	var accesses, catalogues []uint64
	for _, r := range responses {
		accesses = append(accesses, r.Answer.Receipt.Index)
		if index, _, ok := verify.CatalogueEntry(r.Detail); ok {
			catalogues = append(catalogues, index)
		}
	}
	if proof.Evidence, err = s.Ledger.ProveDownload(ctx, proof.Download, accesses, catalogues); err != nil {
		return nil, err
	}
	page, err := proof.Page(rejudge.ReadResponse, string(l))
	if errors.Is(err, verify.ErrCertificateSize) {
		return nil, tooLarge(err.Error())
	}
	return page, err
}

func tooLarge(msg string) error {
	return &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeNoCertificate, Op: op, Msg: msg,
		Hint: "download a certificate for each response"}
}

func (s Service) statement(ctx context.Context, responses []broker.SignedResponse, omitted int) ([]byte, error) {
	names, err := glossary.Read(ctx, s.Member)
	if err != nil {
		return nil, err
	}
	statement := verify.ResponseStatement{Omitted: uint32(omitted)}
	size := 0
	for _, r := range responses {
		stated := verify.StatedResponse{Index: r.Answer.Receipt.Index, Response: r.Signed,
			Matter:  verify.ListName(names.Matters[string(r.Detail.Matter)]),
			Purpose: verify.ListName(names.Purposes[string(r.Detail.Purpose)])}
		if stated.Retraction, err = s.retraction(ctx, r); err != nil {
			return nil, err
		}
		statement.Materials = append(statement.Materials, stated)
		size += len(r.Signed)
	}
	if size > maxSigned || len(responses) > verify.MaxCertifiedResponses {
		return nil, tooLarge("a certificate holds at most 1024 materials and 128 MiB of responses")
	}
	return canon.Marshal(statement)
}

func (s Service) retraction(ctx context.Context, r broker.SignedResponse) (verify.Retraction, error) {
	if r.Corrected {
		return verify.Corrected, nil
	}
	recalled, err := s.Recalled(ctx, r.Answer)
	if err != nil || !recalled {
		return "", err
	}
	return verify.Recalled, nil
}

// recordDownload records one audited read for each subject, so that a search for any of them finds it. It returns the
// last.
func (s Service) recordDownload(ctx context.Context, v exchange.Viewing, responses []broker.SignedResponse,
	statement []byte) (index uint64, record []byte, err error) {
	materials := map[string]int{}
	for _, r := range responses {
		materials[r.Detail.Subject.Key()]++
	}
	reader := v.For
	v.Action = "export"
	v.For = map[string]string{"case": string(responses[0].Detail.Case),
		verify.StatementKey: verify.Fingerprint(s.Member.Engine, statement)}
	maps.Copy(v.For, reader)
	for _, subject := range slices.Sorted(maps.Keys(materials)) {
		v.Entries = materials[subject]
		if index, record, err = s.Responses.RecordDownload(ctx, v, subject); err != nil {
			return 0, nil, err
		}
	}
	return index, record, nil
}
