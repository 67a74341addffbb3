package provide

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/rostertable"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/command/internal/tableinput"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/policydraft"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

type rosterImport struct {
	rostertable.Import
	remove int
	dryRun bool
}

func newRosterImport() *cobra.Command {
	var f rosterImport
	cmd := &cobra.Command{
		Use:   "import --config FILE TABLE",
		Short: "Draft the roster from a personnel table",
		Long: `Replace the operators in node.yaml with those in a CSV file or workbook, and show who is added,
changed and removed. Operators keep their keys and tags. If a line is bad, nothing is changed.
The result is a draft until it is signed (xinqiao roster sign) and published.

The table needs a column of IDs (工号, id). It may have names (姓名, name), roles (角色, role),
units (单位, unit) and a status (状态, status). Roles are codes or the baseline's names, separated by
commas or on several lines. Give - as a column's name to ignore that column.

If a row may not count, as with a remark, a passed date or a colour, nothing is changed. The command
lists these rows, and you answer with --in-force, --not-in-force or --ignore-column.`,
		Example: `  xinqiao roster import --config node.yaml --dry-run staff.xlsx
  xinqiao roster import --config node.yaml --keep-others --role case_handler new-staff.csv`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Columns.ID, "id-column", "", "column with the operators' IDs")
	flags.StringVar(&f.Columns.Name, "name-column", "", "column with the operators' names")
	flags.StringVar(&f.Columns.Role, "role-column", "", "column with the operators' roles")
	flags.StringVar(&f.Columns.Unit, "unit-column", "", "column with the operators' units")
	flags.StringVar(&f.Columns.Status, "status-column", "", "column that says who has left, or several with commas")
	flags.StringArrayVar(&f.Columns.Unrelated, "ignore-column", nil,
		"column that does not say who has left, although it seems to (repeatable)")
	tableinput.AnswerFlags(cmd, &f.Columns.InForce, &f.Columns.NotInForce)
	flags.StringVar(&f.DefaultRoles, "role", "", "roles for those who have none")
	flags.BoolVar(&f.KeepOthers, "keep-others", false, "keep the operators whom the table does not list")
	flags.IntVar(&f.remove, "remove", 0, "confirm the `number` of operators to remove, if it is over a tenth")
	flags.BoolVar(&f.dryRun, "dry-run", false, "show the changes without writing them")
	return cmd
}

func (f *rosterImport) run(cmd *cobra.Command, path string) error {
	if f.Columns.ID == rostertable.Ignored {
		return cli.Usagef(cmd, "the column of IDs cannot be ignored")
	}
	cfg, s, err := snapshot.LoadWithRules(cmd)
	if err != nil {
		return err
	}
	var book governance.RuleBook
	if err := book.LoadBaseline(cfg.Department, s); err != nil {
		return err
	}
	member := s.Member(cfg.Department)
	f.Roles = book.Vocabulary.Roles
	f.Department = []string{string(cfg.Department), member.Name, member.NameEN}
	data, err := tableinput.Read(cmd, path)
	if err != nil {
		return err
	}
	var change rostertable.Change
	write, err := policydraft.EditOperators(cli.ConfigPath(cmd), func(old []host.Operator) (next []host.Operator,
		err error) {
		next, change, err = f.Merge(cmd, data, old)
		return next, err
	})
	if err != nil {
		return err
	}
	unconfirmed := change.RemovesMany() && f.remove != len(change.Removed)
	if !f.dryRun && !unconfirmed {
		if err := write(); err != nil {
			return err
		}
	}
	if err := cli.Show(cmd, change, func(w io.Writer) { f.print(cmd, w, change) }); err != nil {
		return err
	}
	switch n := len(change.Removed); {
	case f.dryRun && unconfirmed:
		cli.Notef(cmd, "This removes over a tenth of the operators, and needs --keep-others or --remove %d\n", n)
	case f.dryRun:
	case unconfirmed:
		return cli.Hintf(exchange.Errorf("nothing was changed: the table would remove over a tenth of the operators"),
			"if it lists only some of the staff, add --keep-others; if they have all left, add --remove %d", n)
	case n+len(change.Added)+len(change.Changed) > 0:
		cli.Notef(cmd, "Nobody's access changes until the roster is signed and published: xinqiao roster sign\n")
	}
	return nil
}

func (f *rosterImport) print(cmd *cobra.Command, w io.Writer, c rostertable.Change) {
	describe := func(p rostertable.Person) string {
		var roles []string
		for _, role := range p.Roles {
			name := string(role)
			if i := slices.IndexFunc(f.Roles, func(t policy.Term) bool { return t.Code == name }); i >= 0 {
				name = cmp.Or(lang.Text{ZH: f.Roles[i].ZH, EN: f.Roles[i].EN}.In(cli.LocaleOf(cmd).Content()), name)
			}
			roles = append(roles, name)
		}
		parts := []string{p.Name, cli.CommaList(roles), string(p.Unit)}
		return cli.Visible(strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), "; "))
	}
	for _, p := range c.Removed {
		fmt.Fprintf(w, "- %s: %s\n", p.ID, describe(p))
	}
	for _, p := range c.Added {
		fmt.Fprintf(w, "+ %s: %s\n", p.ID, describe(p))
	}
	for _, u := range c.Changed {
		fmt.Fprintf(w, "~ %s: %s  ->  %s\n", u.Before.ID, describe(u.Before), describe(u.After))
	}
	cli.Printf(cmd, w, "%d added, %d removed, %d changed, %d unchanged\n",
		len(c.Added), len(c.Removed), len(c.Changed), c.Unchanged)
}
