// Package matchrun takes a match through its steps on the command line, for xinqiao match and the trial.
package matchrun

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/tableinput"
	"xinqiao/exchange/matches"
	"xinqiao/ledger/durable"
)

// LayoutFlags adds the flags that say how to read a roll's file.
func LayoutFlags(cmd *cobra.Command, l *matches.Layout) {
	flags := cmd.Flags()
	flags.StringVar(&l.IDColumn, "id-column", "", "`column` with the citizen numbers (default: detected)")
	flags.StringVar(&l.NameColumn, "name-column", "", "`column` with the names (default: detected)")
	flags.StringVar(&l.Sheet, "sheet", "", "`name` of the workbook's sheet with the roll")
	flags.StringVar(&l.Encoding, "encoding", "",
		"`encoding` of a CSV roll: utf-8, utf-16 or gb18030 (default: detected)")
	tableinput.AnswerFlags(cmd, &l.InForce, &l.NotInForce)
}

// layoutFlags has the flag for each field of the layout that the node can refuse.
var layoutFlags = map[string]string{"/layout/idColumn": "id-column", "/layout/nameColumn": "name-column",
	"/layout/sheet": "sheet", "/layout/encoding": "encoding", "/layout/inForce": "in-force, --not-in-force"}

// NotSentFlag adds the flag that names a file for all bad lines.
func NotSentFlag(cmd *cobra.Command) {
	cmd.Flags().String("not-sent", "", "write all bad lines, with their causes, to this CSV or .xlsx `file`")
}

// A Session is one command's use of the node.
type Session struct {
	Client *client.Client

	cmd      *cobra.Command
	progress *cli.RetryProgress
	failing  time.Time     // since when the node has been unavailable
	saved    []os.FileInfo // the reports that it has written
}

// Open returns a session. A match may take any time, but the command's context ends once the node has been
// unavailable for cli.RetryTimeout.
func Open(cmd *cobra.Command, c *client.Client) *Session {
	s := &Session{cmd: cmd, progress: cli.NewRetryProgress(cmd)}
	s.progress.Stop()
	ctx, giveUp := context.WithCancel(cmd.Context())
	cmd.SetContext(ctx)
	s.Client = c.OnRetry(func(e exchange.Error) {
		s.progress.Print(cli.Sprintf(cmd, "waiting: %s %s", e.Code, e.Msg))
		if s.failing.IsZero() {
			s.failing = time.Now()
		} else if time.Since(s.failing) > cli.RetryTimeout {
			giveUp()
		}
	})
	return s
}

// Prepare gives the node the roll in a file.
func (s *Session) Prepare(form matches.Form, path string) (matches.Match, error) {
	if err := s.checkRoll(path); err != nil {
		return matches.Match{}, err
	}
	file, err := fileio.OpenInput(s.cmd, path)
	if err != nil {
		return matches.Match{}, err
	}
	defer file.Close()
	m, err := s.Client.PrepareMatch(s.cmd.Context(), client.NewKey(), form, file)
	return m, refusal(err)
}

// refusal makes what the node says about the user's input translatable, and names the flag that resolves it.
func refusal(err error) error {
	e := exchange.AsError(err)
	if e == nil || e.Key == nil {
		return err
	}
	if flag := layoutFlags[e.Pointer]; flag != "" {
		return cli.Hintf(e.Key, "say how to read the file with --%s", flag)
	}
	return cli.Hint(e.Key, "see xinqiao manual integrate/matches")
}

// checkRoll refuses a file that is too large, or that a report would replace.
func (s *Session) checkRoll(path string) error {
	roll, err := os.Stat(path)
	if err != nil {
		return nil // it is standard input, or opening it reports the cause
	}
	if roll.Size() > matches.MaxFile {
		return cli.Hint(exchange.Errorf("%s is larger than the %d MiB that a roll may have", path, matches.MaxFile>>20),
			"keep only the columns with the number and the name, or split the roll")
	}
	for _, flag := range []string{"out", "not-sent"} {
		if report, err := os.Stat(cli.Flag(s.cmd, flag)); err == nil && os.SameFile(roll, report) {
			return cli.Usagef(s.cmd, "--%s would replace the roll's own file", flag)
		}
	}
	return nil
}

// Run submits the signatures, if any, waits for the match to end, and writes its hits to out.
func (s *Session) Run(id string, signatures []exchange.Signature, out string) error {
	if _, err := s.Client.SignMatch(s.cmd.Context(), id, signatures...); err != nil { // also ends a pause
		return refusal(err)
	}
	m, err := s.wait(id)
	if err != nil {
		return err
	}
	if m.Counts == nil {
		return errors.Join(s.Show(m), s.stopped(m))
	}
	if err := errors.Join(s.save(id, matches.Hits, out), s.Show(m)); err != nil {
		return cli.Hintf(err, "xinqiao match run %s --out FILE writes the hits again, without a new match", id)
	}
	cli.Notef(s.cmd, "Wrote the people who are found or unsure to %s.\n"+
		"A hit is only a lead: no benefit may stop on a match alone. Confirm the hits with xinqiao match confirm.\n",
		cli.Visible(out))
	return nil
}

// Confirm has the node send an ordinary request about each hit, and writes the responses to out.
func (s *Session) Confirm(id string, form matches.ConfirmForm, out string) error {
	if _, err := s.Client.ConfirmMatch(s.cmd.Context(), id, form); err != nil {
		return refusal(err)
	}
	m, err := s.wait(id)
	if err != nil {
		return errors.Join(err, s.saveAnswered(id, out, err))
	}
	c := m.Confirmation
	if c == nil || m.Counts == nil {
		return s.stopped(m)
	}
	if hits := m.Counts.Found + m.Counts.Unsure; c.Answered() < hits {
		err := exchange.Errorf("the confirmation stopped after %d of %d hits; repeat the command to resume",
			c.Answered(), hits)
		return errors.Join(s.Show(m), s.withProblem(err, c.Problem))
	}
	if err := errors.Join(s.save(id, matches.Confirmed, out), s.Show(m)); err != nil {
		return err
	}
	cli.Notef(s.cmd, "Wrote the responses to %s. Investigate each case before a benefit stops.\n", cli.Visible(out))
	if c.Denied > 0 {
		return cli.Exit(cli.ExitDenied, exchange.Errorf("denied requests: %d; the file has their reasons", c.Denied))
	}
	return nil
}

// saveAnswered writes the responses so far if only the holder's source keeps a confirmation from ending.
func (s *Session) saveAnswered(id, out string, cause error) error {
	if exchange.AsError(cause).Code != exchange.CodeSource {
		return nil
	}
	m, err := s.Client.Match(s.cmd.Context(), id)
	if err != nil || m.Confirmation == nil || m.Confirmation.Answered() == 0 {
		return err
	}
	if err := s.save(id, matches.Confirmed, out); err != nil {
		return err
	}
	cli.Notef(s.cmd, "Wrote the responses so far to %s. The other hits are marked as pending.\n", cli.Visible(out))
	return nil
}

// sourceTimeout is how long a command waits for the holder's source. One that is held needs its owner.
const sourceTimeout = 30 * time.Second

// wait follows a match until it ends, or until one of its steps has been failing for too long.
func (s *Session) wait(id string) (matches.Match, error) {
	ctx, giveUp := context.WithCancelCause(s.cmd.Context())
	defer giveUp(nil)
	stuck := map[string]time.Time{} // when each step first failed
	m, err := s.Client.WaitMatch(ctx, id, func(m matches.Match) {
		s.failing = time.Time{}
		step := State(s.cmd, m)
		s.progress.Print(step)
		problem := m.Problem
		if m.Confirmation != nil {
			problem = m.Confirmation.Problem
		}
		if problem == nil {
			return
		}
		s.progress.Print(cli.Sprintf(s.cmd, "waiting: %s %s", problem.Code, problem.Message))
		stuck[step] = cmp.Or(stuck[step], time.Now())
		waited := time.Since(stuck[step])
		if waited > cli.RetryTimeout || problem.Code == exchange.CodeSource && waited > sourceTimeout {
			giveUp(&exchange.Error{Kind: exchange.Unavailable, Code: problem.Code, Msg: problem.Message})
		}
	})
	s.failing = time.Time{}
	if err != nil && ctx.Err() != nil {
		err = cli.Hintf(context.Cause(ctx),
			"the node continues the match %s by itself; repeat the command for the result", id)
	}
	return m, err
}

// save writes a report as a workbook or as CSV, by the file's extension.
func (s *Session) save(id string, report matches.Report, path string) error {
	encode := matches.WriteCSV
	if strings.EqualFold(filepath.Ext(path), ".xlsx") {
		encode = matches.WriteXLSX
	}
	write := func(w io.Writer) error {
		return encode(w, func(row func([]string) error) error {
			return refusal(s.Client.MatchReport(s.cmd.Context(), id, report, row))
		})
	}
	info, err := os.Stat(path)
	switch {
	case path == "-" || err == nil && !info.Mode().IsRegular():
		return fileio.WriteOutput(s.cmd, path, 0o600, write)
	case slices.ContainsFunc(s.saved, func(other os.FileInfo) bool { return os.SameFile(info, other) }):
		return exchange.Errorf("%s has another report: give each its own file", path)
	}
	if err := durable.Replace(path, 0o600, write, nil); err != nil { // WriteOutput would keep a file's wider mode
		return err
	}
	info, err = os.Stat(path)
	s.saved = append(s.saved, info)
	return err
}
