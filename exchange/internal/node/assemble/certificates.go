package assemble

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/node/certify"
)

// certificates implements api.Certificates.
type certificates struct {
	certify.Service
	cases *casework.Service
}

func newCertificates(b Base, privacy Privacy, cases *casework.Service) certificates {
	return certificates{cases: cases, Service: certify.Service{Member: b.Member, Cluster: b.Cluster,
		Responses: broker.SignedResponsesOf(b.Broker), Ledger: b.Query.Reader(exchange.BySystem),
		Recalled: privacy.Recalls.Recalled}}
}

func (c certificates) OfCase(ctx context.Context, by cases.Caller, id string) ([]byte, error) {
	filing, err := c.cases.Filing(ctx, by, id)
	if err != nil {
		return nil, err
	}
	return c.OfFiling(ctx, filing, by.Language)
}
