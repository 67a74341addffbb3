package itemdraft

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// checkMatchFlags refuses the answers that do not apply to this kind of item.
func (d *draft) checkMatchFlags() error {
	flags := []string{"batch", "matches"}
	problem := d.sprintf("it needs --match")
	if d.Match {
		flags = []string{"field", "codes", "date-order", "param", "rows", "unit", "allow", "issued-code"}
		problem = d.sprintf("leave it out: a match compares a number and a name (--name-column), and discloses no values")
	}
	for _, flag := range flags {
		if d.given(flag) {
			d.problems = append(d.problems, "--"+flag+": "+problem)
		}
	}
	if d.Match && d.Response != "" {
		d.problems = append(d.problems, d.sprintf("--response: a match needs all rows: use --file or --query"))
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
		d.problems = append(d.problems, d.sprintf("--subject: a match needs a column with citizen numbers"))
	}
	supervises := func(role policy.Term) bool { return role.Code == string(policy.Supervisor) }
	if !slices.ContainsFunc(d.Book.Baseline.Roles, supervises) {
		d.problems = append(d.problems,
			d.sprintf("--match: a supervisor signs each match: ask the sharing authority to add that role to the baseline"))
	}
	d.askNames()
	d.assume("allow", string(exchange.MatchField)+":exists")
	d.assume("basis", string(exchange.BasisStatutoryDuty))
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

// askLimit returns a limit of the rule. Its default is that of the replaced item's rule, or else most.
func (d *draft) askLimit(flag string, old, most uint32) (limit uint32) {
	d.assume(flag, fmt.Sprint(cmp.Or(old, most)))
	d.ask(flag, "", func(answer string) error {
		n, err := strconv.ParseUint(answer, 10, 32)
		limit = uint32(n)
		if err != nil || limit < 1 || limit > most {
			return exchange.Errorf("write a number from 1 to %d", most)
		}
		return nil
	})
	return limit
}
