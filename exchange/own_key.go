package exchange

import "time"

// OwnSignature is what a person or an organisation signs with an SM2 key of their own: a
// consent, and later its withdrawal.
type OwnSignature struct {
	// Certificate (DER) says whose key it is; those of its CAs follow, the root's last. A
	// withdrawal needs the first alone, and that may have ended.
	Certificate []byte
	Nonce       string // 32 hexadecimal digits, drawn for this one consent
	Value       []byte // SM2 with SM3 over the statement; DER, as openssl writes it
}

// Domains in which subjects sign. The signed bytes are "SM-1", a zero byte, the domain, a zero
// byte and the statement.
const (
	DomainConsent    = "xinqiao/consent/v1"
	DomainWithdrawal = "xinqiao/withdrawal/v1"
)

// Statement returns what the subject signs to agree that the department requester gets what
// the form says, as canonical JSON (RFC 8785). It covers everything that the consent opens,
// and what they were told; ledger is the origin of the exchange's ledger.
func (f ConsentForm) Statement(ledger string, requester Dept, nonce string) []byte {
	all := f.statementFields(ledger, requester)
	all["notBefore"] = f.NotBefore.UTC().Format(time.RFC3339)
	all["notice"] = map[string]any{"template": f.Notice.Template, "version": f.Notice.Version, "hash": f.Notice.Hash,
		"lang": f.Notice.Lang}
	all["nonce"] = nonce
	return canonical(all)
}

// statementFields returns the fields of a statement that say what a legal basis covers.
func (f Covered) statementFields(ledger string, requester Dept) map[string]any {
	type wanted struct { // members in order
		Field     Field  `json:"field"`
		Item      Item   `json:"item"`
		Mode      Mode   `json:"mode"`
		Predicate string `json:"predicate,omitempty"`
	}
	views := make([]wanted, len(f.Views))
	for i, v := range f.Views {
		views[i] = wanted{v.View.Field, v.Item, v.View.Mode, v.View.Predicate}
	}
	all := map[string]any{"ledger": ledger, "requester": requester, "provider": f.Provider,
		"subject": f.Subject.statement(), "matter": f.Matter, "case": f.Case, "purposes": f.Purposes, "views": views,
		"notAfter": f.NotAfter.UTC().Format(time.RFC3339), "maxReads": f.MaxReads}
	if f.Periodic {
		all["periodic"] = true
	}
	if len(f.Params) > 0 {
		all["params"] = f.Params
	}
	return all
}

// Withdrawal returns what the same key signs to take the consent with the nonce back.
func Withdrawal(ledger, nonce string) []byte {
	return canonical(map[string]any{"ledger": ledger, "nonce": nonce})
}

// ToSign is what a subject signs with their own key: the bytes themselves, domain included.
type ToSign struct {
	Nonce      string    `json:"nonce"`
	NotBefore  time.Time `json:"notBefore"` // of the consent, which has to be registered with it
	Consent    []byte    `json:"consent"`
	Withdrawal []byte    `json:"withdrawal"` // to take it back, at any time
}

// SignedWithin is how long after its beginning a consent that its subject has signed can be
// registered: nobody keeps signed consents for later.
const SignedWithin = 24 * time.Hour

// SignedAhead is how far its beginning may lie ahead of its registration: as far as clocks are
// apart. Otherwise one that begins next year could be kept until then, and whoever has signed it
// could not take it back, since the ledger does not have it.
const SignedAhead = 5 * time.Minute

// DomainSheet is the domain in which a subject signs a consent sheet.
const DomainSheet = "xinqiao/sheet/v1"

// SheetStatement returns what a subject signs to answer a consent sheet, as canonical JSON (RFC 8785). choices has the
// token for agreeing or for declining of each line, in the order of the sheet.
func SheetStatement(ledger, root string, choices []string) []byte {
	return canonical(map[string]any{"choices": choices, "ledger": ledger, "sheet": root})
}
