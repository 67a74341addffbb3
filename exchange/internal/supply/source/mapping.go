package source

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	_ "time/tzdata" // servers often have no zone database
	"unicode"

	"github.com/goccy/go-yaml/ast"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/normalize"
)

// Options says how to read the data of one item. In YAML its keys stand beside the item's other keys.
type Options struct {
	// Codes maps stored values to shared values, by field.
	Codes map[exchange.Field]map[Literal]Literal `yaml:"codes,omitempty"`
	// DateOrder resolves dates such as 03/04/2017.
	DateOrder normalize.DateOrder `yaml:"date_order,omitempty"`
	// Zone is the source's time zone, as a name or an offset such as +08:00. The default is Asia/Shanghai.
	Zone string `yaml:"zone,omitempty"`
	// AllowEmpty lets a register without rows give "no record".
	AllowEmpty bool `yaml:"allow_empty,omitempty"`
	// MaxUnidentifiedPercent is the share of rows without a usable identifier that the owner has accepted. Up to it, a
	// request gets "no record" if it states a name that is on none of them, and a table is delivered without them.
	MaxUnidentifiedPercent *float64 `yaml:"max_unidentified_percent,omitempty"`
	// MaxNobodysPercent is the share of such rows that the owner has declared to be about nobody who has an identifier.
	// Up to it, a request needs no name.
	MaxNobodysPercent *float64 `yaml:"max_nobodys_percent,omitempty"`
	// Documents says how the source identifies people who have no citizen number.
	Documents *Documents `yaml:"documents,omitempty"`
	// MaxShrinkPercent is the share of its rows that a source may lose, over any number of loads. The
	// default is 10.
	MaxShrinkPercent *float64 `yaml:"max_shrink_percent,omitempty"`
	// OtherSubjects names further columns, or a service's paths, whose identifiers a row is also about.
	OtherSubjects []string `yaml:"other_subjects,omitempty"`
	// OtherNames gives, for a match, the column with the names of each of OtherSubjects whose titles do not show it.
	OtherNames map[string]string `yaml:"other_names,omitempty"`
	// NotSubjects names the columns whose identifiers a row is not about, such as that of an applicant's agent.
	NotSubjects []string `yaml:"not_subjects,omitempty"`
	// ContinuationRows states that an export's row with a blank identifier or a ditto mark is about the subject above.
	ContinuationRows bool `yaml:"continuation_rows,omitempty"`
	// Contract says what the data means.
	Contract *Contract `yaml:"contract,omitempty"`
	// Concurrency bounds the item's lookups.
	Concurrency *Concurrency `yaml:"concurrency,omitempty"`
}

// Literal is a YAML scalar as it is written. Decoded as a plain string, the code 010 would become 8.
type Literal string

// UnmarshalYAML implements yaml.NodeUnmarshaler.
func (l *Literal) UnmarshalYAML(node ast.Node) error {
	switch node.Type() {
	case ast.StringType, ast.IntegerType, ast.FloatType, ast.BoolType:
		*l = Literal(node.GetToken().Value)
		return nil
	}
	return fmt.Errorf("line %d: write a plain or quoted value", node.GetToken().Position.Line)
}

const (
	// DefaultZone is not UTC+8: China had summer time from 1986 to 1991, which would move dates of birth by a day.
	DefaultZone = "Asia/Shanghai"
	maxCoOwners = 100
)

// Mapping converts what a source stores about one item to what the catalogue describes. It is safe for concurrent
// use.
type Mapping struct {
	exchange.CatalogueItem
	SubjectKind     exchange.SubjectKind
	Population      exchange.Population
	CellFormat      normalize.Format
	columns         map[exchange.Field]*normalize.Column
	codes           map[exchange.Field]map[Literal]Literal
	patterns        map[exchange.Field]*regexp.Regexp
	AllowEmpty      bool
	maxUnidentified float64 // percent
	maxNobodys      float64 // percent
	Identification  *Documents
	Limits          Limits
	Within          time.Duration // the time that one lookup may take
	clock           func() time.Time

	OtherSubjects, NotSubjects []string
	otherNames                 map[string]string
	continuationRows           bool
	key                        int // position of a list's key among the fields, or -1

	keyFields []int // positions of the fields that keyOf reads
	Contract  BoundContract
	hindsight atomic.Pointer[hindsight] // of the last load
	latest    atomic.Pointer[LoadSize]  // the last load, held or not
	counts    *RowCounts
	MaxShrink float64     // percent
	held      atomic.Bool // the last load was held, and that is logged
}

func newMapping(
	item exchange.CatalogueItem, about exchange.SubjectKind, o *Options, office Office,
) (*Mapping, error) {
	o = cmp.Or(o, &Options{})
	zone, err := LoadZone(cmp.Or(o.Zone, DefaultZone))
	m := &Mapping{CatalogueItem: item, SubjectKind: about, Population: cmp.Or(office.Population, exchange.Synthetic),
		CellFormat: normalize.Format{DateOrder: o.DateOrder, Zone: zone}, patterns: map[exchange.Field]*regexp.Regexp{},
		AllowEmpty: o.AllowEmpty, Identification: o.Documents, codes: o.Codes,
		OtherSubjects: o.OtherSubjects, NotSubjects: o.NotSubjects, continuationRows: o.ContinuationRows, key: -1,
		counts: cmp.Or(office.RowCounts, &RowCounts{}), MaxShrink: defaultShrinkPercent, otherNames: o.OtherNames,
		clock: office.Clock, columns: map[exchange.Field]*normalize.Column{}}
	if m.clock == nil { // an Office that only checks a configuration may have none
		m.clock = func() time.Time { return time.Time{} }
	}
	if item.Rows != nil {
		m.key = m.Position(item.Rows.Key)
	}
	if o.MaxShrinkPercent != nil {
		m.MaxShrink = *o.MaxShrinkPercent
	}
	m.maxUnidentified = *cmp.Or(o.MaxUnidentifiedPercent, new(0.0))
	m.maxNobodys = *cmp.Or(o.MaxNobodysPercent, new(0.0))
	switch {
	case err != nil:
		return nil, fmt.Errorf("zone %q is neither a name such as Asia/Shanghai nor an offset such as +08:00", o.Zone)
	case o.DateOrder != "" && o.DateOrder != normalize.DayFirst && o.DateOrder != normalize.MonthFirst:
		return nil, errors.New("date_order must be dmy or mdy")
	case !(m.maxUnidentified >= 0 && m.maxUnidentified <= 100):
		return nil, errors.New("max_unidentified_percent must be between 0 and 100")
	case !(m.maxNobodys >= 0 && m.maxNobodys <= 100):
		return nil, errors.New("max_nobodys_percent must be between 0 and 100")
	case !(m.MaxShrink >= 0 && m.MaxShrink <= 100):
		return nil, errors.New("max_shrink_percent must be between 0 and 100")
	}
	for i, f := range item.Fields {
		m.columns[f.Name] = m.CellFormat.Column(f)
		if p, _ := m.param(f.Name); m.isKey(f) || p.Type == exchange.ParamYear {
			m.keyFields = append(m.keyFields, i)
		}
		if f.Pattern == "" {
			continue
		}
		if m.patterns[f.Name], err = regexp.Compile("^(?:" + f.Pattern + ")$"); err != nil {
			return nil, fmt.Errorf("pattern of %s: %w", f.Name, err)
		}
	}
	return m, m.checkCodes()
}

func (m *Mapping) checkSubjectOptions(spec ItemSpec) error {
	switch {
	case m.continuationRows && (spec.Access != ReadsFile || m.Table != nil):
		return errors.New("continuation_rows needs an exported file with a subject column")
	case m.Table != nil && len(m.OtherSubjects) > 0:
		return errors.New("a table has no other_subjects")
	case m.NameField != "" && len(m.OtherSubjects) > 0:
		return errors.New("an item with other_subjects cannot have a nameField: it names only one of them")
	}
	for subject := range m.otherNames {
		if !m.IsMatch() || !slices.Contains(m.OtherSubjects, subject) {
			return fmt.Errorf("other_names: %s is not one of a match's other_subjects", subject)
		}
	}
	return nil
}

// LoadZone returns the time zone with a name, or with an offset such as +08:00.
func LoadZone(name string) (*time.Location, error) {
	if t, err := time.Parse("-07:00", name); err == nil {
		_, offset := t.Zone()
		return time.FixedZone(name, offset), nil
	}
	return time.LoadLocation(name)
}

func (m *Mapping) checkCodes() error {
	for name, codes := range m.codes {
		f, ok := m.Field(name)
		if !ok {
			return fmt.Errorf("codes: the catalogue has no field %s", name)
		}
		for code := range codes {
			if _, bad := m.Convert(f, string(code)); bad != nil {
				return fmt.Errorf("codes: %s: %q: %s", name, code, bad.Cause)
			}
		}
	}
	return nil
}

// ParseID reads a stored identifier.
func (m *Mapping) ParseID(raw string) normalize.ID {
	id := normalize.ParseID(m.SubjectKind, raw, m.Population)
	if id.State == normalize.Damaged && len(m.IssuedCodes) > 0 {
		unchecked := normalize.ParseID(m.SubjectKind, raw, exchange.Synthetic)
		isIssued := func(code string) bool { return slices.Contains(m.Keys(code), unchecked.Key) }
		if slices.ContainsFunc(m.IssuedCodes, isIssued) {
			return unchecked
		}
	}
	return id
}

// CoOwners returns the subjects of a list's row whose cell has several valid identifiers and nothing else.
func (m *Mapping) coOwners(cell string) (ids []normalize.ID) {
	parts := strings.FieldsFunc(cell, func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune("、,，;；/／|&和与及", r)
	})
	if len(parts) < 2 || len(parts) > maxCoOwners || m.Rows == nil {
		return nil
	}
	for _, part := range parts {
		id := m.ParseID(part)
		if id.State != normalize.Valid {
			return nil
		}
		ids = append(ids, id)
	}
	return ids
}

// Keys returns the forms in which an identifier may be stored, from the canonical one to the shortest.
func (m *Mapping) Keys(id string) []string {
	return normalize.Keys(exchange.Subject{Kind: m.SubjectKind, ID: id})
}

// CheckOwners verifies that the requested identifier is one of a record's subjects.
func (m *Mapping) CheckOwners(r Record, id string) error {
	if slices.ContainsFunc(r.Others, func(other string) bool { return m.checkOwner(other, id) == nil }) {
		return nil
	}
	return m.checkOwner(r.Subject, id)
}

// checkOwner verifies that the identifier stored in a record is a spelling of the requested one.
func (m *Mapping) checkOwner(stored, id string) error {
	if stored == id {
		return nil
	}
	requested := func(o normalize.ID) bool { return o.State == normalize.Valid && slices.Contains(m.Keys(id), o.Key) }
	switch parsed := m.ParseID(stored); {
	case requested(parsed), slices.ContainsFunc(m.coOwners(stored), requested):
		return nil
	case parsed.CouldBe(m.Keys(id)):
		return ErrQuarantined
	}
	return fmt.Errorf("%w: its identifier is not the requested one", ErrMismatch)
}

// Convert returns the canonical value of a cell, which conforms to the item's schema, or why it has none.
func (m *Mapping) Convert(f exchange.CatalogueField, raw string) (string, *normalize.Error) {
	fail := func(cause, remedy string) (string, *normalize.Error) {
		return "", &normalize.Error{Cause: cause, Remedy: remedy}
	}
	if len(raw) > material.MaxValue {
		return fail("the value is larger than 3 MiB", "share it in a field of type file")
	}
	if bad := normalize.MarkerError(raw); bad != nil {
		return "", bad
	}
	if m.Contract.mayHaveStandIn(f.Name, raw) {
		var unconfirmed *normalize.Error
		if raw, unconfirmed = m.resolveStandIn(f, raw); unconfirmed != nil {
			return "", unconfirmed
		}
	}
	raw, ok := m.decode(f, raw)
	if !ok {
		return fail("the code is not mapped", "add it to codes in the source's configuration, or correct the cell")
	}
	if p, selects := m.param(f.Name); selects {
		return m.period(p, f, raw)
	}
	value, err := m.columns[f.Name].Value(raw)
	if bad, ok := errors.AsType[*normalize.Error](err); ok {
		return "", bad
	}
	switch {
	case value == "" && m.isKey(f):
		return fail("the row has no key", "fill in the cell, or choose another rows.key in the catalogue")
	case value == "":
	case f.Unit != "" && !strings.HasPrefix(f.Unit, "元") && strings.HasSuffix(normalize.Text(raw), "元"):
		return fail("the cell states another unit than the catalogue", "write the number in the catalogue's unit")
	case len(f.Values) > 0 && !slices.Contains(f.Values, value):
		return fail("the value is not in the catalogue's list", "map it with codes, or correct the cell")
	case f.Pattern != "" && !m.patterns[f.Name].MatchString(value):
		return fail("the value does not match the catalogue's pattern", "correct the cell or the pattern")
	case f.Name == m.NameField && normalize.DamagedName(value):
		return fail("a character of the name was replaced by a question mark",
			"store and export the column in UTF-8 or GB 18030, not GBK")
	}
	return value, nil
}

// allowsSeveralRows reports whether a subject may have more than one row.
func (m *Mapping) allowsSeveralRows() bool { return m.NeedsLists() || m.IsMatch() }

func (m *Mapping) isKey(f exchange.CatalogueField) bool {
	return m.Rows != nil && (f.Name == m.Rows.Key || f.KeyPart)
}

// decode applies the field's codes. A text field with codes takes only those, and the values that they stand for.
func (m *Mapping) decode(f exchange.CatalogueField, raw string) (string, bool) {
	codes := m.codes[f.Name]
	if len(codes) == 0 {
		return raw, true
	}
	text := normalize.Text(raw)
	if value, ok := codes[Literal(text)]; ok {
		return string(value), true
	}
	for _, value := range codes {
		if string(value) == text {
			return text, true
		}
	}
	return raw, text == "" || f.Type == "date" || f.Type == "number" || slices.Contains(f.Values, text)
}

// SubjectColumn says whose record a row is. A join gone wrong, or a comparison that takes
// two identifiers for equal, must not show another's record.
const SubjectColumn = "subject_id"

// UnitsByColumn returns the units that the catalogue gives to the item's fields.
func (m *Mapping) UnitsByColumn() map[string]string {
	units := map[string]string{}
	for i, f := range m.Fields {
		units[m.Contract.FieldColumns[i]] = f.Unit
	}
	return units
}

// IsAmount reports whether a field is a number that does not label its row, as a year does.
func (m *Mapping) IsAmount(field int) bool {
	_, selects := m.param(m.Fields[field].Name)
	return m.Fields[field].Type == "number" && !selects && !m.isKey(m.Fields[field])
}

// Position returns the position of a field in the catalogue, or -1.
func (m *Mapping) Position(name exchange.Field) int {
	return slices.IndexFunc(m.Fields, func(f exchange.CatalogueField) bool { return f.Name == name })
}
