package sharing

import (
	"cmp"
	"context"
	"io"
	"maps"
	"mime/multipart"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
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

// A staffRow is a person as the configuration has them, or else as the ledger does.
type staffRow struct {
	approval.Person
	State, RoleNames string
}

// staffRows returns everybody, without the names that withNames adds.
func staffRows(d approval.RosterDraft) map[exchange.Operator]staffRow {
	rows := make(map[exchange.Operator]staffRow, len(d.Listed))
	serving := make(map[exchange.Operator][]*authority.Ticket, len(d.Serving))
	add := func(o authority.Operator, state string) {
		roles := append(rows[o.ID].Roles, o.Role)
		rows[o.ID] = staffRow{Person: approval.Person{ID: o.ID, Roles: roles, Unit: o.Unit, Key: o.Key}, State: state}
	}
	for i, t := range d.Serving {
		serving[t.Operator] = append(serving[t.Operator], &d.Serving[i])
	}
	same := map[exchange.Operator]int{}
	for _, o := range d.Listed {
		if slices.ContainsFunc(serving[o.ID], func(t *authority.Ticket) bool { return t.Of(o) }) {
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

func (c *pages) withNames(r *web.Request, d approval.RosterDraft, row staffRow) staffRow {
	row.Name = c.Roster.Name(row.ID)
	row.RoleNames = termNames(r, d.Roles, row.Roles)
	return row
}

func (c *pages) rosterPage(r *web.Request) error {
	d, err := c.Roster.Roster(r.Context())
	if err != nil {
		return brokenFiles(r, rule.KindRoster, err)
	}
	var v struct {
		Change approval.Change
		People []staffRow
		Pager  web.Pager
	}
	if v.Change, err = c.Approvals.Change(r.Context(), rule.KindRoster); err != nil {
		return err
	}
	rows := staffRows(d)
	var page []exchange.Operator
	page, v.Pager = web.Paginate(r, slices.Sorted(maps.Keys(rows)))
	for _, id := range page {
		v.People = append(v.People, c.withNames(r, d, rows[id]))
	}
	return r.Render("roster", v, nil)
}

// receiveKey puts an uploaded public key into the form's field "key". It keeps no other file's content, which may be a
// private key.
func receiveKey(r *web.Request) error {
	return r.Upload(16<<20, func(part *multipart.Part) error {
		text, err := io.ReadAll(io.LimitReader(part, 64<<10))
		key, malformed := gm.ParsePublicPEM(exchange.Typed(text))
		r.Form.Check(malformed == nil, "file", "roster.error.key")
		if malformed == nil {
			r.Form.Set("key", rule.AdminKey(key))
		}
		return err
	})
}

type personForm struct {
	Person staffRow
	Fields []web.Field
}

// editPerson shows a person's form, previews the change, or asks for the first signature.
func (c *pages) editPerson(r *web.Request) error {
	d, err := c.Roster.Roster(r.Context())
	if err != nil {
		return brokenFiles(r, rule.KindRoster, err)
	}
	if err := receiveKey(r); err != nil && !r.Form.Refuse(err) {
		return err
	}
	staff := staffRows(d)
	row := c.withNames(r, d, staff[exchange.Operator(r.Query("id"))])
	revision := beginEdit(r, d.Revision, []any{row.Person, row.Key.Bytes(), d.Ties[row.ID]})
	p := row.Person
	if p.ID == "" {
		p.ID = exchange.Operator(width.Fold.String(r.Field("roster.id", "text*").BindText("")))
		_, fault := audit.CleanText(string(p.ID), 64)
		r.Form.CheckLast(p.ID.Valid() && fault == "", "roster.id.hint")
		r.Form.CheckLast(staff[p.ID].ID == "", "roster.error.taken")
	}
	name, fault := audit.CleanText(r.Field("roster.name", "text").BindText(p.Name), 40)
	r.Form.CheckLast(fault == "" || fault == audit.NoText, "edit.error.text", 40)
	p.Name, p.Unit = name, exchange.Unit(r.Field("roster.unit", "text").BindText(string(p.Unit)))
	r.Form.CheckLast(p.Unit == "" || p.Unit.Valid(), "roster.error.unit")
	p.Roles = web.Bind(r.Field("roster.roles", "checkbox*", r.Terms(d.Roles, nil)), p.Roles...)
	if r.Form.Filled {
		p.Key, _ = rule.ReadAdminKey(r.Form.Get("key")) // zero if there is none
	}
	fingerprint := ""
	if !p.Key.IsZero() {
		fingerprint = signing.Fingerprint(r.Engine, p.Key.Bytes())
		key := rule.AdminKey(p.Key)
		web.Bind(r.Field("roster.key", "checkbox", []web.Option{{Value: key, Label: r.T("roster.key.keep")}}), key)
	}
	r.Field("roster.file", "file").BindText("")
	r.Form.CheckLast(p.Key.IsZero() || !slices.ContainsFunc(d.Listed,
		func(o authority.Operator) bool { return o.Key == p.Key && o.ID != p.ID }), "roster.error.key-taken")
	p.Ties = c.bindTies(r, d.Ties[row.ID], d.Administrators)
	v := personForm{row, r.Form.Take()}
	s := signing.Statement{Kind: "operator-edit", Fields: []signing.Field{{Name: "operator", Value: string(p.ID)},
		{Name: "operator-name", Value: p.Name}, {Name: "operator-roles", Value: termNames(r, d.Roles, p.Roles)},
		{Name: "operator-unit", Value: string(p.Unit)}, {Name: "operator-key", Value: fingerprint},
		{Name: "operator-self", Value: p.Self}, {Name: "operator-relatives", Value: strings.Join(p.Relatives, " ")},
		{Name: "operator-administrator", Value: p.Administrator}}}
	if r.Form.Get("action") == "remove" {
		p, s.Kind, s.Fields = approval.Person{ID: p.ID}, "operator-removal", s.Fields[:1]
	}
	return c.editPage(r, "roster_form", v, revision, s, func(action string) (approval.Change, error) {
		if action == "reinstate" {
			return d.Reinstate(p.ID)
		}
		return d.Propose(p)
	})
}
