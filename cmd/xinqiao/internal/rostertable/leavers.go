package rostertable

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
	"xinqiao/exchange/table"
)

const usualStatusTitles = "状态,人员状态,在职状态,在岗状态,员工状态,在职情况,是否在职,status"

var (
	// termTitle matches the dates that often pass while a person stays, and otherTitle the columns about other things
	// than the job. What they say is only reported.
	termTitle   = regexp.MustCompile(`合同|试用|聘期|任期|(?i:contract|probation)`)
	otherTitle  = regexp.MustCompile(`证|密码|考[核试]|培训|毕业|学[历习]|专业|兵役|^是否.*编|(?i:password|training)`)
	statusTitle = regexp.MustCompile(`状态|(?i:status|state)`)
	// bareStatement matches a word on its own, and a remark about something that has happened.
	bareStatement = regexp.MustCompile(`^(?:..|[A-Za-z]+)$|已`)
)

// statuses has the columns that say who has left, and those that might.
type statuses struct {
	titles           []string
	declared, others []int
}

// findStatuses takes the positions of the columns that are in use for something else.
func findStatuses(r *table.Reader, c Columns, used []int) (s statuses, err error) {
	s.titles = r.Columns()
	if c.Status == Ignored {
		return s, nil
	}
	skipped := slices.Clone(used)
	for _, name := range c.Unrelated {
		at, err := r.Index(name)
		if err != nil {
			return s, err
		}
		skipped = append(skipped, at)
	}
	names := []string{c.Status}
	if !slices.Contains(s.titles, c.Status) {
		names = strings.Split(c.Status, ",")
	}
	for _, name := range names {
		at, err := column{"--status-column", name, usualStatusTitles}.find(r)
		if err != nil {
			return s, err
		}
		if at >= 0 && (name != "" || !slices.Contains(skipped, at)) {
			s.declared = append(s.declared, at)
		}
	}
	for at := range s.titles {
		if !slices.Contains(skipped, at) && !slices.Contains(s.declared, at) {
			s.others = append(s.others, at)
		}
	}
	return s, nil
}

// apply marks the rows of those who have left. It fails if another column says so of somebody else, because ignoring
// that column would give them access.
func (s statuses) apply(cmd *cobra.Command, rows []row) error {
	for _, at := range s.declared {
		c := judgeColumn(s.titles[at], at, rows)
		for i := range rows {
			r := &rows[i]
			force := c.force(r.all[at])
			r.left = r.left || force == reading.Ended
			if force == reading.UnknownForce && r.err == nil {
				r.err = cli.Errorf("line %d: %w", r.line,
					cli.Errorf("the status %q is unknown: write 在职 or 离职 (active or left)", r.all[at]))
			}
		}
	}
	for _, at := range s.others {
		if err := judgeColumn(s.titles[at], at, rows).check(cmd, rows); err != nil {
			return err
		}
	}
	return nil
}

// judgedColumn is a column with what its title and its values suggest.
type judgedColumn struct {
	reading.Verdict
	title    string
	at       int
	deadline reading.Deadline
	today    string
}

func judgeColumn(title string, at int, rows []row) judgedColumn {
	now := time.Now().In(exchange.Zone())
	counted := reading.Column{Title: title}
	for _, r := range rows {
		counted.Add(r.all[at], now)
	}
	// The title alone comes first: a register may be a history of ended rows, but a roster may not.
	verdict := reading.Judge(reading.Column{Title: title})
	if !verdict.Dated {
		verdict = reading.Judge(counted)
	}
	return judgedColumn{Verdict: verdict, title: title, at: at, today: now.Format(time.DateOnly),
		deadline: reading.NewDeadline(title, normalize.Format{})}
}

// force reads a cell of a column that is known to say who has left. Unlike in a register, a value does not count
// merely because it is the commonest.
func (c judgedColumn) force(cell string) reading.Force {
	switch {
	case c.Dated:
		return c.deadline.Force(cell, c.today)
	case cell == "":
		return reading.InForce
	case c.Values[reading.AnyValue] == reading.Ended && c.Values[cell] != reading.InForce:
		return reading.Ended
	}
	return reading.ForceOf(c.title, cell)
}

// A suspicion is how strongly a cell of an undeclared column suggests that its person has left.
type suspicion int

const (
	vague suspicion = iota
	none
	likely
	stated
)

func (c judgedColumn) suspect(cell string) suspicion {
	force := reading.InForce
	if c.Kind != reading.Describes {
		force = c.force(cell)
	}
	if force == reading.UnknownForce && c.Values[cell] == reading.InForce { // the usual value
		force = reading.InForce
	}
	mentioned := !c.Dated && force != reading.InForce || c.Kind == reading.Describes
	mentioned = mentioned && reading.MentionsEnd(cell)
	switch {
	case force == reading.InForce && !mentioned:
		return none
	case otherTitle.MatchString(c.title), c.Dated && (c.Kind != reading.EndDate || termTitle.MatchString(c.title)):
		return vague
	case mentioned && bareStatement.MatchString(cell), force == reading.Ended && !strings.Contains(cell, "编"):
		return stated
	case force == reading.UnknownForce && (c.Dated || statusTitle.MatchString(c.title)):
		return likely
	}
	return vague
}

// check stops the import at a cell that suggests a leaver, and prints a notice about vaguer ones.
func (c judgedColumn) check(cmd *cobra.Command, rows []row) error {
	const hint = "add the column to --status-column to leave those people out, or name it with --ignore-column"
	var lines []int
	for _, r := range rows {
		if r.left || r.err != nil {
			continue
		}
		switch c.suspect(r.all[c.at]) {
		case stated:
			return cli.Hint(cli.Errorf("line %d: the column %q says that somebody has left", r.line, c.title), hint)
		case likely:
			return cli.Hint(cli.Errorf("line %d: the column %q may say that somebody has left", r.line, c.title), hint)
		case vague:
			lines = append(lines, r.line)
		}
	}
	if lines != nil {
		cli.Notef(cmd, "check column %q from line %d: it may say that somebody has left, and is ignored (rows: %d)\n",
			c.title, lines[0], len(lines))
	}
	return nil
}
