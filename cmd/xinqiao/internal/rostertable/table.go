// Package rostertable reads a personnel office's table of operators, and merges it into a node's configuration.
package rostertable

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/cmd/xinqiao/internal/tableinput"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/table"
)

// Ignored in place of a column's name leaves the column out.
const Ignored = "-"

// Columns names the columns of a table. An empty name stands for the usual ones.
type Columns struct{ ID, Name, Role, Unit, Status string }

// The positions of the columns in a row.
const (
	idCell = iota
	nameCell
	roleCell
	unitCell
	statusCell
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
		{"--status-column", c.Status, "状态,人员状态,在职状态,在岗状态,员工状态,在职情况,是否在职,status"},
	}
}

// A row is a line of the table with the cells in use. A column that the table lacks is nil.
type row struct {
	line  int
	cells [cellsPerRow]*string
	err   error
}

func (r row) cell(i int) string { return *cmp.Or(r.cells[i], new("")) }

// readRows returns the data rows, or an error if the file says that some are missing.
func readRows(cmd *cobra.Command, data []byte, c Columns) (rows []row, err error) {
	columns := c.list()
	r, err := open(data, columns[idCell])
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
	err = tableinput.ForEachRow(cmd, r, func(in table.Row) error {
		if at[statusCell] < 0 && c.Status != Ignored {
			if err := refuseLeavers(r, in); err != nil {
				return err
			}
		}
		out := row{line: in.Line, err: in.Err}
		for i, position := range at {
			if position >= 0 {
				out.cells[i] = new(normalize.Text(in.Cells[position]))
			}
		}
		rows = append(rows, out)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return rows, checkWhole(r, len(rows))
}

// checkOneSheet refuses a workbook in which another sheet has people too. Operators' IDs have no form by which a table
// would recognise them, so it takes a second header beside theirs.
func checkOneSheet(data []byte, headers []string, id int) error {
	for i, header := range headers[:min(len(headers), cellsPerRow)] {
		if i == id || header == "" {
			continue
		}
		if r, err := tableinput.Open(data, []string{headers[id], header}); errors.Is(err, table.ErrSheets) {
			return err
		} else if err == nil {
			_ = r.Close() // it was only read
		}
	}
	return nil
}

// refuseLeavers keeps a status under an unknown header from being ignored, which would give access to those who left.
func refuseLeavers(r *table.Reader, in table.Row) error {
	for i, name := range r.Columns() {
		if i < len(in.Cells) && saysLeft(in.Cells[i]) {
			return cli.Hint(cli.Errorf("line %d: the column %q says that somebody has left", in.Line, name),
				"name it with --status-column, or give - there to ignore it")
		}
	}
	return nil
}

// open finds the header by the column of IDs.
func open(data []byte, id column) (*table.Reader, error) {
	for _, name := range id.names() {
		if r, err := tableinput.Open(data, []string{name}); err == nil || id.chosen != "" {
			return r, err
		}
	}
	r, err := tableinput.Open(data, nil) // the file itself may be the cause
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return nil, cli.Hint(cli.Errorf("no column of operator IDs, such as 工号 or id"), "name it with --id-column")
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
			return 0, cli.Errorf("columns %q and %q mean the same: choose one with %s", r.Columns()[found],
				r.Columns()[i], c.flag)
		default:
			found = i
		}
	}
	return found, nil
}

func checkWhole(r *table.Reader, rows int) error {
	layout, stated := r.Layout(), r.StatedRows()
	switch {
	case rows == 0:
		return cli.Errorf("the table lists nobody")
	case layout.Truncated || layout.Pages < layout.StatedPages:
		return cli.Errorf("the file says that it has only a part of the rows: export all of them")
	case len(stated) > 0 && slices.Max(stated) > rows:
		return cli.Errorf("the file states %d rows, but has %d: export all of them", slices.Max(stated), rows)
	}
	return nil
}

// fold gives full-width letters, digits and signs their usual form, and collapses white space.
func fold(text string) string { return strings.Join(strings.Fields(normalize.Fold(text)), " ") }
