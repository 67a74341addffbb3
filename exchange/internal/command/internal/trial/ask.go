package trial

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/client"
	"xinqiao/exchange/lang"
)

// The routes of an exchange.
const (
	noticePath  = "/api/v1/authorities/notice"
	consentPath = "/api/v1/authorities"
	dutyPath    = "/api/v1/duties"
	requestPath = "/api/v1/exchanges"
)

// Query is what the requester wants to know about one subject.
type Query struct {
	Item     exchange.Item
	Views    []exchange.View
	Params   exchange.Params
	Subject  exchange.Subject
	Statute  string        // if set, the legal basis is a duty under this citation, and otherwise a consent
	Reads    uint32        // that the legal basis permits; 0 means one
	Language lang.Language // of errors and denials; the notice is in Chinese
}

// consent is an api.Consent whose notice is passed on as the node returned it.
type consent struct {
	api.Consent
	Notice json.RawMessage `json:"notice"`
}

func newCase() exchange.Case { return exchange.Case("TRIAL-" + rand.Text()[:8]) }

// statutes returns the duty under a rule's citation, which is an act, a space and an article.
func statutes(citation string) []exchange.Statute {
	act, article, _ := strings.Cut(citation, " ")
	return []exchange.Statute{{Act: act, Article: article, Duty: "试用"}}
}

// scope is the body of the notice call, and the common part of a consent and a duty.
func (q Query) scope(number exchange.Case) api.Covered {
	c := api.Covered{Provider: Holder, Subject: q.Subject, Matter: matter, Case: number,
		Purposes: []exchange.Purpose{Purpose}, NotAfter: time.Now().AddDate(0, 0, 30).Truncate(time.Second),
		MaxReads: max(q.Reads, 1)}
	for _, v := range q.Views {
		c.Views = append(c.Views, api.ConsentView{Item: q.Item, View: v})
	}
	if len(q.Params) > 0 {
		c.Params = map[exchange.Item]exchange.Params{q.Item: q.Params}
	}
	return c
}

func (q Query) duty(scope api.Covered) api.Duty {
	return api.Duty{Covered: scope, Statutes: statutes(q.Statute)}
}

func (q Query) request(number exchange.Case, authority string) api.Question {
	request := api.Question{Holder: Holder, Item: q.Item, Subject: q.Subject, Params: q.Params,
		Purpose: Purpose, Matter: matter, Case: number, Operator: "op-1", Authority: authority}
	for _, v := range q.Views {
		request.Fields = append(request.Fields, api.Wanted{View: v})
	}
	return request
}

// consent returns a consent at a service counter. An organisation is represented by a person of a district that does
// not exist.
func (t Trial) consent(scope api.Covered, notice json.RawMessage) (consent, error) {
	papers := gm.Emmansun().Sum([]byte(placeholder + string(scope.Case))) // a withdrawal ends the use of a scan
	c := consent{Notice: notice, Consent: api.Consent{Covered: scope, Channel: "window",
		Evidence: []string{fmt.Sprintf("%x", papers[:])}, Officers: []exchange.Operator{"op-1", "op-2"}}}
	if scope.Subject.Kind != exchange.Organisation {
		return c, nil
	}
	population, err := t.Population()
	const digits = "99010219800101001"
	id := digits + string(exchange.CitizenCheck(digits))
	if population == exchange.Synthetic {
		id = digits + string(exchange.CitizenCheck(digits[:16]+"2"))
	}
	c.Representative = &api.Deputy{Subject: exchange.Subject{Kind: exchange.Person, ID: id}, Evidence: c.Evidence}
	return c, err
}

// Authorise registers the query's legal basis for a new case, and returns the request that cites it.
func (t Trial) Authorise(ctx context.Context, q Query) (api.Question, error) {
	c, err := t.Client()
	if err != nil {
		return api.Question{}, err
	}
	scope := q.scope(newCase())
	var record api.Authority
	if q.Statute != "" {
		err := post(ctx, c.In(string(q.Language)), dutyPath, q.duty(scope), &record)
		return q.request(scope.Case, record.ID), err
	}
	var shown struct{ Notice json.RawMessage }
	if err := post(ctx, c, noticePath, scope, &shown); err != nil {
		return api.Question{}, err
	}
	body, err := t.consent(scope, shown.Notice)
	if err != nil {
		return api.Question{}, err
	}
	err = post(ctx, c.In(string(q.Language)), consentPath, body, &record)
	return q.request(scope.Case, record.ID), err
}

func post(ctx context.Context, c *client.Client, path string, body, response any) error {
	encoded, err := json.Marshal(body)
	if err != nil {
		return err
	}
	raw, _, err := c.Send(ctx, http.MethodPost, path, client.NewKey(), encoded)
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, response)
}

// Ask sends a request as the requester. It returns the output of xinqiao ask, also if the request was denied.
func (t Trial) Ask(ctx context.Context, request api.Question, language lang.Language) ([]byte, error) {
	flags, err := t.ClientFlags()
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	return t.Run(ctx, string(body), append([]string{"ask", "-", "--lang", languageCode(language)}, flags...)...)
}

// languageCode returns zh or en.
func languageCode(language lang.Language) string {
	code, _, _ := strings.Cut(string(language), "-")
	return code
}
