// Package broker conducts one exchange from question to sealed answer. It is
// where policy, ledger, keys and materials meet: read ask.go (the
// requester's side) and answer.go (the holder's) from top to bottom and you have
// seen the security argument. DESIGN.md in exchange numbers the steps.
//
// It knows neither HTTP nor consensus nor disk formats: what it needs of them it
// declares as interfaces.
//
// Consents, notices, licences, corrections and the viewing log are packages under exchange/internal. Where one takes
// part in an exchange it returns its changes, and the broker commits them in one transaction with its own.
package broker
