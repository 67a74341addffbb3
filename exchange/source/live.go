package source

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/material"
	"xinqiao/policy"
)

var (
	// ErrMapping reports a source that does not give an item's fields as the catalogue
	// lists them. The department that described it has to mend the description.
	ErrMapping error = &unrecognised{errors.New("the source does not give the item's fields")}
	// ErrAmbiguous reports several records of one subject. Which of them is meant nobody
	// can say, so none is shown.
	ErrAmbiguous error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIdentity,
		Msg: "the source has several records of the subject: remove the duplicates, " +
			"or make the item a list with xinqiao item add --replace --rows KEY:MAX",
		Hint: "see xinqiao manual integrate/lists"}
)

// Office is what the sources need of the department's node: what it holds, and how it
// issues materials.
type Office struct {
	Items  []exchange.CatalogueItem // the department's catalogue
	Engine gm.Engine
	// Signer returns the signing certificate in force and its key.
	Signer func() (cert gm.Digest, key Signer, err error)
	Clock  func() time.Time
	// Population is that of the exchange. The check characters of stored identifiers are verified only if it is set
	// to exchange.Real.
	Population exchange.Population
	// Progress, if set, is called while a large export or table is read, from several goroutines.
	Progress func(item exchange.Item, rows int)
	// IndexDir is the directory for the encrypted temporary files of large exports and scans. If it is empty, missing
	// or not writable by this user, they are in /var/tmp, or on Windows in the user's temporary directory.
	IndexDir string
	// IndexCache, if set, keeps the indexes of exports across reloads and restarts.
	IndexCache *IndexCache
	// Indexed, if set, is called when a large export has been loaded in the background or has failed to load.
	Indexed func(item exchange.Item, err error)
	// RowCounts, if set, keeps the sizes of accepted loads across reloads and restarts.
	RowCounts *RowCounts
	// UseExport, if set, is called before an export with a verified hash is read. An error refuses the export.
	UseExport func(item exchange.Item, hash gm.Digest, modified time.Time) error
	// Logins, if set, keeps refused database logins across reloads.
	Logins *Logins
	// Yield, if set, is called often by loads and scans that no request waits for. It may pause them briefly.
	Yield func(context.Context)
}

// Signer signs materials as they are issued.
type Signer = material.Signer

// finder is a source at work. It has no judgement of its own: live compares whom and
// what the record is about. It is safe for concurrent use.
type finder interface {
	// findAll returns the records of an identifier, with the evidence that certify decides on. An answer
	// that is not as configured is ErrMapping or ErrAnswer; other errors without a kind are those of a system that
	// cannot be asked now.
	findAll(ctx context.Context, item exchange.CatalogueItem, id string) (recordSet, error)
	close() error
}

// record is what a system has about one subject.
type record struct {
	subject string                    // whose it is, as the system says
	values  map[exchange.Field]string // as stored
	others  []string                  // the identifiers under other_subjects
	status  rowStatus

	birthDate string // as stored; see mapping.reportsBirthDates

	// Only an export sets these.
	line    int
	columns map[exchange.Field]string
}

// live gives materials from one of the department's own systems. A material is issued,
// that is signed, each time it is asked for. A live is safe
// for concurrent use.
type live struct {
	name   string
	office Office
	within time.Duration
	system finder
	files  *shelf // nil: its records have none
	items  map[exchange.Item]*attached
}

// attached is an item that a system has.
type attached struct {
	*mapping
	table   *tableItem            // set if the item is a table; the finder then does not have it
	probed  atomic.Pointer[error] // result of the last probe
	retired atomic.Bool           // see Department.Retire
	guard   guard
	probes  guard // with the same places: what fails about nobody rests no question about somebody
}

const (
	defaultWithin = 5 * time.Second
	maxWithin     = 10 * time.Second
)

func openLive(name string, c Config, o Office) (*live, error) {
	k, err := c.kind()
	if err != nil {
		return nil, err
	}
	l := &live{name: name, office: o, within: c.Within, items: map[exchange.Item]*attached{}}
	if l.within == 0 {
		l.within = defaultWithin
	}
	var items []*mapping
	for item, about := range k.about() {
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
		m, err := newMapping(o.Items[i], about, k.options(item), o)
		if err == nil {
			err = errors.Join(m.documents.check(c.Tables != nil), m.checkSubjectOptions(c), m.checkMatch(c),
				m.bindContract(cmp.Or(k.options(item), &Options{}).Contract, c))
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrMapping, item, err)
		}
		if m.bounds, err = cmp.Or(k.options(item), &Options{}).Concurrency.bounds(); err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrMapping, item, err)
		}
		m.within = l.within
		if m.Table == nil {
			items = append(items, m)
		}
		places := newPlaces(m.bounds)
		l.items[item] = &attached{mapping: m, guard: newGuard(places, m.bounds), probes: newGuard(places, m.bounds)}
	}
	if l.system, err = k.open(o, items); err != nil {
		return nil, err
	}
	if from, has := l.system.(originals); has {
		l.files = &shelf{engine: o.Engine, clock: o.Clock, from: from, on: map[string]*volume{}}
	}
	for _, item := range items {
		if l.files == nil && slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Type == exchange.PartType }) {
			return nil, errors.Join(fmt.Errorf("%w: %s has a field of type file: only tables and services have files", ErrMapping, item.Item), l.system.close())
		}
	}
	for _, a := range l.items {
		if a.Table == nil {
			continue
		}
		if a.table, err = openTable(c, l.system, a.mapping, o); err != nil {
			return nil, errors.Join(err, l.close())
		}
	}
	return l, nil
}

func (l *live) close() error {
	for _, a := range l.items {
		if a.table != nil {
			a.table.close()
		}
	}
	return l.system.close()
}

// fetch issues the subject's record of the permit's item, and returns the time of the data. ErrNoRecord says that
// there is none.
func (l *live) fetch(
	ctx context.Context, permit policy.Permit, subject exchange.Subject,
) (m material.Material, asOf time.Time, err error) {
	item, has := l.items[permit.Item()]
	switch {
	case !permit.Valid():
		return m, asOf, ErrPermit
	case !has:
		return m, asOf, ErrNoRecord
	case item.Holder != permit.Holder():
		return m, asOf, ErrPermit
	case item.NeedsLists() || item.IsMatch() || item.table != nil:
		return m, asOf, ErrResting // a new version of the catalogue is being published
	case item.about != subject.Kind || subject.ID == "":
		return m, asOf, cmp.Or(item.checkKind(subject.Kind), ErrNoRecord)
	case !item.documents.holds(subject):
		return m, asOf, ErrDocument
	}
	draft := material.Draft{Item: item.Item, Schema: item.Version, Subject: subject, Issuer: item.Holder}
	var key Signer
	if draft.Cert, key, err = l.office.Signer(); err != nil {
		return m, asOf, fmt.Errorf("fetch %s: %w", item.Item, err)
	}
	err = item.guard.pass(ctx, permit.Requester(), l.within, l.office.Clock, func(ctx context.Context) error {
		found, err := l.findAll(ctx, item, subject.Key())
		if err != nil {
			return err
		}
		asOf = found.asOf
		if err := found.certify(item.claimOf(found.records)); err != nil {
			return err
		}
		if len(found.records) == 0 {
			return ErrNoRecord
		}
		draft.Fields, err = l.fields(ctx, item, found.records[0], permit.Views())
		return err
	})
	if err == nil {
		draft.IssuedAt = l.office.Clock()
		if m, err = material.Issue(l.office.Engine, key, rand.Reader, draft); err != nil {
			err = fmt.Errorf("%w: %w", lookup.ErrFoundRecord, err)
		}
	}
	if err != nil {
		err = fmt.Errorf("fetch %s: %w", item.Item, withhold(err, subject.ID))
	}
	return m, asOf, err
}

// fields converts a record's values, in the catalogue's order. A bad cell is an error if a view asks for it.
// Otherwise its field is left out: an empty value would certify that there is none.
func (l *live) fields(
	ctx context.Context, item *attached, r record, views []exchange.View,
) ([]material.FieldValue, error) {
	var fields []material.FieldValue
	for _, f := range item.Fields {
		var cause error
		asked := slices.ContainsFunc(views, func(v exchange.View) bool { return v.Field == f.Name })
		value, bad := item.convert(f, r.values[f.Name])
		if bad != nil {
			cause = fmt.Errorf("%w: %w", ErrMapping, bad)
		} else if f.Type == exchange.PartType && value != "" {
			var err error
			if value, err = l.files.describe(ctx, value); errors.Is(err, ErrNoRecord) || errors.Is(err, ErrPart) {
				cause = fmt.Errorf("%w: the file: %v", ErrAnswer, err) // not %w: the subject does have a record
			} else if errors.Is(err, ErrHeld) && !asked {
				continue
			} else if err != nil {
				return nil, fmt.Errorf("%w: %w", lookup.ErrFoundRecord, err)
			}
		}
		if cause == nil {
			fields = append(fields, material.FieldValue{Field: f.Name, Value: value})
		} else if asked {
			return nil, r.badValue(f.Name, cause)
		}
	}
	return fields, nil
}

func (r record) badValue(field exchange.Field, cause error) error {
	where := "field " + string(field)
	if r.line > 0 {
		where = fmt.Sprintf("line %d, column %s", r.line, r.columns[field])
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyBadValue, Msg: where, Err: cause,
		Reasons: []exchange.Reason{{Code: exchange.DenyBadValue, Detail: string(field)}}}
}

// Piece returns a piece of a file that a record of the item names.
func (l *live) Piece(p exchange.Part, n int) ([]byte, error) {
	if l.files == nil {
		return nil, ErrNoRecord
	}
	ctx, cancel := context.WithTimeout(context.Background(), l.within)
	defer cancel()
	return l.files.piece(ctx, p, n)
}

// nobody returns an identifier that no register gives out, and that looks like one.
func nobody(kind exchange.SubjectKind) string {
	if kind == exchange.Organisation {
		return "000000000000000000"
	}
	return "000000190001010009"
}

func (l *live) probe(ctx context.Context, item exchange.Item, wait bool) error {
	a := l.items[item]
	if a.table != nil {
		err := a.table.probe(ctx, wait)
		a.probed.Store(&err)
		return err
	}
	if d, ok := l.system.(directory); ok && wait {
		d.exports[item].await(ctx)
	}
	err := a.probes.pass(ctx, a.Holder, l.within, l.office.Clock, func(ctx context.Context) error {
		_, err := l.findAll(ctx, a, nobody(a.about))
		return err
	})
	if errors.Is(err, ErrIncomplete) || errors.Is(err, ErrQuarantined) || errors.Is(err, ErrHeld) {
		err = nil // the source responds; its Report covers the data
	}
	if db, ok := l.system.(*tables); ok && err == nil {
		err = db.refresh(ctx, item, wait)
	}
	if last := a.probed.Load(); last == nil || !errors.Is(err, ErrResting) { // which would hide the cause
		a.probed.Store(&err)
	}
	return err
}

// withheld is an error whose text would name the subject.
type withheld struct {
	error
	text string
}

// Error returns the text without the subject's identifier.
func (w withheld) Error() string { return w.text }

// Unwrap returns the cause; its text names the subject.
func (w withheld) Unwrap() error { return w.error }

// withhold keeps an identifier that a driver or a network error quotes out of logs.
func withhold(err error, id string) error {
	if text := err.Error(); strings.Contains(text, id) {
		return withheld{err, strings.ReplaceAll(text, id, "(withheld)")}
	}
	return err
}
