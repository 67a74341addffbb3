package maintain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// ErrDamaged: a part of the node's stored ledger is not what it was, or never held.
var ErrDamaged = errors.New("the stored ledger is damaged")

// Scrub reads the whole ledger of the stopped node of a configuration and believes
// nothing of it (ledger.Scrub). It returns how many entries hold; an error that is
// ErrDamaged says what does not.
func Scrub(ctx context.Context, c host.Config, o host.Options, read Elsewhere) (entries uint64, err error) {
	unlock, err := host.Lock(ctx, c, o.Log)
	if err != nil {
		return 0, err
	}
	defer unlock()
	damage, err := readApart(ctx, c, read)
	if err = errors.Join(err, damage); err != nil {
		return 0, err
	}
	h := host.New(c, o)
	if err = h.OpenIdentity(); err == nil {
		err = h.OpenStore()
	}
	if err == nil {
		entries, err = scrub(ctx, h)
	}
	switch {
	case errors.Is(err, store.ErrLocked):
		err = fmt.Errorf("%w: %w", ErrRuns, err)
	case errors.Is(err, store.ErrCorrupt) && !errors.Is(err, ErrDamaged): // found as the file was opened
		err = fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return entries, errors.Join(err, h.Close(context.WithoutCancel(ctx)))
}

// ReadStored is store.Read for the process of its own that Scrub and Repair need. Its
// errors are ErrRuns, ErrDamaged or of w.
func ReadStored(path, bucket string, back bool, w io.Writer) error {
	err := store.Read(path, bucket, back, w)
	switch {
	case errors.Is(err, store.ErrLocked):
		return fmt.Errorf("%w: %w", ErrRuns, err)
	case errors.Is(err, store.ErrCorrupt):
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return err
}

// Elsewhere is ReadStored in another process. Its error is ErrDamaged also where the file
// has ended that process.
type Elsewhere func(ctx context.Context, path, bucket string, back bool, w io.Writer) error

// readApart has the database of a stopped node read where it may end the process. The
// damage that it finds is ErrDamaged.
func readApart(ctx context.Context, c host.Config, read Elsewhere) (damage, err error) {
	if _, err := os.Stat(host.LedgerFile(c)); err != nil {
		return nil, err
	}
	switch err := read(ctx, host.LedgerFile(c), "", false, io.Discard); {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case errors.Is(err, ErrDamaged):
		return fmt.Errorf("%s: %w", host.LedgerFile(c), err), nil
	default:
		return nil, err
	}
}

// scrub looks at the whole ledger of a node that is not running.
func scrub(ctx context.Context, h *host.Host) (entries uint64, err error) {
	if _, err = h.Store.Check(); err == nil {
		entries, err = h.Store.Scrub(ctx, h.LedgerConfig(nil))
	}
	if errors.Is(err, ledger.ErrTooOld) {
		return entries, err
	}
	if err != nil && ctx.Err() == nil && !errors.Is(err, ledger.ErrArchived) && !errors.Is(err, ledger.ErrScratch) {
		err = fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return entries, err
}
