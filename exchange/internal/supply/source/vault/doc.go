// Package vault stores the materials, rows and attachments that a department issues, in encrypted files with keyed
// names.
package vault
