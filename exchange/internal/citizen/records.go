package citizen

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
)

// MaxRecords is the most consents, cases or deposits of one person that one member lists, the newest first.
const MaxRecords = 200

// Records lists what the members keep for a person. Another person's record is NotFound, exactly like a missing one.
type Records interface {
	Consents(ctx context.Context, who Login) (ConsentList, error)
	// Withdraw ends a consent. Once it returns, every request that rests on the consent is denied. Repeating it is no
	// error. It is Unavailable if no party that knows the consent responds.
	Withdraw(ctx context.Context, who Login, id string) (Consent, error)
	Cases(ctx context.Context, who Login) (CaseList, error)
	Case(ctx context.Context, who Login, id string) (Case, error)
	Deposits(ctx context.Context, who Login) (DepositList, error)
}

// A ConsentList has the consents that have not expired, and some that have.
type ConsentList struct {
	Consents []Consent       `json:"consents"` // those that can be withdrawn first, then the newest
	Silent   []exchange.Dept `json:"silent"`   // members that did not respond
}

// ConsentState says whether a consent still permits requests.
type ConsentState string

// The states of a consent.
const (
	ConsentActive  ConsentState = "active"
	ConsentEnded   ConsentState = "withdrawn" // by the person, or because its case was closed
	ConsentExpired ConsentState = "expired"
)

// A Consent lets the grantee read some of the person's data at the provider. Only an active one can be withdrawn.
type Consent struct {
	ID         string          `json:"id"` // URL-safe
	State      ConsentState    `json:"state"`
	Provider   exchange.Dept   `json:"provider"`
	Grantee    exchange.Dept   `json:"grantee"`
	Items      []Item          `json:"items"`
	Purposes   []Purpose       `json:"purposes"`
	Matter     exchange.Matter `json:"matter"`
	MatterName lang.Text       `json:"-"`
	Case       exchange.Case   `json:"case"`
	From       time.Time       `json:"from"`
	Until      time.Time       `json:"until"`
	NameCheck  NameCheck       `json:"nameCheck,omitempty"` // in its case
}

// A NameCheck is the cases.NameState of the name that was given with the person's number. It is empty if unknown.
type NameCheck cases.NameState

// Differs reports whether a holder has the number under another name.
func (n NameCheck) Differs() bool { return cases.NameState(n) == cases.NameDiffers }

// Failed reports whether the name differs or has not been verified. Either stops the case.
func (n NameCheck) Failed() bool { return n != "" && !cases.NameState(n).Cleared() }

// An Item is a catalogue item. Here and elsewhere, a name is the identifier if nobody has published one.
type Item struct {
	Item  exchange.Item `json:"item"`
	Title lang.Text     `json:"-"`
}

// A Purpose is a reason for reading data.
type Purpose struct {
	Purpose exchange.Purpose `json:"purpose"`
	Name    lang.Text        `json:"-"`
}

// A CaseList has the submitted cases to which the person is a party.
type CaseList struct {
	Cases  []Case          `json:"cases"` // newest first
	Silent []exchange.Dept `json:"silent"`
}

// A Case is an application as one party may see it. It has nothing about the other parties.
type Case struct {
	ID         string          `json:"id"` // URL-safe
	Lead       exchange.Dept   `json:"lead"`
	Matter     exchange.Matter `json:"matter"`
	MatterName lang.Text       `json:"-"`
	Number     exchange.Case   `json:"number"`
	Created    time.Time       `json:"created"`
	Closed     bool            `json:"closed"`
	Ready      bool            `json:"ready"` // the lead has everything that it needs to decide
	Bring      []Material      `json:"bring"` // what this person still has to hand in
	Steps      []Step          `json:"steps"` // of a joint case

	Decision  *cases.Decision `json:"decision,omitempty"`
	NameCheck NameCheck       `json:"nameCheck,omitempty"`
}

// A Material is something to hand in.
type Material struct {
	ID         string        `json:"id"`
	Title      lang.Text     `json:"-"`
	Required   bool          `json:"required"`
	Department exchange.Dept `json:"department"`
}

// A Step is one department's part in a joint case.
type Step struct {
	ID         string        `json:"id"`
	Title      lang.Text     `json:"-"`
	Department exchange.Dept `json:"department"`
	// State is pending, referred, accepted, supplement_needed, decided, skipped or cancelled.
	State   string    `json:"state"`
	Result  string    `json:"result,omitempty"` // approved or rejected
	Reason  string    `json:"reason,omitempty"` // an officer's text
	Changed time.Time `json:"changed"`
	Due     time.Time `json:"due,omitzero"` // the first instant that is too late
	Overdue bool      `json:"overdue"`
	// WithdrawalPending is true while a withdrawal or the closing is not in effect at the department.
	WithdrawalPending bool `json:"withdrawalPending,omitempty"`
}

// A DepositList has the materials that departments keep, or have kept, for reuse.
type DepositList struct {
	Deposits []Deposit       `json:"deposits"` // newest first
	Silent   []exchange.Dept `json:"silent"`
	// OnHold are the keepers that were restored from a backup, and may lack newer deposits.
	OnHold []exchange.Dept `json:"onHold,omitempty"`
}

// A Deposit describes a deposited material. Its values stay with the keeper.
type Deposit struct {
	ID          string                `json:"id"`
	Keeper      exchange.Dept         `json:"keeper"`
	Item        exchange.Item         `json:"item"`
	ItemTitle   lang.Text             `json:"-"`
	State       exchange.LicenceState `json:"state"` // revoked means withdrawn
	Provenance  exchange.Provenance   `json:"provenance"`
	DepositedAt time.Time             `json:"depositedAt"`
	KeepUntil   time.Time             `json:"keepUntil"`
}

// MustBring lists the materials without which the case cannot go on.
func (c Case) MustBring() []Material {
	return slices.DeleteFunc(slices.Clone(c.Bring), func(m Material) bool { return !m.Required })
}

// NeedsSupplement reports whether a department has asked for more in its step. That may concern another party.
func (c Case) NeedsSupplement() bool {
	return slices.ContainsFunc(c.Steps, func(st Step) bool { return st.State == string(cases.SupplementNeeded) })
}

// PendingAt lists the departments at which a withdrawal or the closing is not in effect yet.
func (c Case) PendingAt() (list []exchange.Dept) {
	for _, st := range c.Steps {
		if st.WithdrawalPending && !slices.Contains(list, st.Department) {
			list = append(list, st.Department)
		}
	}
	return list
}
