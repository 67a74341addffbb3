package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/exchange/internal/privacy/correction/disputed"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/ledger"
)

// Services are the components of other domains that take part in an exchange. Package assemble builds them.
type Services struct {
	Member      *local.Member
	Views       *viewlog.Recorder
	Licences    *licence.Registry
	Deliveries  *delivery.Log
	Rolls       *match.Holder
	Consents    *consent.Manager
	Notices     *notice.Tracker
	Corrections *correction.Service
	Disposals   *disposal.Log
	Recovery    *recovery.Service
}

// Hooks are what the Services need of the broker.
type Hooks struct {
	// Disposal gives access to the stored responses. It lacks Send.
	Disposal disposal.Config
	// MayReceiveRoll fails unless the admission of a roll is still in force.
	MayReceiveRoll func(ctx context.Context, admission ledger.ID) error
	// EraseRoll deletes the files of a match's access.
	EraseRoll func(lifecycle.Access) error
	// DetailRecovered indexes a detail that another member has sent after a restore.
	DetailRecovered func(holder exchange.Dept, entry ledger.ID)
	// Rows reads a disputed record from its source.
	Rows disputed.Source
	// Denials counts each calling system's denials.
	Denials *fair.Denials
}

func (b *Broker) hooks() Hooks {
	return Hooks{
		Disposal: disposal.Config{Pending: b.tables.disposed, Kept: b.isRetained, Discard: deleter{b}.discardRestored,
			Withdraw: b.expiry.disposed},
		MayReceiveRoll:  RollsOf(b).mayReceive,
		EraseRoll:       RollsOf(b).erase,
		DetailRecovered: b.detailRecovered,
		Rows:            inspector{b}.rows,
		Denials:         &b.denialShares,
	}
}

func (b *Broker) use(s Services) {
	b.views = s.Views
	b.licences = s.Licences
	b.deliveries = s.Deliveries
	b.rolls = s.Rolls
	b.consents = s.Consents
	b.notices = s.Notices
	b.corrections = s.Corrections
	b.disposals = s.Disposals
	b.recovery = s.Recovery
}
