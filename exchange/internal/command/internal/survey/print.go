package survey

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/lang"
)

// described is the output of -o json: the overview with its texts in the command's language.
type described struct {
	At       time.Time          `json:"at"`
	Until    time.Time          `json:"until"`
	Healthy  bool               `json:"healthy"`
	Members  []describedMember  `json:"members"`
	Findings []describedFinding `json:"findings"`
}

type describedMember struct {
	Name string `json:"name"`
	overview.Member
}

type describedFinding struct {
	overview.Finding
	Problem string `json:"problem"`
	Action  string `json:"action"`
}

func describe(cmd *cobra.Command, o overview.Overview) described {
	l := cli.LocaleOf(cmd).Language()
	d := described{At: o.At, Until: o.Until, Healthy: o.Healthy(), Findings: []describedFinding{}}
	for _, m := range o.Members {
		d.Members = append(d.Members, describedMember{m.Name.In(l), m})
	}
	for _, f := range o.Findings {
		d.Findings = append(d.Findings, describedFinding{f, f.Problem().In(l), f.Action().In(l)})
	}
	return d
}

func printMembers(cmd *cobra.Command, w io.Writer, o overview.Overview) {
	l := cli.LocaleOf(cmd).Language()
	cli.Header(cmd, w, "DEPARTMENT\tSTATE\tNODE\tVERSION\tLAST BACKUP\tNEXT EXPIRY\tITEM FAULTS\tFAILED CALLS\tNAME")
	for _, m := range o.Members {
		r := m.Report
		if r == nil {
			cli.Row(w, m.Department, m.State.Text().In(l), "?", "?", "?", date(m.NextExpiry), "?", "?", m.Name.In(l))
			continue
		}
		ready := cli.Sprintf(cmd, "ready")
		if len(r.NotReady) > 0 {
			ready = cli.Sprintf(cmd, "NOT READY")
		}
		cli.Row(w, m.Department, m.State.Text().In(l), ready, r.Version, lastBackup(cmd, r), date(m.NextExpiry),
			itemFaults(r), failedCalls(cmd, r), m.Name.In(l))
	}
}

func date(t time.Time) string {
	if t.IsZero() {
		return "?"
	}
	return t.In(exchange.Zone()).Format(time.DateOnly)
}

func lastBackup(cmd *cobra.Command, r *overview.Report) string {
	if r.LastBackup.IsZero() && slices.Contains(r.Determined, overview.PartBackup) {
		return cli.Sprintf(cmd, "never")
	}
	return date(r.LastBackup)
}

func itemFaults(r *overview.Report) string {
	if !slices.Contains(r.Determined, overview.PartItems) {
		return "?"
	}
	faulty := cli.Filter(r.Items, func(i overview.Item) bool {
		return i.State != overview.ItemServed ||
			i.Questions > 0
	})
	return fmt.Sprintf("%d/%d", len(faulty), len(r.Items))
}

// failedCalls counts both roles, and names the span if it is shorter than a day.
func failedCalls(cmd *cobra.Command, r *overview.Report) string {
	c := r.Calls
	share := fmt.Sprintf("%d/%d", c.Asked.Failed+c.Answered.Failed, c.Asked.Total+c.Answered.Total)
	switch span := max(0, r.At.Sub(c.Since)); {
	case span < time.Hour:
		return cli.Sprintf(cmd, "%s in %d min", share, int(span.Minutes())+1)
	case span < 24*time.Hour:
		return cli.Sprintf(cmd, "%s in %d h", share, int(span.Hours()))
	}
	return share
}

// A group is a finding that reads the same for several members.
type group struct {
	problem, action, command string
	source                   overview.Source
	byAuthority              bool
}

// membersPerLine keeps a long list of members readable.
const membersPerLine = 4

func printFindings(cmd *cobra.Command, w io.Writer, o overview.Overview) {
	l := cli.LocaleOf(cmd).Language()
	if o.Healthy() {
		cli.Printf(cmd, w, "\nNothing needs action, and nothing expires before %s.\n", date(o.Until))
		return
	}
	var order []group
	members := map[group][]string{}
	for _, f := range o.Findings {
		g := group{f.Problem().In(l), f.Action().In(l), f.Command, f.Source, f.Actor == exchange.Authority}
		if members[g] == nil {
			order = append(order, g)
		}
		members[g] = append(members[g], o.Name(f.Member).In(l))
	}
	cli.Printf(cmd, w, "\nNeeds action, most urgent first (with what expires before %s):\n", date(o.Until))
	authority := o.Name(exchange.Authority).In(l)
	for i, g := range order {
		fmt.Fprintf(w, "\n%2d. %s [%s]\n", i+1, g.problem, g.source.Text().In(l))
		concerned := names(l, members[g])
		if g.byAuthority && concerned != authority {
			cli.Printf(cmd, w, "    About: %s\n", concerned)
		}
		if g.byAuthority {
			concerned = authority
		}
		cli.Printf(cmd, w, "    Who:   %s\n", concerned)
		cli.Printf(cmd, w, "    Do:    %s\n", g.action)
		if g.command != "" {
			cli.Printf(cmd, w, "    Run:   %s\n", g.command)
		}
	}
}

func names(l lang.Language, list []string) string {
	var lines []string
	for line := range slices.Chunk(list, membersPerLine) {
		lines = append(lines, strings.Join(line, lang.Text{ZH: "、", EN: ", "}.In(l)))
	}
	return strings.Join(lines, "\n           ")
}
