// Package render prints ledger entries, source reports and other domain values for the terminal.
package render

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/policy/calendar"
	"xinqiao/policy/rule"
)

// Administrators prints a department's administrators with their key fingerprints.
func Administrators(cmd *cobra.Command, to io.Writer, list []exchange.Administrator) error {
	w := cli.NewColumnWriter(to)
	for _, a := range list {
		key, err := rule.ReadAdminKey(a.Key)
		if err != nil {
			return exchange.Errorf("%s: %w", a.ID, err)
		}
		until := ""
		if a.Until != 0 {
			until = cli.Sprintf(cmd, "inactive since %s", cli.LocalTime(time.Unix(a.Until, 0)))
		}
		fmt.Fprintf(w, "  %s\t%s\t%s\t%s\n", a.ID, a.Role, cert.KeyFingerprint(key), until)
	}
	return w.Flush()
}

// Window writes a rule's time window in the largest unit that divides it.
func Window(cmd *cobra.Command, seconds int) string {
	const minute, hour, day = 60, 60 * 60, 24 * 60 * 60
	switch {
	case seconds == 0:
		return cli.Dash("")
	case seconds > day && seconds%day == 0:
		return cli.Sprintf(cmd, "%d days", seconds/day)
	case seconds == hour:
		return cli.Sprintf(cmd, "1 hour")
	case seconds%hour == 0:
		return cli.Sprintf(cmd, "%d hours", seconds/hour)
	case seconds == minute:
		return cli.Sprintf(cmd, "1 minute")
	case seconds%minute == 0:
		return cli.Sprintf(cmd, "%d minutes", seconds/minute)
	}
	return cli.Sprintf(cmd, "%d seconds", seconds)
}

// Reloaded prints what a node's reload has changed.
func Reloaded[T any](cmd *cobra.Command, w io.Writer, added, changed, removed []T) {
	if len(added)+len(changed)+len(removed) == 0 {
		cli.Printf(cmd, w, "no changes\n")
	}
	labels := []string{cli.Sprintf(cmd, "added"), cli.Sprintf(cmd, "changed"), cli.Sprintf(cmd, "removed")}
	for i, list := range [][]T{added, changed, removed} {
		if len(list) > 0 {
			fmt.Fprintf(w, "%s: %v\n", labels[i], list)
		}
	}
}

// LastDay names the last day of a period of working days.
func LastDay(cmd *cobra.Command, d calendar.Deadline) string {
	day := d.End.Add(-time.Second).Format(time.DateOnly)
	if d.Provisional {
		day += cli.Sprintf(cmd, " (provisional until that year's holidays are announced)")
	}
	return day
}

// WithLate says beside a last day how many working days ago it was, if it is over.
func WithLate(cmd *cobra.Command, day string, late int) string {
	if late > 0 {
		day += cli.Sprintf(cmd, ", %d working days late", late)
	}
	return day
}

// findingsShown is how many findings of each kind the table lists per item.
const findingsShown = 20

// SourceReport prints the counts and findings of one item.
func SourceReport(l *cli.Locale, w io.Writer, r quality.Report) {
	summary := l.Text("rows not read")
	if r.Scanned {
		summary = fmt.Sprintf(
			l.Text("rows %d, repaired %d, quarantined %d, unidentified %d, duplicates %d, bad cells %d, as of %s"),
			r.Rows, r.Repaired, r.Quarantined, r.Unidentified, r.Duplicates, r.BadCells, cli.LocalTime(r.AsOf))
	}
	state := "ok"
	if !r.Reliable() {
		state = "UNRELIABLE"
	}
	fmt.Fprintf(w, l.Text("%s (source %s): %s\n  %s\n"), cli.Dash(r.Item), r.Source, l.Text(state), summary)
	if r.Skipped > 0 {
		fmt.Fprintf(w, l.Text("  title, repeated header and total rows skipped: %d\n"), r.Skipped)
	}
	if r.NotInForce > 0 {
		fmt.Fprintf(w, l.Text("  rows that are not in force: %d\n"), r.NotInForce)
	}
	if r.Uncompared {
		fmt.Fprintln(w, l.Text("  only the row count was compared with the accepted load; the node compares the rest"))
	}
	notes := [][2]string{{l.Text("error"), l.Text(r.Error)},
		{l.Text(`"no record" is withheld`), l.Field(r.Incomplete, r.IncompleteKey)},
		{l.Text("warning"), l.Field(r.Warning, r.WarningKey)}}
	if expiry := r.Expiry(); expiry != nil {
		notes = append(notes, [2]string{l.Text("warning"), l.Translate(expiry)})
	}
	for _, text := range r.Uncovered {
		notes = append(notes, [2]string{l.Text("coverage"), l.Field(text.Error(), text)})
	}
	for _, note := range notes {
		if note[1] != "" {
			fmt.Fprintf(w, l.Text("  %s: %s\n"), note[0], cli.Visible(note[1]))
		}
	}
	sourceChecks(l, w, r.Checks)
	shown, omitted := map[quality.FindingKind]int{}, false
	for _, f := range r.Findings {
		if shown[f.Kind]++; shown[f.Kind] > findingsShown {
			omitted = true
			continue
		}
		fmt.Fprintf(w, l.Text("  line %d\t%s\t%s: %s; remedy: %s\n"),
			f.Line, l.Text(string(f.Kind)), cli.Dash(cli.Visible(f.Column)), l.Field(f.Cause, f.CauseKey),
			l.Text(f.Remedy))
	}
	if omitted {
		fmt.Fprintf(w, l.Text("  only the first %d of each kind are listed; -o json has more\n"), findingsShown)
	}
}

// sourceChecks prints each check's result, and below it what to do.
func sourceChecks(l *cli.Locale, w io.Writer, checks []quality.Check) {
	if len(checks) > 0 {
		fmt.Fprintln(w, l.Text("  checks of the source:"))
	}
	for _, c := range checks {
		indent := "    "
		for _, sentence := range c.DetailKeys {
			fmt.Fprintln(w, indent+cli.Visible(l.Field(sentence.Error(), sentence)))
			indent = "      "
		}
	}
}

// TrialDirFlag returns what selects the trial on a command line.
func TrialDirFlag(t *trial.Trial) string {
	if t.Dir == "xinqiao-trial" {
		return ""
	}
	return " --dir " + cli.Visible(t.Dir)
}

// PopulationHint explains how to change the kind of identity numbers that a trial accepts.
const PopulationHint = "to switch between real and synthetic identity numbers, run xinqiao trial start with " +
	"--synthetic or --synthetic=false"
