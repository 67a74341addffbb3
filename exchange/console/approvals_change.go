package console

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/policy/rule"
)

const publishTimeout = 30 * time.Second

func changeAddress(kind rule.Kind) string { return "/console/approvals/changes/" + string(kind) }

type changeView struct {
	approval.Change
	View        signing.View
	Paraphrases []string
	People      []rosterRow
	Error       string // a text's key
	NewKey      bool   // somebody on the roster gets a key that they did not have
}

// A rosterRow is a person whose place on the roster changes.
type rosterRow struct {
	Change        string // added, reinstated, removed or changed
	ID            exchange.Operator
	Before, After string
}

func (c *console) readChange(r *http.Request) (v changeView, err error) {
	if v.Change, err = c.cfg.Approvals.Change(r.Context(), rule.Kind(r.PathValue("kind"))); err != nil {
		return v, err
	}
	if v.Stage != approval.Unsigned && v.Stage != approval.HalfSigned {
		return v, nil
	}
	for _, changed := range v.Rules {
		v.Paraphrases = append(v.Paraphrases, rule.Paraphrase(changed, v.Words, string(visitOf(r).lang)))
	}
	v.People, v.NewKey = c.rosterRows(r, v.Change), hasNewKey(v.Change)
	v.View, err = c.viewPayload(v.Payload)
	return v, err
}

func hasNewKey(change approval.Change) bool {
	added := func(p governance.Listed) bool { return p.Key != "" }
	replaced := func(p [2]governance.Listed) bool { return p[1].Key != "" && p[1].Key != p[0].Key }
	return slices.ContainsFunc(change.Roster.Added, added) || slices.ContainsFunc(change.Roster.Changed, replaced)
}

func (c *console) rosterRows(r *http.Request, change approval.Change) (rows []rosterRow) {
	roleNames := map[exchange.Role]string{}
	for _, term := range change.Words.Roles {
		roleNames[exchange.Role(term.Code)] = lang.Text{ZH: term.ZH, EN: term.EN}.In(visitOf(r).lang)
	}
	duties := func(p governance.Listed) string {
		var lines []string
		for _, role := range p.Roles {
			lines = append(lines, cmp.Or(roleNames[role], string(role)))
		}
		if p.Unit != "" {
			lines = append(lines, c.text(r, "approvals.roster.unit", p.Unit))
		}
		if p.Key != "" {
			lines = append(lines, c.text(r, "approvals.roster.key", p.Key))
		}
		return strings.Join(lines, "\n")
	}
	for _, p := range change.Roster.Added {
		row := rosterRow{Change: "added", ID: p.ID, After: duties(p)}
		if p.Suspended {
			row.Change = "reinstated"
		}
		rows = append(rows, row)
	}
	for _, p := range change.Roster.Changed {
		rows = append(rows, rosterRow{"changed", p[0].ID, duties(p[0]), duties(p[1])})
	}
	for _, p := range change.Roster.Removed {
		rows = append(rows, rosterRow{Change: "removed", ID: p.ID, Before: duties(p)})
	}
	return rows
}

func (c *console) changePage(w http.ResponseWriter, r *http.Request) error {
	v, err := c.readChange(r)
	if err != nil {
		return err
	}
	return c.page(w, r, http.StatusOK, "approvals_change", v)
}

// signChange asks for the officer's signature of the version that they saw, or publishes one that has two.
func (c *console) signChange(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	v, err := c.readChange(r)
	if err != nil {
		return err
	}
	address := changeAddress(v.Kind)
	switch {
	case r.PostForm.Get("revision") != v.Revision || !v.WaitsFor(visitOf(r).role):
		v.Error = "approvals.error.changed"
	case v.Stage != approval.Unpublished:
		c.awaitSignature(w, r, signing.Request{Payload: v.Payload, Back: address,
			Run: func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
				return address, explainApproval(c.cfg.Approvals.Sign(ctx, v.Change, by, sig))
			}})
		return nil
	default:
		ctx, cancel := context.WithTimeout(r.Context(), publishTimeout)
		defer cancel()
		if err = c.cfg.Approvals.Publish(ctx, v.Kind); err == nil {
			http.Redirect(w, r, address, http.StatusSeeOther)
			return nil
		}
		v.Error, visitOf(r).err = "approvals.error.unpublished", err
	}
	return c.page(w, r, http.StatusConflict, "approvals_change", v)
}
