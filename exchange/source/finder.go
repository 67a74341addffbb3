package source

import (
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// A finder is an open source. It only finds records: its caller checks whom and what they are about. It is safe for
// concurrent use, and may implement the optional interfaces below.
type finder interface {
	// findAll returns the records of an identifier, with the evidence that certify decides on. An answer
	// that is not as configured is ErrMapping or ErrAnswer; other errors without a kind are those of a system that
	// cannot be asked now.
	findAll(ctx context.Context, item exchange.CatalogueItem, id string) (recordSet, error)
	close() error
}

// A reporter is a finder that can describe an item.
type reporter interface {
	// report describes what is loaded. It does no I/O and does not wait for a load in progress.
	report(item exchange.Item) Report
}

// An inspector is a finder that checks whether its server shows all current data.
type inspector interface {
	// checks returns the results for an item, which may be a table. probed is the error of its last probe.
	checks(item exchange.Item, probed error) []Check
}

// A loader is a finder that loads new data in the background.
type loader interface {
	// await waits until the item's present data is loaded or has failed to load.
	await(ctx context.Context, item exchange.Item)
}

// A refresher is a finder that reads all rows again from time to time.
type refresher interface {
	// refresh starts to do so if it is due, and waits for the end if wait is set.
	refresh(ctx context.Context, item exchange.Item, wait bool) error
}

// A matchable is a finder that can show all rows of an item as they were at one time.
type matchable interface {
	// currentIndex returns an index with the rows' values, and the time of the data. The caller closes the index.
	currentIndex(ctx context.Context, item exchange.Item) (*index, time.Time, error)
}

// A tableOpener is a finder whose source can also have items that are delivered as whole tables.
type tableOpener interface {
	// openTable connects to nothing yet.
	openTable(item *mapping) (rowScanner, error)
}

// rowScanner reads all rows of an item that is a table. It is safe for concurrent use.
type rowScanner interface {
	// version changes with the data. It is empty if the source cannot tell.
	version() (string, error)
	// columns returns the source's names of the item's fields, in the catalogue's order.
	columns() []string
	// ping tests cheaply that the source can be reached.
	ping(ctx context.Context) error
	// scan calls visit with each row of one state of the data, and describes that state. After an error,
	// rows may be missing. The row's values are reused.
	scan(ctx context.Context, visit func(row) error) (loadState, error)
}

// A fileScanner is a rowScanner that reads an exported file.
type fileScanner interface {
	rowScanner
	// current describes the version that a scan would read now, without its Report and Modified.
	current() (Load, error)
}

// A Load is the data from which an item is answered. A database or service has only the Report.
type Load struct {
	Report  Report
	Version string // changes whenever the export's hash file is written
	Hash    gm.Digest
	Hashed  time.Time // when that was
	// Modified is the time of the file. That of the data, in the Report, may be earlier.
	Modified time.Time
}
