// Package server serves the HTTP API, through which a department's own systems call their node.
//
// It judges nothing: it authenticates the calling system, decodes strictly,
// calls the broker and encodes the outcome. Package api has the contract and
// the error codes; tests compare both with this code.
package server
