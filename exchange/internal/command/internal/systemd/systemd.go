// Package systemd tells systemd the state of a server, as sd_notify(3) specifies. Without systemd it does nothing.
package systemd

import (
	"context"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/coreos/go-systemd/v22/journal"
)

// The exit codes for which the units restart nothing. They are those of sysexits(3), which systemctl shows by name.
const (
	ExitData   = 65
	ExitConfig = 78
)

// Supervises reports whether systemd waits for this process's notifications.
func Supervises() bool { return os.Getenv("NOTIFY_SOCKET") != "" }

// ReadsStderr reports whether standard error is connected to the journal.
func ReadsStderr() bool {
	connected, _ := journal.StderrIsJournalStream() // false for a malformed variable
	return connected
}

// Ready ends the start or a reload. systemctl status shows the status.
func Ready(status string) {
	notify(daemon.SdNotifyReady + "\nSTATUS=" + strings.ReplaceAll(status, "\n", "; "))
}

// Reloading begins a reload.
func Reloading() { notify(daemon.SdNotifyReloading) }

// notify ignores errors: systemd reports a service that it has not heard from, and the service needs no reply.
func notify(state string) { _, _ = daemon.SdNotify(false, state) }

// remindEvery is how often the log repeats that a server still waits.
const remindEvery = 10 * time.Minute

// A Wait reports that a server waits for something outside itself, such as a device.
type Wait struct {
	Log *slog.Logger

	message string
	logged  time.Time
}

// Report logs a new message at once, and the same message again only as a reminder. It ends the start for systemd,
// which would otherwise hold up the boot and every systemctl command for this unit.
func (w *Wait) Report(ctx context.Context, level slog.Level, message string, cause error) {
	Ready(message + ": " + cause.Error())
	if message == w.message && time.Since(w.logged) < remindEvery {
		return
	}
	w.message = message
	w.logged = time.Now()
	w.Log.Log(ctx, level, message, "err", cause)
}
