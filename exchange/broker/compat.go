package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/party"
	"xinqiao/exchange/internal/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// Store keeps records by kind and key.
type Store = records.Store

// Change is one key's new value, or its deletion.
type Change = records.Change

// Keys uses this department's local secrets.
type Keys = party.Keys

// Identify returns the owner and key of a valid certificate.
type Identify = party.Identify

// Opener is one of this department's encryption keys.
type Opener = party.Opener

// Gap says why a past decision cannot be re-evaluated.
type Gap = party.Gap

// The gaps.
const (
	GapUnread   = party.GapUnread
	GapErased   = party.GapErased
	GapAbsent   = party.GapAbsent
	GapAltered  = party.GapAltered
	GapWithheld = party.GapWithheld
	GapFacts    = party.GapFacts
	GapCounted  = party.GapCounted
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
