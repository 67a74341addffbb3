package citizen

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/verify"
)

// Accesses lists who read a person's data, across all members.
type Accesses interface {
	List(ctx context.Context, who Login) (AccessList, error)
	// Find returns one access of the person by its ID. Anybody else's is NotFound.
	Find(ctx context.Context, who Login, id string) (Access, error)
	// Download returns the list with its proof, as the zip file that xqverify checks.
	Download(ctx context.Context, who Login) ([]byte, error)
}

// Statements gives a person their list as one HTML file in names, which they can print and xqverify can check.
type Statements interface {
	Printable(ctx context.Context, who Login, l lang.Language) ([]byte, error)
}

// An AccessList covers the period from Since to Until. It never shows an access while its notice is deferred.
type AccessList struct {
	Since     time.Time       `json:"since"`
	Until     time.Time       `json:"until"`
	Accesses  []Access        `json:"accesses"`  // newest first
	Inquiries []Inquiry       `json:"inquiries"` // newest first
	Silent    []exchange.Dept `json:"silent"`    // members that did not respond in full
	Omitting  []exchange.Dept `json:"omitting"`  // members that left out an access
	// Former are the holders that were withdrawn during the period. They owe no statement.
	Former []verify.FormerMember `json:"former,omitempty"`
	Acts   []RepresentedAct      `json:"acts,omitempty"` // newest first
	// Unreturned are the departments that were removed before they had returned their part to a restored member.
	Unreturned      []exchange.Dept `json:"unreturned,omitempty"`
	UnreturnedNames []lang.Text     `json:"-"`
}

// Complete reports whether every member answered, and none left out an access or may have lost one in a restore.
func (l AccessList) Complete() bool { return len(l.Silent)+len(l.Omitting)+len(l.Unreturned) == 0 }

// An Access is one request about the person. The fields after Erased are empty if no party gave its detail.
type Access struct {
	ID        string           `json:"id"` // URL-safe
	Index     uint64           `json:"index"`
	Time      time.Time        `json:"time"`
	Requester exchange.Dept    `json:"requester"`
	Holder    exchange.Dept    `json:"holder"`
	Outcome   exchange.Outcome `json:"outcome"`
	MisuseBy  exchange.Dept    `json:"misuseBy,omitempty"` // a party whose review judged it misuse
	Erased    bool             `json:"erased"`

	Item        exchange.Item    `json:"item,omitempty"`
	ItemTitle   lang.Text        `json:"-"`
	Fields      []Field          `json:"fields,omitempty"`
	Purpose     exchange.Purpose `json:"purpose,omitempty"`
	PurposeName lang.Text        `json:"-"`
	Matter      exchange.Matter  `json:"matter,omitempty"`
	MatterName  lang.Text        `json:"-"`
	Case        exchange.Case    `json:"case,omitempty"`
	Basis       string           `json:"basis,omitempty"` // a exchange.BasisKind
	Laws        []string         `json:"laws,omitempty"`  // that a statutory duty cites
	Area        string           `json:"area,omitempty"`  // set if the row was delivered in this area's table
	Roll        int              `json:"roll,omitempty"`  // of a match: the number of people on its roll
	Hit         bool             `json:"hit,omitempty"`   // it is a match's result, which names the person
	Actor       string           `json:"actor,omitempty"` // masked: who consented or asked in the person's place
	Check       bool             `json:"check,omitempty"` // it only asked whether Actor may do so
}

// Others returns how many other people were on a match's roll.
func (a Access) Others() int { return a.Roll - 1 }

// A Field is one field of an access, with how much of it was requested.
type Field struct {
	Name  exchange.Field `json:"name"`
	Title lang.Text      `json:"-"`
	Mode  exchange.Mode  `json:"mode"`
}

// An Inquiry is one login with which the person's records were looked up.
type Inquiry struct {
	Time   time.Time `json:"time"`
	Method Method    `json:"method"`
}
