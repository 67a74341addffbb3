package source

import (
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
)

// A Finder is an open source. It only finds records: its caller checks whom and what they are about. It is safe for
// concurrent use, and may implement the optional interfaces below.
type Finder interface {
	// FindAll returns the records of an identifier, with the evidence that certify decides on. An answer
	// that is not as configured is ErrMapping or ErrResponse; other errors without a kind are those of a system that
	// cannot be asked now.
	FindAll(ctx context.Context, item exchange.CatalogueItem, id string) (RecordSet, error)
	Close() error
}

// A Reporter is a Finder that can describe an item.
type Reporter interface {
	// Report describes what is loaded. It does no I/O and does not wait for a load in progress.
	Report(item exchange.Item) quality.Report
}

// An Inspector is a Finder that checks whether its server shows all current data.
type Inspector interface {
	// Checks returns the results for an item, which may be a table. probed is the error of its last probe.
	Checks(item exchange.Item, probed error) []quality.Check
}

// A Loader is a Finder that loads new data in the background.
type Loader interface {
	// Await waits until the item's present data is loaded or has failed to load.
	Await(ctx context.Context, item exchange.Item)
}

// A Refresher is a Finder that reads all rows again from time to time.
type Refresher interface {
	// Refresh starts to do so if it is due, and waits for the end if wait is set.
	Refresh(ctx context.Context, item exchange.Item, wait bool) error
}

// A Matchable is a Finder that can show all rows of an item as they were at one time.
type Matchable interface {
	// CurrentIndex returns an index with the rows' values, and the time of the data. The caller closes the index.
	CurrentIndex(ctx context.Context, item exchange.Item) (*Index, time.Time, error)
}

// A TableOpener is a Finder whose source can also have items that are delivered as whole tables.
type TableOpener interface {
	// OpenTable connects to nothing yet.
	OpenTable(item *Mapping) (RowScanner, error)
}

// RowScanner reads all rows of an item that is a table. It is safe for concurrent use.
type RowScanner interface {
	// Version changes with the data. It is empty if the source cannot tell.
	Version() (string, error)
	// Columns returns the source's names of the item's fields, in the catalogue's order.
	Columns() []string
	// Ping tests cheaply that the source can be reached.
	Ping(ctx context.Context) error
	// Scan calls visit with each row of one state of the data, and describes that state. After an error,
	// rows may be missing. The row's values are reused.
	Scan(ctx context.Context, visit func(Row) error) (LoadState, error)
}

// A FileScanner is a RowScanner that reads an exported file.
type FileScanner interface {
	RowScanner
	// Current describes the version that a scan would read now, without its Report and Modified.
	Current() (Load, error)
}

// A Load is the data from which an item is answered. A database or service has only the Report.
type Load struct {
	Report  quality.Report
	Version string // changes whenever the export's hash file is written
	Hash    gm.Digest
	Hashed  time.Time // when that was
	// Modified is the time of the file. That of the data, in the Report, may be earlier.
	Modified time.Time
}
