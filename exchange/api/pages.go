package api

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/matter"
)

// LicenceSearch names a licence; in a body, since its identifier leads to a person.
type LicenceSearch struct {
	ID string `json:"id"`
}

// LapsedPage is a page of answers about licences that are not valid any more.
type LapsedPage struct {
	Lapsed []exchange.Lapsed `json:"lapsed"`
	Next   string            `json:"next,omitempty"`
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

// DepositList is what a search for a person's deposits finds.
type DepositList struct {
	Deposits []exchange.Deposit `json:"deposits"`
	// OnHold are the items of which a restore may have lost deposits, so that the list may be incomplete.
	OnHold []exchange.Item `json:"onHold,omitempty"`
}

// WatchPage is a page of watches.
type WatchPage struct {
	Watches []exchange.Watch `json:"watches"`
	Next    string           `json:"next,omitempty"`
}

// MatterPage is a page of matter definitions.
type MatterPage struct {
	Matters []matter.Definition `json:"matters"`
	Next    string              `json:"next,omitempty"`
}

// FlagPage is a page of flags.
type FlagPage struct {
	Flags []exchange.Flag `json:"flags"`
	Next  string          `json:"next,omitempty"`
	// AsOf of the first page is the next poll's since.
	AsOf time.Time `json:"asOf"`
}

// ReviewPage is a page of reviews.
type ReviewPage struct {
	Reviews []exchange.Review `json:"reviews"`
	Next    string            `json:"next,omitempty"`
	// AsOf of the first page is the next poll's since.
	AsOf time.Time `json:"asOf"`
}
