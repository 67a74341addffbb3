// Package source has what all kinds of data source share: the mapping and the contract that say what an item's data
// means, the index of its rows, and the certification that decides which responses may be signed.
//
// Packages export, database and service are the kinds of source that are read in place. Each implements [Kind] and
// [Finder]. Package vault stores the records that a department issues itself, and package department opens and queries
// them all. DESIGN.md explains how to add a kind.
package source
