// Package normalize converts identifiers, names, dates and numbers to their canonical form.
//
// Sources, the API, the command line and searches call it where input enters, so that everything signed, tagged or
// hashed has one spelling. A canonical value keeps its bytes. Ambiguous input is an error, and errors never quote
// the input.
package normalize
