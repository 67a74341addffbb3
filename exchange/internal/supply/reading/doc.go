// Package reading says what the columns of a table mean: whose number an identifier is, which column has that person's
// name, and whether a row counts. Registers, rolls and rosters all use it.
//
// Every result has a zero value that means "unknown", and a caller must not take that for "harmless". The lists of
// words here say only what is harmless and what to ask about. No list ends a row, and neither does the frequency of a
// value: only the Answers of the table's owner do.
package reading
