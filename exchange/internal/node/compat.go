package node

import (
	"context"
	"io"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/node/stamping"
	"xinqiao/exchange/internal/oversight/syslog"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/ledger"
	"xinqiao/ledger/archive"
	"xinqiao/ledger/audit"
	"xinqiao/ledger/verify"
	"xinqiao/policy/authority"
)

// Types that other packages define and document.
type (
	BackupRequest     = admin.BackupRequest
	Caller            = admin.Caller
	CatalogueChange   = admin.CatalogueChange
	CopyAct           = admin.CopyAct
	CorrectionAct     = admin.CorrectionAct
	Disclosed         = admin.Disclosed
	Exported          = admin.Exported
	Flip              = admin.Flip
	InquiryInfo       = admin.InquiryInfo
	InquiryPage       = admin.InquiryPage
	LapsingList       = admin.LapsingList
	LicenceAct        = admin.LicenceAct
	LicenceRow        = admin.LicenceRow
	LicenceRows       = admin.LicenceRows
	NoticeInfo        = admin.NoticeInfo
	NoticePage        = admin.NoticePage
	Ordered           = admin.Ordered
	OverduePage       = api.OverduePage
	Pruned            = admin.Pruned
	Published         = admin.Published
	Refused           = admin.Refused
	Renewed           = admin.Renewed
	ReplayRequest     = admin.ReplayRequest
	Replayed          = admin.Replayed
	Saved             = admin.Saved
	Suspension        = admin.Suspension
	SystemsChange     = admin.SystemsChange
	Admission         = governance.Admission
	Application       = governance.Application
	CatalogueEntry    = governance.CatalogueEntry
	CatalogueStanding = governance.CatalogueStanding
	CatalogueState    = governance.CatalogueState
	Charter           = governance.Charter
	CharterGrant      = governance.CharterGrant
	CharterMember     = governance.CharterMember
	ConsentAnswer     = governance.ConsentAnswer
	Founding          = governance.Founding
	Genesis           = governance.Genesis
	HeldBundle        = governance.HeldBundle
	Listed            = governance.Listed
	Lost              = governance.Lost
	ReviewAct         = governance.ReviewAct
	RosterChange      = governance.RosterChange
	RosterSigning     = governance.RosterSigning
	RuleBook          = governance.RuleBook
	RuleStanding      = governance.RuleStanding
	ShareAct          = governance.ShareAct
	ShareInfo         = governance.ShareInfo
	ShareStanding     = governance.ShareStanding
	ShareStepInfo     = governance.ShareStepInfo
	Signing           = governance.Signing
	Standing          = governance.Standing
	StandingGrant     = governance.StandingGrant
	StandingMember    = governance.StandingMember
	StandingNode      = governance.StandingNode
	StandingReviews   = governance.StandingReviews
	StandingStep      = governance.StandingStep
	Vote              = governance.Vote
	Config            = host.Config
	ListSource        = host.ListSource
	Listen            = host.Listen
	Operator          = host.Operator
	Options           = host.Options
	Retention         = host.Retention
	System            = host.System
	Web               = host.Web
	BackupKey         = maintain.BackupKey
	Elsewhere         = maintain.Elsewhere
	Finding           = maintain.Finding
	Invitation        = maintain.Invitation
	Joining           = maintain.Joining
	Reason            = maintain.Reason
	Repaired          = maintain.Repaired
	RepairedShard     = maintain.RepairedShard
	RestoreRequest    = maintain.RestoreRequest
	Restored          = maintain.Restored
)

// Constants that other packages define and document.
const (
	AdminSocket           = admin.SocketName
	WholeTrailer          = admin.WholeTrailer
	Absent                = governance.Absent
	ItemInForce           = governance.ItemInForce
	ItemIncomplete        = governance.ItemIncomplete
	ItemObjected          = governance.ItemObjected
	Promised              = governance.Promised
	Replicates            = governance.Replicates
	Unsigned              = governance.Unsigned
	Votes                 = governance.Votes
	DefaultRate           = host.DefaultRate
	FindingFail           = maintain.FindingFail
	FindingOK             = maintain.FindingOK
	FindingWarn           = maintain.FindingWarn
	ReasonAgent           = maintain.ReasonAgent
	ReasonCRL             = maintain.ReasonCRL
	ReasonCert            = maintain.ReasonCert
	ReasonCertEnded       = maintain.ReasonCertEnded
	ReasonCertEnds        = maintain.ReasonCertEnds
	ReasonCertForeign     = maintain.ReasonCertForeign
	ReasonCertKey         = maintain.ReasonCertKey
	ReasonCheckpoint      = maintain.ReasonCheckpoint
	ReasonClock           = maintain.ReasonClock
	ReasonClockUnknown    = maintain.ReasonClockUnknown
	ReasonConfig          = maintain.ReasonConfig
	ReasonDataWrite       = maintain.ReasonDataWrite
	ReasonFileSystem      = maintain.ReasonFileSystem
	ReasonForgotten       = maintain.ReasonForgotten
	ReasonNoData          = maintain.ReasonNoData
	ReasonVotersWaiting   = maintain.ReasonVotersWaiting
	ReasonGenesis         = maintain.ReasonGenesis
	ReasonHalfRestored    = maintain.ReasonHalfRestored
	ReasonIndexing        = maintain.ReasonIndexing
	ReasonKeyring         = maintain.ReasonKeyring
	ReasonKeyringMode     = maintain.ReasonKeyringMode
	ReasonLedger          = maintain.ReasonLedger
	ReasonLocked          = maintain.ReasonLocked
	ReasonNoMajority      = maintain.ReasonNoMajority
	ReasonNotReady        = maintain.ReasonNotReady
	ReasonNotRunning      = maintain.ReasonNotRunning
	ReasonOwnFiles        = maintain.ReasonOwnFiles
	ReasonPassphrase      = maintain.ReasonPassphrase
	ReasonPeerForeign     = maintain.ReasonPeerForeign
	ReasonPeerRefuses     = maintain.ReasonPeerRefuses
	ReasonPeerSilent      = maintain.ReasonPeerSilent
	ReasonPort            = maintain.ReasonPort
	ReasonPortSilent      = maintain.ReasonPortSilent
	ReasonPortTaken       = maintain.ReasonPortTaken
	ReasonRulesEnd        = maintain.ReasonRulesEnd
	ReasonSecretOpen      = maintain.ReasonSecretOpen
	ReasonSlowDisk        = maintain.ReasonSlowDisk
	ReasonSource          = maintain.ReasonSource
	ReasonSourceByName    = maintain.ReasonSourceByName
	ReasonSourceUnchecked = maintain.ReasonSourceUnchecked
	ReasonSourceData      = maintain.ReasonSourceData
	ReasonSourceSilent    = maintain.ReasonSourceSilent
	ReasonSourceAgeing    = maintain.ReasonSourceAgeing
	ReasonSourceStale     = maintain.ReasonSourceStale
	ReasonSourceContract  = maintain.ReasonSourceContract
	ReasonSourceUnscanned = maintain.ReasonSourceUnscanned
	ReasonAddress         = maintain.ReasonAddress
	ReasonSpace           = maintain.ReasonSpace
	ReasonUnsigned        = maintain.ReasonUnsigned
)

// Errors that other packages define and document.
var (
	ErrLedgerShort   = governance.ErrLedgerShort
	ErrNotLost       = governance.ErrNotLost
	ErrNotSigner     = governance.ErrNotSigner
	ErrOrder         = governance.ErrOrder
	ErrRecovery      = governance.ErrRecovery
	ErrRecoveryOld   = governance.ErrRecoveryOld
	ErrSignedAlready = governance.ErrSignedAlready
	ErrTickets       = governance.ErrTickets
	ErrUnproven      = governance.ErrUnproven
	ErrForeignData   = host.ErrForeignData
	ErrHalfRestored  = host.ErrHalfRestored
	ErrNotInForce    = host.ErrNotInForce
	ErrRevoked       = host.ErrRevoked
	ErrAddress       = maintain.ErrAddress
	ErrBackup        = maintain.ErrBackup
	ErrBackupArchive = maintain.ErrBackupArchive
	ErrBackupForeign = maintain.ErrBackupForeign
	ErrBackupGenesis = maintain.ErrBackupGenesis
	ErrOlderKeys     = host.ErrOlderKeys
	ErrBackupKey     = maintain.ErrBackupKey
	ErrDamaged       = maintain.ErrDamaged
	ErrGenesis       = maintain.ErrGenesis
	ErrGenesisDigest = maintain.ErrGenesisDigest
	ErrHolds         = maintain.ErrHolds
	ErrNoLedger      = maintain.ErrNoLedger
	ErrNotAdmitted   = maintain.ErrNotAdmitted
	ErrNotOurs       = maintain.ErrNotOurs
	ErrOtherGenesis  = maintain.ErrOtherGenesis
	ErrRestoring     = maintain.ErrRestoring
	ErrRuns          = maintain.ErrRuns
	ErrUnreached     = maintain.ErrUnreached
	ErrNobody        = publish.ErrNobody
	ErrNotRaised     = publish.ErrNotRaised
	ErrOlder         = publish.ErrOlder
)

// ReadAdministrators calls [governance.ReadAdministrators].
func ReadAdministrators(text []byte) (list []exchange.Administrator, err error) {
	return governance.ReadAdministrators(text)
}

// ReadApplication calls [governance.ReadApplication].
func ReadApplication(e gm.Engine, content []byte) (a Application, err error) {
	return governance.ReadApplication(e, content)
}

// Backup calls [maintain.Backup].
func Backup(ctx context.Context, c Config, r BackupRequest, w io.Writer, o Options) (s Saved, err error) {
	return maintain.Backup(ctx, c, r, w, o)
}

// ReadCatalogue calls [governance.ReadCatalogue].
func ReadCatalogue(path string, dept exchange.Dept) (published, drafts []exchange.CatalogueItem, err error) {
	return governance.ReadCatalogue(path, dept)
}

// CompareCatalogues calls [publish.CompareCatalogues].
func CompareCatalogues(was, now []exchange.CatalogueItem) (c CatalogueChange, err error) {
	return publish.CompareCatalogues(was, now)
}

// Load calls [host.Load].
func Load(path string) (Config, error) {
	return host.Load(path)
}

// LedgerFile calls [host.LedgerFile].
func LedgerFile(c Config) string {
	return host.LedgerFile(c)
}

// Forged calls [governance.Forged].
func Forged(list []ConsentAnswer, dept exchange.Dept) (denied, all int) {
	return governance.Forged(list, dept)
}

// NewAudit calls [query.NewAudit].
func NewAudit(t verify.Trust, e gm.Engine, open audit.Opener) *audit.Audit {
	return query.NewAudit(t, e, open)
}

// Reasons calls [maintain.Reasons].
func Reasons() []Reason {
	return maintain.Reasons()
}

// Doctor calls [maintain.Doctor].
func Doctor(ctx context.Context, path string, o Options) []Finding {
	return maintain.Doctor(ctx, path, o)
}

// ReadCharter calls [governance.ReadCharter].
func ReadCharter(path string, now time.Time) (Founding, error) {
	return governance.ReadCharter(path, now)
}

// ReadGenesis calls [governance.ReadGenesis].
func ReadGenesis(path string) (Genesis, error) {
	return governance.ReadGenesis(path)
}

// Found calls [governance.Found].
func Found(e gm.Engine, s ledger.Signer, f Founding) (Genesis, error) {
	return governance.Found(e, s, f)
}

// CheckInvitation calls [maintain.CheckInvitation].
func CheckInvitation(c Config, in Invitation, digest string, now time.Time) (Joining, error) {
	return maintain.CheckInvitation(c, in, digest, now)
}

// ReadStanding calls [governance.ReadStanding].
func ReadStanding(b []byte) (s Standing, err error) {
	return governance.ReadStanding(b)
}

// Rejoin calls [maintain.Rejoin].
func Rejoin(c Config) (aside string, err error) {
	return maintain.Rejoin(c)
}

// RecoveryOf calls [governance.RecoveryOf].
func RecoveryOf(standings []Standing, lost Lost) (Standing, []ledger.FactChange, error) {
	return governance.RecoveryOf(standings, lost)
}

// Recover calls [maintain.Recover].
func Recover(ctx context.Context, c Config, order []byte, o Options) (ledger.Recovery, error) {
	return maintain.Recover(ctx, c, order, o)
}

// Repair calls [maintain.Repair].
func Repair(ctx context.Context, c Config, o Options, read Elsewhere) (r Repaired, err error) {
	return maintain.Repair(ctx, c, o, read)
}

// ReadDraft calls [admin.ReadDraft].
func ReadDraft(dir string) (r ReplayRequest, err error) {
	return admin.ReadDraft(dir)
}

// Restore calls [maintain.Restore].
func Restore(ctx context.Context, r RestoreRequest, o Options) (done Restored, err error) {
	return maintain.Restore(ctx, r, o)
}

// BackupKeys calls [maintain.BackupKeys].
func BackupKeys(k *keyring.Keyring) (keys []BackupKey) {
	return maintain.BackupKeys(k)
}

// NextRoster calls [host.NextRoster].
func NextRoster(e gm.Engine, c Config, s Standing, now, until time.Time) (*RosterSigning, error) {
	return host.NextRoster(e, c, s, now, until)
}

// NextRosterReinstating is NextRoster, and lifts the suspensions of the given operators.
func NextRosterReinstating(e gm.Engine, c Config, s Standing, now, until time.Time,
	reinstate ...exchange.Operator) (*RosterSigning, error) {
	return host.NextRoster(e, c, s, now, until, reinstate...)
}

// ReadRuleBook calls [host.ReadRuleBook].
func ReadRuleBook(c Config, dir string, s Standing) (book RuleBook, err error) {
	return host.ReadRuleBook(c, dir, s)
}

// FoundingStanding calls [governance.FoundingStanding].
func FoundingStanding(path string) (Standing, error) {
	return governance.FoundingStanding(path)
}

// Scrub calls [maintain.Scrub].
func Scrub(ctx context.Context, c Config, o Options, read Elsewhere) (entries uint64, err error) {
	return maintain.Scrub(ctx, c, o, read)
}

// ReadStored calls [maintain.ReadStored].
func ReadStored(path, bucket string, back bool, w io.Writer) error {
	return maintain.ReadStored(path, bucket, back, w)
}

// ReadShareRequest calls [governance.ReadShareRequest].
func ReadShareRequest(path string, asking exchange.Dept) (*CharterGrant, error) {
	return governance.ReadShareRequest(path, asking)
}

// Signings calls [governance.Signings].
func Signings(e gm.Engine, dept exchange.Dept, dir string, s Standing, now, until time.Time) (list []Signing, err error) {
	return governance.Signings(e, dept, dir, s, now, until)
}

// CheckSources calls [maintain.CheckSources].
func CheckSources(ctx context.Context, c Config, progress func(exchange.Item, int)) ([]quality.Report, error) {
	return maintain.CheckSources(ctx, c, progress)
}

// Prune calls [query.Ledger.Prune].
func (n *Node) Prune(ctx context.Context, now time.Time) (done []Pruned, err error) {
	return n.query.Prune(ctx, now)
}

// Archived calls [query.Ledger.Archived].
func (n *Node) Archived() archive.Source {
	return n.query.Archived()
}

// PublishCatalogue calls [publish.Publisher.PublishCatalogue].
func (n *Node) PublishCatalogue(ctx context.Context) (CatalogueChange, error) {
	return n.publisher.PublishCatalogue(ctx)
}

// Inquiries calls [service.Service.Inquiries].
func (n *Node) Inquiries(ctx context.Context, cursor string) (page InquiryPage, err error) {
	return n.service.Inquiries(ctx, cursor)
}

// Corrections calls [service.Service.Corrections].
func (n *Node) Corrections(ctx context.Context) ([]exchange.Correction, error) {
	return n.service.Corrections(ctx)
}

// Correct calls [service.Service.Correct].
func (n *Node) Correct(ctx context.Context, a CorrectionAct) (c exchange.Correction, err error) {
	return n.service.Correct(ctx, admin.Principal{}, a)
}

// Disclose calls [query.Ledger.Disclose].
func (n *Node) Disclose(ctx context.Context, since time.Time, w io.Writer) (d Disclosed, err error) {
	return n.query.Disclose(ctx, admin.Principal{}, since, w)
}

// Overdue calls [service.Service.Overdue].
func (n *Node) Overdue(ctx context.Context, cursor string) (page OverduePage, err error) {
	return n.service.Overdue(ctx, cursor)
}

// Dispose calls [service.Service.Dispose].
func (n *Node) Dispose(ctx context.Context, f exchange.DisposalForm) (exchange.Certified, error) {
	return n.service.Dispose(ctx, f)
}

// Review calls [publish.Publisher.Review].
func (n *Node) Review(ctx context.Context, a ReviewAct) (authority.Emergency, error) {
	return n.publisher.Review(ctx, a)
}

// Erase calls [query.Ledger.Erase] without an approval.
func (n *Node) Erase(ctx context.Context, access string, reason ledger.EraseReason) ([]Ordered, error) {
	return n.query.Erase(ctx, admin.EraseRequest{Entry: access, Reason: reason})
}

// Export calls [query.Ledger.Export].
func (n *Node) Export(ctx context.Context, r verify.Range, details bool, w io.Writer) (x Exported, err error) {
	return n.query.Export(ctx, admin.Principal{}, r, details, w)
}

// CheckCopy calls [service.Service.CheckCopy].
func (n *Node) CheckCopy(ctx context.Context, a CopyAct) (exchange.Annotation, error) {
	return n.service.CheckCopy(ctx, a)
}

// License calls [service.Service.License].
func (n *Node) License(ctx context.Context, a LicenceAct) (l exchange.Licence, err error) {
	return n.service.License(ctx, admin.Principal{}, a)
}

// LicenseAll calls [service.Service.LicenseAll].
func (n *Node) LicenseAll(ctx context.Context, in LicenceRows) ([]LicenceRow, error) {
	return n.service.LicenseAll(ctx, in)
}

// Lapsing calls [service.Service.Lapsing].
func (n *Node) Lapsing(ctx context.Context) (LapsingList, error) {
	return n.service.Lapsing(ctx, admin.Principal{})
}

// Notices calls [service.Service.Notices].
func (n *Node) Notices(ctx context.Context, cursor string) (page NoticePage, err error) {
	return n.service.Notices(ctx, cursor)
}

// Standing calls [cluster.Cluster.Standing].
func (n *Node) Standing(ctx context.Context) (Standing, error) {
	return n.cluster.Standing(ctx)
}

// Submit calls [cluster.Cluster.Submit].
func (n *Node) Submit(ctx context.Context, order []byte) ([]Ordered, error) {
	return n.cluster.Submit(ctx, order)
}

// Publish calls [publish.Publisher.Publish].
func (n *Node) Publish(ctx context.Context) ([]Published, error) {
	return n.publisher.Publish(ctx)
}

// RuleStanding calls [publish.Publisher.RuleStanding].
func (n *Node) RuleStanding(ctx context.Context) (Standing, error) {
	return n.publisher.RuleStanding(ctx)
}

// Renew calls [host.Host.Renew].
func (n *Node) Renew(ctx context.Context, forget bool) (Renewed, error) {
	return n.host.Renew(ctx, forget)
}

// Replay calls [query.Ledger.Replay].
func (n *Node) Replay(ctx context.Context, req ReplayRequest) (page Replayed, err error) {
	return n.query.Replay(ctx, req)
}

// PublishRoster calls [publish.Publisher.PublishRoster].
func (n *Node) PublishRoster(ctx context.Context) ([]Published, error) {
	return n.publisher.PublishRoster(ctx)
}

// Share calls [publish.Publisher.Share].
func (n *Node) Share(ctx context.Context, a ShareAct) (ShareInfo, error) {
	return n.publisher.Share(ctx, a)
}

// Suspend calls [publish.Publisher.Suspend].
func (n *Node) Suspend(ctx context.Context, who Suspension) ([]exchange.Operator, error) {
	return n.publisher.Suspend(ctx, who)
}

// Webhook is where a calling system receives its events.
type Webhook = host.Webhook

// Syslog is the collector that receives the audit events.
type Syslog = syslog.Collector

// Timestamps is the authority that stamps the ledger's checkpoints.
type Timestamps = stamping.Authority

// ReasonTimestamps means that the last attempt to obtain a time-stamp failed.
const ReasonTimestamps = maintain.ReasonTimestamps

// ReasonTimestampsUntried means that it is not known whether the time-stamping authority works.
const ReasonTimestampsUntried = maintain.ReasonTimestampsUntried

// ReasonForwardedCert means that a certificate in a header is a system's only credential.
const ReasonForwardedCert = maintain.ReasonForwardedCert

// ReasonWebhookSilent means that a webhook's address accepts no connection.
const ReasonWebhookSilent = maintain.ReasonWebhookSilent

// The reasons for findings about endpoints.
const (
	ReasonEndpointItem      = maintain.ReasonEndpointItem
	ReasonEndpointRule      = maintain.ReasonEndpointRule
	ReasonEndpointGrant     = maintain.ReasonEndpointGrant
	ReasonEndpointStaff     = maintain.ReasonEndpointStaff
	ReasonEndpointScope     = maintain.ReasonEndpointScope
	ReasonEndpointUnchecked = maintain.ReasonEndpointUnchecked
)

// ReasonRaftLog means that the Raft log or the votes are damaged.
const ReasonRaftLog = maintain.ReasonRaftLog

// StorageReason calls [maintain.StorageReason].
func StorageReason(err error) Reason { return maintain.StorageReason(err) }

// Reasons of findings about the program's version.
const (
	ReasonTooOld           = maintain.ReasonTooOld
	ReasonUpgradeMode      = maintain.ReasonUpgradeMode
	ReasonUpgradeData      = maintain.ReasonUpgradeData
	ReasonUpgradeStep      = maintain.ReasonUpgradeStep
	ReasonUpgradeUnchecked = maintain.ReasonUpgradeUnchecked
)

// CheckProgram calls [host.CheckProgram].
func CheckProgram(c Config) error { return host.CheckProgram(c) }
