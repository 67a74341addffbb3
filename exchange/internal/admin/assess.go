package admin

import (
	"time"

	"xinqiao/exchange"
)

// An Assessment is a node's self-assessment, in Chinese. It is no certification.
type Assessment struct {
	Department exchange.Dept `json:"department"`
	Name       string        `json:"name"` // of the department
	At         time.Time     `json:"at"`
	Notice     string        `json:"notice"` // must be shown with the clauses
	Clauses    []Clause      `json:"clauses"`
}

// A Clause is a requirement of a standard, with the worst verdict of its findings.
type Clause struct {
	Standard        string     `json:"standard"`
	Number          string     `json:"number"`
	Title           string     `json:"title"`
	SecondarySource bool       `json:"secondarySource"` // not checked against the standard's official text
	Verdict         Conformity `json:"verdict"`
	Findings        []Finding  `json:"findings"`
}

// A Finding is one fact that bears on a clause.
type Finding struct {
	Verdict  Conformity `json:"verdict"`
	Observed bool       `json:"observed"` // at this node; otherwise the fact holds for every node of its version
	Fact     string     `json:"fact"`
	Remedy   string     `json:"remedy,omitempty"` // set unless the verdict is Met
}

// Conformity says whether a requirement is met.
type Conformity string

// The verdicts, from best to worst.
const (
	Met           Conformity = "met"
	OperatorsPart Conformity = "operator" // the node cannot tell
	NotMet        Conformity = "not-met"
)

// Assess compares the active host with level 3 of GB/T 39786 and GB/T 22239. The node must be ready.
func Assess() Operation[None, Assessment] {
	return declare[Assessment]("/assessment", SocketUser, noInput())
}
