package rostertable

import (
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy"
)

// maxErrors is how many bad lines an error lists.
const maxErrors = 100

// An Import says how a table becomes the roster.
type Import struct {
	Columns Columns
	Roles   []policy.Term // of the baseline
	// DefaultRoles are for new operators in a table without roles, and for an empty cell.
	DefaultRoles string
	// Department has the department's own names, which in the column of units mean no unit.
	Department []string
	// KeepOthers keeps the operators whom the table does not list.
	KeepOthers bool
}

// Person is an operator with all their roles.
type Person struct {
	ID    exchange.Operator `json:"id"`
	Name  string            `json:"name,omitempty"`
	Roles []exchange.Role   `json:"roles"`
	Unit  exchange.Unit     `json:"unit,omitempty"`

	entries []host.Operator // in the configuration
	line    int             // in the table
	left    bool            // the table says that they no longer work here
}

// people keeps the order in which they were listed.
type people struct {
	list []*Person
	byID map[exchange.Operator]*Person
}

// add returns the person who has p's ID, after adding p's roles to theirs.
func (all *people) add(p Person) *Person {
	if all.byID == nil {
		all.byID = map[exchange.Operator]*Person{}
	}
	have := all.byID[p.ID]
	if have == nil {
		have = &p
		all.byID[p.ID] = have
		all.list = append(all.list, have)
	}
	have.Name = cmp.Or(have.Name, p.Name)
	have.Roles = slices.Compact(slices.Sorted(slices.Values(slices.Concat(have.Roles, p.Roles))))
	return have
}

// read returns the people in a table, or an error with the bad lines. What the table does not say is as in current.
func (im Import) read(cmd *cobra.Command, data []byte, current people) (listed people, err error) {
	if _, err := im.roles(im.DefaultRoles); err != nil {
		return listed, exchange.Errorf("--role: %w", err)
	}
	rows, err := readRows(cmd, data, im.Columns)
	if err != nil {
		return listed, err
	}
	bad := map[int]error{}
	refuse := func(line int, err error) { bad[line] = exchange.Errorf("line %d: %w", line, err) }
	for _, r := range rows {
		if r.err != nil { // it names its line
			bad[r.line] = r.err
			continue
		}
		p, err := im.person(r, current)
		if err != nil {
			refuse(r.line, err)
			continue
		}
		first := listed.add(p)
		if first.Unit != p.Unit || first.left != p.left || p.Name != "" && first.Name != p.Name {
			refuse(r.line, exchange.Errorf("%s has another name, unit or status on line %d", p.ID, first.line))
		}
	}
	// A spreadsheet drops leading zeros. As a new operator, the person would lose their key and escape a suspension.
	missing := map[string]exchange.Operator{}
	for _, p := range current.list {
		if listed.byID[p.ID] == nil {
			missing[loosely(p.ID)] = p.ID
		}
	}
	for _, p := range listed.list {
		if like, ok := missing[loosely(p.ID)]; ok && current.byID[p.ID] == nil {
			refuse(p.line, exchange.Errorf("the roster has %s, not %s: format the column as text, and write the ID exactly",
				like, p.ID))
		}
	}
	return listed, badLines(bad)
}

func badLines(byLine map[int]error) error {
	if len(byLine) == 0 {
		return nil
	}
	var first []error
	for _, line := range slices.Sorted(maps.Keys(byLine))[:min(len(byLine), maxErrors)] {
		first = append(first, byLine[line])
	}
	return exchange.Errorf("nothing was changed; bad lines: %d\n%w", len(byLine), errors.Join(first...))
}

func loosely(id exchange.Operator) string { return strings.ToLower(strings.TrimLeft(string(id), "0")) }

func (im Import) person(r row, current people) (p Person, err error) {
	for i := range r.cells {
		if normalize.IsDitto(r.cell(i)) {
			return p, exchange.Errorf("%q refers to another line: write out the value", r.cell(i))
		}
	}
	p.line = r.line
	if p.ID, err = operatorID(r.cell(idCell), current); err != nil {
		return p, err
	}
	p.left = r.left
	if p.left {
		return p, nil
	}
	old := cmp.Or(current.byID[p.ID], &Person{})
	p.Name = strings.Join(strings.Fields(r.cell(nameCell)), " ")
	_, unreadable := normalize.Format{}.Value(exchange.CatalogueField{Type: "text"}, p.Name)
	if unreadable != nil {
		return p, unreadable
	}
	if p.Name != "" && !policy.Printable(p.Name) {
		return p, exchange.Errorf("the name has a character that cannot be shown")
	}
	p.Unit = old.Unit
	if r.cells[unitCell] != nil {
		if p.Unit, err = im.unit(r.cell(unitCell)); err != nil {
			return p, err
		}
	}
	if r.cells[roleCell] == nil && len(old.Roles) > 0 {
		p.Roles = old.Roles
		return p, nil
	}
	p.Roles, err = im.roles(cmp.Or(r.cell(roleCell), im.DefaultRoles))
	if err == nil && len(p.Roles) == 0 {
		err = exchange.Errorf("%s has no role: fill it in, or use --role-column or --role", p.ID)
	}
	return p, err
}

var (
	// A spreadsheet's number: with decimal zeros, or with separators between its thousands.
	wholeNumber = regexp.MustCompile(`^(\d+|\d{1,3}(,\d{3})+)(\.0+)?$`)
	// What a spreadsheet makes of other IDs: an exponent, a number cut to 15 digits, a fraction or a date.
	damagedID = regexp.MustCompile(`^(\d(\.\d+)?[eE][+-]\d+|\d\.\d+[eE]\d+|\d{15}0+|\d+\.\d+|` +
		`\d{4}[-/]\d\d?[-/]\d\d?|\d\d?/\d\d?(/\d{2,4})?|\d\d?-` + month + `(-\d\d)?|` + month + `-\d\d)$`)
)

const month = `(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)`

// operatorID reads an ID. One that is on the roster counts as it is, whatever it looks like.
func operatorID(cell string, current people) (exchange.Operator, error) {
	text := normalize.Text(fold(cell))
	if current.byID[exchange.Operator(text)] != nil {
		return exchange.Operator(text), nil
	}
	if m := wholeNumber.FindStringSubmatch(text); m != nil {
		text = strings.ReplaceAll(m[1], ",", "")
	}
	switch id := exchange.Operator(text); {
	case text == "":
		return "", exchange.Errorf("the ID is empty")
	case damagedID.MatchString(text):
		return "", exchange.Errorf(
			"the ID %q looks changed by a spreadsheet: format the column as text, and export it again",
			cell)
	case !id.Valid():
		return "", exchange.Errorf("the ID %q is malformed: want up to 64 letters, digits and . _ / -", cell)
	default:
		return id, nil
	}
}

// unitPunctuation matches the signs that offices have in their names, and that the ledger does not take in a unit's.
var unitPunctuation = regexp.MustCompile(`(?: ?[-()\[\]【】〔〕《》“”"、] ?)+`)

// unit writes 便民服务中心（东区） as 便民服务中心-东区.
func (im Import) unit(cell string) (exchange.Unit, error) {
	text := fold(cell)
	isDepartment := func(name string) bool { return fold(name) == text }
	if slices.ContainsFunc(im.Department, isDepartment) || slices.Contains([]string{"", "-", "—", "/", "无"}, text) {
		return "", nil
	}
	unit := exchange.Unit(text)
	if !unit.Valid() {
		unit = exchange.Unit(strings.Trim(unitPunctuation.ReplaceAllString(text, "-"), "-"))
	}
	if !unit.Valid() {
		return "", exchange.Errorf(
			"the unit %q is malformed: want 2 to 40 letters and digits, separated by single spaces, hyphens or dots",
			cell)
	}
	return unit, nil
}

// roles reads a list of roles, each by its code or one of its names.
func (im Import) roles(cell string) (roles []exchange.Role, err error) {
	separator := func(r rune) bool { return strings.ContainsRune(",，、;；/|+\n", r) }
	parts := []string{cell} // a role's name may have a separator
	if im.rolesNamed(cell) == nil {
		parts = strings.FieldsFunc(cell, separator)
	}
	for _, part := range parts {
		names := []string{part}
		if im.rolesNamed(part) == nil {
			names = strings.Fields(part)
		}
		for _, name := range names {
			found := im.rolesNamed(name)
			if len(found) != 1 {
				return nil, exchange.Errorf("%q is not exactly one of the baseline's roles: %s", fold(part),
					im.knownRoles())
			}
			roles = append(roles, found[0])
		}
	}
	return roles, nil
}

func (im Import) rolesNamed(name string) (found []exchange.Role) {
	name = fold(name)
	for _, t := range im.Roles {
		if strings.EqualFold(t.Code, name) {
			return []exchange.Role{exchange.Role(t.Code)}
		}
		if name != "" && (fold(t.ZH) == name || strings.EqualFold(fold(t.EN), name)) {
			found = append(found, exchange.Role(t.Code))
		}
	}
	return found
}

func (im Import) knownRoles() string {
	var list []string
	for _, t := range im.Roles {
		list = append(list, t.Code+" ("+t.ZH+")")
	}
	return strings.Join(list, ", ")
}
