package api

import (
	"time"

	"xinqiao/exchange"
)

// The JSON of the API. Package client reads and writes the same types.

// Field is one view, in a request.
type Field struct {
	Field     exchange.Field `json:"field"`
	Mode      exchange.Mode  `json:"mode"`
	Predicate string         `json:"predicate,omitempty"`
}

// Wanted is one view that is asked for. Expect is there exactly when Mode is
// "compare".
type Wanted struct {
	Field
	Expect string `json:"expect,omitempty"`
}

// Released is one field as it was released. Value is there exactly when Mode is
// "value" or "mask", Holds exactly when it discloses a truth.
type Released struct {
	Field
	Value *string `json:"value,omitempty"`
	Holds *bool   `json:"holds,omitempty"`
}

// Question is the body of POST /api/v1/exchanges.
type Question struct {
	Holder      exchange.Dept     `json:"holder"`
	Item        exchange.Item     `json:"item"`
	Subject     Subject           `json:"subject"`
	SubjectName string            `json:"subjectName,omitempty"`
	Fields      []Wanted          `json:"fields"`
	Params      exchange.Params   `json:"params,omitempty"`
	Purpose     exchange.Purpose  `json:"purpose"`
	Matter      exchange.Matter   `json:"matter"`
	Case        exchange.Case     `json:"case"`
	Operator    exchange.Operator `json:"operator"`
	Supervisor  exchange.Operator `json:"supervisor,omitempty"`
	Authority   string            `json:"authority,omitempty"`
	Signatures  []Signature       `json:"signatures,omitempty"`

	Deferral *exchange.RequestDeferral `json:"deferral,omitempty"`
}

// Signature is exchange.Signature in JSON.
type Signature struct {
	By    exchange.Operator `json:"by"`
	At    time.Time         `json:"at"`
	Value []byte            `json:"value"`
}

// Subject is exchange.Subject in JSON.
type Subject struct {
	Kind      exchange.SubjectKind `json:"kind"`
	ID        string               `json:"id"`
	Document  exchange.Document    `json:"document,omitempty"`
	Country   string               `json:"country,omitempty"`
	BirthDate string               `json:"birthDate,omitempty"`
}

// Answer is how an exchange ended, when it was not denied; a denial is a
// Problem.
type Answer struct {
	ID       string                    `json:"id"`
	Outcome  string                    `json:"outcome"` // allowed, no_record or undecided
	Holder   exchange.Dept             `json:"holder,omitempty"`
	Item     exchange.Item             `json:"item,omitempty"`
	AsOf     time.Time                 `json:"asOf,omitzero"`
	IssuedAt time.Time                 `json:"issuedAt,omitzero"`
	Fields   []Released                `json:"fields,omitempty"`
	Retain   string                    `json:"retain,omitempty"`
	Licence  *exchange.LicenceStanding `json:"licence,omitempty"`
	Receipt  *Receipt                  `json:"receipt,omitempty"`
	// Rows is present, though perhaps empty, if the rows of a list were requested.
	Rows []ReleasedRow `json:"rows,omitzero"`
	// Manifest is present if the item is a table.
	Manifest *exchange.Manifest `json:"manifest,omitempty"`
}

// ReleasedRow is exchange.Row in JSON.
type ReleasedRow struct {
	Fields  []Released                `json:"fields"`
	Licence *exchange.LicenceStanding `json:"licence,omitempty"`
}

// Cancelled names an exchange whose question is not open any more.
type Cancelled struct {
	ID string `json:"id"`
}

// LicenceSearch names a licence; in a body, since its identifier leads to a person.
type LicenceSearch struct {
	ID string `json:"id"`
}

// LapsedPage is a page of answers about licences that are not valid any more.
type LapsedPage struct {
	Lapsed []exchange.Lapsed `json:"lapsed"`
	Next   string            `json:"next,omitempty"`
}

// Receipt is exchange.Receipt in JSON.
type Receipt struct {
	Origin   string        `json:"origin"`
	Entry    string        `json:"entry"`
	Author   exchange.Dept `json:"author"`
	Index    uint64        `json:"index"`
	LeafHash string        `json:"leafHash"`
	Time     time.Time     `json:"time"`
}

// ConsentView is one view of one item in a consent.
type ConsentView struct {
	Item exchange.Item `json:"item"`
	Field
}

// Notice is exchange.Notice in JSON.
type Notice struct {
	Template string `json:"template"`
	Version  uint32 `json:"version"`
	Hash     string `json:"hash"`
	Lang     string `json:"lang"`
}

// Covered is what an authority record opens: whose records, which and for what.
type Covered struct {
	Provider exchange.Dept      `json:"provider"`
	Subject  Subject            `json:"subject"`
	Matter   exchange.Matter    `json:"matter"`
	Case     exchange.Case      `json:"case"`
	Purposes []exchange.Purpose `json:"purposes"`
	Views    []ConsentView      `json:"views"`
	Periodic bool               `json:"periodic,omitempty"`
	NotAfter time.Time          `json:"notAfter"`
	MaxReads uint32             `json:"maxReads"`

	Params map[exchange.Item]exchange.Params `json:"params,omitempty"`
}

// Consent is the body of POST /api/v1/authorities.
type Consent struct {
	Covered
	NotBefore      time.Time           `json:"notBefore,omitzero"`
	Notice         Notice              `json:"notice"`
	Channel        string              `json:"channel"`
	Signature      *OwnSignature       `json:"signature,omitempty"`
	Evidence       []string            `json:"evidence,omitempty"`
	Officers       []exchange.Operator `json:"officers,omitempty"`
	Guardian       *Deputy             `json:"guardian,omitempty"`
	Agent          *Deputy             `json:"agent,omitempty"`
	Representative *Deputy             `json:"representative,omitempty"`
}

// Duty is the body of POST /api/v1/duties.
type Duty struct {
	Covered
	Statutes []exchange.Statute `json:"statutes"`
}

// Emergency is the body of POST /api/v1/emergencies.
type Emergency struct {
	Covered
	Incident exchange.Case     `json:"incident"`
	Reason   exchange.Purpose  `json:"reason"`
	Officer  exchange.Operator `json:"officer"`
	Second   exchange.Operator `json:"second"`
}

// Deceased is the body of POST /api/v1/deceased.
type Deceased struct {
	Covered
	Relative Deputy              `json:"relative"`
	Kinship  exchange.Kinship    `json:"kinship"`
	Interest exchange.Purpose    `json:"interest"`
	Evidence []string            `json:"evidence"`
	Officers []exchange.Operator `json:"officers"`
}

// Deputy is exchange.Deputy in JSON.
type Deputy struct {
	Subject  Subject  `json:"subject"`
	Evidence []string `json:"evidence,omitempty"`
	Mandate  *Mandate `json:"mandate,omitempty"`

	MinorsView exchange.MinorsView `json:"minorsView,omitempty"`
}

// Mandate is exchange.Mandate in JSON.
type Mandate struct {
	Matter    exchange.Matter `json:"matter"`
	Items     []exchange.Item `json:"items"`
	NotBefore time.Time       `json:"notBefore"`
	NotAfter  time.Time       `json:"notAfter"`
}

// Authority is exchange.AuthorityInfo in JSON.
type Authority struct {
	ID        string        `json:"id"`
	State     string        `json:"state"`
	Basis     string        `json:"basis"`
	Provider  exchange.Dept `json:"provider"`
	Grantee   exchange.Dept `json:"grantee"`
	NotBefore time.Time     `json:"notBefore,omitzero"`
	NotAfter  time.Time     `json:"notAfter"`
	MaxReads  uint32        `json:"maxReads"`
	Reads     uint32        `json:"reads"`
	// Confirmation is "confirmed" or "denied" once the person has told the provider.
	Confirmation string   `json:"confirmation,omitempty"`
	Receipt      *Receipt `json:"receipt,omitempty"`
}

// Withdrawal is the body of POST /api/v1/authorities/{id}/withdrawal. The
// reason is a code of the department's own list, never free text: free text
// ends up holding names. A subject who signs says enough.
type Withdrawal struct {
	Officer   exchange.Operator `json:"officer,omitempty"`
	Reason    string            `json:"reason,omitempty"`
	Signature *OwnSignature     `json:"signature,omitempty"`
}

// NoticePage is a page of the notices that are due.
type NoticePage struct {
	Notices []OwedNotice `json:"notices"`
	Next    string       `json:"next,omitempty"`
}

// CorrectionPage is a page of corrections.
type CorrectionPage struct {
	Corrections []exchange.Correction `json:"corrections"`
	Next        string                `json:"next,omitempty"`
}

// OverduePage is a page of the answers whose time is over.
type OverduePage struct {
	Overdue []exchange.Overdue `json:"overdue"`
	Next    string             `json:"next,omitempty"`
}

// OwedNotice is exchange.OwedNotice in JSON.
type OwedNotice struct {
	ID        string               `json:"id"`
	State     exchange.NoticeState `json:"state"`
	Due       time.Time            `json:"due"`
	Subject   Subject              `json:"subject"`
	Guardian  *Subject             `json:"guardian,omitempty"`
	Agent     *Subject             `json:"agent,omitempty"`
	Relative  *Subject             `json:"relative,omitempty"`
	Blocked   bool                 `json:"blocked,omitempty"`
	Holder    exchange.Dept        `json:"holder"`
	Requester exchange.Dept        `json:"requester"`
	Unit      exchange.Unit        `json:"unit,omitempty"`
	Item      exchange.Item        `json:"item"`
	Fields    []Field              `json:"fields"`
	Outcome   exchange.Outcome     `json:"outcome"`
	Purpose   exchange.Purpose     `json:"purpose"`
	Matter    exchange.Matter      `json:"matter"`
	Case      exchange.Case        `json:"case"`
	Basis     string               `json:"basis"`
	At        time.Time            `json:"at"`
	Retain    string               `json:"retain,omitempty"`
	Receipt   *Receipt             `json:"receipt"`
	Template  Template             `json:"template"`
	Text      string               `json:"text"`
	TextEN    string               `json:"textEn"`
	Deferral  *Deferral            `json:"deferral,omitempty"`
	Deferred  uint32               `json:"deferred,omitempty"`
	Delivery  *Delivery            `json:"delivery,omitempty"`
	Exchanges []string             `json:"exchanges,omitempty"`
}

// Template is exchange.Template in JSON.
type Template struct {
	Name    string `json:"name"`
	Version uint32 `json:"version"`
	Hash    string `json:"hash"`
}

// Deferral is exchange.Deferral in JSON, and the body of POST
// /api/v1/notices/{id}/deferral.
type Deferral struct {
	Reason     exchange.Withholding `json:"reason"`
	Until      time.Time            `json:"until"`
	Supervisor exchange.Operator    `json:"supervisor"`
}

// Delivery is exchange.Delivery in JSON, and the body of POST
// /api/v1/notices/{id}/delivery. The channel is a code for the reason that
// Withdrawal has.
type Delivery struct {
	Channel string    `json:"channel"`
	At      time.Time `json:"at"`
}

// InquiryPage is a page of the consents about which people have to be asked.
type InquiryPage struct {
	Inquiries []Inquiry `json:"inquiries"`
	Next      string    `json:"next,omitempty"`
}

// Inquiry is exchange.Inquiry in JSON.
type Inquiry struct {
	ID string `json:"id"`
	Covered
	Requester exchange.Dept `json:"requester"`
	Assurance string        `json:"assurance"`
	Deputy    *Subject      `json:"deputy,omitempty"`
	Blocked   bool          `json:"blocked,omitempty"`
	AskBy     time.Time     `json:"askBy"`
	Given     bool          `json:"given"`
	Text      string        `json:"text"`
	TextEN    string        `json:"textEn"`
}

// Refusal is exchange.Refusal in JSON, and the body of POST /api/v1/refusals.
type Refusal struct {
	Provider exchange.Dept      `json:"provider"`
	Subject  Subject            `json:"subject"`
	Purposes []exchange.Purpose `json:"purposes"`
}

// Reconsidered is the body of POST /api/v1/refusals/end: a refusal that ends, and who has heard it.
type Reconsidered struct {
	Refusal
	Officer exchange.Operator `json:"officer"`
}

// Silence is until when a person may not be asked; without a time, they may.
type Silence struct {
	Until time.Time `json:"until,omitzero"`
}

// Reply is exchange.Reply in JSON, and the body of POST /api/v1/confirmations/{id}.
type Reply struct {
	Given   *bool             `json:"given"`
	Channel string            `json:"channel"`
	Officer exchange.Operator `json:"officer,omitempty"`
}

// CataloguePage is a page of the catalogue.
type CataloguePage struct {
	Items []exchange.CatalogueItem `json:"items"`
	Next  string                   `json:"next,omitempty"`
}

// LedgerPage is a page of ledger rows, newest first.
type LedgerPage struct {
	Rows       []Row            `json:"rows"`
	Next       string           `json:"next,omitempty"`
	Unsearched *Unsearched      `json:"unsearched,omitempty"` // of a search
	Missing    exchange.Missing `json:"missing,omitzero"`     // of a search
}

// Unsearched is exchange.Unsearched in JSON.
type Unsearched struct {
	Entries uint64    `json:"entries"`
	Before  time.Time `json:"before"`
}

// LedgerSearch is the body of POST /api/v1/ledger/entries/search. A search by
// subject is a POST so that no identifier stands in a URL.
type LedgerSearch struct {
	Department exchange.Dept     `json:"department,omitempty"`
	Outcome    string            `json:"outcome,omitempty"`
	Kind       string            `json:"kind,omitempty"`
	From       time.Time         `json:"from,omitzero"`
	To         time.Time         `json:"to,omitzero"`
	Item       exchange.Item     `json:"item,omitempty"`
	Purpose    exchange.Purpose  `json:"purpose,omitempty"`
	Case       exchange.Case     `json:"case,omitempty"`
	Operator   exchange.Operator `json:"operator,omitempty"`
	Unit       exchange.Unit     `json:"unit,omitempty"`
	Authority  string            `json:"authority,omitempty"`
	Reason     exchange.Code     `json:"reason,omitempty"`
	Subject    string            `json:"subject,omitempty"`
	Cursor     string            `json:"cursor,omitempty"`
	Limit      int               `json:"limit,omitempty"`
	Partial    bool              `json:"partial,omitempty"`
}

// Row is exchange.LedgerRow in JSON. The members from Item to Reasons are there
// only when Open is.
type Row struct {
	Index      uint64            `json:"index"`
	Entry      string            `json:"entry"`
	Kind       string            `json:"kind"`
	Result     string            `json:"result"`
	Time       time.Time         `json:"time"`
	Author     exchange.Dept     `json:"author"`
	Holder     exchange.Dept     `json:"holder,omitempty"`
	Requester  exchange.Dept     `json:"requester,omitempty"`
	Class      string            `json:"class,omitempty"`
	Outcome    string            `json:"outcome,omitempty"`
	Emergency  string            `json:"emergency,omitempty"`
	LeafHash   string            `json:"leafHash"`
	Cosigned   bool              `json:"cosigned"`
	Open       bool              `json:"open"`
	Item       exchange.Item     `json:"item,omitempty"`
	Fields     []Field           `json:"fields,omitempty"`
	Purpose    exchange.Purpose  `json:"purpose,omitempty"`
	Case       exchange.Case     `json:"case,omitempty"`
	Operator   exchange.Operator `json:"operator,omitempty"`
	Unit       exchange.Unit     `json:"unit,omitempty"`
	Supervisor exchange.Operator `json:"supervisor,omitempty"`
	Authority  string            `json:"authority,omitempty"`
	// Signed are those of the two with whose signature the question came.
	Signed   []exchange.Operator `json:"signed,omitempty"`
	Rule     string              `json:"rule,omitempty"` // of the holder
	Reasons  []Reason            `json:"reasons,omitempty"`
	Erasure  *Erasure            `json:"erasure,omitempty"`
	Disposed *exchange.Disposed  `json:"disposed,omitempty"`
	Viewing  *exchange.Viewing   `json:"viewing,omitempty"`

	DeferredUntil time.Time `json:"deferredUntil,omitzero"`
	Load          uint64    `json:"load,omitempty"`
}

// Erasure is exchange.Erasure in JSON.
type Erasure struct {
	Access uint64        `json:"access"`
	Entry  uint64        `json:"entry"`
	By     exchange.Dept `json:"by"`
	Reason string        `json:"reason"`
	Time   time.Time     `json:"time"`
}

// Proof is exchange.LedgerProof in JSON; byte strings are standard base64.
type Proof struct {
	Index      uint64   `json:"index"`
	Leaf       []byte   `json:"leaf"`
	Frame      []byte   `json:"frame"`
	Size       uint64   `json:"size"`
	Path       [][]byte `json:"path"`
	Checkpoint string   `json:"checkpoint"`
}

// Reason is one failed guard with what a person needs to know about it, in the
// language of the request.
type Reason struct {
	Code    exchange.Code `json:"code"`
	Article string        `json:"article,omitempty"`
	Detail  string        `json:"detail,omitempty"`
	Text    string        `json:"text,omitempty"`
	Remedy  string        `json:"remedy,omitempty"`
}

// Problem is a problem document (RFC 9457).
type Problem struct {
	Type      string        `json:"type"`
	Title     string        `json:"title"`
	Status    int           `json:"status"`
	Detail    string        `json:"detail,omitempty"`
	Instance  string        `json:"instance,omitempty"`
	Kind      string        `json:"kind"`
	Code      exchange.Code `json:"code"`
	Hint      string        `json:"hint,omitempty"`
	TraceID   string        `json:"traceId"`
	Pointer   string        `json:"pointer,omitempty"`
	Reasons   []Reason      `json:"reasons,omitempty"`
	Retryable bool          `json:"retryable"`
	// Of a denial: the exchange that ended so, and its entry.
	ID      string        `json:"id,omitempty"`
	Outcome string        `json:"outcome,omitempty"`
	Holder  exchange.Dept `json:"holder,omitempty"`
	Item    exchange.Item `json:"item,omitempty"`
	Receipt *Receipt      `json:"receipt,omitempty"`
	// DetailKey is the cause in translatable form. Only the routes of matches send it.
	DetailKey *DetailKey `json:"detailKey,omitempty"`
}
