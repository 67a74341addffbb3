package admin

import "xinqiao/exchange"

// ListWithheld lists the corrected fields and refused licence rows that withhold responses, without their subjects.
func ListWithheld() Operation[None, []exchange.Withheld] {
	return declare[[]exchange.Withheld]("/withheld", SocketUser, noInput())
}

// ShowWithheld is ListWithheld with the subjects. It is an audited read.
func ShowWithheld() Operation[None, []exchange.Withheld] {
	return declare[[]exchange.Withheld]("/withheld/show", SocketUser, noInput())
}

// ConfirmValue serves a corrected field again, although its value has not changed. It takes the correction's ID.
func ConfirmValue() Operation[string, None] {
	return declare[None]("/withheld/confirm", SocketUser, param[string]("id"))
}

// DismissRows deletes refused rows and unfinished imports, by their IDs.
func DismissRows() Operation[[]string, None] {
	return declare[None]("/withheld/dismiss", SocketUser, jsonBody[[]string](maxBody))
}

// An ImportReport tells the node how far the import of a table has come. From the first report until one that is
// Finished, any subject may be on a row that the node has not seen.
type ImportReport struct {
	Item     exchange.Item `json:"item"`
	Table    string        `json:"table"`  // the file's name
	Digest   string        `json:"digest"` // the same for each attempt to import the table
	Refused  []RefusedRow  `json:"refused,omitempty"`
	Finished bool          `json:"finished,omitempty"`
}

// A RefusedRow is a row that was not issued, as far as it could be read.
type RefusedRow struct {
	Line  int                  `json:"line"`
	Form  exchange.LicenceForm `json:"form"`
	Cause string               `json:"cause"`
}

// ReportImport records an import's beginning, its refused rows or its end.
func ReportImport() Operation[ImportReport, None] {
	return declare[None]("/licences/report", SocketUser, jsonBody[ImportReport](maxBody))
}
