package review

import (
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/oversight/signing"
)

// NewStatement returns a department's statement, without the fields that are empty.
func NewStatement(p *local.Member, kind string, fields ...signing.Field) signing.Statement {
	return signing.Statement{Kind: kind, Origin: p.Ledger.Origin(), Department: p.Self,
		Fields: slices.DeleteFunc(fields, func(f signing.Field) bool { return f.Value == "" })}
}

// statement returns what is signed for the next step of a case. Both signers of a verdict sign the same bytes.
func (c *Cases) statement(r *record, next step) signing.Statement {
	switch next.Action {
	case exchange.StepSuspended:
		return NewStatement(c.member, signing.KindSuspension,
			signing.Field{Name: "review", Value: r.ID},
			signing.Field{Name: "operator", Value: string(next.Operator)},
			signing.Field{Name: "reason", Value: next.Text})
	case exchange.StepProposed:
		return c.verdictStatement(c.advance(r, next))
	}
	return c.verdictStatement(r)
}

// verdictStatement describes the case's newest proposal.
func (c *Cases) verdictStatement(r *record) signing.Statement {
	var people []string
	for _, o := range r.Operators {
		people = append(people, string(o.Department)+"/"+string(o.Operator))
	}
	justification, _ := r.last(exchange.StepJustified)
	proposal, number := r.last(exchange.StepProposed)
	statement := NewStatement(c.member, signing.KindVerdict,
		signing.Field{Name: "review", Value: r.ID},
		signing.Field{Name: "operator", Value: strings.Join(append(people, r.Viewers...), ", ")},
		signing.Field{Name: "entries", Value: signing.Ranges(r.Entries)},
		signing.Field{Name: "justification", Value: justification.Text},
		signing.Field{Name: "verdict", Value: string(proposal.Verdict)},
		signing.Field{Name: "reason", Value: proposal.Text},
		signing.Field{Name: "proposer", Value: proposal.By},
		signing.Field{Name: "step", Value: strconv.Itoa(number)})
	statement.Split = proposal.Signed.Decoded().Split
	return statement
}

// split divides a case's entries among the other departments that will be notified of a proposal or a suspension.
func (c *Cases) split(r *record, next step) (*signing.Split, error) {
	byHolder, err := c.accesses(c.member.Self, r.Entries)
	entries := map[exchange.Dept][]uint64{}
	for holder, held := range byHolder {
		concerned := next.Action == exchange.StepProposed || len(held.decisionsIn([]step{next}, c.member.Self)) > 0
		if concerned && holder != c.member.Self {
			entries[holder] = held.Entries
		}
	}
	return signing.NewSplit(entries), err
}
