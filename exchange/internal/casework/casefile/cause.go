package casefile

// A Cause says why a need has its status: one of the constants, or the code of an error or denial.
type Cause string

// The causes that are not codes. Package casework has the remedy for each.
const (
	NotSubmitted      Cause = "not-submitted"
	NotAccepted       Cause = "step-not-accepted"
	OwnSystem         Cause = "own-system"
	NoLedger          Cause = "ledger-unavailable"
	HolderUnavailable Cause = "holder-unavailable"
	Unconfirmed       Cause = "confirmation-pending"
	NotAgreed         Cause = "not-agreed"
	ConsentWithdrawn  Cause = "withdrawn"
	RefusedEarlier    Cause = "refused-earlier"
	NotShared         Cause = "not-shared"
	ToDeclare         Cause = "to-declare"
	NoRule            Cause = "no-rule"
	OtherDocument     Cause = "document-not-held"
	NoDeposit         Cause = "no-deposit-named"
	UnsuitableDeposit Cause = "no-suitable-deposit"
	TooOld            Cause = "too-old"
	BadConsent        Cause = "consent-rejected"
	Corrected         Cause = "corrected"
	Revoked           Cause = "revoked"
	Unavailable       Cause = "no-longer-available"
	AwaitsName        Cause = "name-check"
	NameConfirmed     Cause = "name-confirmed"
	RecordMissing     Cause = "record-missing"
	DutySwitchedOff   Cause = "duty-not-at-counter"
	NoClerk           Cause = "no-clerk"
	NotProvided       Cause = "no-longer-provided"
	RegisterDown      Cause = "register-unavailable"
	HeirUnconfirmed   Cause = "kinship-pending"
)
