package database

import (
	"fmt"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
	"xinqiao/exchange/internal/supply/source/quality"
)

// The values with which an owner declares what the node cannot check.
const (
	intended   = "intended" // a policy applies, and the item is meant to have only what it shows
	absent     = "absent"
	harmless   = "harmless"
	notReplica = "no"
)

func (d *Config) checkDeclarations() error {
	var problems []string
	only := func(key, value, allowed, otherwise string) {
		if value != "" && value != allowed {
			problems = append(problems, fmt.Sprintf("%s can only be %s here%s", key, allowed, otherwise))
		}
	}
	const inItem, inSource = `; "intended" belongs beside an item's sql`, `; "absent" belongs beside url_file`
	only("replica", strings.Replace(d.Replica, "false", notReplica, 1), notReplica, "")
	only("row_security", d.RowSecurity, absent, inItem)
	only("masking", d.Masking, absent, inItem)
	only("row_limit", d.RowLimit, absent, "")
	for item, q := range d.Queries {
		only(string(item)+": row_security", q.RowSecurity, intended, inSource)
		only(string(item)+": masking", q.Masking, intended, inSource)
		only(string(item)+": warnings", q.Warnings, harmless, "")
	}
	if problems == nil {
		return nil
	}
	return declarationError(strings.Join(problems, ". "))
}

// declarationError is ErrMapping without its text, which would mislead.
type declarationError string

func (e declarationError) Error() string { return string(e) }
func (declarationError) Unwrap() error   { return source.ErrMapping }

// A rule says what one topic means for an item.
type rule struct {
	name     string        // of the Check
	affects  dialect.Scope // what could be wrong, and is therefore withheld
	declared bool          // the owner has stated what the check could not find out
	intended bool          // the owner accepts whatever it finds
}

// rules has a rule for each dialect.Topic.
type rules [len(dialect.Findings{})]rule

func newRules(d *Config, q Query) rules {
	totals := dialect.AllResponses // any column may be one
	if q.StoredRows {
		totals = dialect.Absences
	}
	return rules{
		dialect.Lag:         {"lag", dialect.AllResponses, d.Replica != "", false},
		dialect.RowSecurity: {"row_security", dialect.Absences, d.RowSecurity != "", q.RowSecurity != ""},
		dialect.Masking:     {"masking", dialect.AllResponses, d.Masking != "", q.Masking != ""},
		dialect.RowLimit:    {"row_limit", dialect.Absences, d.RowLimit != "", false},
		dialect.Warnings:    {"warnings", dialect.Absences, q.Warnings != "", false},
		dialect.Totals:      {"totals", totals, false, false},
	}
}

// settle applies the owner's declarations to a finding. They do not count against what the server shows.
func (r rule) settle(f dialect.Finding) dialect.Finding {
	if f.Result != dialect.Fine && r.intended || f.Result == dialect.Unknown && r.declared && !f.Certain {
		return dialect.Finding{Result: dialect.Fine, Cause: exchange.Messagef("as the configuration declares")}
	}
	return f
}

// withholds returns the responses that an item does not give under a settled finding.
func (r rule) withholds(f dialect.Finding) dialect.Scope {
	switch {
	case f.Result == dialect.Fine || f.PerLookup:
		return dialect.NoResponses
	case f.AffectsAll:
		return dialect.AllResponses
	}
	return r.affects
}

// describe turns a settled finding into what the operator reads.
func (r rule) describe(topic dialect.Topic, f dialect.Finding) quality.Check {
	if f.Result != dialect.Fine && f.Remedy == nil {
		f.Remedy = ownRemedy(topic, f)
	}
	return newCheck(r.name, f, r.withholds(f))
}

// ownRemedy says how the item's owner can settle a check without the database's administrator.
func ownRemedy(topic dialect.Topic, f dialect.Finding) *exchange.Message {
	declarable := f.Result == dialect.Unknown && !f.Certain
	switch {
	case topic == dialect.Lag && declarable:
		return exchange.Messagef(`You can give the item a state query that returns as_of or, if the database is ` +
			`not a replica, add "replica: no" beside url_file`)
	case topic == dialect.Lag:
		return exchange.Messagef("You can connect to the primary, or give the item a state query that returns as_of")
	case topic == dialect.RowSecurity && declarable:
		return exchange.Messagef(`If no policy hides rows from the node, you can add "row_security: absent" ` +
			`beside url_file`)
	case topic == dialect.RowSecurity:
		return exchange.Messagef(`If the hidden rows do not belong to the item, you can add ` +
			`"row_security: intended" beside its sql`)
	case topic == dialect.Masking && declarable:
		return exchange.Messagef(`If nothing is masked for the node, you can add "masking: absent" beside url_file`)
	case topic == dialect.Masking:
		return exchange.Messagef(`If the item is meant to have masked values, you can add "masking: intended" ` +
			`beside its sql`)
	case topic == dialect.RowLimit && declarable:
		return exchange.Messagef(`If neither the server nor a proxy limits results, you can add "row_limit: absent" ` +
			`beside url_file`)
	case topic == dialect.RowLimit:
		return exchange.Messagef("Lift the limit for the node's account, or connect without the proxy that sets it")
	case topic == dialect.Warnings && declarable:
		return exchange.Messagef(`Change the query so that it causes no warning. If you have checked every stored ` +
			`value, and not only the listed warnings, you can add "warnings: harmless" beside its sql instead`)
	case topic == dialect.Warnings:
		return exchange.Messagef("Run the scan query and SHOW WARNINGS, and correct the query or the data")
	case topic == dialect.Totals && f.PerLookup:
		return exchange.Messagef("Add an index for the lookup, raise the source's within, or give the item a state " +
			"query: see xinqiao manual integrate/completeness")
	}
	return exchange.Messagef(`Give the item a scan query or, if every identifier is stored in its standard form, ` +
		`a state query and "scan: none". See xinqiao manual integrate/completeness`)
}
