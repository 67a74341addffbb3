package source

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
)

// A kind is a kind of source as it is configured.
type kind interface {
	// specs describes its items.
	specs() map[exchange.Item]itemSpec
	// files returns where it names files, by the name of the key.
	files() map[string]*string
}

// An access is a way of reading a source. It decides which options and contract terms an item may have.
type access int

// The ways of reading a source.
const (
	readsFile    access = iota // all rows are read from a file with a header
	runsQuery                  // queries return columns that are named after the fields
	callsService               // a response has the rows of one subject, and nothing shows all rows
)

// An itemSpec is what a source's configuration says about one item, in terms that all kinds share.
type itemSpec struct {
	About   exchange.SubjectKind
	Options *Options // may be nil
	Access  access
	// Columns has the source's name for each field. A query needs none.
	Columns map[exchange.Field]string
	// Subject is the source's own name for the subjects' column, if it has no header that shows it.
	Subject string

	Dated      bool // the source states the time of its data
	NamesSheet bool // the item names a worksheet
	ScansOnly  bool // the item has a query for all rows, and none for one subject
}

// columnOf returns the source's name for a field.
func (s itemSpec) columnOf(field exchange.Field) string {
	if s.Access == runsQuery {
		return string(field)
	}
	return s.Columns[field]
}

// Check reports what can be seen to be wrong without the catalogue.
func (s itemSpec) Check() error {
	_, err := cmp.Or(s.Options, &Options{}).Concurrency.bounds()
	return err
}

// bind checks an item's configuration against the catalogue. within is the time that one lookup may take.
func bind(item exchange.Item, spec itemSpec, o Office, within time.Duration) (*mapping, error) {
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
		err = errors.Join(m.documents.check(spec.Access == readsFile), m.checkSubjectOptions(spec), m.checkMatch(spec),
			m.bindContract(options.Contract, spec))
	}
	if err == nil {
		m.bounds, err = options.Concurrency.bounds()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrMapping, item, err)
	}
	m.within = within
	return m, nil
}
