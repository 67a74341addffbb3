package growth

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/store"
)

const (
	// warmUp is the number of exchanges before the sample. They allocate the first page of each bucket.
	warmUp = 3
	// expiryShift is beyond every expiry period, and within the year for which the demo's certificates are valid.
	expiryShift = 300 * 24 * time.Hour
	// expiryWait is how long the nodes run after that, so that their expiry jobs can finish.
	expiryWait = 11 * time.Second
)

// sampleSize returns the number of real exchanges. Pages are allocated 4 KiB at a time, so small samples are coarse.
func sampleSize(exchanges int) int { return min(max(exchanges/20, 2), 2000) }

// measureDisk makes real exchanges and returns the bytes that each adds.
func measureDisk(ctx context.Context, dir string, sample int, progress func(string, ...any)) (d Disk, err error) {
	n, err := newNetwork(dir, "", warmUp+sample, 0)
	if err != nil {
		return d, err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	exchanges := func(from, to int) func() error {
		return func() error { return n.exchanges(ctx, from, to) }
	}
	progress("disk: making %d real exchanges", sample)
	base, err := n.usageAfter(ctx, exchanges(0, warmUp))
	if err != nil {
		return d, err
	}
	full, err := n.usageAfter(ctx, exchanges(warmUp, warmUp+sample))
	if err != nil {
		return d, err
	}
	progress("disk: moving the clocks past the expiry periods")
	n.shift = expiryShift
	expired, err := n.usageAfter(ctx, func() error {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(expiryWait):
			return nil
		}
	})
	if err != nil {
		return d, err
	}
	perExchange := func(dept exchange.Dept) (before, after float64) {
		before = float64(full[dept]-base[dept]) / float64(sample)
		return before, before - float64(full[dept]-expired[dept])/float64(warmUp+sample) // the warm-up expires too
	}
	d.Exchanges = sample
	d.BeforeExpiry.Holder, d.AfterExpiry.Holder = perExchange(holder)
	d.BeforeExpiry.Requester, d.AfterExpiry.Requester = perExchange(requester)
	d.BeforeExpiry.Bystander, d.AfterExpiry.Bystander = perExchange(bystander)
	return d, nil
}

// usageAfter runs the nodes for the duration of fn, and returns the bytes in use in each role's data directory.
func (n *network) usageAfter(ctx context.Context, fn func() error) (map[exchange.Dept]int64, error) {
	if err := n.run(ctx, fn); err != nil {
		return nil, err
	}
	usage := map[exchange.Dept]int64{}
	for _, dept := range []exchange.Dept{holder, requester, bystander} {
		cfg, err := n.config(dept)
		if err != nil {
			return nil, err
		}
		if usage[dept], err = usedBytes(cfg.Data); err != nil {
			return nil, err
		}
	}
	return usage, nil
}

// usedBytes returns the bytes in use in a stopped node's data directory, without the Raft log, which is bounded.
func usedBytes(data string) (total int64, err error) {
	err = filepath.WalkDir(data, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case path == filepath.Join(data, "raft"):
			return fs.SkipDir
		case !entry.Type().IsRegular():
			return nil
		case filepath.Ext(path) == ".db":
			used, err := store.UsedBytes(path)
			total += used
			return err
		}
		info, err := entry.Info()
		if err == nil {
			total += info.Size()
		}
		return err
	})
	return total, err
}
