package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// maxPages bounds a listing, so that a node gone wrong cannot make a client
// collect for ever.
const maxPages = 1000

// Ask asks another department through this node. key is the idempotency key:
// with the same one, asking again after an error is safe. A denial is an Answer
// with outcome Refused. An error of kind Undetermined leaves open how the
// exchange ended; the Answer then has the exchange's ID when the node gave one.
func (c *Client) Ask(ctx context.Context, key string, q exchange.Question) (exchange.Answer, error) {
	return c.ended(ctx, call{method: http.MethodPost, path: "/api/v1/exchanges", key: key, body: fromQuestion(q), writes: true})
}

// Send sends a request as openapi.yaml describes it and returns the response as the node wrote it,
// mostly in JSON: for programs that pass it on. A denied exchange is a response too. key is the idempotency key, for
// requests that have one.
func (c *Client) Send(ctx context.Context, method, path, key string, body []byte) (response []byte, denied bool, err error) {
	in := call{method: method, path: path, key: key, writes: method != http.MethodGet, pends: true, media: anyMedia, limit: maxFile}
	if len(body) > 0 {
		in.body = json.RawMessage(body)
	}
	got, err := c.do(ctx, in)
	if err == nil && got.status == http.StatusAccepted && !c.later {
		err = undetermined(ctx)
	}
	return got.response.body, got.denial != nil, err
}

func undetermined(ctx context.Context) *exchange.Error {
	return &exchange.Error{Kind: exchange.Undetermined, Op: "client", Code: exchange.CodeUnknownResult,
		Msg: "the outcome of the exchange is not known yet", Hint: askAgain, Err: ctx.Err()}
}

// Answer returns how the exchange ended, as Ask does.
func (c *Client) Answer(ctx context.Context, id string) (exchange.Answer, error) {
	return c.ended(ctx, call{method: http.MethodGet, path: "/api/v1/exchanges/" + url.PathEscape(id)})
}

func (c *Client) ended(ctx context.Context, in call) (exchange.Answer, error) {
	in.pends = true
	got, err := c.do(ctx, in)
	if err != nil {
		return exchange.Answer{}, err
	}
	if got.denial != nil {
		return toDenial(got.denial)
	}
	var a api.Answer
	if err := decode(got.body, &a); err != nil {
		return exchange.Answer{}, err
	}
	if got.status == http.StatusAccepted && c.later {
		return exchange.Answer{ID: a.ID, Holder: a.Holder, Item: a.Item}, nil
	}
	if got.status == http.StatusAccepted {
		return exchange.Answer{ID: a.ID, Holder: a.Holder, Item: a.Item}, undetermined(ctx)
	}
	return toAnswer(a)
}

// Cancel takes back a question that was asked with Later and has no answer yet.
func (c *Client) Cancel(ctx context.Context, id string) error {
	var done api.Cancelled
	return c.get(ctx, call{method: http.MethodDelete, path: "/api/v1/exchanges/" + url.PathEscape(id)}, &done)
}

// Receipt returns the ledger entry of an exchange.
func (c *Client) Receipt(ctx context.Context, id string) (exchange.Receipt, error) {
	var r api.Receipt
	err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/exchanges/" + url.PathEscape(id) + "/receipt"}, &r)
	return exchange.Receipt(r), err
}

// Register registers a subject's consent; key is as with Ask.
func (c *Client) Register(ctx context.Context, key string, f exchange.ConsentForm) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodPost, path: "/api/v1/authorities", key: key, body: fromConsent(f), writes: true})
}

// RegisterDuty registers a statutory duty; key is as with Ask.
func (c *Client) RegisterDuty(ctx context.Context, key string, f exchange.DutyForm) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodPost, path: "/api/v1/duties", key: key, body: fromDuty(f), writes: true})
}

// RegisterDeceased registers that a near relative asks about somebody who has died; key is as with Ask.
func (c *Client) RegisterDeceased(ctx context.Context, key string, f exchange.DeceasedForm) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodPost, path: "/api/v1/deceased", key: key, body: fromDeceased(f), writes: true})
}

// Declare declares an emergency; key is as with Ask. Every department sees that there is
// one, and another has to review it.
func (c *Client) Declare(ctx context.Context, key string, f exchange.EmergencyForm) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodPost, path: "/api/v1/emergencies", key: key, body: fromEmergency(f), writes: true})
}

// Authority returns the state of an authority record.
func (c *Client) Authority(ctx context.Context, id string) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodGet, path: "/api/v1/authorities/" + url.PathEscape(id)})
}

// Given lists the consents of a person that this department has registered and that can still be
// withdrawn, the newest first. The department has on record that somebody looked.
func (c *Client) Given(ctx context.Context, q exchange.GivenSearch) ([]exchange.Given, error) {
	var found api.GivenList
	in := api.GivenSearch{Subject: q.Subject, Channel: q.Channel, Officer: q.Officer, Evidence: q.Evidence}
	if err := c.get(ctx, call{method: http.MethodPost, path: "/api/v1/authorities/search", body: in}, &found); err != nil {
		return nil, err
	}
	list := make([]exchange.Given, len(found.Consents))
	for i, g := range found.Consents {
		info, err := toAuthority(g.Authority)
		if err != nil {
			return nil, err
		}
		covered := api.Covered{Views: g.Views}.Domain()
		list[i] = exchange.Given{AuthorityInfo: info, Matter: g.Matter, Case: g.Case, Purposes: g.Purposes, Views: covered.Views}
	}
	return list, nil
}

// PrintedReceipt returns what a person takes home who has given or withdrawn a consent at a
// window, in Chinese and in English.
func (c *Client) PrintedReceipt(ctx context.Context, id string) (string, error) {
	var raw []byte
	err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/authorities/" + url.PathEscape(id) + "/receipt", media: "text/plain"}, &raw)
	return string(raw), err
}

// Narrow has a consent cover less from now on, under the same number. When it returns without
// an error, no node releases anything on what it covered before. officer is as in Withdraw.
func (c *Client) Narrow(ctx context.Context, id string, officer exchange.Operator, to exchange.Narrowing) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodPost, path: "/api/v1/authorities/" + url.PathEscape(id) + "/narrowing", writes: true,
		body: api.Narrowing{Officer: officer, Purposes: to.Purposes, Views: api.CoveredBy(exchange.Covered{Views: to.Views}).Views, NotAfter: to.NotAfter, MaxReads: to.MaxReads}})
}

// Withdraw withdraws an authority record. When it returns without an error, no
// node releases anything on the record any more. officer is who has heard the person at a window,
// "" where they have logged in themselves. reason is a code such as "subject-request".
func (c *Client) Withdraw(ctx context.Context, id string, officer exchange.Operator, reason string) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodPost, path: "/api/v1/authorities/" + url.PathEscape(id) + "/withdrawal",
		body: api.Withdrawal{Officer: officer, Reason: reason}, writes: true})
}

// Notice returns what to show a person before they give a consent that opens c, and how the consent
// refers to it. template names a text of the department's own; "" is the one of the program.
func (c *Client) Notice(ctx context.Context, covered exchange.Covered, template string) (exchange.Notice, string, error) {
	var out api.Shown
	err := c.get(ctx, call{method: http.MethodPost, path: "/api/v1/authorities/notice", body: api.ToShow{Covered: api.CoveredBy(covered), Template: template}}, &out)
	return out.Notice, out.Text, err
}

// ToSign returns what a subject signs with their own key to give the consent, and to take it
// back. Register the form with the nonce, the beginning and the signature.
func (c *Client) ToSign(ctx context.Context, f exchange.ConsentForm) (exchange.ToSign, error) {
	var out exchange.ToSign
	err := c.get(ctx, call{method: http.MethodPost, path: "/api/v1/authorities/statement", body: fromConsent(f)}, &out)
	return out, err
}

// TakeBack is Withdraw on a subject's own signature, with the key that gave the consent.
func (c *Client) TakeBack(ctx context.Context, id string, s exchange.OwnSignature) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodPost, path: "/api/v1/authorities/" + url.PathEscape(id) + "/withdrawal",
		body: api.Withdrawal{Signature: api.SignedBy(&s)}, writes: true})
}

func (c *Client) authority(ctx context.Context, in call) (exchange.AuthorityInfo, error) {
	var a api.Authority
	if err := c.get(ctx, in, &a); err != nil {
		return exchange.AuthorityInfo{}, err
	}
	return toAuthority(a)
}

// Catalogue returns every item that mentions query, or all when it is empty.
func (c *Client) Catalogue(ctx context.Context, query string) ([]exchange.CatalogueItem, error) {
	var all []exchange.CatalogueItem
	q := url.Values{"limit": {"200"}}
	if query != "" {
		q.Set("q", query)
	}
	for range maxPages {
		var page api.CataloguePage
		if err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/catalogue?" + q.Encode()}, &page); err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if page.Next == "" {
			return all, nil
		}
		if page.Next == q.Get("cursor") {
			break
		}
		q.Set("cursor", page.Next)
	}
	return nil, unreadable(errors.New("the listing has too many pages"))
}

// Search returns a page of ledger rows, newest first, and the cursor of the
// next, empty at the end. It is sent as a POST, so no identifier stands in an
// address.
func (c *Client) Search(ctx context.Context, q exchange.LedgerQuery) ([]exchange.LedgerRow, string, error) {
	found, err := c.Find(ctx, q)
	return found.Rows, found.Next, err
}

// Found is a page of a search.
type Found struct {
	Rows       []exchange.LedgerRow
	Next       string              // cursor of the next page, empty at the end
	Unsearched exchange.Unsearched // what the node could not look at
	Missing    exchange.Missing    // whose accesses a restored node may lack
}

// Find is Search for whoever wants to know what the search has left out.
func (c *Client) Find(ctx context.Context, q exchange.LedgerQuery) (f Found, err error) {
	in := api.LedgerSearch{Department: q.Dept, Kind: q.Kind, From: q.From, To: q.To, Item: q.Item, Purpose: q.Purpose, Case: q.Case, Operator: q.Operator, Unit: q.Unit, Authority: q.Authority, Reason: q.Reason, Subject: q.Subject,
		Cursor: q.Page.Cursor, Limit: q.Page.Limit, Partial: q.Partial}
	if q.Outcome != exchange.Undecided {
		in.Outcome = q.Outcome.String()
	}
	var page api.LedgerPage
	if err := c.get(ctx, call{method: http.MethodPost, path: "/api/v1/ledger/entries/search", body: in}, &page); err != nil {
		return f, err
	}
	if u := page.Unsearched; u != nil {
		f.Unsearched = exchange.Unsearched{Entries: u.Entries, Before: u.Before}
	}
	f.Next = page.Next
	f.Missing = page.Missing
	f.Rows, err = toRows(page.Rows)
	return f, err
}

// Feed returns the rows after the one with index after, oldest first, -1 being before the
// first; none when there is nothing new yet.
func (c *Client) Feed(ctx context.Context, after int64) ([]exchange.LedgerRow, error) {
	var page api.LedgerPage
	if err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/ledger/feed?limit=200&after=" + strconv.FormatInt(after, 10)}, &page); err != nil {
		return nil, err
	}
	return toRows(page.Rows)
}

func toRows(list []api.Row) (rows []exchange.LedgerRow, err error) {
	for _, r := range list {
		row, err := toRow(r)
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// Row returns one ledger entry.
func (c *Client) Row(ctx context.Context, index uint64) (exchange.LedgerRow, error) {
	var r api.Row
	if err := c.get(ctx, call{method: http.MethodGet, path: entryPath(index)}, &r); err != nil {
		return exchange.LedgerRow{}, err
	}
	if r.Index != index {
		return exchange.LedgerRow{}, unreadable(errors.New("the node returned a different entry"))
	}
	return toRow(r)
}

// Proof returns the inclusion proof of an entry. It is not checked here: Verify does that
// for a receipt, and xqverify for an evidence file.
func (c *Client) Proof(ctx context.Context, index uint64) (exchange.LedgerProof, error) {
	var p exchange.LedgerProof
	if err := c.get(ctx, call{method: http.MethodGet, path: entryPath(index) + "/proof"}, &p); err != nil {
		return exchange.LedgerProof{}, err
	}
	if p.Index != index {
		return exchange.LedgerProof{}, unreadable(errors.New("the node returned a different entry"))
	}
	return p, nil
}

func entryPath(index uint64) string {
	return "/api/v1/ledger/entries/" + strconv.FormatUint(index, 10)
}

// Checkpoint returns the latest cosigned note, not checked.
func (c *Client) Checkpoint(ctx context.Context) (string, error) {
	var raw []byte
	err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/ledger/checkpoint", media: "text/plain"}, &raw)
	return string(raw), err
}

// Evidence returns an evidence file (zip) for the entries, of which the node
// takes 1 to 100. It is not checked: xqverify does that.
func (c *Client) Evidence(ctx context.Context, indices ...uint64) ([]byte, error) {
	q := url.Values{}
	for _, i := range indices {
		q.Add("entry", strconv.FormatUint(i, 10))
	}
	var raw []byte
	err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/ledger/evidence?" + q.Encode(), media: "application/zip", limit: maxFile}, &raw)
	return raw, err
}
