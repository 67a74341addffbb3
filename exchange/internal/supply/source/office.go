package source

import (
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
)

// Office is what the sources need of the department's node: what it holds, and how it
// issues materials.
type Office struct {
	Items  []exchange.CatalogueItem // the department's catalogue
	Engine gm.Engine
	// Signer returns the signing certificate in force and its key.
	Signer func() (cert gm.Digest, key material.Signer, err error)
	Clock  func() time.Time
	// Population is that of the exchange. The check characters of stored identifiers are verified only if it is set
	// to exchange.Real.
	Population exchange.Population
	// Progress, if set, is called while a large export or table is read, from several goroutines.
	Progress func(item exchange.Item, rows int)
	// IndexDir is the directory for the encrypted temporary files of large exports and scans. If it is empty, missing
	// or not writable by this user, they are in /var/tmp, or on Windows in the user's temporary directory.
	IndexDir string
	// Indexed, if set, is called when a large export has been loaded in the background or has failed to load.
	Indexed func(item exchange.Item, err error)
	// RowCounts, if set, keeps the sizes of accepted loads across reloads and restarts.
	RowCounts *RowCounts
	// UseExport, if set, is called before an export with a verified hash is read. An error refuses the export.
	UseExport func(item exchange.Item, hash gm.Digest, modified time.Time) error
	// Yield, if set, is called often by loads and scans that no request waits for. It may pause them briefly.
	Yield func(context.Context)
}

// LocalKeys seals data at rest on this node; crypto/keyring is one.
type LocalKeys interface {
	SealLocal(purpose string, aad, plaintext []byte) ([]byte, error)
	OpenLocal(purpose string, aad, sealed []byte) ([]byte, error)
	LocalTag(purpose string, data []byte) (gm.Digest, error)
}
