// Package rostertable reads a personnel office's table of operators, and merges it into a node's configuration.
package rostertable

import (
	"cmp"
	"errors"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/tableinput"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/table"
)

// Ignored in place of a column's name leaves the column out.
const Ignored = "-"

// Columns names the columns of a table. An empty name stands for the usual ones.
type Columns struct {
	ID, Name, Role, Unit string
	Status               string // may name several, separated by commas
	// Unrelated are the columns that say nothing about who has left, whatever they seem to say.
	Unrelated []string
	// InForce and NotInForce say with which values a row counts; see reading.ParseAnswers.
	InForce, NotInForce []string
}

// The positions of the columns in a row.
const (
	idCell = iota
	nameCell
	roleCell
	unitCell
	cellsPerRow
)

type column struct {
	flag, chosen string
	usual        string // separated by commas
}

func (c column) names() []string {
	if c.chosen != "" {
		return []string{c.chosen}
	}
	return strings.Split(c.usual, ",")
}

func (c Columns) list() [cellsPerRow]column {
	return [...]column{
		{"--id-column", c.ID, "工号,员工编号,职工编号,人员编号,员工号,职工号,经办人编号,账号,帐号,登录名,用户名," +
			"id,operator,operator id,operator_id,employee id,employee_id," +
			"employee no,employee number,staff id,username"},
		{"--name-column", c.Name, "姓名,人员姓名,员工姓名,职工姓名,name,full name"},
		{"--role-column", c.Role, "角色,系统角色,业务角色,role,roles"},
		{"--unit-column", c.Unit, "单位,所属单位,所在单位,单位名称,工作单位,unit"},
	}
}

// A row is a line of the table with the cells in use. A column that the table lacks is nil.
type row struct {
	line  int
	cells [cellsPerRow]*string
	all   []string // the cells of all columns
	mark  string   // see table.Row
	left  bool     // the row does not count
	err   error
}

func (r row) cell(i int) string { return *cmp.Or(r.cells[i], new("")) }

// readRows returns the data rows, or an error if the file says that some are missing.
func readRows(cmd *cobra.Command, data []byte, c Columns) (rows []row, err error) {
	columns := c.list()
	var tally table.Tally
	r, err := open(data, columns[idCell], &tally)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	var at [cellsPerRow]int
	for i, column := range columns {
		if at[i], err = column.find(r); err != nil {
			return nil, err
		}
	}
	if err := checkOneSheet(data, r.Columns(), at[idCell]); err != nil {
		return nil, err
	}
	for {
		in, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		rows = append(rows, newRow(in, at))
	}
	tableinput.NoteSkipped(cmd, r)
	if rows, err = markLeavers(r, c, at, rows); err != nil {
		return nil, err
	}
	return rows, checkWhole(cmd, tally.Completeness(), len(rows))
}

func newRow(in table.Row, at [cellsPerRow]int) row {
	out := row{line: in.Line, mark: in.Mark, err: in.Err}
	for _, cell := range in.Cells {
		out.all = append(out.all, normalize.Text(cell))
	}
	for i, position := range at {
		if position >= 0 {
			out.cells[i] = &out.all[position]
		}
	}
	return out
}

// checkOneSheet refuses a workbook in which another sheet has people too. Operators' IDs have no form by which a table
// would recognise them, so it takes a second header beside theirs.
func checkOneSheet(data []byte, headers []string, id int) error {
	for i, header := range headers[:min(len(headers), cellsPerRow+1)] {
		if i == id || header == "" {
			continue
		}
		if r, err := tableinput.OpenTallied(data, []string{headers[id], header}, nil); errors.Is(err, table.ErrSheets) {
			return err
		} else if err == nil {
			_ = r.Close() // it was only read
		}
	}
	return nil
}

// open finds the header by the column of IDs.
func open(data []byte, id column, tally *table.Tally) (*table.Reader, error) {
	for _, name := range id.names() {
		if r, err := tableinput.OpenTallied(data, []string{name}, tally); err == nil || id.chosen != "" {
			return r, err
		}
	}
	r, err := tableinput.Open(data, nil) // the file itself may be the cause
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return nil, cli.Hint(exchange.Errorf("no column of operator IDs, such as 工号 or id"), "name it with --id-column")
}

// find returns the position of the column, or -1.
func (c column) find(r *table.Reader) (int, error) {
	found := -1
	if c.chosen == Ignored {
		return found, nil
	}
	for _, name := range c.names() {
		switch i, err := r.Index(name); {
		case errors.Is(err, table.ErrNoColumn) && c.chosen == "":
		case err != nil:
			return 0, err
		case found >= 0 && found != i:
			return 0, exchange.Errorf("columns %q and %q mean the same: choose one with %s", r.Columns()[found],
				r.Columns()[i], c.flag)
		default:
			found = i
		}
	}
	return found, nil
}

func checkWhole(cmd *cobra.Command, c table.Completeness, rows int) error {
	if rows == 0 {
		return exchange.Errorf("the table lists nobody")
	}
	if missing := c.Missing(); missing != nil {
		return exchange.Errorf("%w: export all rows, or correct what the file says", missing)
	}
	for _, doubt := range c.Doubts() {
		cli.Notef(cmd, "check that the table is complete: %s\n", cli.Visible(cli.LocaleOf(cmd).Translate(doubt)))
	}
	return nil
}

// fold gives full-width letters, digits and signs their usual form, and collapses white space.
func fold(text string) string { return strings.Join(strings.Fields(normalize.Fold(text)), " ") }
