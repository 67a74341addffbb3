package itemdraft

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// checkMatchFlags refuses the answers that do not apply to this kind of item.
func (d *draft) checkMatchFlags() error {
	flags := []string{"name-column", "batch", "matches"}
	problem := "it needs --match"
	if d.Match {
		flags = []string{"field", "codes", "date-order", "param", "rows", "unit", "allow", "issued-code"}
		problem = "leave it out: a match compares a number and a name (--name-column), and discloses no values"
	}
	for _, flag := range flags {
		if d.given(flag) {
			d.problems = append(d.problems, "--"+flag+": "+problem)
		}
	}
	if d.Match && d.Response != "" {
		d.problems = append(d.problems, "--response: a match needs all rows: use --file or --query")
	}
	return d.interview.err()
}

// about returns what requests for the item are about.
func (d *draft) about() exchange.SubjectKind {
	if d.Match {
		return exchange.Roll
	}
	return d.subject.kind()
}

// askMatch takes the place of the questions about fields and rows.
func (d *draft) askMatch() {
	if d.subject.kind() != exchange.Person {
		d.problems = append(d.problems, "--subject: a match needs a column with citizen numbers")
	}
	supervises := func(role policy.Term) bool { return role.Code == string(policy.Supervisor) }
	if !slices.ContainsFunc(d.Book.Baseline.Roles, supervises) {
		d.problems = append(d.problems,
			"--match: a supervisor signs each match: ask the sharing authority to add that role to the baseline")
	}
	if i := slices.IndexFunc(d.columns, d.isOwnName); i >= 0 {
		d.assume("name-column", d.columns[i].title())
	}
	d.ask("name-column", d.describe(d.columns), d.setNameColumn)
	d.assume("allow", string(exchange.MatchField)+":exists")
	d.assume("basis", string(policy.StatutoryDuty))
	if d.inTrial() {
		d.assume("statute", "试用 第一条")
	}
	var old policy.Limits
	if i := slices.IndexFunc(d.Book.Rules, func(r policy.Rule) bool { return r.Item == d.Item }); i >= 0 {
		old = d.Book.Rules[i].Limits
	}
	d.terms.limits = policy.Limits{Batch: d.askLimit("batch", old.Batch, exchange.MaxRoll),
		Matches: d.askLimit("matches", old.Matches, exchange.MaxMatches)}
}

func (d *draft) setNameColumn(answer string) error {
	c, err := d.column(answer)
	if err != nil {
		return err
	}
	if c.filled == 0 || c.fieldType() != "text" || d.declares(c) {
		return errors.New("the column has no names")
	}
	d.fields = []*field{{column: c, CatalogueField: exchange.CatalogueField{Name: exchange.MatchField, Type: "text",
		Title: "姓名", TitleEN: "Name"}}}
	return nil
}

// askLimit returns a limit of the rule. Its default is that of the replaced item's rule, or else most.
func (d *draft) askLimit(flag string, old, most uint32) (limit uint32) {
	d.assume(flag, fmt.Sprint(cmp.Or(old, most)))
	d.ask(flag, "", func(answer string) error {
		n, err := strconv.ParseUint(answer, 10, 32)
		limit = uint32(n)
		if err != nil || limit < 1 || limit > most {
			return fmt.Errorf("write a number from 1 to %d", most)
		}
		return nil
	})
	return limit
}
