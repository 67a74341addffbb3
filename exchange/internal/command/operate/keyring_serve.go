package operate

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/logs"
	"xinqiao/exchange/internal/command/internal/systemd"
)

// countsEvery is how often an agent writes what it did.
const countsEvery = 5 * time.Minute

const agentListens = "keyring agent listens"

func newKeyringServe() *cobra.Command {
	var f keystore.Flags
	var socket, engine string
	cmd := keystore.Command(&cobra.Command{
		Use:   "serve --keyring FILE --socket PATH",
		Short: "Run a key agent that keeps private keys out of the node",
		Long: `Sign, decrypt and compute tags for processes of the same user over a Unix socket. A node
configured with "keyring: unix:PATH" never has the keys in memory, and no request can export or
change a key. The agent reloads the file when the node does or on SIGHUP, and stops on SIGTERM.

The passphrase is read once at startup. Store it where the node process cannot read it.`,
		Example: "  xinqiao keyring serve --keyring /etc/xinqiao/keys.xq --socket /run/xinqiao-keyring/agent.sock --passphrase-file pass",
	}, &f)
	cmd.Annotations = map[string]string{cli.ServerAnnotation: ""}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return serveKeys(cmd.Context(), f, socket, engine) }
	cli.RequiredString(cmd, &socket, "socket",
		"socket path, in a dedicated directory with mode 0700 (created if missing)")
	cmd.Flags().StringVar(&engine, "engine", "auto", "crypto engine, matching the node's: auto or tjfoc")
	cmd.Flags().StringVar(&f.DeviceFile, "device", "",
		"also serve the keys of this device file (see xinqiao keyring device)")
	return cmd
}

func serveKeys(ctx context.Context, f keystore.Flags, socket, engine string) error {
	log := logs.New(ctx, slog.LevelInfo)
	e, _, err := gm.ByName(engine)
	if err != nil {
		return cli.Exit(cli.ExitUsage, err)
	}
	if err := gm.SelfTest(e); err != nil {
		return exchange.Errorf("self-test of the %s engine: %w", e.Name(), err)
	}
	l, err := keyring.Listen(socket)
	if err != nil {
		return keystore.Advise(err)
	}
	hide(log) // before there is anything to hide
	wait := systemd.Wait{Log: log}
	f.Retry = func(err error) bool { // does not exit, for the same reason as below
		wait.Report(ctx, slog.LevelError, "waiting for the device to unwrap the keyring", err)
		select {
		case <-ctx.Done():
		case <-time.After(2 * time.Second):
		}
		return ctx.Err() == nil
	}
	k, err := f.Open(e)
	if ctx.Err() != nil && errors.Is(err, keyring.ErrUnavailable) { // it was stopped while it waited
		return l.Close()
	}
	if err != nil {
		return errors.Join(stayStopped(err), l.Close())
	}
	defer k.Close()
	if f.DeviceFile != "" {
		if !k.Wrapped() {
			log.Warn("the master keys are not wrapped by the device: run xinqiao keyring device wrap")
		}
		if k, err = attachDevice(k, f.DeviceFile, e); err != nil {
			return errors.Join(stayStopped(err), l.Close())
		}
		defer k.Close()
		// The agent keeps running: a supervisor that restarted it would try a wrong PIN until the device locks.
		if err := k.CheckDevice(); err != nil {
			log.Error("the device is not available", "err", err)
		}
	}
	defer cli.OnHangup(ctx, func(context.Context) {
		systemd.Reloading()
		if err := k.Reload(); err != nil {
			const failed = "failed to reload the keyring; the previous keys stay in use"
			log.Error(failed, "err", err)
			systemd.Ready(failed)
			return
		}
		systemd.Ready(agentListens)
		log.Info("keyring reloaded", "keys", len(k.Keys()))
	})()
	agent := keyring.NewAgent(k, log)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	counted := make(chan struct{})
	go func() {
		defer close(counted)
		tick := time.NewTicker(countsEvery)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				agent.LogCounts()
			}
		}
	}()
	log.Info(agentListens, "socket", socket, "keys", len(k.Keys()))
	systemd.Ready(agentListens)
	err = agent.Serve(ctx, l)
	cancel()
	<-counted
	agent.LogCounts()
	return err
}

// stayStopped keeps systemd from restarting an agent whose keyring does not open.
func stayStopped(err error) error {
	if systemd.Supervises() {
		return cli.Exit(systemd.ExitConfig, err)
	}
	return err
}
