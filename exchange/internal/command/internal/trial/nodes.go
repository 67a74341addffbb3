package trial

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
)

const (
	pollEvery   = 100 * time.Millisecond
	readyWithin = 2 * time.Minute
	stopWithin  = time.Minute
)

// URL returns the address of a department's API.
func (t Trial) URL(dept exchange.Dept) (string, error) {
	cfg, err := host.Load(t.Config(dept))
	return "https://" + cfg.Listen.Web, err
}

// Population returns whose identity numbers the trial accepts.
func (t Trial) Population() (exchange.Population, error) {
	cfg, err := host.Load(t.Config(Holder))
	return cfg.Population, err
}

// SetPopulation stops the nodes and changes whose identity numbers they accept, unless they accept these already.
func (t Trial) SetPopulation(ctx context.Context, p exchange.Population) error {
	if now, err := t.Population(); err != nil || now == p {
		return err
	}
	if err := t.Stop(ctx); err != nil {
		return err
	}
	line := regexp.MustCompile(`(?m)^population:.*$`)
	for _, dept := range slices.Backward(t.Hosts()) { // Population reads the last one
		text, err := os.ReadFile(t.Config(dept))
		if err == nil {
			err = os.WriteFile(t.Config(dept), line.ReplaceAll(text, []byte("population: "+p)), 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Start starts the stopped nodes as background processes of the program exe, and waits until all are ready.
func (t Trial) Start(ctx context.Context, exe string) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	for _, name := range t.Hosts() {
		_, err := host.Load(t.Config(name))
		if err == nil && !t.runs(ctx, name) {
			err = t.startNode(exe, name, fail)
		}
		if err != nil {
			return err
		}
	}
	if err := poll(ctx, readyWithin, t.leaveUpgradeMode); err != nil {
		return fmt.Errorf("enable the features: %w", err)
	}
	for _, dept := range Departments() {
		check := func(ctx context.Context) error { return t.ready(ctx, dept) }
		if dept == Holder && t.HasStandby() {
			check = t.paired
		}
		if err := poll(ctx, readyWithin, check); err != nil {
			return fmt.Errorf("wait for %s: %w", dept, err)
		}
	}
	return nil
}

// leaveUpgradeMode does the sharing authority's step of an upgrade, if the trial's ledger lacks a required feature.
func (t Trial) leaveUpgradeMode(ctx context.Context) error {
	cfg, err := host.Load(t.Config(Requester))
	if err != nil {
		return err
	}
	report, err := admin.ListFeatures().Call(ctx, admin.NewClient(cfg.Data), admin.None{})
	if err != nil || !report.UpgradeMode {
		return err
	}
	return t.Order(ctx, "feature", "enable")
}

// startNode calls exited if the process ends while this one is running.
func (t Trial) startNode(exe string, dept exchange.Dept, exited func(error)) error {
	path := t.Path(string(dept), "node.log")
	log, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(exe, "serve", "--config", t.Config(dept))
	cmd.Stdout, cmd.Stderr = log, log
	if err := startDetached(cmd, log); err != nil {
		return err
	}
	go func() {
		_ = cmd.Wait() // the log has the reason
		text, _ := os.ReadFile(path)
		if _, cause, found := bytes.CutLast(text, []byte("xinqiao: ")); found {
			exited(fmt.Errorf("the node of %s stopped: %s", dept, bytes.TrimSpace(cause)))
		}
		exited(fmt.Errorf("the node of %s stopped; see %s", dept, path))
	}()
	return nil
}

// runs reports whether a host's process is alive. It waits while that has no socket, as during a change of roles.
func (t Trial) runs(ctx context.Context, name exchange.Dept) (runs bool) {
	cfg, err := host.Load(t.Config(name))
	return err == nil && (poll(ctx, stopWithin, func(context.Context) error {
		if runs = cfg.Runs(); !runs && locked(t.Path(string(name), "node.log")) {
			return os.ErrNotExist
		}
		return nil
	}) != nil || runs)
}

// PID returns the process of a running host.
func (t Trial) PID(name exchange.Dept) (int, error) {
	cfg, err := host.Load(t.Config(name))
	if err != nil {
		return 0, err
	}
	return listenerPID(filepath.Join(cfg.Data, admin.SocketName))
}

func (t Trial) ready(ctx context.Context, host exchange.Dept) error {
	url, loadErr := t.URL(host)
	ca, err := os.ReadFile(t.Path("ca", "web-ca.pem"))
	if err := errors.Join(loadErr, err); err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	client := &http.Client{Timeout: 2 * time.Second, // the host may be frozen
		Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	defer client.CloseIdleConnections()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/readyz", nil)
	if err != nil {
		return err
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	checks, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("not ready: %s", checks)
	}
	return err
}

// Sync waits until the holder and the requester have each verified what the other has.
func (t Trial) Sync(ctx context.Context, more ...exchange.Dept) error {
	holder, err := t.ActiveHolder(ctx)
	if err != nil {
		return err
	}
	var target uint64
	for _, dept := range slices.Concat([]exchange.Dept{holder, Requester}, more, []exchange.Dept{holder}) {
		cfg, err := host.Load(t.Config(dept))
		if err != nil {
			return err
		}
		client := admin.NewClient(cfg.Data)
		if !cfg.Runs() {
			return fmt.Errorf("the node of %s is stopped; run xinqiao trial start", dept)
		}
		err = poll(ctx, readyWithin, func(ctx context.Context) error {
			s, err := admin.Snapshot().Call(ctx, client, admin.SnapshotQuery{})
			if err == nil && s.Node.Size < target {
				err = fmt.Errorf("it has verified %d of %d entries", s.Node.Size, target)
			}
			target = max(target, s.Node.Size)
			return err
		})
		if err != nil {
			return fmt.Errorf("wait for %s: %w", dept, err)
		}
	}
	return nil
}

// Stop stops the running nodes and waits until their processes have exited.
func (t Trial) Stop(ctx context.Context) error {
	var errs []error
	for _, dept := range t.Hosts() {
		cfg, err := host.Load(t.Config(dept))
		if err == nil && t.runs(ctx, dept) {
			err = stopProcess(ctx, filepath.Join(cfg.Data, admin.SocketName))
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("stop %s: %w", dept, err))
		}
	}
	return errors.Join(errs...)
}

// poll calls check until it succeeds. After the timeout it returns the last error.
func poll(ctx context.Context, timeout time.Duration, check func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		err := check(limited)
		if err == nil {
			return nil
		}
		select {
		case <-time.After(pollEvery):
		case <-limited.Done():
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			return err
		}
	}
}
