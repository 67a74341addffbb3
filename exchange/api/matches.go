package api

import (
	"xinqiao/exchange/cases"
	"xinqiao/exchange/matches"
)

// Match is matches.Match in JSON.
type Match struct {
	matches.Match
	Problem *MatchProblem `json:"problem,omitempty"`
}

// MatchProblem is a matches.Problem whose reasons are explained.
type MatchProblem struct {
	matches.Problem
	Reasons []Reason `json:"reasons,omitempty"`
}

// MatchSignatures is the body of POST /api/v1/matches/{id}/signatures.
type MatchSignatures struct {
	Signatures []cases.Signature `json:"signatures"`
}
