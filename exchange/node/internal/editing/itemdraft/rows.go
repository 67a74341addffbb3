package itemdraft

import (
	"errors"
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
	listPercent = 10
)

// repeats is what the data shows about subjects with several rows.
type repeats struct{ subjects, several, most int }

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

// isKey reports whether a field has a value in every row, and a different one in each of a subject's.
func (d *draft) isKey(f *field) bool {
	seen := map[[2]uint64]bool{}
	for i, subject := range d.subject.fingerprints {
		row := [2]uint64{subject, f.column.fingerprints[i]}
		if subject != 0 && (row[1] == 0 || seen[row]) {
			return false
		}
		seen[row] = true
	}
	return true
}

// proposeRows returns an answer to --rows, or "" if no field tells the rows apart. It prefers a code or a date to a
// value that happens to differ.
func (d *draft) proposeRows(r repeats) string {
	for _, types := range [][]string{{"code"}, {"date"}, {"text", "number"}} {
		for _, f := range d.fields {
			if slices.Contains(types, f.Type) && d.isKey(f) {
				return fmt.Sprintf("%s:%d", f.Name, min(max(2*r.most, 20), exchange.MaxRows))
			}
		}
	}
	return ""
}

// askRows asks whether the item is a list, if the data looks like one, and takes its parameters.
func (d *draft) askRows() {
	if d.given("param") {
		d.ask("param", d.fieldNames(), d.setParams)
	}
	r := d.countRepeats()
	proposal := d.proposeRows(r)
	byMonths := slices.ContainsFunc(d.params, func(p exchange.Param) bool { return p.Type == exchange.ParamMonths })
	looksLikeList := 100*r.several > listPercent*r.subjects && proposal != "" && len(d.params) == 0
	if !d.given("rows") && !looksLikeList && !byMonths {
		return
	}
	help := d.fieldNames()
	if proposal != "" {
		help = fmt.Sprintf("%d of %d subjects have several rows, at most %d; proposed: %s", r.several, r.subjects,
			r.most, proposal)
		if d.inTrial() {
			d.assume("rows", proposal)
		}
	}
	d.ask("rows", help, d.setRows)
}

func (d *draft) setRows(answer string) error {
	if d.rows = nil; answer == "none" {
		return nil
	}
	name, limit := cutColon(answer)
	f, err := d.field(name)
	if err != nil {
		return err
	}
	n, err := strconv.Atoi(limit)
	if err != nil || n < 1 || n > exchange.MaxRows {
		return fmt.Errorf("write the most rows of one response, 1 to %d, after the key, as in %s:20",
			exchange.MaxRows, name)
	}
	d.rows = &exchange.RowSpec{Key: f.Name, Max: n}
	return nil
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
		return fmt.Errorf("%q is not a total such as count(FIELD)<=0, or sum(FIELD)>=1200.50 of a number", predicate)
	case d.rows == nil:
		return errors.New("a total needs a list: give --rows")
	}
	f.Predicates = append(f.Predicates, predicate)
	return nil
}
