// Package database reads a department's SQL database in place. It looks up one subject at a time, scans all rows now
// and then, and checks that the server shows complete and current data.
package database
