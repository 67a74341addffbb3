package source

import (
	"errors"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
)

// Errors of every source; all are found with errors.Is.
var (
	// ErrNoRecord is an answer, not a failure: the source has no record of the
	// subject. Its exchange.Kind is NotFound.
	ErrNoRecord error = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
		Msg: "the source has no record of the subject", Hint: "check the identifier with the applicant"}
	// ErrPermit reports a permit that permits nothing, or nothing here.
	ErrPermit = errors.New("the permit does not open this record")
	// ErrMismatch reports a material that is not about the subject or item it is
	// put or found under.
	ErrMismatch = errors.New("the material is about another subject or item")
)

var (
	// ErrMapping reports a source that does not give an item's fields as the catalogue
	// lists them. The department that described it has to correct the description.
	ErrMapping error = &unrecognised{errors.New("the source does not give the item's fields")}
	// ErrAmbiguous reports several records of one subject. Which of them is meant nobody
	// can say, so none is shown.
	ErrAmbiguous error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIdentity,
		Msg: "the source has several records of the subject: remove the duplicates, " +
			"or make the item a list with xinqiao item add --replace --rows KEY:MAX",
		Hint: "see xinqiao manual integrate/lists"}
)

// ErrResponse reports a response that is neither a record nor "no record" as the configuration describes them.
var ErrResponse error = &unrecognised{errors.New("the service does not answer as the configuration says")}

// unrecognised lets the broker, which does not import this package, tell an error from an outage.
type unrecognised struct{ error }

func (*unrecognised) Is(target error) bool { return target == lookup.ErrUnrecognised }

// ErrCircuitOpen reports a lookup that was not made: the source's circuit breaker is open, its concurrency limit is
// reached, or its configuration is being replaced.
var ErrCircuitOpen error = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
	Msg:  "the source does not keep up and is left alone for a moment",
	Hint: "retry later with the same idempotency key"}

// ErrUnattached reports an item of which the vault never had any record. That somebody has none
// would be news about them, and nobody here knows it.
var ErrUnattached error = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
	Msg:  "nothing here has records of this item",
	Hint: "attach a source to it in node.yaml, or issue the first record (xinqiao manual integrate/sources)"}

// unusableError is an export or a database that cannot be used. It matches ErrResponse, whose text is about services.
type unusableError struct{ error }

func (unusableError) Is(target error) bool { return target == ErrResponse }

func (e unusableError) Unwrap() error { return e.error }

// Unusable marks an error as a fault of the data, which does not keep the node from starting.
func Unusable(err error) error { return unusableError{err} }

// NameDenial returns a denial that depends on the request's name. Verifiers accept only the details that released
// nodes give, and for DenyIncomplete there is none.
func NameDenial(code exchange.Code, msg string) error {
	why := exchange.Reason{Code: code}
	if code == exchange.DenyIdentity {
		why.Detail = "name"
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: code, Msg: msg, Err: lookup.ErrName,
		Reasons: []exchange.Reason{why}}
}

// withheld is an error whose text would name the subject.
type withheld struct {
	error
	text string
}

// Error returns the text without the subject's identifier.
func (w withheld) Error() string { return w.text }

// Unwrap returns the cause; its text names the subject.
func (w withheld) Unwrap() error { return w.error }

// Redact keeps an identifier that a driver or a network error quotes out of logs.
func Redact(err error, id string) error {
	if text := err.Error(); strings.Contains(text, id) {
		return withheld{err, strings.ReplaceAll(text, id, "(withheld)")}
	}
	return err
}
