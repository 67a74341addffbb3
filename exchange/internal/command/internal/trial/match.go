package trial

import (
	"context"
	"crypto/x509"
	"errors"
	"os"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/matches"
	"xinqiao/policy"
)

// matchOfficers are the operator and the supervisor of every match. The trial's other officers have no keys.
var matchOfficers = []host.Operator{
	{ID: "match-op", Role: "case_handler", Key: "match-op.pem"},
	{ID: "match-boss", Role: policy.Supervisor, Key: "match-boss.pem"},
}

func (t Trial) officerKey(o host.Operator) string { return t.Path(string(o.ID) + ".key") }

// DraftMatch adds what a match against the item needs to the requester's files.
func (t Trial) DraftMatch(ctx context.Context, item exchange.Item) error {
	for _, o := range matchOfficers {
		if _, err := os.Stat(t.officerKey(o)); err == nil {
			continue
		}
		_, err := t.Run(ctx, "", "sm", "keygen", "--out", t.officerKey(o), "--pub", t.Path(string(Requester), o.Key))
		if err != nil {
			return err
		}
	}
	return node.DraftTrialMatch(t.Config(Requester), item, matchOfficers)
}

// MatchForm returns the form of a match in a new case. citation is an act and its article, as a rule cites them.
func MatchForm(item exchange.Item, citation string, layout matches.Layout) matches.Form {
	return matches.Form{Holder: Holder, Item: item, Purpose: Purpose, Matter: matter,
		Case: newCase(), Operator: matchOfficers[0].ID, Supervisor: matchOfficers[1].ID,
		Statutes: statutes(citation),
		NotAfter: time.Now().AddDate(0, 0, 30).Truncate(time.Second), Layout: layout}
}

// SignMatch signs as both officers.
func (t Trial) SignMatch(m matches.Match) (signatures []exchange.Signature, err error) {
	for _, o := range matchOfficers {
		key, err := fileio.ParseFile(t.officerKey(o), fileio.ReadSmall, gm.ParsePrivatePEM)
		if err != nil {
			return nil, err
		}
		signature, err := client.MatchSignature(m, o.ID, httpsig.NewKey(gm.Emmansun(), key), time.Now())
		if err != nil {
			return nil, err
		}
		signatures = append(signatures, signature)
	}
	return signatures, nil
}

// Client returns a client of the requester's API.
func (t Trial) Client() (*client.Client, error) {
	url, urlErr := t.URL(Requester)
	token, tokenErr := os.ReadFile(t.tokenFile())
	ca, caErr := os.ReadFile(t.webCA())
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	return client.New(url, pool, strings.TrimSpace(string(token))), errors.Join(urlErr, tokenErr, caErr)
}
