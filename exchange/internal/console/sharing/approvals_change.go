package sharing

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/policy/rule"
)

const (
	publishTimeout = 30 * time.Second
	maxFlips       = 50
)

func changeAddress(kind rule.Kind) string { return "/console/approvals/changes/" + string(kind) }

type changeView struct {
	approval.Change
	View     signing.View
	Cards    []ruleCard
	Replay   *approval.Replay // nil if it failed
	Further  bool             // the officer has asked for the longer replay
	Flips    []approval.Flip  // the latest
	Titles   view.Titles
	Preview  bool // of an edit that is not saved yet
	Gaps     []finding
	Breaks   *breakage // nil if it breaks nothing
	People   []rosterRow
	NewItems []itemReading // that get their first rule
	NewKey   bool          // somebody on the roster gets a key that they did not have

	Unconfirmed bool // the officer has tried to sign a preview without confirming what it brings back
}

// A rosterRow is a person whose place on the roster changes.
type rosterRow struct {
	Change        string // added, reinstated, removed or changed
	ID            exchange.Operator
	Before, After string
	Name          string
}

func (c *pages) viewChange(r *web.Request, change approval.Change) (v changeView, err error) {
	if v.Change = change; v.Stage != approval.Unsigned && v.Stage != approval.HalfSigned {
		return v, nil
	}
	v.Cards, v.People, v.NewKey = compareRules(r, change), rosterRows(r, change), hasNewKey(change)
	v.Gaps = describeFindings(r, change.Matters, change.Findings)
	if v.Breaks, err = c.breakageOf(r, change); err != nil {
		return v, err
	}
	if v.NewItems, err = c.firstReadings(r, change); err != nil {
		return v, err
	}
	if v.Kind != rule.KindRoster && v.Kind != rule.KindMatters && c.Rules != nil {
		pages := 1 // of 200 entries, each about a millisecond
		if v.Further = r.Form.Get("step") == "further"; v.Further {
			pages = 25
		}
		// A failed replay is reported, and does not prevent a signature.
		if replay, err := c.Rules.Replay(r.Context(), change, pages); err != nil {
			r.Fault = err
		} else {
			v.Replay, v.Flips = &replay, replay.Flips[:min(len(replay.Flips), maxFlips)]
		}
		if v.Titles, err = c.Titles(r); err != nil {
			return v, err
		}
	}
	v.View, err = r.ViewPayload(v.Payload)
	return v, err
}

// Sentence returns a sentence of the signer page without codes and, in Chinese, without English titles. It keeps those
// if they alone distinguish it from one of the changed sentences.
func (changeView) Sentence(text lang.Text, l lang.Language, changed []signing.Line) string {
	full := signing.NamesOnly(text.In(l))
	brief := otherTitle.ReplaceAllString(full, "")
	for _, line := range changed {
		other := signing.NamesOnly(line.Text.In(l))
		if other != full && otherTitle.ReplaceAllString(other, "") == brief {
			return full
		}
	}
	return brief
}

// otherTitle matches the English title and the ID in a Chinese sentence about a matter.
var otherTitle = regexp.MustCompile(`（(英文名称“[^“”]*”，)?代码 [\w-]+）|^英文名称为“[^“”]*”$`)

// List returns the address of the page where the bundle is edited.
func (v changeView) List() string {
	if v.Kind == rule.KindRestrictions {
		return "/console/rules"
	}
	return "/console/" + string(v.Kind)
}

func hasNewKey(change approval.Change) bool {
	added := func(p governance.Listed) bool { return p.Key != "" }
	replaced := func(p [2]governance.Listed) bool { return p[1].Key != "" && p[1].Key != p[0].Key }
	return slices.ContainsFunc(change.Roster.Added, added) || slices.ContainsFunc(change.Roster.Changed, replaced)
}

func rosterRows(r *web.Request, change approval.Change) (rows []rosterRow) {
	duties := func(p governance.Listed) string {
		lines := []string{termNames(r, change.Vocabulary.Roles, p.Roles)}
		if p.Unit != "" {
			lines = append(lines, r.T("approvals.roster.unit", p.Unit))
		}
		if p.Key != "" {
			lines = append(lines, r.T("approvals.roster.key", p.Key))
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
		rows = append(rows, rosterRow{Change: "changed", ID: p[0].ID, Before: duties(p[0]), After: duties(p[1])})
	}
	for _, p := range change.Roster.Removed {
		rows = append(rows, rosterRow{Change: "removed", ID: p.ID, Before: duties(p)})
	}
	for i, row := range rows {
		rows[i].Name = r.OperatorName("", row.ID)
		if name := change.Names[row.ID]; name != "" {
			rows[i].Name = r.T("roster.named", name, row.ID)
		}
	}
	return rows
}

func (c *pages) changePage(r *web.Request) error {
	change, err := c.Approvals.Change(r.Context(), rule.Kind(r.PathValue("kind")))
	if err != nil {
		return err
	}
	v, err := c.viewChange(r, change)
	return r.Render("approvals_change", v, err)
}

// decideChange asks for the officer's signature of the version that they saw, or publishes one that has two.
func (c *pages) decideChange(r *web.Request) error {
	change, err := c.Approvals.Change(r.Context(), rule.Kind(r.PathValue("kind")))
	switch {
	case err != nil:
		return err
	case r.Form.Get("step") == "further":
		return c.changePage(r)
	case r.Form.Get("revision") != change.Revision:
		return approval.ErrChanged
	case r.Form.Get("step") == "return", r.Form.Get("step") == "revert":
		return c.undoChange(r, change)
	case !change.WaitsFor(r.Role):
		return approval.ErrChanged
	case !confirmsRevived(r, change):
		return approval.ErrRevives
	case change.Stage != approval.Unpublished:
		return c.requestBundleSignature(r, change)
	}
	ctx, cancel := context.WithTimeout(r.Context(), publishTimeout)
	defer cancel()
	r.Fault = c.Approvals.Publish(ctx, change.Kind)
	return r.Done(r.URL.Path, r.Fault)
}

// confirmsRevived reports whether the officer has ticked the box for what the change brings back, if it has one.
func confirmsRevived(r *web.Request, change approval.Change) bool {
	return len(change.Revived) == 0 || r.Form.Chosen("revived", "yes")
}

// RevivedNames lists what the change brings back.
func (v changeView) RevivedNames() (names []lang.Text) {
	people := map[string]string{}
	for _, p := range v.People {
		people[string(p.ID)] = p.Name
	}
	for _, r := range v.Revived {
		r.Subject = cmp.Or(people[r.Subject], r.Subject)
		names = append(names, r.Text())
	}
	return names
}

func (c *pages) requestBundleSignature(r *web.Request, change approval.Change) error {
	if confirmsRevived(r, change) {
		change.ConfirmRevived()
	}
	return r.Await(signing.Request{Payload: change.PayloadFor(r.Officer),
		Run: func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
			return changeAddress(change.Kind), explainEdit(r, c.Approvals.Sign(ctx, change, by, sig))
		}})
}

// returner is an optional part of Approvals.
type returner interface {
	Return(c approval.Change, by exchange.AdminRole, reason string) (approval.Decision, error)
	Revert(c approval.Change) (approval.Decision, error)
}

// undoChange returns a change to its author, or discards one that was returned.
func (c *pages) undoChange(r *web.Request, change approval.Change) (err error) {
	var d approval.Decision
	switch approvals, ok := c.Approvals.(returner); {
	case !ok:
		return web.NotFound()
	case r.Form.Get("step") == "return":
		d, err = approvals.Return(change, r.Role, r.Form.Get("reason"))
	default:
		d, err = approvals.Revert(change)
	}
	if err != nil {
		return err
	}
	return r.Sign(d.Statement, func(ctx context.Context, signed signing.Signed) (string, error) {
		return r.URL.Path, explainEdit(r, d.Run(ctx, signed))
	})
}
