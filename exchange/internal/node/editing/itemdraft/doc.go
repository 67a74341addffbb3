// Package itemdraft drafts the source mapping, catalogue entry and rule of an item from a file, a query or a response.
//
// It infers what the data and the ledger show, and asks for decisions and legal declarations. The drafts are loaded
// with the node's own code before any of the node's files changes. Nothing is signed or published here.
package itemdraft
