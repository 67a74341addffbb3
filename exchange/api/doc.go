// Package api has the contract of a node's HTTP API: openapi.yaml, the error codes, and the JSON bodies that differ
// from the values of package exchange. The node and package client share them.
//
// The page types that the methods of package client return are stable. The other names may change in any release.
package api
