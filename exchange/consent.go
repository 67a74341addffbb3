package exchange

import "time"

// Covered is what every authority record opens: whose records of whom, which, for what
// and until when.
type Covered struct {
	Provider Dept       // who holds the records
	Subject  Subject    //
	Matter   Matter     //
	Case     Case       //
	Purposes []Purpose  //
	Views    []ItemView //
	NotAfter time.Time  //
	MaxReads uint32     // at least 1
	// Periodic also permits watches: the provider may report each change of the records, as one read.
	Periodic bool `cbor:",omitempty"`
	// Unit is the part of the department that may rest accesses on it, beside the department
	// itself. A caller does not choose it. "" is the department alone.
	Unit Unit `cbor:",omitempty"`
	// Params limits the items that have parameters to these values.
	Params map[Item]Params `cbor:",omitempty"`
}

// ConsentForm is what a department system registers when a subject has given
// consent for one holder and one case.
type ConsentForm struct {
	Covered
	NotBefore time.Time     // zero: from registration
	Notice    Notice        // what the subject was shown
	Withdraw  []string      `cbor:",omitempty"` // the ways to withdraw that it names; a caller does not choose them
	Channel   string        // "window" (assurance C3), "authenticated" (C2) or "subject_key" (C1)
	Signature *OwnSignature // exactly of a "subject_key", which needs no evidence and no officers
	Evidence  []string      // SM3 hashes, hexadecimal, of the signed form or assertion
	Officers  []Operator    // who witnessed it; two at a window
	// At most one of these gave it in the subject's place; without any, the subject did.
	Guardian       *Deputy // of a minor or an adult (监护人, PIPL Art. 31), assurance C4
	Agent          *Deputy // of a grown-up person (代理人, Civil Code Art. 161), C5
	Representative *Deputy // of an organisation, which has one: its legal representative, or a handler (经办人), C6
}

// Deputy is who gives a consent in the subject's place.
type Deputy struct {
	Subject Subject
	// Evidence has the SM3 hashes, hexadecimal, of what proves that they may: the
	// guardianship, the signed mandate, the organisation's seal. Without any, the node asks the registers.
	Evidence []string
	Mandate  *Mandate // of an agent and of a handler
	// MinorsView is what a minor thinks of their guardian's consent: from 8 years on, they are asked
	// (Civil Code Art. 35).
	MinorsView MinorsView
	// Relationship takes the place of Evidence. Only a node sets it.
	Relationship *RelationshipRef `cbor:",omitempty" json:"-"`
}

// MinorsView is a minor's own view (未成年人本人意见) of what their guardian consents to.
type MinorsView string

// MinorsViews lists what it can be: the last where they cannot form or express one.
func MinorsViews() []MinorsView { return []MinorsView{"agrees", "objects", "unable"} }

// Mandate is a written authority (授权委托书, Civil Code Art. 165): what its bearer may agree
// to, and when.
type Mandate struct {
	Matter    Matter    `json:"matter" cbor:"Matter"`
	Items     []Item    `json:"items" cbor:"Items"` // whose disclosure the bearer may agree to
	NotBefore time.Time `json:"notBefore" cbor:"NotBefore"`
	NotAfter  time.Time `json:"notAfter" cbor:"NotAfter"`
}

// ItemView is one view of one item.
type ItemView struct {
	Item Item `json:"item" cbor:"1,keyasint"`
	View View `json:"view" cbor:"2,keyasint"`
}

// Notice identifies the text that told the subject who gets what and why
// (PIPL Art. 17).
type Notice struct {
	Template string `json:"template" cbor:"1,keyasint"`
	Version  uint32 `json:"version" cbor:"2,keyasint"`
	Hash     string `json:"hash" cbor:"3,keyasint"` // SM3 of the text, hexadecimal
	Lang     string `json:"lang" cbor:"4,keyasint"`
}

// AuthorityInfo is the state of one authority record (授权记录).
type AuthorityInfo struct {
	ID        string
	State     string // active | pending_confirmation | withdrawn | invalid | expired | exhausted
	Basis     string // a BasisKind; empty at a provider, who learns it with a question, but for an emergency
	Provider  Dept
	Grantee   Dept
	NotBefore time.Time
	NotAfter  time.Time
	MaxReads  uint32
	Reads     uint32
	// Confirmation is what the person has told the provider about a consent: Confirmed,
	// Disowned or, as long as they have not, "".
	Confirmation string
	Receipt      Receipt // of the entry that brought about the state
}

// Page is a part of a listing: ledger rows from the newest down, notices from the oldest
// up.
type Page struct {
	Cursor string // where the page before ended; empty: from the beginning
	Limit  int    // 1 to 200; 0 means 50
}

// LedgerCounts is how many ledger rows match a query, and how many would if one condition
// more were set. A row counts for each department that takes part in it.
type LedgerCounts struct {
	Rows     int
	Depts    map[Dept]int
	Outcomes map[Outcome]int
	Kinds    map[string]int
	Purposes map[Purpose]int // of the rows whose body this node may open
	// Unsearched is what none of the counts has.
	Unsearched Unsearched
	Missing    Missing // whose accesses the counts may lack
}

// Unsearched is what a search does not reach: entries that lie in archives which the node cannot
// read. All of them are from before a time.
type Unsearched struct {
	Entries uint64
	Before  time.Time
	Last    uint64 // index of the last of them
}

// LedgerQuery selects ledger rows. Zero fields select everything. Those from Item on
// match only rows whose body this node may open. Viewings are among them where Operator asks who
// has looked, or Kind for viewings: whoever only asks about a person or a case gets accesses.
//
// Within a node, Dept, Requester, Holder, Item, Purpose and About may list alternatives, separated by commas.
type LedgerQuery struct {
	Dept              Dept // as holder, requester or author; with Operator, the operator's department
	Requester, Holder Dept
	Party             Dept    // as either of the two
	Outcome           Outcome `json:",omitzero"`
	Kind              string  // entry kind's name
	From, To          time.Time
	Item              Item
	Purpose           Purpose
	About             string // an item or a purpose
	Case              Case
	Operator          Operator // who asked, approved or looked
	Unit              Unit     // of the requester's department
	// Authority is the id of the record that an access rested on: a consent, a duty, an emergency.
	Authority string
	Reason    Code   // of a denial
	Subject   string // the subject's identifier; never logged
	Mark      string // the subject's in viewings, which the node knows
	Page      Page
	// Partial accepts a result that lacks the accesses of members that a restored node still awaits. See Missing.
	Partial bool `json:",omitempty"`
	// NoCase selects this department's requests under a number that none of its cases had. Only the console sets it.
	NoCase bool `json:"-"`
}

// ByDetail reports whether only rows can match whose body this node may open.
func (q LedgerQuery) ByDetail() bool {
	return q.OfPerson() || q.Item != "" || q.Purpose != "" || q.About != "" || q.Unit != "" || q.Reason != "" ||
		q.NoCase
}

// OfPerson reports whether what is looked for leads to one person: such a search is recorded.
func (q LedgerQuery) OfPerson() bool {
	return q.Subject != "" || q.Case != "" || q.Operator != "" || q.Authority != ""
}

// LedgerRow is one ledger entry as a person may see it. The second half is
// filled only when this node is a party and holds the body.
type LedgerRow struct {
	Index     uint64    `json:"index"`
	Entry     string    `json:"entry"`
	Kind      string    `json:"kind"`
	Result    string    `json:"result"` // committed | stale | refused
	Time      time.Time `json:"time"`
	Author    Dept      `json:"author"`
	Holder    Dept      `json:"holder,omitempty"`
	Requester Dept      `json:"requester,omitempty"`
	Class     string    `json:"class,omitempty"`
	Outcome   Outcome   `json:"outcome,omitzero"`
	// Emergency is the id of the emergency that an access rested on, or that the entry declares.
	Emergency string `json:"emergency,omitempty"`
	Leaf      string `json:"leaf"`     // SM3 leaf hash, hexadecimal
	Cosigned  bool   `json:"cosigned"` // covered by a checkpoint with a quorum of cosignatures

	Open       bool     `json:"open"`
	Item       Item     `json:"item,omitempty"`
	Views      []View   `json:"views,omitempty"`
	Purpose    Purpose  `json:"purpose,omitempty"`
	Case       Case     `json:"case,omitempty"`
	Operator   Operator `json:"operator,omitempty"`
	Unit       Unit     `json:"unit,omitempty"`       // the operator's, a part of the requester's department
	Supervisor Operator `json:"supervisor,omitempty"` // who approved it, where anybody had to
	Authority  string   `json:"authority,omitempty"`  // id of the record that the access rested on
	// Signed are those of the two with whose signature the question came, each of which holds
	// unless a reason of denial says otherwise. The other is named by the requester's system.
	Signed []Operator `json:"signed,omitempty"`
	// Rule is the holder's that permitted the access, or came closest to it: "" where it has none
	// for the item and this requester.
	Rule    string   `json:"rule,omitempty"`
	Reasons []Reason `json:"reasons,omitempty"`

	Erasure *Erasure `json:"erasure,omitempty"` // of an access whose detail was erased, and of the entry that says so
	// Disposed is there at both parties, once the requester has certified it.
	Disposed *Disposed `json:"disposed,omitempty"`
	Viewing  *Viewing  `json:"viewing,omitempty"` // of an entry that says that somebody has looked
	// DeferredUntil is set in an open row whose request deferred the notice. The subject must not be told before then.
	DeferredUntil time.Time `json:"deferredUntil,omitzero"`
	// Load is the index of the load from which an open access was answered. Searches leave it out.
	Load uint64 `json:"load,omitempty"`
}

// Erasure is the end of an access's detail.
type Erasure struct {
	Access uint64    `json:"access"` // index of the access
	Entry  uint64    `json:"entry"`  // index of the entry by which it was erased
	By     Dept      `json:"by"`
	Reason string    `json:"reason"` // retention | request | court | error
	Time   time.Time `json:"time"`
}

// LedgerProof lets anyone check that an entry stands in the ledger.
type LedgerProof struct {
	Index      uint64   `json:"index"`
	Leaf       []byte   `json:"leaf"`       // the exact bytes
	Frame      []byte   `json:"frame"`      // the author's signed frame record
	Size       uint64   `json:"size"`       // of the tree that Path leads to
	Path       [][]byte `json:"path"`       // RFC 9162 inclusion proof
	Checkpoint string   `json:"checkpoint"` // the note with cosignatures whose size is Size
}
