package health

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"sync/atomic"
)

// A Probe tests one local condition. Passes may block for ever: a call that takes a second counts as failed.
type Probe struct {
	Fault  Fault
	Passes func(context.Context) bool
}

// probeRun is a Probe with its state. At most one call is in progress.
type probeRun struct {
	Probe
	running atomic.Bool
	failed  atomic.Bool // the latest call that returned
	age     int         // ticks since the latest call began
	failing bool
}

// tick updates failing, and reports whether a call is due. A failing probe is repeated at once, so that one bad call
// does not look like a lasting fault.
func (p *probeRun) tick(round bool) (due bool) {
	if p.running.Load() {
		p.age++
		p.failing = p.failing || p.age >= slowTicks
		return false
	}
	p.failing = p.failed.Load() || p.age >= slowTicks
	if !round && !p.failing {
		return false
	}
	p.age = 0
	p.running.Store(true)
	return true
}

func (p *probeRun) call(ctx context.Context) {
	p.failed.Store(!p.Passes(ctx))
	p.running.Store(false)
}

// Progress returns a probe that fails while work is pending and its position has not moved. A node that is merely
// overloaded passes.
func Progress(sample func() (position uint64, pending bool)) Probe {
	var last uint64
	return Probe{Stalled, func(context.Context) bool {
		position, pending := sample()
		moved := position != last
		last = position
		return moved || !pending
	}}
}

// A diskProbe writes to a file without a name, which backups, the standby and a crash therefore never see.
type diskProbe struct {
	dir  string
	file *os.File
}

func (d *diskProbe) passes(context.Context) bool {
	if d.file == nil {
		if err := d.open(); err != nil {
			return errors.Is(err, fs.ErrNotExist) // a new standby has no vault yet
		}
	}
	_, err := d.file.WriteAt([]byte{0}, 0)
	return err == nil && d.file.Sync() == nil
}

func (d *diskProbe) open() error {
	const name = ".disk-probe"
	root, err := os.OpenRoot(d.dir) // on Windows, only its files can be removed while they are open
	if err != nil {
		return err
	}
	defer root.Close()
	d.file, err = root.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return root.Remove(name)
}

func (d *diskProbe) close() {
	if d.file != nil {
		_ = d.file.Close() // it holds no data
	}
}
