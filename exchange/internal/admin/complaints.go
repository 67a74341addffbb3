package admin

import "xinqiao/exchange"

// ExportComplaints returns the open complaints about this service centre, sealed to the sharing authority.
func ExportComplaints() Operation[None, []exchange.SealedComplaint] {
	return declare[[]exchange.SealedComplaint]("/complaints", SocketUser, noInput())
}

// SubmitComplaintAnswer closes a sealed complaint with the sharing authority's signed answer, and returns its id.
func SubmitComplaintAnswer() Operation[[]byte, string] {
	return declare[string]("/complaints/answers", SocketUser, rawBody(maxBody))
}
