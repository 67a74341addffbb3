package review

import (
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/oversight/signing"
)

// NewStatement returns a department's statement, without the fields that are empty.
func NewStatement(p *party.Party, kind string, fields ...signing.Field) signing.Statement {
	return signing.Statement{Kind: kind, Origin: p.Ledger.Origin(), Department: p.Self,
		Fields: slices.DeleteFunc(fields, func(f signing.Field) bool { return f.Value == "" })}
}

// statement returns what is signed for the next step of a case. Both signers of a verdict sign the same bytes.
func (c *Cases) statement(r *record, next step) signing.Statement {
	switch next.Action {
	case exchange.StepSuspended:
		return NewStatement(c.party, "suspension",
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
	return NewStatement(c.party, "verdict",
		signing.Field{Name: "review", Value: r.ID},
		signing.Field{Name: "operator", Value: strings.Join(append(people, r.Viewers...), ", ")},
		signing.Field{Name: "entries", Value: ranges(r.Entries)},
		signing.Field{Name: "justification", Value: justification.Text},
		signing.Field{Name: "verdict", Value: string(proposal.Verdict)},
		signing.Field{Name: "reason", Value: proposal.Text},
		signing.Field{Name: "proposer", Value: proposal.By},
		signing.Field{Name: "step", Value: strconv.Itoa(number)})
}

// ranges writes ascending numbers as "40-45, 51".
func ranges(numbers []uint64) string {
	var parts []string
	for i := 0; i < len(numbers); i++ {
		part, first := strconv.FormatUint(numbers[i], 10), i
		for i+1 < len(numbers) && numbers[i+1] == numbers[i]+1 {
			i++
		}
		if i > first {
			part += "-" + strconv.FormatUint(numbers[i], 10)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}
