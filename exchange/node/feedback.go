package node

import (
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/api"
	"xinqiao/exchange/console"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/complaint"
	"xinqiao/exchange/internal/citizen/holdings"
	"xinqiao/ledger"
)

// feedbackServices holds a person's records, complaints and ratings.
type feedbackServices struct {
	records      citizen.Records
	feedback     citizen.Feedback
	satisfaction citizen.Satisfaction
	desk         *complaint.Desk
}

func (s *feedbackServices) openFeedback(n *Node) (extension, error) {
	s.records = holdings.New(holdings.Config{Party: n.broker.Party(), Network: n.citizens.network,
		Consents: n.broker.Consents(), Cases: n.onceOnly.cases.service, Deposits: n.onceOnly.deposits.keeper,
		About: n.query.Subjects().About})
	s.desk = complaint.New(complaint.Config{Party: n.broker.Party(), Journal: n.onceOnly.events.journal,
		Access: n.citizens.accesses.Find, Case: s.records.Case, Audit: n.broker.View, AuditList: n.broker.Lists,
		KeptUntil: n.host.Config.Retention.RecordsUntil})
	s.feedback, s.satisfaction = s.desk, s.desk
	return extension{run: s.desk.Run,
		console: func(c *console.Config) { c.Complaints = s.desk },
		api:     func(c *api.Config) { c.Feedback = s.desk },
	}, nil
}

func (s *feedbackServices) bindComplaints(server *admin.Server) {
	admin.ExportComplaints().Handle(server, noInput(s.desk.Sealed))
	admin.SubmitComplaintAnswer().Handle(server, anyCaller(s.desk.Submit))
}

// OpenComplaint decrypts a complaint about the service centre with the sharing authority's key. It needs neither a
// node nor the second argument, the authority's encryption certificate.
func OpenComplaint(e gm.Engine, _ []byte, key envelope.Unwrapper,
	s exchange.SealedComplaint) (exchange.OpenedComplaint, error) {
	return complaint.Open(e, key, s)
}

// AnswerComplaint signs the sharing authority's answer to a complaint about the service centre. It needs no node.
func AnswerComplaint(key ledger.Signer, id string, upheld bool, text string) ([]byte, error) {
	return complaint.SignAnswer(key, id, upheld, text)
}
