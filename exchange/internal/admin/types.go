package admin

import (
	"io"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/peer/feature"
	"xinqiao/exchange/internal/server"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/ledger/verify"
	"xinqiao/policy/rule"
)

// Pruned is what Prune has left of a shard.
type Pruned struct {
	store.Sealed
	Before uint64 `json:"before"` // how many were kept before
}

// BackupRequest is what a backup needs beside the node.
type BackupRequest struct {
	Config []byte   `json:"config"`       // the configuration file
	To     [][]byte `json:"to,omitempty"` // who may open it: certificates or public keys, PEM; the department's own key when there is none
}

// Saved describes a backup.
type Saved struct {
	Department exchange.Dept `json:"department"`
	Entries    uint64        `json:"entries"`
	Until      time.Time     `json:"until"`    // ledger time of the last entry
	Cosigned   uint64        `json:"cosigned"` // entries under the newest cosigned checkpoint
}

// Disclosed is what a department has disclosed to the sharing authority.
type Disclosed struct {
	Department exchange.Dept `json:"department"`
	First      uint64        `json:"first"` // index of the first entry
	Next       uint64        `json:"next"`  // the one after the last
	Details    int           `json:"details"`
}

// Exported is what an evidence file of a range holds.
type Exported struct {
	verify.Range
	Details uint64 `json:"details"`
}

// Ordered is what became of one entry of an order.
type Ordered struct {
	Entry  string `json:"entry"`
	Index  uint64 `json:"index"`
	Result string `json:"result"`
	Slot   string `json:"slot,omitempty"` // why it was not committed
}

// Renewed says what Renew came to.
type Renewed struct {
	Serial  string    `json:"serial"` // of the signing certificate in use now
	Until   time.Time `json:"until"`
	Web     time.Time `json:"web_until"` // of the HTTPS certificate in use now
	Changed bool      `json:"changed"`   // the ledger holds them since this call
}

// CatalogueChange says which items of the department's catalogue a change has put in force,
// and which it has taken out.
type CatalogueChange struct {
	Added   []exchange.Item `json:"added"`
	Changed []exchange.Item `json:"changed"`
	Removed []exchange.Item `json:"removed"`
}

// Published says what became of a signed bundle in the rules directory.
type Published struct {
	Kind    rule.Kind `json:"kind"`
	Version uint64    `json:"version"`
	Changed bool      `json:"changed"` // it is in force since this call; otherwise since before
}

// Suspension names who is to be off the roster at once.
type Suspension struct {
	Operators []exchange.Operator `json:"operators,omitempty"`
	Key       []byte              `json:"key,omitempty"`  // whoever signs with this public key
	Unit      exchange.Unit       `json:"unit,omitempty"` // all of this part of the department
}

// ReplayRequest holds a draft of rules against a part of the past, one page at a time.
type ReplayRequest struct {
	Rules        map[string][]byte `json:"rules,omitempty"` // files by name; see ReadDraft
	Restrictions map[string][]byte `json:"restrictions"`
	From         time.Time         `json:"from"`
	Cursor       string            `json:"cursor,omitempty"` // Replayed.Next of the page before
}

// ReadDraft reads the rules in dir, signed or not.
func ReadDraft(dir string) (r ReplayRequest, err error) {
	r.Rules, r.Restrictions, err = governance.ReadRules(dir)
	return r, err
}

// Replayed is what a draft makes of past decisions to which the department is a party.
type Replayed struct {
	Decisions uint64               `json:"decisions"` // judged again
	Flips     []Flip               `json:"flips"`     // those that come out otherwise, newest first
	Unjudged  map[local.Gap]uint64 `json:"unjudged"`  // could not be judged, by why
	Next      string               `json:"next,omitempty"`
}

// Flip is a decision that a draft would change. Without a code it is allowed.
type Flip struct {
	Index     uint64          `json:"index"`
	Entry     string          `json:"entry"`
	Time      time.Time       `json:"time"`
	Holder    exchange.Dept   `json:"holder"`
	Requester exchange.Dept   `json:"requester"`
	Item      exchange.Item   `json:"item"`
	Was       []exchange.Code `json:"was"`
	Now       []exchange.Code `json:"now"`
}

// Add puts the next page behind r, which may be zero.
func (r *Replayed) Add(next Replayed) {
	next.Decisions += r.Decisions
	next.Flips = slices.Insert(next.Flips, 0, r.Flips...)
	for gap, n := range r.Unjudged {
		next.Unjudged[gap] += n
	}
	*r = next
}

// Caller is a system that may call, as its administrator sees it.
type Caller struct {
	Name         string         `json:"name"`
	Unit         exchange.Unit  `json:"unit,omitempty"`
	Token        bool           `json:"token"`        // its token is accepted
	Signature    bool           `json:"signature"`    // its signature is
	Certificates int            `json:"certificates"` // of which it has to show one, if there are any
	Scopes       []server.Scope `json:"scopes"`
	Ends         time.Time      `json:"ends"` // by its expiry or its last certificate
	// Endpoints are served. WithheldEndpoints are only configured.
	Endpoints         []string `json:"endpoints,omitempty"`
	WithheldEndpoints []string `json:"withheldEndpoints,omitempty"`
}

// SystemsChange names the systems that ReloadSystems has done something about.
type SystemsChange struct {
	File    string   `json:"file"` // that the node has read
	Added   []string `json:"added,omitempty"`
	Changed []string `json:"changed,omitempty"`
	Removed []string `json:"removed,omitempty"`
	// Refused are still configured, but may no longer call: they are on hold or unsigned.
	Refused []string `json:"refused,omitempty"`
	// Looser are those of Changed that needed a certificate and a token or key, and now one of the two.
	Looser []string `json:"looser,omitempty"`
	// Holds are the systems and settings that the node refuses or limits, because the file may be older.
	Holds []RestoreHold `json:"holds,omitempty"`
	// Unsigned are the systems that are refused or limited until two administrators sign their configuration.
	Unsigned []string `json:"unsigned,omitempty"`
	// Withheld are the endpoints that are not served although their systems may call.
	Withheld []WithheldEndpoint `json:"withheldEndpoints,omitempty"`
}

// InquiryPage lists the consents about which this department has to ask people, without
// telling whom or what.
type InquiryPage struct {
	Inquiries []InquiryInfo `json:"inquiries"`
	Next      string        `json:"next,omitempty"`
}

// InquiryInfo is an inquiry for whoever runs the node or audits it.
type InquiryInfo struct {
	Consent   string        `json:"consent"`
	Requester exchange.Dept `json:"requester"`
	Assurance string        `json:"assurance"`
	Given     bool          `json:"given"` // something was given on it already
	AskBy     time.Time     `json:"askBy"`
	Late      bool          `json:"late"`
}

// NoticePage lists what people were not told yet, without telling whom or what.
type NoticePage struct {
	Notices []NoticeInfo `json:"notices"`
	Next    string       `json:"next,omitempty"`
}

// NoticeInfo is a notice for whoever runs the node or audits it.
type NoticeInfo struct {
	Exchange string               `json:"exchange"`
	Index    uint64               `json:"index"` // of the access on the ledger
	Holder   exchange.Dept        `json:"holder"`
	Unit     exchange.Unit        `json:"unit,omitempty"` // whose people have asked
	State    exchange.NoticeState `json:"state"`
	Due      time.Time            `json:"due"`
	// Of one that is or was deferred: the latest reason, who approved it, and how often.
	Reason     exchange.Withholding `json:"reason,omitempty"`
	Supervisor exchange.Operator    `json:"supervisor,omitempty"`
	Deferred   uint32               `json:"deferred,omitempty"`
}

// CorrectionAct is what a person does about a correction: files one, answers one, or looks at
// it.
type CorrectionAct struct {
	File   *exchange.CorrectionForm   `json:"file,omitempty"`
	ID     string                     `json:"id,omitempty"` // of the one to be answered or shown
	Answer *exchange.CorrectionRuling `json:"answer,omitempty"`
}

// CopyAct asks what an annotated copy says of itself.
type CopyAct struct {
	Signed []byte `json:"signed"`
	File   string `json:"sm3"` // of the file in it
}

// ReadableAct is what a readable copy contains about its annotated document.
type ReadableAct struct {
	Signed      []byte `json:"signed"` // the holder's annotation
	Name        string `json:"file"`
	Hash        string `json:"sm3"`
	Statement   []byte `json:"statement"`
	Signature   []byte `json:"signature"`
	Certificate []byte `json:"certificate"`
}

// LicenceAct is what a person does about a licence: issues one, changes one, or looks at it.
type LicenceAct struct {
	Issue  *exchange.LicenceForm   `json:"issue,omitempty"`
	Change *exchange.LicenceChange `json:"change,omitempty"`
	ID     string                  `json:"id,omitempty"` // of the one to be shown
}

// LicenceRows are licences that a person has issued in one go.
type LicenceRows struct {
	Forms []exchange.LicenceForm `json:"forms"`
	Check bool                   `json:"check,omitempty"` // say what is wrong with them, and issue none
}

// LicenceRow is what became of one of them. Neither: it was only checked, and conforms.
type LicenceRow struct {
	Licence *exchange.Licence `json:"licence,omitempty"`
	Refused *Refused          `json:"refused,omitempty"`
}

// Refused says why something was not done, and what to do.
type Refused struct {
	Code    exchange.Code `json:"code"`
	Pointer string        `json:"pointer,omitempty"` // JSON pointer into the form
	Msg     string        `json:"message"`
	Hint    string        `json:"hint,omitempty"`
}

// ExpiringList is what the issuer of licences should look at.
type ExpiringList struct {
	Licences []exchange.Lapsing `json:"licences"`
	More     bool               `json:"more,omitempty"`
}

// SnapshotQuery selects an optional part of a snapshot. Only the first field that is set takes effect.
type SnapshotQuery struct {
	Shares, Catalogue, Rules, Estates bool
	// Uses adds what a change could break: this department's with Catalogue or Rules, and otherwise everybody's.
	Uses bool
}

func (q *SnapshotQuery) params() params {
	return params{"shares": &q.Shares, "catalogue": &q.Catalogue, "rules": &q.Rules, "estates": &q.Estates,
		"uses": &q.Uses}
}

// EraseRequest names an access, by index or id, whose detail is to be erased.
type EraseRequest struct {
	Entry  string
	Reason ledger.EraseReason
	// Approval is an encoded governance.Erasure. It is needed until the access's retention period ends.
	Approval []byte
}

func (r *EraseRequest) params() params { return params{"entry": &r.Entry, "reason": &r.Reason} }

// ExportRequest selects the entries of an evidence file.
type ExportRequest struct {
	verify.Range
	Details bool // include the details that this department can open
}

func (r *ExportRequest) params() params {
	return params{"first": &r.First, "next": &r.Next, "details": &r.Details}
}

// Span is a half-open range.
type Span struct{ From, To uint64 }

func (s *Span) params() params { return params{"from": &s.From, "to": &s.To} }

// Attachment is a file for a licence.
type Attachment struct {
	Form    exchange.PartForm
	Content io.Reader
}

// FeatureReport lists the enabled ledger features and what each member's node supports.
type FeatureReport struct {
	Enabled []ledger.Feature  `json:"enabled"`
	Members []feature.Support `json:"members"`
	// UpgradeMode is true while the node does no business because a required feature is not enabled.
	UpgradeMode bool `json:"upgradeMode"`
}

// SourceAcceptance names an item and the number of rows that its owner has found to be right.
type SourceAcceptance struct {
	Item exchange.Item `json:"item"`
	Rows int           `json:"rows"`
	// SM3 is the export's hash. It is required to confirm an export that may have been replaced.
	SM3 string `json:"sm3,omitempty"`
}
