// Package offer describes the items that a department offers, and its administrators' changes to them, in the form
// that the console may show: without a subject's values, and without a source's address or credentials.
package offer

import (
	"cmp"
	"context"
	"net/url"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

// An Overview is the department's items, and what an officer can make another from.
type Overview struct {
	Items     []Item
	Databases []string // the sources' names
	Draft     string   // the ID of the officer's unfinished draft
}

// An Item is a catalogue entry with the state of its source.
type Item struct {
	*exchange.CatalogueItem
	Report   Report
	Export   bool // it is read from a file
	Database bool // it is read from a database
	// Unchecked is true if a check of its database or service needs attention. The report's notes name it.
	Unchecked bool
	Recall    *Recall // that waits for its second signature
}

// A Report is a source.Report for officers.
type Report struct {
	Title     lang.Text // of the item, if a draft has several reports
	State     string    // ok, findings, held, failed; without a source, vault or missing
	AsOf      time.Time // zero unless all rows were read
	Expires   time.Time // when the data will be too old; zero unless that is near
	Rows      int
	Irregular int // rows and cells, of which Findings has the first of each kind
	Notes     []lang.Text
	Hold      lang.Text // the note that says why it is held
	Findings  []Finding
	Profile   Profile
	Questions []Question // those of Profile, for the item's page
}

// WithoutQuestions returns the report for a page that asks the open questions itself.
func (r Report) WithoutQuestions() Report {
	r.Profile.Questions = nil
	return r
}

// A Profile is a source.Profile for officers.
type Profile struct {
	Summary   []lang.Text // of how the data is read
	Columns   []ColumnProfile
	Notes     []lang.Text
	Contract  []lang.Text
	Questions []lang.Text // that the contract leaves open
	Doubts    []lang.Text // open points that a yes or a no does not settle
}

// A ColumnProfile describes a column without its rare values.
type ColumnProfile struct {
	Title string
	Notes []lang.Text
}

// A Question is answered in the field meaning-Number: with the keys of some Choices, or with one of the Others. A
// question mark behind a key leaves that choice open.
type Question struct {
	Number          int
	Text            lang.Text
	Choices, Others []Choice `json:",omitempty"`
	Count           bool     `json:",omitempty"` // the answer may be a number
	Optional        bool     `json:",omitempty"` // it only offers a change
	Answered        bool     `json:",omitempty"`
}

// A Choice is one answer to a Question.
type Choice struct {
	Key  string
	Text lang.Text
}

// A Finding is an irregular row or cell.
type Finding struct {
	Line          int
	Lines         string // all with the same finding, as in "2-13, 40"; empty in an upload that 0.4.0 has stored
	Kind, Column  string
	Cause, Remedy lang.Text
	Control       string // if set, it names the console's text that takes the place of Remedy
}

// A Recall has one of its two signatures.
type Recall struct {
	exchange.RecallForm
	Signed exchange.AdminRole
	Due    time.Time
}

// An Upload is an export, or else a revision, with one of its two signatures.
type Upload struct {
	ID       string
	Item     exchange.Item
	File     string
	Sum      string // its SM3 hash
	AsOf     time.Time
	Reports  []Report // of each item that is read from the file
	First    Act
	Returned *Act
	Due      time.Time
	Outdated bool // the data in force or a mapping has changed since the check

	Revision    *Revision    `json:",omitempty"` // then there is no file
	Differences []Difference `json:",omitempty"` // of each item; set only after an audited read
}

// An Act is an administrator's signed decision.
type Act struct {
	By     string
	Role   exchange.AdminRole
	Time   time.Time
	Reason string
}

// WaitsFor reports whether an administrator in the role can give the second signature.
func (u Upload) WaitsFor(role exchange.AdminRole) bool {
	approver := role == exchange.OwnerAdmin || role == exchange.SecurityAdmin
	return approver && role != u.First.Role && u.Returned == nil && !u.Outdated
}

// An Origin says where a draft's data is: in a database, or else in the officer's upload.
type Origin struct {
	Database, File string
	AsOf           time.Time     // of the file's data
	Code           exchange.Item // of a new item; empty to have one made up
	Replaces       exchange.Item // whose export the file is; empty for a new item
	Revises        exchange.Item // whose columns or contract the draft changes; then the data is that item's
}

// A Draft is a new item or export before it is signed.
type Draft struct {
	Origin
	ID       string
	Sum      string   // the file's SM3 hash
	Tables   []string // the sheets, or tables and views, to choose from
	Table    string
	Columns  []Column
	Purposes []policy.Term
	// Of the item that is revised:
	Title        lang.Text
	Declarations url.Values
	// Answers has the mapping form's values. Those about a column end in a hyphen and its number.
	Answers url.Values
	Reports []Report // empty until the answers have passed the check
	// Of the last check, even if it has left a question open:
	Profile   Profile
	Questions []Question
	Complete  bool      // all are answered, so the reading may be shown
	Differs   lang.Text // how the node's count was reached, if the officer expects another
	Confirmed bool      // the officer has seen the reading, and has answered its questions
}

// A Column is what a draft's data shows about a column.
type Column struct {
	Number      int // from 1
	Title       string
	Identifiers bool
	Numeric     bool
	Codes       string // the codes in it, if it looks coded
	Coded       bool   // the item that is revised gives meanings to its codes
	Published   bool   // that item reads a field from it, whose name stays
}

// A Change is a complete draft. Apply carries it out, unless the node's files have changed meanwhile.
type Change struct {
	Draft
	Entry    exchange.CatalogueItem
	Revision *Revision // of a published item; the signature is then the first of two
	Apply    func(context.Context, signing.Signed) error
}

// A Refusal is an error that an officer can act on.
type Refusal struct {
	Reason string    // names the console's text
	Field  string    // of the form, if it is about one
	Detail lang.Text // such as a column's title
}

// Error returns the reason and the English detail.
func (r *Refusal) Error() string { return r.Reason + ": " + cmp.Or(r.Detail.EN, r.Field) }

// Refusal implements webui.Refusal.
func (r *Refusal) Refusal() (kind exchange.Kind, field, key string, args []any) {
	if r.Reason == "field" {
		return exchange.Invalid, r.Field, "items.error.field", []any{webui.Key("items." + r.Field)}
	}
	fields := map[string]string{"unreadable": "file", "wide": "file", "no-rows": "file", "no-identifiers": "file",
		"older": "as-of", "ruled": "code", "database": "database", "date-order": "date-order",
		"params": "key", "issuedCodes": "issuedCodes", "no-responses": "from"}
	return exchange.Invalid, cmp.Or(r.Field, fields[r.Reason]), "items.error." + r.Reason, []any{r.Detail}
}

// Refuse returns a Refusal whose detail needs no translation.
func Refuse(reason, detail string) error {
	return &Refusal{Reason: reason, Detail: lang.Text{ZH: detail, EN: detail}}
}

// Invalid refuses a field's value.
func Invalid(field string) error { return &Refusal{Reason: "field", Field: field} }
