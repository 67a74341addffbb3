package console

import (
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
	"xinqiao/policy/rule"
)

const (
	publishTimeout = 30 * time.Second
	maxFlips       = 50
)

func changeAddress(kind rule.Kind) string { return "/console/approvals/changes/" + string(kind) }

type changeView struct {
	approval.Change
	View    signing.View
	Cards   []ruleCard
	Replay  *approval.Replay // nil if it failed
	Further bool             // the officer has asked for the longer replay
	Flips   []approval.Flip  // the latest
	titles  titles
	People  []rosterRow
	NewKey  bool // somebody on the roster gets a key that they did not have
}

// A rosterRow is a person whose place on the roster changes.
type rosterRow struct {
	Change        string // added, reinstated, removed or changed
	ID            exchange.Operator
	Before, After string
}

func (c *console) viewChange(r *http.Request, change approval.Change) (v changeView, err error) {
	if v.Change = change; v.Stage != approval.Unsigned && v.Stage != approval.HalfSigned {
		return v, nil
	}
	v.Cards, v.People, v.NewKey = c.frame(r).compareRules(change), c.rosterRows(r, change), hasNewKey(change)
	if v.Kind != rule.KindRoster && c.cfg.Rules != nil {
		pages := 1 // of 200 entries, each about a millisecond
		if v.Further = r.PostForm.Get("step") == "further"; v.Further {
			pages = 25
		}
		// A failed replay is reported, and does not prevent a signature.
		if replay, err := c.cfg.Rules.Replay(r.Context(), change, pages); err != nil {
			visitOf(r).err = err
		} else {
			v.Replay, v.Flips = &replay, replay.Flips[:min(len(replay.Flips), maxFlips)]
		}
		if v.titles, err = c.titles(r.Context(), visitOf(r).lang); err != nil {
			return v, err
		}
	}
	v.View, err = c.viewPayload(v.Payload)
	return v, err
}

// Item returns an item's title.
func (v changeView) Item(item exchange.Item) string { return v.titles.item(item) }

// Denial explains a code of denial.
func (f frame) Denial(code exchange.Code) string {
	text, _, _ := f.console.cfg.Explain(code, string(f.Lang))
	return text
}

func hasNewKey(change approval.Change) bool {
	added := func(p governance.Listed) bool { return p.Key != "" }
	replaced := func(p [2]governance.Listed) bool { return p[1].Key != "" && p[1].Key != p[0].Key }
	return slices.ContainsFunc(change.Roster.Added, added) || slices.ContainsFunc(change.Roster.Changed, replaced)
}

func (c *console) rosterRows(r *http.Request, change approval.Change) (rows []rosterRow) {
	duties := func(p governance.Listed) string {
		lines := []string{termNames(c.frame(r), change.Words.Roles, p.Roles)}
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

// changePage shows a change. Its form asks for the officer's signature of the version that they saw, or publishes one
// that has two.
func (c *console) changePage(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	kind := rule.Kind(r.PathValue("kind"))
	if !slices.Contains(governance.BundleKinds(), kind) { // the page cannot show matters
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "no such bundle"}
	}
	change, err := c.cfg.Approvals.Change(r.Context(), kind)
	if err != nil {
		return err
	}
	visit, address, status := visitOf(r), changeAddress(change.Kind), http.StatusConflict
	switch {
	case r.Method != http.MethodPost || r.PostForm.Get("step") == "further":
		status = http.StatusOK
	case r.PostForm.Get("revision") != change.Revision || !change.WaitsFor(visit.role):
		visit.alert = c.text(r, "approvals.error.changed")
	case change.Stage != approval.Unpublished:
		c.requestBundleSignature(w, r, change, address)
		return nil
	default:
		ctx, cancel := context.WithTimeout(r.Context(), publishTimeout)
		defer cancel()
		if err = c.cfg.Approvals.Publish(ctx, change.Kind); err == nil {
			http.Redirect(w, r, address, http.StatusSeeOther)
			return nil
		}
		visit.alert, visit.err = c.text(r, "approvals.error.unpublished"), err
	}
	v, err := c.viewChange(r, change)
	if err != nil {
		return err
	}
	return c.page(w, r, status, "approvals_change", v)
}

func (c *console) requestBundleSignature(w http.ResponseWriter, r *http.Request, change approval.Change, back string) {
	f := c.frame(r)
	c.awaitSignature(w, r, signing.Request{Payload: change.Payload, Back: back,
		Run: func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
			return changeAddress(change.Kind), f.explainEdit(c.cfg.Approvals.Sign(ctx, change, by, sig))
		}})
}
