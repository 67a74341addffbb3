// Package staff knows who a department's operators are apart from their work: which subjects are they and their
// relatives, and which administrators are the same people.
package staff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

// A link outlasts its declaration by linkLife, so that leaving the roster lets nobody review their earlier acts.
const (
	linkLife = 366 * 24 * time.Hour
	linksKey = "links"
)

// Ties are what is declared about an operator. Self and Relatives are tags.
type Ties struct {
	Administrator, Self string
	Relatives           []string
}

// Declared is the ties of all operators, with an index of their tags. It never changes once it is in use.
type Declared struct {
	Of     map[exchange.Operator]Ties
	Tagged map[string]bool
}

// Add merges the ties of one of an operator's entries.
func (d Declared) Add(o exchange.Operator, t Ties) error {
	all := d.Of[o]
	all.Self, all.Administrator = cmp.Or(all.Self, t.Self), cmp.Or(all.Administrator, t.Administrator)
	if cmp.Or(t.Self, all.Self) != all.Self || cmp.Or(t.Administrator, all.Administrator) != all.Administrator {
		return errors.New("its entries differ in self or administrator")
	}
	all.Relatives = append(all.Relatives, t.Relatives...)
	for _, tag := range t.tags() {
		if d.Tagged[tag] = true; !ValidTag(tag) {
			return errors.New("self and relatives take tags, never numbers: run xinqiao roster tag")
		}
	}
	d.Of[o] = all
	return nil
}

func (t Ties) tags() []string {
	if t.Self == "" {
		return t.Relatives
	}
	return append([]string{t.Self}, t.Relatives...)
}

type link struct {
	Administrator string            `cbor:"1,keyasint"`
	Operator      exchange.Operator `cbor:"2,keyasint"`
	Until         int64             `cbor:"3,keyasint"` // Unix seconds
}

// A Directory is one department's staff. It is safe for concurrent use. A nil Directory knows no ties.
type Directory struct {
	member   *local.Member
	declared func() Declared
	key      gm.Digest
	prefix   string // of this node's tags
	table    records.Table[[]link]

	mu    sync.Mutex
	links []link
}

// New loads the stored links. declared returns the current declarations.
func New(p *local.Member, db *records.DB, declared func() Declared) (d *Directory, err error) {
	d = &Directory{member: p, declared: declared,
		table: records.NewTable[[]link](db, "stafflink", records.UntilExpired, records.Kept)}
	if d.key, err = p.Keys.LocalTag("flags", []byte("roster tags")); err != nil {
		return nil, err
	}
	d.prefix = d.tag("")[:4] + "-"
	if d.links, _, err = d.table.Get([]byte(linksKey)); exchange.Is(err, exchange.Unavailable) {
		return nil, err
	} else if err != nil { // a damaged record must not stop the exchange
		p.Log.Error("failed to read the earlier links between operators and administrators", "err", err)
	}
	return d, nil
}

var tagForm = regexp.MustCompile(`^[0-9a-f]{4}-[0-9a-f]{32}$`)

// ValidTag reports whether text has the form of a tag.
func ValidTag(text string) bool { return tagForm.MatchString(text) }

func (d *Directory) tag(subject string) string {
	mac := gm.HMAC(d.member.Engine, d.key[:], []byte(subject))
	return fmt.Sprintf("%s%x", d.prefix, mac[:16])
}

// Tag returns the keyed tag of an identifier as a person would type it, and whether the identifier is valid.
func (d *Directory) Tag(id string) (string, bool) {
	id = normalize.SearchID(id, d.member.Population)
	return d.tag(id), d.member.Population.Has(id)
}

// Tags is Tag for the lines of a file.
func (d *Directory) Tags(_ context.Context, lines []string) (tags []string, _ error) {
	for i, line := range lines {
		if tag, ok := d.Tag(line); ok {
			tags = append(tags, tag)
		} else if strings.TrimSpace(line) != "" || i == len(lines)-1 && tags == nil {
			return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
				Hint: "give one number per line, without a header, in a file saved as UTF-8",
				Msg:  fmt.Sprintf("line %d is not a valid citizen number or credit code", i+1)}
		}
	}
	return tags, nil
}

// Relation returns what a subject is to an operator.
func (d *Directory) Relation(o exchange.Operator, subject exchange.Subject) misuse.Relation {
	if d == nil {
		return 0
	}
	switch all, tag := d.declared(), d.tag(subject.Key()); {
	case !all.Tagged[tag]:
		return 0
	case all.Of[o].Self == tag:
		return misuse.Self
	case slices.Contains(all.Of[o].Relatives, tag):
		return misuse.Relative
	}
	return misuse.Colleague
}

// Family returns a test of whether a subject's key is that of an operator or of their declared relative.
func (d *Directory) Family(o exchange.Operator) func(key string) bool {
	var tags []string
	if d != nil {
		tags = d.declared().Of[o].tags()
	}
	return func(key string) bool { return len(tags) > 0 && slices.Contains(tags, d.tag(key)) }
}

// Is reports whether an administrator is one of the people with the given IDs.
func (d *Directory) Is(administrator string, ids ...string) bool {
	named := slices.ContainsFunc(ids, func(id string) bool { return strings.EqualFold(id, administrator) })
	if named || d == nil {
		return named
	}
	all := d.declared()
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(ids, func(id string) bool {
		o := exchange.Operator(id)
		return all.Of[o].Administrator == administrator || find(d.links, administrator, o) >= 0
	})
}

func find(links []link, administrator string, o exchange.Operator) int {
	return slices.IndexFunc(links, func(l link) bool { return l.Administrator == administrator && l.Operator == o })
}

// Remember stores the current links: the declared ones, and those between an operator and an administrator with one
// key. Its error names the declarations that can match nothing.
func (d *Directory) Remember(ctx context.Context) error {
	var member ledger.Member
	if err := d.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if f := v.Fact(ledger.FactMember, string(d.member.Self)); f.In(v.Now()) {
			member, err = ledger.DecodeMember(f.Content)
		}
		return err
	}); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	today := d.member.Clock().Truncate(24 * time.Hour)
	links := slices.DeleteFunc(slices.Clone(d.links), func(l link) bool { return l.Until < today.Unix() })
	add := func(administrator string, o exchange.Operator) {
		i := find(links, administrator, o)
		if i < 0 {
			i, links = len(links), append(links, link{Administrator: administrator, Operator: o})
		}
		links[i].Until = today.Add(linkLife).Unix()
	}
	byKey, known := map[string]string{}, map[string]bool{}
	for _, a := range member.Administrators {
		byKey[strings.ToLower(a.Key)], known[a.ID] = a.ID, true
	}
	for _, t := range d.member.Roster() {
		if id := byKey[fmt.Sprintf("%x", t.Key)]; id != "" {
			add(id, t.Operator)
		}
	}
	var errs []error
	for o, t := range d.declared().Of {
		if known[t.Administrator] {
			add(t.Administrator, o)
		} else if t.Administrator != "" {
			errs = append(errs, fmt.Errorf("operator %s: the department has no administrator %q", o, t.Administrator))
		}
		if slices.ContainsFunc(t.tags(), func(tag string) bool { return !strings.HasPrefix(tag, d.prefix) }) {
			errs = append(errs, fmt.Errorf("operator %s has another node's tag: run xinqiao roster tag here", o))
		}
	}
	if !slices.Equal(links, d.links) {
		if err := d.table.Put([]byte(linksKey), links); err != nil {
			return err
		}
		d.links = links
	}
	return errors.Join(errs...)
}
