// Package reading proposes what the columns of a table mean: whose number an identifier is, which column has that
// person's name, and which values may end a row. Registers, rolls and rosters all use it.
//
// Every result has a zero value that means "unknown", and a caller must not take that for "harmless". The lists of
// words here recognise what is harmless, and propose answers to a person. What they do not know stays a question.
package reading
