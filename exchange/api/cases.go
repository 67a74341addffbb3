package api

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// Case is cases.Case in JSON.
type Case struct {
	cases.Case
	Needs []Need `json:"needs"`
}

// Need is cases.Need in JSON.
type Need struct {
	cases.Need
	Answer *Answer `json:"answer,omitempty"`
}

// CasePage is a page of open cases.
type CasePage struct {
	Cases []cases.Summary `json:"cases"`
	Next  string          `json:"next,omitempty"`
}

// Plan is the body of POST /api/v1/cases/plan: a cases.Plan whose fields are all optional, as an extension omits most.
type Plan struct {
	Matter    exchange.Matter   `json:"matter,omitempty"`
	Case      exchange.Case     `json:"case,omitempty"`
	Parties   []cases.Person    `json:"parties,omitempty"`
	Lang      string            `json:"lang,omitempty"`
	NotAfter  time.Time         `json:"notAfter,omitzero"`
	Deposits  []cases.Deposited `json:"deposits,omitempty"`
	Materials []cases.Material  `json:"materials,omitempty"`
	Without   []string          `json:"without,omitempty"`
	Extends   string            `json:"extends,omitempty"`
}

// Application is the body of POST /api/v1/cases.
type Application struct {
	Plan string `json:"plan"`
	cases.Staff
	Sheets     []SignedSheet     `json:"sheets,omitempty"`
	Materials  []cases.Material  `json:"materials,omitempty"`
	Form       []cases.FormValue `json:"form,omitempty"`
	Signatures []cases.Signature `json:"signatures,omitempty"`
	Heirs      []cases.Heir      `json:"heirs,omitempty"`

	Names []cases.NameConfirmation `json:"names,omitempty"`
}

// SignedSheet is cases.SignedSheet in JSON.
type SignedSheet struct {
	Party          string              `json:"party"`
	Root           string              `json:"root"`
	Agreed         []int               `json:"agreed"`
	Channel        string              `json:"channel,omitempty"`
	Evidence       []string            `json:"evidence,omitempty"`
	Officers       []exchange.Operator `json:"officers,omitempty"`
	Guardian       *Deputy             `json:"guardian,omitempty"`
	Agent          *Deputy             `json:"agent,omitempty"`
	Representative *Deputy             `json:"representative,omitempty"`
	Certificate    []byte              `json:"certificate,omitempty"`
	Signature      []byte              `json:"signature,omitempty"`
}

// Domain returns the cases.SignedSheet that the JSON stands for.
func (sheet SignedSheet) Domain() cases.SignedSheet {
	return cases.SignedSheet{Party: sheet.Party, Root: sheet.Root, Agreed: sheet.Agreed, Channel: sheet.Channel,
		Evidence: sheet.Evidence, Officers: sheet.Officers, Guardian: sheet.Guardian.Domain(), Agent: sheet.Agent.Domain(),
		Representative: sheet.Representative.Domain(), Certificate: sheet.Certificate,
		Signature: SignatureDER(sheet.Signature)}
}
