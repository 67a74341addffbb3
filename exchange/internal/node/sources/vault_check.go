package sources

import (
	"context"
	"sync/atomic"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/deposit"
	"xinqiao/exchange/internal/supply/licence"
)

const (
	checkVaultEvery = 24 * time.Hour
	retryVaultAfter = time.Minute
	smallVault      = 20_000 // records; a report waits for the check of such a vault
	reportWithin    = 10 * time.Second
	faultsNamed     = 10_000
)

// A VaultCheck finds the faults of the vault that no request has met yet, and repairs them on demand. It is safe for
// concurrent use.
type VaultCheck struct {
	host     *host.Host
	licences *licence.Registry
	deposits *deposit.Keeper
	requests chan chan struct{} // Run closes each after a check that began later
	last     atomic.Pointer[admin.VaultReport]
}

// NewVaultCheck returns a check that needs Run.
func NewVaultCheck(h *host.Host, licences *licence.Registry, deposits *deposit.Keeper) *VaultCheck {
	c := &VaultCheck{host: h, licences: licences, deposits: deposits, requests: make(chan chan struct{})}
	c.last.Store(&admin.VaultReport{})
	return c
}

// Run checks the vault now, daily and on request, until ctx ends.
func (c *VaultCheck) Run(ctx context.Context) {
	done := make(chan struct{})
	for {
		report := c.check(ctx)
		if ctx.Err() != nil {
			return
		}
		c.last.Store(&report)
		close(done)
		if report.Faulty() {
			c.host.Log.Warn("the vault failed its check: run xinqiao doctor", "files", report.Files.Count,
				"licences", report.Licences.Count, "err", report.Error)
		}
		pause := checkVaultEvery
		if report.Error != "" {
			pause = retryVaultAfter
		}
		select {
		case <-ctx.Done():
			return
		case done = <-c.requests:
		case <-time.After(pause):
			done = make(chan struct{})
		}
	}
}

func (c *VaultCheck) check(ctx context.Context) admin.VaultReport {
	report := admin.VaultReport{Checked: c.host.Clock()}
	err := c.host.Manifest.Scan(ctx, func(path string, outdated bool) {
		c.host.Priority.Yield(ctx)
		report.Records++
		if outdated {
			addFault(&report.Files, path)
		}
	})
	if err == nil {
		report.Licences, err = c.lost(ctx)
	}
	if err != nil {
		report.Error = err.Error()
	}
	return report
}

// lost names deposits by the id with which they are withdrawn.
func (c *VaultCheck) lost(ctx context.Context) (faults admin.VaultFaults, err error) {
	err = c.licences.EachLost(ctx, c.host.Priority.Yield, func(name string) error {
		if id, ok := deposit.IDOf(name); ok {
			name = id.String()
		}
		addFault(&faults, name)
		return nil
	})
	return faults, err
}

// Repair implements admin.RepairVault.
func (c *VaultCheck) Repair(ctx context.Context) (admin.VaultFaults, error) {
	err := c.licences.EachLost(ctx, c.host.Priority.Yield, func(name string) error {
		if id, ok := deposit.IDOf(name); ok {
			if err := c.deposits.Repair(ctx, id); err != nil {
				return err
			}
		}
		return c.licences.RebuildRows(ctx, name)
	})
	if err != nil {
		return admin.VaultFaults{}, err
	}
	return c.lost(ctx)
}

func addFault(faults *admin.VaultFaults, name string) {
	faults.Count++
	if len(faults.Names) < faultsNamed {
		faults.Names = append(faults.Names, name)
	}
}

// Report implements admin.CheckVault.
func (c *VaultCheck) Report(ctx context.Context) (admin.VaultReport, error) {
	size, err := c.host.Manifest.Size()
	if err == nil && size > smallVault {
		err = c.host.Manifest.Sample()
	}
	if err != nil {
		return admin.VaultReport{}, err
	}
	if size <= smallVault || c.known().Faulty() {
		c.recheck(ctx)
	}
	return c.known(), nil
}

func (c *VaultCheck) recheck(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, reportWithin)
	defer cancel()
	done := make(chan struct{})
	select {
	case c.requests <- done:
	case <-ctx.Done():
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// known returns the last report, with a file that a request has met since.
func (c *VaultCheck) known() admin.VaultReport {
	report := *c.last.Load()
	if path := c.host.Manifest.Refused(); path != "" && report.Files.Count == 0 {
		addFault(&report.Files, path)
	}
	return report
}
