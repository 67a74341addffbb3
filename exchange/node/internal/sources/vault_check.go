package sources

import (
	"context"
	"sync/atomic"
	"time"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/node/internal/host"
)

const (
	checkVaultEvery = 24 * time.Hour
	retryVaultAfter = time.Minute
	smallVault      = 20_000 // records; a report waits for the check of such a vault
	reportWithin    = 10 * time.Second
	faultsNamed     = 10
)

// A VaultCheck finds the faults of the vault that no request has met yet. It is safe for concurrent use.
type VaultCheck struct {
	host     *host.Host
	licences *licence.Registry
	requests chan chan struct{} // Run closes each after a check that began later
	last     atomic.Pointer[admin.VaultReport]
}

// NewVaultCheck returns a check that needs Run.
func NewVaultCheck(h *host.Host, licences *licence.Registry) *VaultCheck {
	c := &VaultCheck{host: h, licences: licences, requests: make(chan chan struct{})}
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
	visit := func(faults *admin.VaultFaults, name string, faulty bool) {
		c.host.Priority.Yield(ctx)
		if faulty {
			addFault(faults, name)
		}
	}
	err := c.host.Manifest.Scan(ctx, func(path string, outdated bool) {
		report.Records++
		visit(&report.Files, path, outdated)
	})
	if err == nil {
		err = c.licences.CheckStored(ctx, func(id string, lost bool) { visit(&report.Licences, id, lost) })
	}
	if err != nil {
		report.Error = err.Error()
	}
	return report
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
	if err != nil {
		return admin.VaultReport{}, err
	}
	if size <= smallVault || c.known().Faulty() {
		c.checkAgain(ctx)
	}
	return c.known(), nil
}

func (c *VaultCheck) checkAgain(ctx context.Context) {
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
