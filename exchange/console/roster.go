package console

import (
	"cmp"
	"context"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// Roster reads and edits the department's operators.
type Roster interface {
	Roster(ctx context.Context) (approval.RosterDraft, error)
	Name(id exchange.Operator) string // "" if the operator has none
}

func (c *console) rosterArea() area {
	if c.cfg.Roster == nil || c.cfg.Approvals == nil || c.cfg.Signatures == nil {
		return area{}
	}
	return area{menu: []menuItem{{"roster.title", "/console/roster", approvers | roleAudit}}, routes: []route{
		{"GET /console/roster", approvers | roleAudit, c.rosterPage},
		{"GET /console/roster/edit", approvers, c.editPerson},
		{"POST /console/roster/edit", approvers, c.editPerson},
	}}
}

// OperatorName returns what people call an operator. Only this department's have names; "" also stands for it.
func (f frame) OperatorName(dept exchange.Dept, id exchange.Operator) string {
	if cfg := &f.console.cfg; cfg.Roster != nil && cmp.Or(dept, cfg.Self) == cfg.Self {
		if name := cfg.Roster.Name(id); name != "" {
			return f.T("roster.named", name, id)
		}
	}
	return string(id)
}

// A staffRow is a person as the configuration has them, or else as the ledger does.
type staffRow struct {
	approval.Person
	State, RoleNames string
}

func (c *console) staff(r *http.Request, d approval.RosterDraft) map[exchange.Operator]staffRow {
	rows, serving := map[exchange.Operator]staffRow{}, map[exchange.Operator][]authority.Ticket{}
	add := func(o authority.Operator, state string) {
		roles := append(rows[o.ID].Roles, o.Role)
		rows[o.ID] = staffRow{approval.Person{ID: o.ID, Name: c.cfg.Roster.Name(o.ID), Roles: roles, Unit: o.Unit,
			Key: o.Key}, state, termNames(c.frame(r), d.Roles, roles)}
	}
	for _, t := range d.Serving {
		serving[t.Operator] = append(serving[t.Operator], t)
	}
	same := map[exchange.Operator]int{}
	for _, o := range d.Listed {
		if slices.ContainsFunc(serving[o.ID], func(t authority.Ticket) bool { return t.Of(o) }) {
			same[o.ID]++
		}
		switch { // the person's last role decides
		case d.IsSuspended(o):
			add(o, "suspended")
		case serving[o.ID] == nil:
			add(o, "added")
		case same[o.ID] == len(serving[o.ID]) && same[o.ID] == len(rows[o.ID].Roles)+1:
			add(o, "active")
		default:
			add(o, "changed")
		}
	}
	for _, t := range d.Serving {
		if cmp.Or(rows[t.Operator].State, "removed") == "removed" {
			key, _ := gm.ParsePublicKey(t.Key[:]) // zero if there is none
			add(authority.Operator{ID: t.Operator, Role: t.Role, Unit: t.Unit, Key: key}, "removed")
		}
	}
	return rows
}

func (c *console) rosterPage(w http.ResponseWriter, r *http.Request) error {
	d, err := c.cfg.Roster.Roster(r.Context())
	if err != nil {
		return c.brokenFiles(w, r, rule.KindRoster, err)
	}
	var v struct {
		Change approval.Change
		People []staffRow
		Pager  listPager
	}
	if v.Change, err = c.cfg.Approvals.Change(r.Context(), rule.KindRoster); err != nil {
		return err
	}
	v.People, v.Pager = listPage(r,
		slices.SortedFunc(maps.Values(c.staff(r, d)), func(a, b staffRow) int { return cmp.Compare(a.ID, b.ID) }))
	return c.page(w, r, http.StatusOK, "roster", v)
}

// receiveKey reads a person's form, and puts an uploaded public key into its field "key". It keeps no other file's
// content, which may be a private key.
func (c *console) receiveKey(w http.ResponseWriter, r *http.Request) (valid bool, err error) {
	if valid = true; r.Method != http.MethodPost {
		return true, nil
	}
	err = c.upload(w, r, 16<<20, func(part *multipart.Part) error {
		text, err := io.ReadAll(io.LimitReader(part, maxForm))
		key, malformed := gm.ParsePublicPEM(exchange.Typed(text))
		if valid = malformed == nil; valid {
			r.PostForm.Set("key", rule.AdminKey(key))
		}
		return err
	})
	return valid, err
}

// editPerson shows a person's form, previews the change, or asks for the first signature.
func (c *console) editPerson(w http.ResponseWriter, r *http.Request) error {
	d, err := c.cfg.Roster.Roster(r.Context())
	if err != nil {
		return c.brokenFiles(w, r, rule.KindRoster, err)
	}
	validKey, unread := c.receiveKey(w, r)
	b, staff := c.newBinder(r, d.Revision), c.staff(r, d)
	row := staff[exchange.Operator(r.URL.Query().Get("id"))]
	p := row.Person
	if p.ID == "" {
		p.ID = exchange.Operator(b.text(b.Field("roster.id", "text*"), ""))
		_, fault := audit.CleanText(string(p.ID), 64)
		b.check(p.ID.Valid() && fault == "", "roster.id.hint")
		b.check(staff[p.ID].ID == "", "roster.error.taken")
	}
	name, fault := audit.CleanText(b.text(b.Field("roster.name", "text"), p.Name), 40)
	b.check(fault == "" || fault == audit.NoText, "edit.error.text", 40)
	p.Name, p.Unit = name, exchange.Unit(b.text(b.Field("roster.unit", "text"), string(p.Unit)))
	b.check(p.Unit == "" || p.Unit.Valid(), "roster.error.unit")
	p.Roles = bind(b, b.Field("roster.roles", "checkbox*", b.terms(d.Roles, nil)), p.Roles...)
	if b.typed != nil {
		p.Key, _ = rule.ReadAdminKey(b.typed.Get("key")) // zero if there is none
	}
	fingerprint := ""
	if !p.Key.IsZero() {
		fingerprint = signing.Fingerprint(c.cfg.Engines[0], p.Key.Bytes())
		key := rule.AdminKey(p.Key)
		bind(b, b.Field("roster.key", "checkbox", []option{{key, b.T("roster.key.keep")}}), key)
	}
	b.text(b.Field("roster.file", "file"), "")
	b.check(validKey, "roster.error.key")
	b.check(p.Key.IsZero() || !slices.ContainsFunc(d.Listed,
		func(o authority.Operator) bool { return o.Key == p.Key && o.ID != p.ID }), "roster.error.key-taken")
	p.Ties = c.bindTies(b, d.Ties[row.ID], d.Administrators)
	view := map[string]any{"Person": row, "Fields": b.take()}
	if unread != nil {
		return c.formPage(w, r, "roster_form", view, map[string][]string{"revision": {d.Revision}}, unread)
	}
	s := signing.Statement{Kind: "operator-edit", Fields: []signing.Field{{Name: "operator", Value: string(p.ID)},
		{Name: "operator-name", Value: p.Name}, {Name: "operator-roles", Value: termNames(b.frame, d.Roles, p.Roles)},
		{Name: "operator-unit", Value: string(p.Unit)}, {Name: "operator-key", Value: fingerprint},
		{Name: "operator-self", Value: p.Self}, {Name: "operator-relatives", Value: strings.Join(p.Relatives, " ")},
		{Name: "operator-administrator", Value: p.Administrator}}}
	if r.PostForm.Get("action") == "remove" {
		p, s.Kind, s.Fields = approval.Person{ID: p.ID}, "operator-removal", s.Fields[:1]
	}
	return c.editPage(w, r, "roster_form", view, b, d.Revision, s, func(action string) (approval.Change, error) {
		if action == "reinstate" {
			return d.Reinstate(p.ID)
		}
		return d.Propose(p)
	})
}
