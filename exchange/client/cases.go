package client

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
)

const casesPath = "/api/v1/cases"

// PlanCase stores a draft, and returns it with a consent sheet for each person and the list of what to bring. With
// Plan.Extends, the sheets are for extending an open case, which SubmitCase then does.
func (c *Client) PlanCase(ctx context.Context, p cases.Plan) (cases.Case, error) {
	return c.callCase(ctx, call{method: http.MethodPost, path: casesPath + "/plan", body: api.Plan(p)})
}

// SubmitCase opens a planned case with its signed sheets, and returns it with every material that could be fetched.
// Repeating the call is safe.
func (c *Client) SubmitCase(ctx context.Context, a cases.Application) (cases.Case, error) {
	body := api.Application{Plan: a.Plan, Staff: a.Staff, Materials: a.Materials, Form: a.Form,
		Signatures: a.Signatures, Heirs: a.Heirs, Names: a.Names}
	for _, s := range a.Sheets {
		body.Sheets = append(body.Sheets,
			api.SignedSheet{Party: s.Party, Root: s.Root, Agreed: append([]int{}, s.Agreed...),
				Channel: s.Channel, Evidence: s.Evidence, Officers: s.Officers, Guardian: fromDeputy(s.Guardian),
				Agent: fromDeputy(s.Agent), Representative: fromDeputy(s.Representative), Certificate: s.Certificate,
				Signature: s.Signature})
	}
	return c.callCase(ctx, call{method: http.MethodPost, path: casesPath, body: body, writes: true})
}

// SignBatch returns the signature of by, one of the staff, of every request in a batch. key is the person's own, whose
// public half is on the department's roster. Show them the requests first.
func SignBatch(b cases.Batch, staff cases.Staff, by exchange.Operator, key httpsig.Key,
	now time.Time) (cases.Signature, error) {
	s := cases.Signature{By: by, At: now.UTC().Truncate(time.Second)}
	message, err := b.ToSign(gm.Emmansun(), staff, by, s.At)
	if err != nil {
		return s, unreadable(err)
	}
	if s.Value, err = key.Sign(message); err != nil {
		return s, notSigned(by, err)
	}
	return s, nil
}

// Case returns one of this system's cases.
func (c *Client) Case(ctx context.Context, id string) (cases.Case, error) {
	return c.callCase(ctx, call{method: http.MethodGet, path: casesPath + "/" + url.PathEscape(id)})
}

// OpenCases returns a page of this system's open cases and of new referrals, and the cursor of the next page.
func (c *Client) OpenCases(ctx context.Context, p exchange.Page) ([]cases.Summary, string, error) {
	var page api.CasePage
	err := c.get(ctx, call{method: http.MethodGet, path: casesPath + "?" + pageQuery(p)}, &page)
	return page.Cases, page.Next, err
}

// PrintableSheet returns a party's consent sheet as an HTML page.
func (c *Client) PrintableSheet(ctx context.Context, id, party string) ([]byte, error) {
	var page []byte
	path := casesPath + "/" + url.PathEscape(id) + "/sheets/" + url.PathEscape(party)
	err := c.get(ctx, call{method: http.MethodGet, path: path, media: "text/html"}, &page)
	return page, err
}

// UpdateCase adds materials and form values to a case, and requests failed needs again.
func (c *Client) UpdateCase(ctx context.Context, id string, u cases.Update) (cases.Case, error) {
	return c.changeCase(ctx, id, "/updates", u)
}

// WithdrawLine takes back one line of a sheet. When it returns without an error, nothing is released on that line.
func (c *Client) WithdrawLine(ctx context.Context, id string, w cases.Withdrawal) (cases.Case, error) {
	return c.changeCase(ctx, id, "/withdrawal", w)
}

// ReportStep records progress in one of this department's steps of a joint case.
func (c *Client) ReportStep(ctx context.Context, id string, r cases.Report) (cases.Case, error) {
	return c.changeCase(ctx, id, "/progress", r)
}

// CloseCase ends a case. Its materials cannot be read afterwards.
func (c *Client) CloseCase(ctx context.Context, id string, operator exchange.Operator) (cases.Case, error) {
	return c.changeCase(ctx, id, "/closing", cases.Closing{Operator: operator})
}

// DecideCase is CloseCase with a decision, which the parties see. Repeating the call is safe.
func (c *Client) DecideCase(ctx context.Context, id string, closing cases.Closing) (cases.Case, error) {
	return c.changeCase(ctx, id, "/closing", closing)
}

// CaseProgress returns what one party may see of a case.
func (c *Client) CaseProgress(ctx context.Context, q cases.Lookup) (p cases.Progress, err error) {
	err = c.get(ctx, call{method: http.MethodPost, path: casesPath + "/search", body: q}, &p)
	return p, err
}

func (c *Client) changeCase(ctx context.Context, id, action string, body any) (cases.Case, error) {
	path := casesPath + "/" + url.PathEscape(id) + action
	return c.callCase(ctx, call{method: http.MethodPost, path: path, body: body, writes: true})
}

func (c *Client) callCase(ctx context.Context, request call) (cases.Case, error) {
	var in api.Case
	if err := c.get(ctx, request, &in); err != nil {
		return cases.Case{}, err
	}
	if !exchange.ValidID(in.ID) || in.State == "" {
		return cases.Case{}, unreadable(errors.New("the case has no id or no state"))
	}
	out := in.Case
	for _, n := range in.Needs {
		if n.Answer != nil {
			answer, err := toAnswer(*n.Answer)
			if err != nil {
				return cases.Case{}, err
			}
			n.Need.Answer = &answer
		}
		out.Needs = append(out.Needs, n.Need)
	}
	return out, nil
}
