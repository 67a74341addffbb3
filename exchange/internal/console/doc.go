// Package console serves the web pages of administrators and clerks: sharing data, the counter, searches of the access
// ledger, flags, reviews and reports. DESIGN.md has its structure and decisions.
package console
