// Package matches declares the requests and reports of matches (数据比对), as the API and the Go library use them.
//
// The package is stable: the changelog announces every change that can break a caller.
package matches

import (
	"time"

	"xinqiao/exchange"
)

// MaxFile is the size of the largest file that a roll is read from, in bytes.
const MaxFile = 128 << 20

// A Form says against what a roll is matched, why and by whom.
type Form struct {
	Holder     exchange.Dept     `json:"holder"`
	Item       exchange.Item     `json:"item"`
	Purpose    exchange.Purpose  `json:"purpose"`
	Matter     exchange.Matter   `json:"matter"`
	Case       exchange.Case     `json:"case"`
	Operator   exchange.Operator `json:"operator"`
	Supervisor exchange.Operator `json:"supervisor"`

	// Statutes and NotAfter describe the statutory duty that the node registers. The hits are readable until it ends.
	Statutes []exchange.Statute `json:"statutes"`
	NotAfter time.Time          `json:"notAfter"`

	Layout Layout `json:"layout,omitzero"`
}

// A Layout says how to read a roll's file. What is empty is detected.
type Layout struct {
	IDColumn   string `json:"idColumn,omitempty"`
	NameColumn string `json:"nameColumn,omitempty"`
	Sheet      string `json:"sheet,omitempty"`
	Encoding   string `json:"encoding,omitempty"` // utf-8, utf-16 or gb18030

	// InForce and NotInForce say with which values a row counts, each as COLUMN:VALUE,VALUE. COLUMN:* in InForce says
	// that the column never ends a row. A row that may not count is not sent until they answer for it.
	InForce    []string `json:"inForce,omitempty"`
	NotInForce []string `json:"notInForce,omitempty"`
}

// A Caller owns the matches that it prepares. No other caller sees them.
type Caller struct {
	System string
	Unit   exchange.Unit // empty for the department itself
}

// State is how far a match has come.
type State string

// The states, in order. A match returns to Prepared if its signatures expire before the holder admits it.
const (
	Prepared  State = "prepared"  // it awaits the two signatures
	Admitting State = "admitting" // the holder decides, without the roll
	Sending   State = "sending"
	Matching  State = "matching"
	Done      State = "done"
	Denied    State = "denied" // by the holder, or by a withdrawal
	Failed    State = "failed"
	Cancelled State = "cancelled"
)

// Running reports whether the node is working on a match in this state.
func (s State) Running() bool { return s == Admitting || s == Sending || s == Matching }

// A Match reports on one match. It names nobody on the roll.
type Match struct {
	ID      string    `json:"id"`
	State   State     `json:"state"`
	Form    Form      `json:"form"`
	Created time.Time `json:"created"`
	Expires time.Time `json:"expires"` // when it fails unless it is done

	// These complete the request that the two officers sign; see Statement.
	Ledger    string              `json:"ledger"`
	Requester exchange.Dept       `json:"requester"`
	Roll      string              `json:"roll"`      // the ID of the subject
	Authority string              `json:"authority"` // the ID of the statutory duty
	Signed    []exchange.Operator `json:"signed"`    // whose valid signatures the node has

	People   int       `json:"people"`   // on the roll
	Repeats  int       `json:"repeats"`  // lines that repeat a person on the roll
	NotSent  int       `json:"notSent"`  // bad lines, whose people are not checked
	BadLines []BadLine `json:"badLines"` // the first 100 of them
	// NotChecked is NotSent and the people whose numbers are only in columns or on sheets that are not read.
	NotChecked int       `json:"notChecked,omitempty"`
	Hidden     int       `json:"hidden,omitempty"` // lines that a spreadsheet hides or filters out
	Warnings   []Warning `json:"warnings,omitempty"`

	Chunks     int `json:"chunks"`
	ChunksSent int `json:"chunksSent"`

	Admission    *Access       `json:"admission,omitempty"`
	Result       *Access       `json:"result,omitempty"`
	Counts       *Counts       `json:"counts,omitempty"` // while the result may be read; not in a list
	Confirmation *Confirmation `json:"confirmation,omitempty"`
	Problem      *Problem      `json:"problem,omitempty"`  // why it has stopped, or is waiting
	Recalled     bool          `json:"recalled,omitempty"` // the holder says that the result may be wrong
}

// Question returns the request for the match's admission, without signatures.
func (m Match) Question() exchange.Question {
	f := m.Form
	return exchange.Question{Holder: f.Holder, Item: f.Item, Subject: exchange.Subject{Kind: exchange.Roll, ID: m.Roll},
		Views: exchange.MatchViews(), Purpose: f.Purpose, Matter: f.Matter, Case: f.Case, Operator: f.Operator,
		Supervisor: f.Supervisor, Authority: m.Authority}
}

// Statement returns what the operator or the supervisor signs, in exchange.DomainStatement.
func (m Match) Statement(by exchange.Operator, at time.Time) []byte {
	return m.Question().Statement(m.Ledger, m.Requester, by, at)
}

// An Access is one of a match's two exchanges.
type Access struct {
	Exchange string `json:"exchange"`
	Entry    string `json:"entry"`
	Index    uint64 `json:"index"` // of the entry in the ledger
}

// Counts add up to the people on the roll.
type Counts struct {
	Found  int       `json:"found"`
	Unsure int       `json:"unsure"`
	Absent int       `json:"absent"`
	AsOf   time.Time `json:"asOf"` // the time of the holder's data
}

// A Problem is an error, or a denial with its reasons.
type Problem struct {
	Code    exchange.Code     `json:"code"`
	Message string            `json:"message"`
	Hint    string            `json:"hint,omitempty"`
	Reasons []exchange.Reason `json:"reasons,omitempty"`
}

// A BadLine is a line of the file that is not on the roll.
type BadLine struct {
	Line  int   `json:"line"`
	Cause Cause `json:"cause"`
}

// A Warning says which part of the file is not read, why the file may be incomplete or misread, or which
// question about its rows is open.
type Warning struct {
	Message string            `json:"message"`
	Key     *exchange.Message `json:"key"` // Message in translatable form; its arguments are strings
}

// A ConfirmForm says which ordinary request confirms a hit. The holder, purpose, matter, case, operator and statutes
// are those of the match.
type ConfirmForm struct {
	Item   exchange.Item   `json:"item"`
	Fields []exchange.View `json:"fields"`
	Params exchange.Params `json:"params,omitempty"`
	// Supervisor has approved these requests, by the calling system's word. A request about a minor needs one.
	Supervisor exchange.Operator `json:"supervisor,omitempty"`
}

// A Confirmation reports on the ordinary requests about a match's hits.
type Confirmation struct {
	Form     ConfirmForm `json:"form"`
	Running  bool        `json:"running"`
	Allowed  int         `json:"allowed"`
	NoRecord int         `json:"noRecord"`
	Denied   int         `json:"denied"`
	Problem  *Problem    `json:"problem,omitempty"` // why it has stopped early, or is waiting
}

// Answered returns the number of hits that have an outcome.
func (c Confirmation) Answered() int { return c.Allowed + c.NoRecord + c.Denied }

// A Report is a table about a match. Its first row has the names of the columns.
type Report string

// The reports.
const (
	Hits    Report = "hits"     // id, name, result (Found or Unsure) and line
	NotSent Report = "not-sent" // line, cause and its description
	Roll    Report = "roll"     // id and name, for the officers to check before they sign
	// Confirmed has the columns of Hits, then outcome, reasons, exchange, entry and the requested fields. A person has
	// one row for each row of a list.
	Confirmed Report = "confirmed"
)

// The results of a hit.
const (
	Found  = "found"
	Unsure = "unsure"
)
