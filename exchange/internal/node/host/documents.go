package host

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// ReadRuleBook reads the rules in dir, or in the configuration's own directory if dir
// is empty, by the members and the baseline of the snapshot and by its catalogue. It
// checks every example that stands in them; errors are those of package rule, with
// file and line. Restrictions may speak of other departments' items, which a
// catalogue of one department cannot confirm.
func ReadRuleBook(c Config, dir string, s governance.Snapshot) (book governance.RuleBook, err error) {
	if dir == "" {
		dir = c.Rules
	}
	if book, err = emptyRuleBook(c, s); err != nil {
		return book, err
	}
	rules, restrictions, err := governance.ReadRules(dir)
	if err != nil {
		return book, err
	}
	err = book.Parse(c.Department, rules, restrictions)
	return book, err
}

func emptyRuleBook(c Config, s governance.Snapshot) (book governance.RuleBook, err error) {
	if err := book.LoadBaseline(c.Department, s); err != nil {
		return book, fmt.Errorf("baseline: %w", err)
	}
	book.Vocabulary.Items, err = ReadAllItems(c)
	return book, err
}

// ReadAllItems reads what the department has rules and sources for, drafts too.
func ReadAllItems(c Config) ([]exchange.CatalogueItem, error) {
	published, drafts, err := governance.ReadCatalogue(c.Catalogue, c.Department)
	return append(published, drafts...), err
}

// ReadOperators reads the configured people with their keys.
func ReadOperators(c Config) ([]authority.Operator, error) { return readOperators(c, readPublicKey) }

func readPublicKey(path string) (gm.PublicKey, error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return gm.PublicKey{}, err
	}
	return gm.ParsePublicPEM(file)
}

func readOperators(c Config, readKey func(path string) (gm.PublicKey, error)) (_ []authority.Operator, err error) {
	list := make([]authority.Operator, len(c.Operators))
	for i, o := range c.Operators {
		list[i] = authority.Operator{ID: o.ID, Role: o.Role, Unit: o.Unit}
		if o.Key == "" {
			continue
		}
		if list[i].Key, err = readKey(o.Key); err != nil {
			return nil, fmt.Errorf("operator %s: key: %w", o.ID, err)
		}
	}
	return list, nil
}

// rosterSigned reports whether those on the signed roster are the configured people.
func rosterSigned(e gm.Engine, c Config) bool {
	people, err := ReadOperators(c)
	tickets, signedErr := governance.SignedTickets(e, c.Rules)
	if err != nil || signedErr != nil || len(people) != len(tickets) {
		return false
	}
	byID := map[exchange.Operator][]authority.Ticket{}
	for _, t := range tickets {
		byID[t.Operator] = append(byID[t.Operator], t)
	}
	return !slices.ContainsFunc(people, func(o authority.Operator) bool {
		return !slices.ContainsFunc(byID[o.ID], func(t authority.Ticket) bool { return t.Of(o) })
	})
}

// UnsignedKinds lists the kinds of which the texts of a configuration are not those that were
// signed. A department need have neither rules nor a roster.
func UnsignedKinds(e gm.Engine, c Config) (list []rule.Kind) {
	dir := c.Rules
	rules, restrictions, err := governance.ReadRules(dir)
	if !rosterSigned(e, c) {
		list = append(list, rule.KindRoster)
	}
	for _, kind := range governance.RuleKinds() {
		files := rules
		if kind == rule.KindRestrictions {
			files = restrictions
		}
		s, _, signedErr := governance.ReadSigned(dir, kind)
		if errors.Join(err, signedErr) != nil || !maps.EqualFunc(s.Files, files, bytes.Equal) {
			list = append(list, kind)
		}
	}
	return list
}

// NextRoster is [governance.NextRosterReinstating] for the configured operators.
func NextRoster(e gm.Engine, c Config, s governance.Snapshot, now, until time.Time,
	reinstate ...exchange.Operator) (*governance.RosterSigning, error) {
	people, err := ReadOperators(c)
	if err != nil {
		return nil, err
	}
	return governance.NextRosterReinstating(e, c.Department, c.Rules, people, s, now, until, reinstate...)
}
