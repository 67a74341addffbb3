package source

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
)

// A Kind is a kind of source as it is configured.
type Kind interface {
	// Specs describes its items.
	Specs() map[exchange.Item]ItemSpec
	// Files returns where it names files, by the name of the key.
	Files() map[string]*string
}

// An Access is a way of reading a source. It decides which options and contract terms an item may have.
type Access int

// The ways of reading a source.
const (
	ReadsFile    Access = iota // all rows are read from a file with a header
	RunsQuery                  // queries return columns that are named after the fields
	CallsService               // a response has the rows of one subject, and nothing shows all rows
)

// An ItemSpec is what a source's configuration says about one item, in terms that all kinds share.
type ItemSpec struct {
	About   exchange.SubjectKind
	Options *Options // may be nil
	Access  Access
	// Columns has the source's name for each field. A query needs none.
	Columns map[exchange.Field]string
	// Subject is the source's own name for the subjects' column, if it has no header that shows it.
	Subject string

	Dated      bool // the source states the time of its data
	NamesSheet bool // the item names a worksheet
	ScansOnly  bool // the item has a query for all rows, and none for one subject
}

// columnOf returns the source's name for a field.
func (s ItemSpec) columnOf(field exchange.Field) string {
	if s.Access == RunsQuery {
		return string(field)
	}
	return s.Columns[field]
}

// Check reports what can be seen to be wrong without the catalogue.
func (s ItemSpec) Check() error {
	_, err := cmp.Or(s.Options, &Options{}).Concurrency.Limits()
	return err
}

// Bind checks an item's configuration against the catalogue. within is the time that one lookup may take.
func Bind(item exchange.Item, spec ItemSpec, o Office, within time.Duration) (*Mapping, error) {
	about := spec.About
	i := slices.IndexFunc(o.Items, func(c exchange.CatalogueItem) bool { return c.Item == item })
	switch {
	case i < 0:
		return nil, fmt.Errorf("%w: the catalogue has no item %s", ErrMapping, item)
	case (about == exchange.Area) != (o.Items[i].Table != nil):
		return nil, fmt.Errorf("%w: %s: about must be area if the catalogue declares a table, and only then",
			ErrMapping, item)
	case (about == exchange.Roll) != o.Items[i].IsMatch():
		return nil, fmt.Errorf("%w: %s: about must be roll if the catalogue says so, and only then",
			ErrMapping, item)
	case about == exchange.Roll:
		about = exchange.Person // whose identifiers the rows have
	case about != exchange.Person && about != exchange.Organisation && about != exchange.Area:
		return nil, fmt.Errorf("%w: %s is about neither person nor organisation", ErrMapping, item)
	}
	options := cmp.Or(spec.Options, &Options{})
	m, err := newMapping(o.Items[i], about, options, o)
	if err == nil {
		err = errors.Join(m.Identification.check(spec.Access == ReadsFile), m.checkSubjectOptions(spec),
			m.checkMatch(spec), m.bindContract(options.Contract, spec))
	}
	if err == nil {
		m.Limits, err = options.Concurrency.Limits()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrMapping, item, err)
	}
	m.Within = within
	return m, nil
}
