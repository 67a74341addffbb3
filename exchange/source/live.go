package source

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/material"
	"xinqiao/exchange/schema"
	"xinqiao/policy"
)

var (
	// ErrMapping reports a source that does not give an item's fields as the catalogue
	// lists them. The department that described it has to mend the description.
	ErrMapping = errors.New("the source does not give the item's fields")
	// ErrAmbiguous reports several records of one subject. Which of them is meant nobody
	// can say, so none is shown.
	ErrAmbiguous error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIdentity,
		Msg: "the source has several records of the subject", Hint: "the department has to mend its query or its records"}
)

// Office is what the sources need of the department's node: what it holds, and how it
// issues materials.
type Office struct {
	Items  []exchange.CatalogueItem // the department's catalogue
	Engine gm.Engine
	// Signer returns the signing certificate in force and its key.
	Signer func() (cert gm.Digest, key Signer, err error)
	Clock  func() time.Time
}

// Signer signs materials as they are issued.
type Signer = material.Signer

// finder is a source at work. It has no judgement of its own: live compares whom and
// what the record is about. It is safe for concurrent use.
type finder interface {
	// find returns the record of an identifier. ErrNoRecord is only what the system
	// itself said, in the form that it has for that; several records are ErrAmbiguous. An
	// answer that is not as configured is ErrMapping or ErrAnswer; every other error is
	// one of a system that cannot be asked now.
	find(ctx context.Context, item exchange.CatalogueItem, id string) (record, error)
	close() error
}

// record is what a system has about one subject.
type record struct {
	subject string // whose it is, as the system says
	values  map[exchange.Field]string
}

// live gives materials from one of the department's own systems. A material is issued,
// that is signed, each time it is asked for, and speaks of that moment. A live is safe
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
	exchange.CatalogueItem
	about   exchange.SubjectKind // whose identifiers it takes: nobody else has a record
	records *schema.Records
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
	var items []exchange.CatalogueItem
	for item, about := range k.about() {
		i := slices.IndexFunc(o.Items, func(c exchange.CatalogueItem) bool { return c.Item == item })
		switch {
		case i < 0:
			return nil, fmt.Errorf("%w: the catalogue has no item %s", ErrMapping, item)
		case about != exchange.Person && about != exchange.Organisation:
			return nil, fmt.Errorf("%w: %s is about neither person nor organisation", ErrMapping, item)
		}
		records, err := schema.Of(o.Items[i])
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrMapping, err)
		}
		items = append(items, o.Items[i])
		places := make(chan struct{}, atOnce)
		l.items[item] = &attached{CatalogueItem: o.Items[i], about: about, records: records, guard: newGuard(places), probes: newGuard(places)}
	}
	if l.system, err = k.open(o.Engine, items); err != nil {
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
	return l, nil
}

// Fetch issues the subject's record of the permit's item as it is now. ErrNoRecord says
// that there is none.
func (l *live) Fetch(ctx context.Context, permit policy.Permit, subject exchange.Subject) (material.Material, error) {
	item, has := l.items[permit.Item()]
	switch {
	case !permit.Valid():
		return material.Material{}, ErrPermit
	case !has:
		return material.Material{}, ErrNoRecord
	case item.Holder != permit.Holder():
		return material.Material{}, ErrPermit
	case item.about != subject.Kind || subject.ID == "":
		return material.Material{}, ErrNoRecord
	}
	m, err := l.issue(ctx, item, permit.Requester(), subject)
	if err != nil {
		return material.Material{}, fmt.Errorf("fetch %s: %w", item.Item, err)
	}
	return m, nil
}

func (l *live) issue(ctx context.Context, item *attached, by exchange.Dept, subject exchange.Subject) (material.Material, error) {
	cert, key, err := l.office.Signer()
	if err != nil {
		return material.Material{}, err
	}
	fields, err := l.ask(ctx, item, &item.guard, by, subject.ID)
	if err != nil {
		return material.Material{}, err
	}
	return material.Issue(l.office.Engine, key, rand.Reader, material.Draft{Item: item.Item, Schema: item.Version, Subject: subject,
		Issuer: item.Holder, Cert: cert, IssuedAt: l.office.Clock(), Fields: fields})
}

// ask returns an identifier's values in the catalogue's order. Whatever the system
// answers, they are those of the subject asked about and conform to the item's schema.
func (l *live) ask(ctx context.Context, item *attached, g *guard, by exchange.Dept, id string) ([]material.FieldValue, error) {
	var found record
	err := g.pass(ctx, by, l.within, l.office.Clock, func(ctx context.Context) (err error) {
		if found, err = l.system.find(ctx, item.CatalogueItem, id); err == nil && found.subject == id {
			found.values, err = l.withFiles(ctx, item, found.values)
		}
		return err
	})
	switch {
	case err != nil:
		return nil, withhold(err, id)
	case found.subject != id:
		return nil, fmt.Errorf("%w: the identifier in it is not, letter by letter, the one asked for", ErrMismatch)
	}
	values := map[exchange.Field]string{}
	for _, f := range item.Fields {
		if v, has := found.values[f.Name]; has {
			values[f.Name] = v
		}
	}
	if flaws := item.records.Check(values); flaws != nil {
		return nil, fmt.Errorf("%w: %w", ErrMapping, flaws)
	}
	fields := make([]material.FieldValue, len(item.Fields))
	for i, f := range item.Fields {
		fields[i] = material.FieldValue{Field: f.Name, Value: values[f.Name]}
	}
	return fields, nil
}

// withFiles puts what a file is in the place of its name.
func (l *live) withFiles(ctx context.Context, item *attached, values map[exchange.Field]string) (map[exchange.Field]string, error) {
	cloned := false
	for _, f := range item.Fields {
		name := values[f.Name]
		if f.Type != exchange.PartType || name == "" {
			continue
		}
		file, err := l.files.describe(ctx, name)
		if errors.Is(err, ErrNoRecord) || errors.Is(err, ErrPart) { // of the file, not of the subject
			return nil, fmt.Errorf("%w: the file in field %s: %v", ErrAnswer, f.Name, err)
		}
		if err != nil {
			return nil, err
		}
		if !cloned { // others read the same record
			values, cloned = maps.Clone(values), true
		}
		values[f.Name] = file
	}
	return values, nil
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

func (l *live) probe(ctx context.Context, item exchange.Item) error {
	a := l.items[item]
	if _, err := l.ask(ctx, a, &a.probes, a.Holder, nobody(a.about)); !errors.Is(err, ErrNoRecord) {
		return err
	}
	return nil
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
