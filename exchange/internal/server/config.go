package server

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
)

// Exchanges asks other departments. A denial is an Answer with a nil error; an
// error says that the exchange did not end. With an error of kind Undetermined
// the Answer still carries the exchange's ID when one was assigned, so that the
// system can ask for it later.
type Exchanges interface {
	// Ask conducts one exchange. The same system, key and question yield the
	// same answer; another question under a used key is a Conflict.
	Ask(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error)
	// AskLater is Ask for a system that does not wait: what cannot be answered yet is an
	// Answer with an ID and the outcome Undecided, and the node goes on asking.
	AskLater(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error)
	// Answered returns how an exchange that system asked for ended, or NotFound.
	Answered(ctx context.Context, system, id string) (exchange.Answer, error)
	// Cancel takes back a question that is still open. What has ended stays.
	Cancel(ctx context.Context, system, id string) error
}

// Authorities keeps the authority records (授权记录) of this department.
type Authorities interface {
	// Register puts a consent on the ledger and returns once it is committed.
	Register(ctx context.Context, system, key string, f exchange.ConsentForm) (exchange.AuthorityInfo, error)
	// Notice returns what to show a person before they give a consent, in "zh-CN" or "en", and how
	// the consent refers to it.
	Notice(ctx context.Context, system string, c exchange.Covered, template, lang string) (n exchange.Notice, text string, err error)
	// ToSign returns what a subject signs with their own key to give the consent.
	ToSign(ctx context.Context, system string, f exchange.ConsentForm) (exchange.ToSign, error)
	// RegisterDuty puts a statutory duty on the ledger and returns once it is committed.
	RegisterDuty(ctx context.Context, system, key string, f exchange.DutyForm) (exchange.AuthorityInfo, error)
	// DeclareEmergency puts an emergency on the ledger, for everybody to see, and returns once it
	// is committed.
	DeclareEmergency(ctx context.Context, system, key string, f exchange.EmergencyForm) (exchange.AuthorityInfo, error)
	// RegisterDeceased records that a near relative asks about somebody who has died.
	RegisterDeceased(ctx context.Context, system, key string, f exchange.DeceasedForm) (exchange.AuthorityInfo, error)
	// Refuse records that a person has said no, and returns until when they may not be asked
	// again; Refused returns that alone, the zero time when they may. Whoever says or learns that
	// somebody has refused is recorded.
	Refuse(ctx context.Context, system string, f exchange.Refusal) (until time.Time, err error)
	Refused(ctx context.Context, system string, f exchange.Refusal) (until time.Time, err error)
	// Reconsider ends a refusal, on the word of an officer to whom the person has said that they
	// agree after all.
	Reconsider(ctx context.Context, system string, officer exchange.Operator, f exchange.Refusal) error
	// PrintedReceipt returns what a person takes home who has given or withdrawn a consent.
	PrintedReceipt(ctx context.Context, id string) (string, error)
	// Status returns the state of one record, or NotFound.
	Status(ctx context.Context, id string) (exchange.AuthorityInfo, error)
	// SearchConsents lists the consents of a person that can still be withdrawn, the newest first. That
	// somebody has looked for them is recorded.
	SearchConsents(ctx context.Context, system string, q exchange.GivenSearch) ([]exchange.Given, error)
	// Narrow has a consent cover less, and returns once no access can be committed on what
	// it covered before. What would widen it is Invalid.
	Narrow(ctx context.Context, system, id string, from exchange.Heard, to exchange.Narrowing) (exchange.AuthorityInfo, error)
	// Withdraw returns once no access can be committed on the record any more.
	// Withdrawing what is withdrawn is not an error.
	Withdraw(ctx context.Context, system, id string, from exchange.Heard, reason string) (exchange.AuthorityInfo, error)
	// WithdrawSigned is Withdraw, signed with the key with which the subject has given the consent.
	WithdrawSigned(ctx context.Context, system, id string, s exchange.OwnSignature) (exchange.AuthorityInfo, error)
}

// Catalogue lists what departments hold, in order of holder and item. The api does not
// change the list.
type Catalogue interface {
	Catalogue(ctx context.Context) ([]exchange.CatalogueItem, error)
}

// Ledger reads this node's replica of the access ledger.
type Ledger interface {
	// Search returns a page of rows, newest first, and the cursor of the next
	// page, empty at the end. That a system has looked for a person, a case or an operator
	// is recorded, and so is whose detail it opens by Row, and what it takes away by Evidence.
	Search(ctx context.Context, system string, q exchange.LedgerQuery) (rows []exchange.LedgerRow, next string, err error)
	// Unsearched says what Search does not reach.
	Unsearched() exchange.Unsearched
	// Feed returns up to limit rows after a ledger index, oldest first, -1 being before
	// the first: each once, and only what is cosigned.
	Feed(ctx context.Context, after int64, limit int) ([]exchange.LedgerRow, error)
	// Row returns one entry, or NotFound.
	Row(ctx context.Context, system string, index uint64) (exchange.LedgerRow, error)
	// Proof returns what shows offline that an entry stands in the ledger.
	Proof(ctx context.Context, index uint64) (exchange.LedgerProof, error)
	// Checkpoint returns the latest cosigned note.
	Checkpoint(ctx context.Context) (string, error)
	// Evidence returns an evidence file (zip) for the entries.
	Evidence(ctx context.Context, system string, indices []uint64) ([]byte, error)
}

// Notices is what people have to be told by this department, and asked.
type Notices interface {
	// DueNotices returns a page of what is due and the cursor of the next, empty at
	// the end.
	DueNotices(ctx context.Context, system string, p exchange.Page) (list []exchange.OwedNotice, next string, err error)
	// DeliverNotice and DeferNotice record what became of the notice of an exchange. To
	// say the same again is no error.
	DeliverNotice(ctx context.Context, system, id string, d exchange.Delivery) (exchange.OwedNotice, error)
	DeferNotice(ctx context.Context, system, id string, d exchange.Deferral) (exchange.OwedNotice, error)
	// Inquiries returns a page of the consents about which people have to be asked, as
	// DueNotices does.
	Inquiries(ctx context.Context, system string, p exchange.Page) (list []exchange.Inquiry, next string, err error)
	// Confirm records what the person has said about a consent. A no ends it before
	// Confirm returns.
	Confirm(ctx context.Context, system, id string, r exchange.Reply) (exchange.AuthorityInfo, error)
}

// Corrections deals with values that turned out wrong.
type Corrections interface {
	// Corrections returns a page of those to which this department is a party, be it as
	// who got the value, and the cursor of the next, empty at the end.
	Corrections(ctx context.Context, p exchange.Page) (list []exchange.Correction, next string, err error)
	// FileCorrection and AnswerCorrection return once it stands on the ledger. To say the
	// same again is no error.
	FileCorrection(ctx context.Context, system string, f exchange.CorrectionForm) (exchange.Correction, error)
	AnswerCorrection(ctx context.Context, system, id string, r exchange.CorrectionRuling) (exchange.Correction, error)
}

// Disposals is what this department and others may not keep any longer.
type Disposals interface {
	// Overdue returns a page of the answers whose time is over, and the cursor of the next,
	// empty at the end.
	Overdue(ctx context.Context, p exchange.Page) (list []exchange.Overdue, next string, err error)
	// Dispose returns by when the ledger has the certificates.
	Dispose(ctx context.Context, system string, f exchange.DisposalForm) (exchange.Certified, error)
}

// Licences is the register of the electronic licences that this department has issued, and
// what became of those of others that it was shown.
type Licences interface {
	// IssueLicence and ChangeLicence return once the ledger says so. To say the same again is
	// no error.
	IssueLicence(ctx context.Context, system string, f exchange.LicenceForm) (exchange.Licence, error)
	ChangeLicence(ctx context.Context, system string, c exchange.LicenceChange) (exchange.Licence, error)
	// Licence returns one of them, or NotFound.
	Licence(ctx context.Context, id string) (exchange.Licence, error)
	// Lapsed returns a page of the system's own answers about licences that are not valid any
	// more, and the cursor of the next, empty at the end.
	Lapsed(ctx context.Context, system string, p exchange.Page) (list []exchange.Lapsed, next string, err error)
}

// Files gives out the files that answers name, and takes those of licences.
type Files interface {
	// Upload begins to take a file, or says how far it has come; Receive takes its next piece.
	// Both can be said again.
	Upload(ctx context.Context, system string, f exchange.FileForm) (exchange.Upload, error)
	Receive(ctx context.Context, system, id string, n int, piece []byte) (exchange.Upload, error)
	// Copy returns the annotated copy of the file that a field of an answer to system names.
	Copy(ctx context.Context, system, id string, field exchange.Field) (Copy, error)
}

// A Copy is read from anywhere to its end, and is always the same.
type Copy interface {
	Size() int64
	Tag() string // names the content
	WriteFrom(ctx context.Context, w io.Writer, from int64) error
}

// Unit is what the systems of one unit (单位) of the department reach: what its own people have
// asked, and what was registered for it.
type Unit interface {
	Exchanges
	Authorities
	Ledger
	Notices
}

// Config is what the API needs. Fields are required unless said otherwise.
type Config struct {
	Exchanges   Exchanges
	Authorities Authorities
	Catalogue   Catalogue
	Ledger      Ledger
	Notices     Notices
	Corrections Corrections
	Disposals   Disposals
	Licences    Licences
	Files       Files
	Systems     []System // until Handler.Admit names others
	// Oversight is optional. Without it, the routes of flags and reviews answer 404.
	Oversight Oversight
	// Matters, Cases, Deposits, Events and Feedback are optional in the same way.
	Matters  Matters
	Cases    Cases
	Deposits Deposits
	Events   Events
	Feedback Feedback
	// CaseNames is nil if Cases is.
	CaseNames CaseNames
	// ReadableCopies is optional in the same way.
	ReadableCopies ReadableCopies
	// Certificates is optional in the same way.
	Certificates Certificates
	// Recalls is optional in the same way.
	Recalls Recalls
	// Matches is optional in the same way.
	Matches Matches
	// CourtOrders is optional in the same way.
	CourtOrders CourtOrders
	// Blocks is optional in the same way.
	Blocks Blocks
	// CallDuties is required if an endpoint has a statutory duty.
	CallDuties CallDuties
	// Timestamps is optional in the same way.
	Timestamps Timestamps
	// Overview and Bureau are optional in the same way.
	Overview Overview
	Bureau   Bureau
	// Read, if set, runs each handler that answers from this node's replica, or refuses while the replica is behind.
	Read func(ctx context.Context, handler func() error) error
	// Unit takes the place of Exchanges, Authorities, Ledger and Notices for the systems of a
	// unit. Required when a system has one.
	Unit func(exchange.Unit) Unit
	// Host reports whether callers reach this node under a host name or address. A
	// signed request for another host is refused. Required when a system has a key.
	Host       func(host string) bool
	Population exchange.Population // zero: real people
	// PopulationOf, if set, returns the population by which one subject is checked; see CatalogueItem.IssuedCodes.
	PopulationOf func(exchange.Subject) exchange.Population
	// DepartmentName, if set, lets a search of the catalogue find items by their holder's name.
	DepartmentName func(dept exchange.Dept, lang string) string
	// Explain tells a person what a code of denial means; policy.Explain is one.
	Explain func(code exchange.Code, lang string) (text, article, remedy string)
	Engine  gm.Engine // hashes tokens, verifies signatures
	Clock   func() time.Time
	Log     *slog.Logger
	// CursorKey is the secret that signs cursors (HMAC-SM3). They hold for as long as it stays the same.
	CursorKey gm.Digest
	// Unavailable, when not nil, returns why no system may be authenticated for a route of that scope now, or nil.
	Unavailable func(Scope) *exchange.Error
	// StorageErr, when not nil, returns why the node's database fails every call, or nil while it works.
	StorageErr func() error
	// Remark, when not nil, returns text in a language to append to the detail of problems with a code.
	Remark func(code exchange.Code, language string) string
	// AcceptedBases, if set, names the legal bases that a holder's rules accept from this department for an item.
	AcceptedBases func(ctx context.Context, holder exchange.Dept, item exchange.Item) []string
	// Observe, when not nil, is called once per request with the route's
	// pattern, never with a path.
	Observe func(route string, status int, seconds float64)
	// Limits, if set, learns which systems reach a limit.
	Limits *fair.Monitor
	// MaxInFlight bounds concurrent requests; 0 means 256. One system may have half of them, and a quarter may
	// transfer files.
	MaxInFlight int
}

type populationOf = func(exchange.Subject) exchange.Population

func (c *Config) check() error {
	switch {
	case c.Exchanges == nil || c.Authorities == nil || c.Catalogue == nil || c.Ledger == nil || c.Notices == nil || c.Corrections == nil || c.Disposals == nil || c.Licences == nil || c.Files == nil:
		return errors.New("api: Exchanges, Authorities, Catalogue, Ledger, Notices, Corrections, Disposals, Licences and Files are required")
	case c.Explain == nil || c.Engine == nil || c.Clock == nil || c.Log == nil || c.CursorKey == gm.Digest{}:
		return errors.New("api: Explain, Engine, Clock, Log and CursorKey are required")
	}
	if p := c.Population; c.PopulationOf == nil {
		c.PopulationOf = func(exchange.Subject) exchange.Population { return p }
	}
	if c.MaxInFlight <= 0 {
		c.MaxInFlight = 256
	}
	return nil
}
