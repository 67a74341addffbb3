package itemdraft

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
)

const (
	// fingerprintRows is how many rows are searched for subjects with several. The source check covers the rest.
	fingerprintRows = 200_000
	// listPercent is the share of subjects with several rows above which a list is proposed. Fewer are duplicates.
	listPercent    = 10
	maxProposedKey = 3 // fields
)

// repeats is what the data shows about subjects with several rows.
type repeats struct{ subjects, several, most int }

func (r repeats) looksLikeList() bool { return 100*r.several > listPercent*r.subjects }

func (d *draft) countRepeats() (r repeats) {
	rows := map[uint64]int{}
	for _, subject := range d.subject.fingerprints {
		if subject != 0 {
			rows[subject]++
		}
	}
	for _, n := range rows {
		if r.most = max(r.most, n); n > 1 {
			r.several++
		}
	}
	r.subjects = len(rows)
	return r
}

// isKey reports whether fields have values in every row, and together differ in each of a subject's.
func (d *draft) isKey(key []*field) bool {
	seen := map[[1 + maxProposedKey]uint64]bool{}
	for i, subject := range d.subject.fingerprints {
		row := [1 + maxProposedKey]uint64{subject}
		for part, f := range key {
			row[1+part] = f.column.fingerprints[i]
		}
		if subject != 0 && (slices.Contains(row[:1+len(key)], 0) || seen[row]) {
			return false
		}
		seen[row] = true
	}
	return true
}

// possibleKeys returns the keys to try, the best first: codes and dates, then several of them, and only then an
// amount that happens to differ.
func (d *draft) possibleKeys() [][]*field {
	var labels []*field
	var singles, pairs, triples, amounts [][]*field
	for _, types := range [][]string{{"code"}, {"date"}, {"text", "number"}} {
		for _, f := range d.fields {
			switch title := f.column.title(); {
			case !slices.Contains(types, f.Type):
			case f.Type == "number" && quantityTitle.MatchString(title) && title != "序号":
				amounts = append(amounts, []*field{f})
			default:
				singles = append(singles, []*field{f})
				labels = append(labels, f)
			}
		}
	}
	labels = labels[:min(len(labels), 8)] // each key takes a pass over the rows
	for i, a := range labels {
		for j, b := range labels[i+1:] {
			pairs = append(pairs, []*field{a, b})
			for _, c := range labels[i+j+2:] {
				triples = append(triples, []*field{a, b, c})
			}
		}
	}
	return slices.Concat(singles, pairs, triples, amounts)
}

// proposeRows returns an answer to --rows, or "" if no fields tell the rows apart.
func (d *draft) proposeRows(r repeats) string {
	keys := d.possibleKeys()
	i := slices.IndexFunc(keys, d.isKey)
	if i < 0 {
		return ""
	}
	var names []string
	for _, f := range keys[i] {
		names = append(names, string(f.Name))
	}
	return fmt.Sprintf("%s:%d", strings.Join(names, "+"), min(max(2*r.most, 20), exchange.MaxRows))
}

// askRows asks whether the item is a list, if the data looks like one, and takes its parameters.
func (d *draft) askRows() {
	if d.given("param") {
		d.ask("param", d.fieldNames(), d.setParams)
	}
	r := d.countRepeats()
	if r.looksLikeList() && d.proposing() && !d.given("rows") {
		d.offerPeriod()
	}
	proposal := d.proposeRows(r)
	byMonths := slices.ContainsFunc(d.params, func(p exchange.Param) bool { return p.Type == exchange.ParamMonths })
	looksLikeList := r.looksLikeList() && proposal != "" && len(d.params) == 0
	hasTotals := strings.Contains(strings.Join(d.answers["allow"], ""), "(") && r.several > 0
	if !d.given("rows") && !looksLikeList && !byMonths && !hasTotals {
		return
	}
	help := d.fieldNames()
	if proposal != "" {
		help = d.sprintf("%d of %d subjects have several rows, at most %d; proposed: %s", r.several, r.subjects,
			r.most, proposal)
		if d.inTrial() || d.proposing() {
			d.assume("rows", proposal)
		}
	}
	d.ask("rows", help, d.setRows)
}

func (d *draft) setRows(answer string) error {
	if answer == "none" {
		d.setKey(nil, 0)
		return nil
	}
	name, limit := cutColon(answer)
	var key []*field
	for part := range strings.SplitSeq(name, "+") {
		f, err := d.field(strings.TrimSpace(part))
		if err != nil {
			return err
		}
		key = append(key, f)
	}
	n, err := strconv.Atoi(limit)
	if err != nil || n < 1 || n > exchange.MaxRows {
		return exchange.Errorf("write the most rows of one response, 1 to %d, after the key, as in %s:20",
			exchange.MaxRows, name)
	}
	d.setKey(key, n)
	return nil
}

// setKey makes the item a list of at most that many rows or, without a key, a single record.
func (d *draft) setKey(key []*field, most int) {
	for _, f := range d.fields {
		f.KeyPart = slices.Index(key, f) > 0
	}
	d.rows = nil
	if key != nil {
		d.rows = &exchange.RowSpec{Key: key[0].Name, Max: most}
	}
}

// isDocumentNumber reports whether a result of proposeRows is a number such as a vehicle's or a deed's. A few subjects
// with several of those are no mistake in the data.
func (d *draft) isDocumentNumber(proposal string) bool {
	name, _ := cutColon(proposal)
	f, err := d.field(name)
	return err == nil && f.Type == "code" && !f.column.coded() && !contactTitle.MatchString(f.Title)
}

// setParams declares parameters that are named as their types.
func (d *draft) setParams(answer string) error {
	d.params = nil
	for _, spec := range splitList(answer) {
		kind, name := cutColon(spec)
		if err := checkChoices([]string{string(exchange.ParamYear), string(exchange.ParamMonths)}, kind); err != nil {
			return err
		}
		f, err := d.field(name)
		if err != nil {
			return err
		}
		p := exchange.Param{Name: kind, Type: exchange.ParamType(kind), Field: f.Name, Title: f.Title,
			TitleEN: englishTitle(kind)}
		if f.Type != "date" {
			f.Type = "code" // the source reads 202503 and 2025年3月 as a month, and 2025年 as a year
		}
		d.params = append(d.params, p)
	}
	return nil
}

// allowTotal lets the rule permit a predicate such as count(FIELD)<=0.
func (d *draft) allowTotal(predicate string) error {
	_, rest, _ := strings.Cut(predicate, "(")
	name, _, _ := strings.Cut(rest, ")")
	f, err := d.field(name)
	if err != nil || d.fields == nil {
		return err
	}
	total, ok := exchange.View{Field: f.Name, Mode: exchange.Predicate, Predicate: predicate}.Total()
	switch {
	case !ok || total.Sum && f.Type != "number":
		return exchange.Errorf("%q is not a total such as count(FIELD)<=0, or sum(FIELD)>=1200.50 of a number",
			predicate)
	case d.rows == nil:
		return exchange.Errorf("a total needs a list: give --rows")
	}
	f.Predicates = append(f.Predicates, predicate)
	return nil
}
