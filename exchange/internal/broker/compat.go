package broker

import (
	"context"
	"io"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/grounds"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// SealedBody calls [party.Party.SealedBody].
func (b *Broker) SealedBody(author exchange.Dept, entry ledger.ID) (sealed []byte, ok bool, err error) {
	return b.party.SealedBody(author, entry)
}

// Body calls [party.Party.Body].
func (b *Broker) Body(author exchange.Dept, entry ledger.ID) ([]byte, bool, error) {
	return b.party.Body(author, entry)
}

// Catalogue calls [party.Party.Catalogue].
func (b *Broker) Catalogue(ctx context.Context) ([]exchange.CatalogueItem, error) {
	return b.party.Catalogue(ctx)
}

// Listed calls [party.Party.Listed].
func (b *Broker) Listed(ctx context.Context) (all []grounds.Listed, err error) {
	return b.party.Listed(ctx)
}

// Words calls [party.Party.Words].
func (b *Broker) Words(ctx context.Context) (words rule.Vocabulary, err error) {
	return b.party.Words(ctx)
}

// Baseline calls [party.Party.Baseline].
func (b *Broker) Baseline(ctx context.Context) (base *policy.Baseline, err error) {
	return b.party.Baseline(ctx)
}

// Law calls [party.Party.Law].
func (b *Broker) Law(ctx context.Context) (profile.Profile, error) {
	return b.party.Law(ctx)
}

// AnswerCorrection calls [correction.Service.Rule].
func (b *Broker) AnswerCorrection(ctx context.Context, system, name string,
	r exchange.CorrectionRuling) (exchange.Correction, error) {
	return b.corrections.Rule(ctx, system, name, r)
}

// CorrectLoop calls [correction.Service.DeliverLoop].
func (b *Broker) CorrectLoop(ctx context.Context) {
	b.corrections.DeliverLoop(ctx)
}

// VoidLoop calls [correction.Service.VoidLoop].
func (b *Broker) VoidLoop(ctx context.Context) {
	b.corrections.VoidLoop(ctx)
}

// Hear calls [correction.Service.Receive].
func (b *Broker) Hear(ctx context.Context, from exchange.Dept, sealed []byte) error {
	return b.corrections.Receive(ctx, from, sealed)
}

// LedgerCorrections calls [correction.Service.OnLedger].
func (b *Broker) LedgerCorrections(ctx context.Context) ([]authority.Correction, error) {
	return b.corrections.OnLedger(ctx)
}

// Correction calls [correction.Service.Get].
func (b *Broker) Correction(ctx context.Context, name string) (exchange.Correction, error) {
	return b.corrections.Get(ctx, name)
}

// Corrections calls [correction.Service.List].
func (b *Broker) Corrections(ctx context.Context,
	p exchange.Page) (list []exchange.Correction, next string, err error) {
	return b.corrections.List(ctx, p)
}

// View calls [viewlog.Recorder.Record].
func (b *Broker) View(ctx context.Context, v exchange.Viewing, subject string) error {
	return b.views.Record(ctx, v, subject)
}

// Lists calls [viewlog.Recorder.RecordList].
func (b *Broker) Lists(ctx context.Context, system, which string, people int) error {
	return b.views.RecordList(ctx, system, which, people)
}

// Mark calls [viewlog.Recorder.Pseudonym].
func (b *Broker) Mark(subject string) (string, error) {
	return b.views.Pseudonym(subject)
}

// Viewed calls [viewlog.Recorder.Describe].
func (b *Broker) Viewed(entry ledger.ID, v exchange.Viewing) (exchange.Viewing, error) {
	return b.views.Describe(entry, v)
}

// LapseStats calls [licence.Registry.ExpiryStats].
func (b *Broker) LapseStats() (soon, ended int64, err error) {
	return b.licences.ExpiryStats()
}

// Lapsing calls [licence.Registry.Expiring].
func (b *Broker) Lapsing() (out []exchange.Lapsing, more bool, err error) {
	return b.licences.Expiring()
}

// PlacePart calls [licence.Registry.StoreFile].
func (b *Broker) PlacePart(f exchange.PartForm, content io.Reader) error {
	return b.licences.StoreFile(f, content)
}

// IssueLicence calls [licence.Registry.Issue].
func (b *Broker) IssueLicence(ctx context.Context, system string, f exchange.LicenceForm) (exchange.Licence, error) {
	return b.licences.Issue(ctx, system, f)
}

// CheckLicence calls [licence.Registry.Check].
func (b *Broker) CheckLicence(ctx context.Context, f exchange.LicenceForm) error {
	return b.licences.Check(ctx, f)
}

// LicenceLoop calls [licence.Registry.CommitLoop].
func (b *Broker) LicenceLoop(ctx context.Context) {
	b.licences.CommitLoop(ctx)
}

// ChangeLicence calls [licence.Registry.Change].
func (b *Broker) ChangeLicence(ctx context.Context, system string, c exchange.LicenceChange) (exchange.Licence, error) {
	return b.licences.Change(ctx, system, c)
}

// Licence calls [licence.Registry.Get].
func (b *Broker) Licence(ctx context.Context, id string) (exchange.Licence, error) {
	return b.licences.Get(ctx, id)
}

// Upload calls [licence.Registry.Upload].
func (b *Broker) Upload(ctx context.Context, system string, f exchange.FileForm) (exchange.Upload, error) {
	return b.licences.Upload(ctx, system, f)
}

// Receive calls [licence.Registry.Receive].
func (b *Broker) Receive(ctx context.Context, system, id string, n int, piece []byte) (exchange.Upload, error) {
	return b.licences.Receive(ctx, system, id, n, piece)
}

// DueNotices calls [notice.Tracker.Due].
func (b *Broker) DueNotices(ctx context.Context, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	return b.notices.Due(ctx, p)
}

// UndeliveredNotices calls [notice.Tracker.Undelivered].
func (b *Broker) UndeliveredNotices(ctx context.Context, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	return b.notices.Undelivered(ctx, p)
}

// DeliverNotice calls [notice.Tracker.MarkDelivered].
func (b *Broker) DeliverNotice(ctx context.Context, system, id string,
	d exchange.Delivery) (exchange.OwedNotice, error) {
	return b.notices.MarkDelivered(ctx, system, id, d)
}

// DeferNotice calls [notice.Tracker.Defer].
func (b *Broker) DeferNotice(ctx context.Context, system, id string, d exchange.Deferral) (exchange.OwedNotice, error) {
	return b.notices.Defer(ctx, system, id, d)
}

// OwedBy calls [notice.Tracker.CheckUnit].
func (b *Broker) OwedBy(exchangeID string, u exchange.Unit) error {
	return b.notices.CheckUnit(exchangeID, u)
}

// Register calls [consent.Manager.Register].
func (b *Broker) Register(ctx context.Context, system, key string,
	f exchange.ConsentForm) (exchange.AuthorityInfo, error) {
	return b.consents.Register(ctx, system, key, f)
}

// RegisterDuty calls [consent.Manager.RegisterDuty].
func (b *Broker) RegisterDuty(ctx context.Context, system, key string,
	f exchange.DutyForm) (exchange.AuthorityInfo, error) {
	return b.consents.RegisterDuty(ctx, system, key, f)
}

// RegisterDeceased calls [consent.Manager.RegisterDeceased].
func (b *Broker) RegisterDeceased(ctx context.Context, system, key string,
	f exchange.DeceasedForm) (exchange.AuthorityInfo, error) {
	return b.consents.RegisterDeceased(ctx, system, key, f)
}

// Authority calls [consent.Manager.Status].
func (b *Broker) Authority(ctx context.Context, id string) (exchange.AuthorityInfo, error) {
	return b.consents.Status(ctx, id)
}

// Withdraw calls [consent.Manager.Withdraw].
func (b *Broker) Withdraw(ctx context.Context, system, id string, from exchange.Heard,
	reason string) (exchange.AuthorityInfo, error) {
	return b.consents.Withdraw(ctx, system, id, from, reason)
}

// Inquiries calls [consent.Manager.Unconfirmed].
func (b *Broker) Inquiries(ctx context.Context, p exchange.Page) (list []exchange.Inquiry, next string, err error) {
	return b.consents.Unconfirmed(ctx, p)
}

// Confirm calls [consent.Manager.Confirm].
func (b *Broker) Confirm(ctx context.Context, system, id string, r exchange.Reply) (exchange.AuthorityInfo, error) {
	return b.consents.Confirm(ctx, system, id, r)
}

// Declare calls [consent.Manager.DeclareEmergency].
func (b *Broker) Declare(ctx context.Context, system, key string,
	f exchange.EmergencyForm) (exchange.AuthorityInfo, error) {
	return b.consents.DeclareEmergency(ctx, system, key, f)
}

// Emergencies calls [consent.Manager.Emergencies].
func (b *Broker) Emergencies(ctx context.Context) (list []authority.Emergency, err error) {
	return b.consents.Emergencies(ctx)
}

// Narrow calls [consent.Manager.Narrow].
func (b *Broker) Narrow(ctx context.Context, system, id string, from exchange.Heard,
	to exchange.Narrowing) (exchange.AuthorityInfo, error) {
	return b.consents.Narrow(ctx, system, id, from, to)
}

// ToSign calls [consent.Manager.ToSign].
func (b *Broker) ToSign(ctx context.Context, system string, f exchange.ConsentForm) (exchange.ToSign, error) {
	return b.consents.ToSign(ctx, system, f)
}

// TakeBack calls [consent.Manager.WithdrawSigned].
func (b *Broker) TakeBack(ctx context.Context, system, id string,
	s exchange.OwnSignature) (exchange.AuthorityInfo, error) {
	return b.consents.WithdrawSigned(ctx, system, id, s)
}

// Refuse calls [consent.Manager.Refuse].
func (b *Broker) Refuse(ctx context.Context, system string, f exchange.Refusal) (time.Time, error) {
	return b.consents.Refuse(ctx, system, f)
}

// Refused calls [consent.Manager.Refused].
func (b *Broker) Refused(ctx context.Context, system string, f exchange.Refusal) (until time.Time, err error) {
	return b.consents.Refused(ctx, system, f)
}

// Reconsider calls [consent.Manager.Reconsider].
func (b *Broker) Reconsider(ctx context.Context, system string, officer exchange.Operator, f exchange.Refusal) error {
	return b.consents.Reconsider(ctx, system, officer, f)
}

// Given calls [consent.Manager.Search].
func (b *Broker) Given(ctx context.Context, system string, q exchange.GivenSearch) ([]exchange.Given, error) {
	return b.consents.Search(ctx, system, q)
}

// Notice calls [consent.Manager.Notice].
func (b *Broker) Notice(ctx context.Context, system string, c exchange.Covered, name,
	lang string) (n exchange.Notice, text string, err error) {
	return b.consents.Notice(ctx, system, c, name, lang)
}

// PrintedReceipt calls [consent.Manager.PrintedReceipt].
func (b *Broker) PrintedReceipt(ctx context.Context, id string) (string, error) {
	return b.consents.PrintedReceipt(ctx, id)
}

// Belongs calls [consent.Manager.CheckUnit].
func (b *Broker) Belongs(id string, u exchange.Unit) error {
	return b.consents.CheckUnit(id, u)
}
