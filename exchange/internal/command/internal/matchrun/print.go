package matchrun

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/matches"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// State describes how far a match has come.
func State(cmd *cobra.Command, m matches.Match) string {
	if c := m.Confirmation; c != nil && c.Running {
		return cli.Sprintf(cmd, "confirming the hits: %d answered", c.Answered())
	}
	switch m.State {
	case matches.Prepared:
		missing := slices.DeleteFunc([]exchange.Operator{m.Form.Operator, m.Form.Supervisor},
			func(o exchange.Operator) bool { return slices.Contains(m.Signed, o) })
		return cli.Sprintf(cmd, "awaiting the signature of %s", cli.CommaList(missing))
	case matches.Admitting:
		return cli.Sprintf(cmd, "the holder is deciding")
	case matches.Sending:
		return cli.Sprintf(cmd, "sending the roll: %d of %d chunks", m.ChunksSent, m.Chunks)
	case matches.Matching:
		return cli.Sprintf(cmd, "the holder is matching")
	case matches.Done:
		return cli.Sprintf(cmd, "the match is done")
	case matches.Denied:
		return cli.Sprintf(cmd, "the match was denied")
	case matches.Cancelled:
		return cli.Sprintf(cmd, "the match was cancelled")
	}
	return cli.Sprintf(cmd, "the match has failed")
}

// Print writes a match's counts and bad lines as a table.
func Print(cmd *cobra.Command, w io.Writer, m matches.Match) {
	cli.Printf(cmd, w, "match\t%s\nitem\t%s\nstate\t%s\ncolumns\t%s, %s\npeople\t%d\nrepeated lines\t%d\n",
		m.ID, m.Form.Item, State(cmd, m), cli.Visible(m.Form.Layout.IDColumn), cli.Visible(m.Form.Layout.NameColumn),
		m.People, m.Repeats)
	if c := m.Counts; c != nil && m.Admission != nil && m.Result != nil {
		cli.Printf(cmd, w, "found\t%d\nunsure\t%d\nabsent\t%d\ndata as of\t%s\nledger entries\t%d, %d\n",
			c.Found, c.Unsure, c.Absent, cli.LocalTime(c.AsOf), m.Admission.Index, m.Result.Index)
	}
	if m.Recalled {
		cli.Printf(cmd, w, "RECALLED\tthe holder says that hits and absences may be wrong: start a new match\n")
	}
	if c := m.Confirmation; c != nil {
		cli.Printf(cmd, w, "confirmation\t%d allowed, %d without a record, %d denied\n",
			c.Allowed, c.NoRecord, c.Denied)
	}
	if p := m.Problem; p != nil {
		cli.Printf(cmd, w, "problem\t%s\n", cli.Visible(p.Code))
	}
	if m.Hidden > 0 {
		cli.Printf(cmd, w, "hidden lines\t%d\n", m.Hidden)
	}
	if m.NotChecked > 0 {
		cli.Printf(cmd, w, "people NOT checked\t%d\n", m.NotChecked)
	}
	for _, warning := range m.Warnings {
		cli.Printf(cmd, w, "warning\t%s\n", cli.Visible(cli.LocaleOf(cmd).Field(warning.Message, warning.Key)))
	}
	if m.NotSent > 0 {
		cli.Printf(cmd, w, "lines not sent\t%d; their people are NOT checked\n", m.NotSent)
	}
	for _, bad := range m.BadLines {
		cli.Printf(cmd, w, "  line %d\t%s\n", bad.Line, bad.Cause.Text().In(cli.LocaleOf(cmd).Content()))
	}
	if more := m.NotSent - len(m.BadLines); more > 0 {
		cli.Printf(cmd, w, "\tand %d more; --not-sent FILE lists them all\n", more)
	}
	if slices.ContainsFunc(m.BadLines, func(bad matches.BadLine) bool { return bad.Cause == matches.OpenQuestion }) {
		cli.Printf(cmd, w, "to answer\tgive the roll again with --in-force or --not-in-force COLUMN:VALUE\n")
	}
}

// Show prints a match, and writes the files that --not-sent and --roll name.
func (s *Session) Show(m matches.Match) (err error) {
	paths := []string{cli.Flag(s.cmd, "out")}
	for _, report := range []matches.Report{matches.NotSent, matches.Roll} {
		if path := cli.Flag(s.cmd, string(report)); path != "" {
			err = errors.Join(err, s.save(m.ID, report, path))
			paths = append(paths, path)
		}
	}
	if slices.Contains(paths, "-") { // standard output has the report
		s.cmd.SetOut(s.cmd.ErrOrStderr())
	}
	return errors.Join(err, cli.Show(s.cmd, m, func(w io.Writer) { Print(s.cmd, w, m) }))
}

// stopped says why a match that is not running has no result.
func (s *Session) stopped(m matches.Match) error {
	err := s.withProblem(errors.New(State(s.cmd, m)), m.Problem)
	switch m.State {
	case matches.Prepared:
		return cli.Hintf(err, "sign with xinqiao match sign %s, and give --signature within an hour", m.ID)
	case matches.Denied:
		return cli.Exit(cli.ExitDenied, err)
	}
	return err
}

// withProblem adds a problem, if there is one, to err. It explains each reason of a denial.
func (s *Session) withProblem(err error, p *matches.Problem) error {
	if p == nil {
		return err
	}
	l := cli.LocaleOf(s.cmd)
	if len(p.Reasons) == 0 {
		return errors.Join(err, errors.New(strings.TrimSpace(string(p.Code)+" "+l.Text(p.Message)+"\n"+l.Text(p.Hint))))
	}
	for _, r := range p.Reasons {
		text, _, remedy := policy.Explain(profile.CN(), r.Code, string(l.Content()))
		err = errors.Join(err, errors.New(strings.TrimSpace(string(r.Code)+" "+r.Detail)+": "+text+"\n  "+remedy))
	}
	return cli.Exit(cli.ExitDenied, err)
}
