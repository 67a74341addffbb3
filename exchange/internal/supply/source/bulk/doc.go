// Package bulk prepares the items that are delivered as whole tables. It writes the selected rows and columns to an
// encrypted temporary file, and keeps it while it can be fetched.
package bulk
