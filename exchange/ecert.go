package exchange

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// ECertID identifies an electronic licence (电子证照标识, GB/T 36904). All versions of
// one licence share everything but Version.
type ECertID struct {
	Type    string // of licence: the code of the organisation responsible for it, and three digits
	Issuer  string // unified social credit code of who issues it
	Serial  string // the issuer's own number
	Version int    // from 1, and one more with each reissue
}

// ecertRoot is the arc of electronic licences. Identifiers begin with it, also where a
// paper shows only what follows.
const ecertRoot = "1.2.156.3005.2"

// MaxECertVersion is the last version that an identifier has room for.
const MaxECertVersion = 999

var (
	ecertType   = regexp.MustCompile(`^[0-9A-Z]{18}[0-9]{3}$`)
	ecertSerial = regexp.MustCompile(`^[0-9A-Z]{1,32}$`)
)

// String returns the identifier with its check character.
func (id ECertID) String() string {
	return fmt.Sprintf("%s.%s.%s.%s.%03d.%c", ecertRoot, id.Type, id.Issuer, id.Serial, id.Version, ecertCheck(id.checked()))
}

// checked is what the check character is computed over.
func (id ECertID) checked() string {
	return fmt.Sprintf("%s%s%s%03d", id.Type, id.Issuer, id.Serial, id.Version)
}

// ParseECertID reads an identifier exactly as it stands on the licence. Whether the
// issuer's code is one, Check says.
func ParseECertID(s string) (ECertID, *Error) {
	bad := func(msg string) (ECertID, *Error) {
		return ECertID{}, &Error{Kind: Invalid, Code: CodeLicence, Msg: msg,
			Hint: "send the identifier as printed on the licence: " +
				ecertRoot + ", type, issuer, serial number, three-digit version and check character, separated by dots"}
	}
	rest, ok := strings.CutPrefix(s, ecertRoot+".")
	parts := strings.Split(rest, ".")
	if !ok || len(parts) != 5 || len(parts[3]) != 3 || len(parts[4]) != 1 {
		return bad("not an electronic licence identifier")
	}
	version, err := strconv.ParseUint(parts[3], 10, 16)
	id := ECertID{Type: parts[0], Issuer: parts[1], Serial: parts[2], Version: int(version)}
	if err != nil || !id.formed() {
		return bad("not an electronic licence identifier")
	}
	if id.String() != s {
		return bad("the identifier has a wrong check character")
	}
	return id, nil
}

func (id ECertID) formed() bool {
	return ecertType.MatchString(id.Type) && len(id.Issuer) == 18 && ecertSerial.MatchString(id.Serial) && id.Version >= 1 && id.Version <= MaxECertVersion
}

// Check reports what is wrong with the parts of the identifier, or nil. The organisations
// in it are those of the population.
func (id ECertID) Check(p Population) *Error {
	if !id.formed() {
		return &Error{Kind: Invalid, Code: CodeLicence, Msg: "the licence's type or serial number is malformed",
			Hint: "a type is an organisation's code and three digits; a serial number has 1 to 32 digits and capital letters"}
	}
	for _, code := range []string{id.Type[:18], id.Issuer} {
		if err := (Subject{Kind: Organisation, ID: code}).Check(p); err != nil {
			err.Msg = "a unified social credit code in the licence's identifier: " + err.Msg
			return err
		}
	}
	return nil
}

// ecertCheck returns the check character of ISO 7064 MOD 37,36 over digits and capital
// letters.
func ecertCheck(s string) byte {
	const alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	p := 36
	for i := range len(s) {
		p = (p + strings.IndexByte(alphabet, s[i])) % 36
		if p == 0 {
			p = 36
		}
		p = p * 2 % 37
	}
	return alphabet[(37-p)%36]
}

// ECertField is the field that holds a licence's identifier (证照标识). An item whose
// catalogue entry has it is issued as electronic licences.
const ECertField Field = "ecert_id"

// LicenceState says how a licence stands. The zero value is no state.
type LicenceState string

// The states. All but the last two can be taken back by the issuer.
const (
	LicenceValid     LicenceState = "valid"
	LicenceSuspended LicenceState = "suspended"
	LicenceExpired   LicenceState = "expired" // by its date; nobody says so
	LicenceReplaced  LicenceState = "replaced"
	LicenceRevoked   LicenceState = "revoked"
)

// LicenceForm is what a department issues as a licence.
type LicenceForm struct {
	Item      Item           `json:"item"`
	Subject   Subject        `json:"subject"` // the holder (持证主体)
	Type      string         `json:"type"`    // as in ECertID
	Serial    string         `json:"serial"`
	ValidFrom time.Time      `json:"validFrom,omitzero"`
	ValidTo   time.Time      `json:"validTo,omitzero"`   // the first moment at which it is not valid any more; zero: no end
	Fields    []LicenceField `json:"fields"`             // all of the catalogue's but ECertField
	Replaces  string         `json:"replaces,omitempty"` // identifier of the version that this one follows
}

// LicenceField is one field of a licence. An empty value certifies that there is none.
type LicenceField struct {
	Field Field  `json:"field"`
	Value string `json:"value"`
}

// Check reports the first thing wrong with the form, or nil.
func (f LicenceForm) Check(p Population) *Error {
	bad := func(pointer, msg string) *Error {
		return &Error{Kind: Invalid, Code: CodeField, Pointer: pointer, Msg: msg,
			Hint: "see the API description for the fields of a licence"}
	}
	if !f.Item.Valid() {
		return bad("/item", `item does not have the form "class/name"`)
	}
	if err := f.Subject.Check(p); err != nil {
		err.Pointer = "/subject/id"
		return err
	}
	switch {
	case !ecertType.MatchString(f.Type):
		return bad("/type", "type is not an organisation's code and three digits")
	case !ecertSerial.MatchString(f.Serial):
		return bad("/serial", "serial does not have 1 to 32 digits and capital letters")
	case !f.ValidTo.IsZero() && !f.ValidTo.After(f.ValidFrom):
		return bad("/validTo", "the licence expires before it starts")
	case len(f.Fields) == 0 || len(f.Fields) >= MaxViews:
		return bad("/fields", fmt.Sprintf("a licence has 1 to %d fields", MaxViews-1))
	}
	if f.Replaces != "" {
		before, err := ParseECertID(f.Replaces)
		if err != nil {
			err.Pointer = "/replaces"
			return err
		}
		if before.Type != f.Type || before.Serial != f.Serial {
			return bad("/replaces", "another type or serial number is another licence, not the next version of this one")
		}
	}
	return nil
}

// LicenceChange is what an issuer says of a licence that it has issued.
type LicenceChange struct {
	ID     string       `json:"id"`    // ECertID
	State  LicenceState `json:"state"` // valid resumes a suspended one; revoked is for good
	Reason string       `json:"reason"`
}

// Check reports the first thing wrong with the change, or nil.
func (c LicenceChange) Check() *Error {
	if _, err := ParseECertID(c.ID); err != nil {
		err.Pointer = "/id"
		return err
	}
	switch c.State {
	case LicenceValid, LicenceSuspended, LicenceRevoked:
	default:
		return &Error{Kind: Invalid, Code: CodeField, Pointer: "/state", Msg: "state is none of valid, suspended, revoked",
			Hint: "a licence expires by itself; a new version replaces the one before"}
	}
	if !Field(c.Reason).Valid() {
		return &Error{Kind: Invalid, Code: CodeField, Pointer: "/reason", Msg: "reason is not a code",
			Hint: "send a code of the department's own list, as in court-order; free text would end up holding names"}
	}
	return nil
}

// Licence is a licence as its issuer's register has it.
type Licence struct {
	ID        string       `json:"id"` // ECertID
	Item      Item         `json:"item"`
	Issuer    Dept         `json:"issuer"`
	Subject   Subject      `json:"subject"`
	State     LicenceState `json:"state"`
	Since     time.Time    `json:"since"` // when it was said; of an expired one, when it ended
	IssuedAt  time.Time    `json:"issuedAt"`
	ValidFrom time.Time    `json:"validFrom,omitzero"`
	ValidTo   time.Time    `json:"validTo,omitzero"`
	Reason    string       `json:"reason,omitempty"`
	Material  string       `json:"material"` // by which every department's ledger knows this version
	// Seals is only in the response to issuing a licence with an OFD file.
	Seals *SealReport `json:"seals,omitempty"`
}

// Lapsing is a licence that its issuer should look at: it ends soon, or has ended, and somebody
// asks for it.
type Lapsing struct {
	Licence
	Asked time.Time `json:"asked"` // last, within the hour
}

// LicenceStanding is what an answer says of the licence that it shows.
type LicenceStanding struct {
	State     LicenceState `json:"state"`
	Position  uint64       `json:"position"` // index of the ledger up to which nothing else was said
	ValidFrom time.Time    `json:"validFrom,omitzero"`
	ValidTo   time.Time    `json:"validTo,omitzero"`
}

// Lapsed is an answer that this department got about a licence which is not valid any more.
type Lapsed struct {
	Exchange string       `json:"exchange"`
	Holder   Dept         `json:"holder"`
	Item     Item         `json:"item"`
	Case     Case         `json:"case,omitempty"`
	State    LicenceState `json:"state"`
	Row      int          `json:"row,omitempty"` // of the licence in a list, from 1
}
