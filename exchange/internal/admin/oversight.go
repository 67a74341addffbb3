package admin

import "xinqiao/exchange"

// FlagPage is a page of misuse flags, newest first.
type FlagPage struct {
	Flags []exchange.Flag `json:"flags"`
	Next  string          `json:"next,omitempty"`
}

// ReviewPage is a page of review cases, newest first.
type ReviewPage struct {
	Reviews []exchange.Review `json:"reviews"`
	Next    string            `json:"next,omitempty"`
}

// ListFlags returns a page of misuse flags. The read is audited.
func ListFlags() Operation[exchange.FlagQuery, FlagPage] {
	return declare[FlagPage]("/flags", SocketUser, jsonBody[exchange.FlagQuery](maxBody))
}

// TagSubjects returns the roster's keyed tag of each identifier. It skips blank ones.
func TagSubjects() Operation[[]string, []string] {
	return declare[[]string]("/roster/tags", SocketUser, jsonBody[[]string](maxBody))
}

// ShowFlag returns the flag with an ID. The read is audited.
func ShowFlag() Operation[string, exchange.Flag] {
	return declare[exchange.Flag]("/flag", SocketUser, param[string]("id"))
}

// ListReviews returns a page of review cases. The read is audited.
func ListReviews() Operation[exchange.ReviewQuery, ReviewPage] {
	return declare[ReviewPage]("/review-cases", SocketUser, jsonBody[exchange.ReviewQuery](maxBody))
}

// ShowReview returns the review case with an ID, checked against the ledger. The read is audited.
func ShowReview() Operation[string, exchange.Review] {
	return declare[exchange.Review]("/review-case", SocketUser, param[string]("id"))
}
