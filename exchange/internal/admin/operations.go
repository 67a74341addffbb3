package admin

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/ledger/archive"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// Snapshot returns a governance snapshot of the ledger.
func Snapshot() Operation[SnapshotQuery, governance.Snapshot] {
	return declare[governance.Snapshot]("/standing", SocketUser, query((*SnapshotQuery).params))
}

// SubmitOrder submits an order that the sharing authority has signed.
func SubmitOrder() Operation[[]byte, []Ordered] {
	return declare[[]Ordered]("/orders", SocketUser, rawBody(governance.MaxOrder))
}

// ListFeatures lists the enabled ledger features, and queries every member for its version.
func ListFeatures() Operation[None, FeatureReport] {
	return declare[FeatureReport]("/features", SocketUser, noInput())
}

// Status queries every member and reports the cluster as this node sees it. It needs no quorum.
func Status() Operation[None, ClusterStatus] {
	return declare[ClusterStatus]("/status", SocketUser, noInput())
}

// Renew reloads the keyring and certificates. With true, earlier certificates are no longer trusted.
func Renew() Operation[bool, Renewed] {
	return declare[Renewed]("/certificates", SocketUser, param[bool]("forget"))
}

// InstallRenewal installs the sharing authority's reply to this department's request for new certificates.
func InstallRenewal() Operation[[]byte, renewal.Outcome] {
	return declare[renewal.Outcome]("/certificates/reply", SocketUser, rawBody(renewal.MaxSize))
}

// ListSystems lists the systems that may call the API.
func ListSystems() Operation[None, []Caller] {
	return declare[[]Caller]("/systems", SocketUser, noInput())
}

// ReloadSystems reads the systems from the configuration file again.
func ReloadSystems() Operation[None, SystemsChange] {
	return declare[SystemsChange]("/systems/reload", SocketUser, noInput())
}

// ProbeSources checks the sources and reports what they have loaded.
func ProbeSources() Operation[None, []quality.Report] {
	return withoutTimeout(declare[[]quality.Report]("/sources", SocketUser, noInput()))
}

// ReloadSources opens the sources as the configuration file has them now.
func ReloadSources() Operation[None, []quality.Report] {
	return withoutTimeout(declare[[]quality.Report]("/sources/reload", SocketUser, noInput()))
}

// AcceptSource ends the hold on an item whose data has really shrunk.
func AcceptSource() Operation[SourceAcceptance, []quality.Report] {
	return withoutTimeout(declare[[]quality.Report]("/sources/accept", SocketUser, jsonBody[SourceAcceptance](maxBody)))
}

// ListLoads lists the ledger's entries about the data of one of the department's items, newest first.
func ListLoads() Operation[exchange.Item, []exchange.LoadEntry] {
	return declare[[]exchange.LoadEntry]("/sources/loads", SocketUser, jsonBody[exchange.Item](maxBody))
}

// PublishCatalogue publishes the catalogue file.
func PublishCatalogue() Operation[None, CatalogueChange] {
	return withoutTimeout(declare[CatalogueChange]("/catalogue", SocketUser, noInput()))
}

// PublishRules publishes the signed rules and restrictions.
func PublishRules() Operation[None, []Published] {
	return declare[[]Published]("/rules", SocketUser, noInput())
}

// PublishRoster publishes the signed roster.
func PublishRoster() Operation[None, []Published] {
	return declare[[]Published]("/roster", SocketUser, noInput())
}

// PublishMatters publishes the signed matter definitions.
func PublishMatters() Operation[None, []Published] {
	return declare[[]Published]("/matters/publish", SocketUser, noInput())
}

// ReviewMatters compares matter definitions, given as texts by file name, with the ledger.
func ReviewMatters() Operation[map[string][]byte, []matterfile.Finding] {
	return declare[[]matterfile.Finding]("/matters/review", SocketUser, jsonBody[map[string][]byte](2*rule.MaxWhole))
}

// ListMatters lists all departments' matter definitions in force.
func ListMatters() Operation[None, []matter.Definition] {
	return declare[[]matter.Definition]("/matters", SocketUser, noInput())
}

// Suspend takes operators off the roster.
func Suspend() Operation[Suspension, []exchange.Operator] {
	return declare[[]exchange.Operator]("/suspensions", SocketUser|Administrator, jsonBody[Suspension](maxBody))
}

// Share takes a step of a share request.
func Share() Operation[governance.ShareAct, governance.ShareInfo] {
	return declare[governance.ShareInfo]("/shares", SocketUser, jsonBody[governance.ShareAct](maxBody))
}

// ReviewEmergency reviews another department's emergency.
func ReviewEmergency() Operation[governance.ReviewAct, authority.Emergency] {
	return declare[authority.Emergency]("/emergencies", SocketUser, jsonBody[governance.ReviewAct](maxBody))
}

// Replay evaluates a page of past decisions under draft rules.
func Replay() Operation[ReplayRequest, Replayed] {
	return declare[Replayed]("/replays", SocketUser, jsonBody[ReplayRequest](2*rule.MaxWhole))
}

// ListCorrections lists correction requests.
func ListCorrections() Operation[None, []exchange.Correction] {
	return declare[[]exchange.Correction]("/corrections", SocketUser, noInput())
}

// Correct files, answers or shows a correction request.
func Correct() Operation[CorrectionAct, exchange.Correction] {
	return declare[exchange.Correction]("/correction", SocketUser, jsonBody[CorrectionAct](maxBody))
}

// License issues, changes or shows a licence.
func License() Operation[LicenceAct, exchange.Licence] {
	return declare[exchange.Licence]("/licence", SocketUser, jsonBody[LicenceAct](maxBody))
}

// ImportLicences issues or checks a list of licences.
func ImportLicences() Operation[LicenceRows, []LicenceRow] {
	return declare[[]LicenceRow]("/licences", SocketUser, jsonBody[LicenceRows](maxBody))
}

// ListExpiring lists licences in use that expire soon or have expired.
func ListExpiring() Operation[None, ExpiringList] {
	return declare[ExpiringList]("/lapsing", SocketUser, noInput())
}

// Attach stores a file for a licence.
func Attach() Operation[Attachment, None] {
	return withoutTimeout(declare[None]("/part", SocketUser, attachmentBody()))
}

// CheckCopy verifies an annotated copy.
func CheckCopy() Operation[CopyAct, exchange.Annotation] {
	return declare[exchange.Annotation]("/copy", SocketUser, jsonBody[CopyAct](maxBody))
}

// CheckReadable verifies the annotated document of a readable copy, and returns the text of its QR code.
func CheckReadable() Operation[ReadableAct, string] {
	return declare[string]("/copy/readable", SocketUser, jsonBody[ReadableAct](maxBody))
}

// ListOverdue returns the page of overdue disposals at a cursor.
func ListOverdue() Operation[string, api.OverduePage] {
	return declare[api.OverduePage]("/disposals", SocketUser, param[string]("cursor"))
}

// Dispose certifies a disposal.
func Dispose() Operation[exchange.DisposalForm, exchange.Certified] {
	return declare[exchange.Certified]("/disposal", SocketUser, jsonBody[exchange.DisposalForm](maxBody))
}

// ListNotices returns the page of undelivered notices at a cursor.
func ListNotices() Operation[string, NoticePage] {
	return declare[NoticePage]("/notices", SocketUser, param[string]("cursor"))
}

// ListInquiries returns the page of pending consent confirmations at a cursor.
func ListInquiries() Operation[string, InquiryPage] {
	return declare[InquiryPage]("/inquiries", SocketUser, param[string]("cursor"))
}

// Erase erases the detail of an access at both parties.
func Erase() Operation[EraseRequest, []Ordered] {
	return declare[[]Ordered]("/erasures", SocketUser, erasureInput())
}

// Backup writes an encrypted backup.
func Backup() Download[BackupRequest, Saved] {
	return download(declare[Saved]("/backup", SocketUser, jsonBody[BackupRequest](maxBody)))
}

// Export writes an evidence file for a range of entries.
func Export() Download[ExportRequest, Exported] {
	return download(declare[Exported]("/export", SocketUser, query((*ExportRequest).params)))
}

// Disclose writes the ledger since a time, with details sealed to the sharing authority.
func Disclose() Download[time.Time, Disclosed] {
	return download(declare[Disclosed]("/disclosures", SocketUser, param[time.Time]("since")))
}

// Prune drops archived entries whose retention is over. Its file is empty.
func Prune() Download[None, []Pruned] {
	return download(declare[[]Pruned]("/prune", SocketUser, noInput()))
}

// ArchiveStatus lists the sealed shards, with the certificates and checkpoint that prove them.
func ArchiveStatus() Operation[None, archive.State] {
	return declare[archive.State]("/archive", SocketUser, noInput())
}

// ArchiveShard writes the shard numbered From.
func ArchiveShard() Download[Span, None] {
	return download(declare[None]("/archive/shard", SocketUser, query((*Span).params)))
}

// ArchiveEvidence writes the evidence file of the shard numbered From.
func ArchiveEvidence() Download[Span, None] {
	return download(declare[None]("/archive/evidence", SocketUser, query((*Span).params)))
}

// ArchiveHashes writes the leaf hashes of a range of entries.
func ArchiveHashes() Download[Span, None] {
	return download(declare[None]("/archive/hashes", SocketUser, query((*Span).params)))
}
