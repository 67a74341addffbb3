package lookup

import "errors"

// ErrFoundRecord marks a failure that only a subject with a record can meet, such as an unreadable attachment.
var ErrFoundRecord = errors.New("failed to prepare the record")

// An Outage is a source's error that a request about any other subject would have met too. It says nothing about
// the subject, so it may be counted for its item in public.
type Outage struct{ Err error }

// Error returns the text of the cause.
func (o Outage) Error() string { return o.Err.Error() }

// Unwrap returns the cause.
func (o Outage) Unwrap() error { return o.Err }
