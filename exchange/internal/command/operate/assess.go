package operate

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/node/host"
)

func newAssessCommand() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "assess --config FILE",
		Short: "Assess a node against GB/T 39786 and GB/T 22239",
		Long: `Print a self-assessment of the running node against level 3 of both standards, in Chinese. Each
clause is met, not met or the operator's part, with its facts and remedies. This is no certification.

The exit code is 0 whenever there is a report. See xinqiao manual operate/assessment.`,
		Example: `  xinqiao assess --config /etc/xinqiao/node.yaml
  xinqiao assess --config node.yaml -o json | jq '.clauses[] | select(.verdict == "not-met")'`,
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			a, err := cli.CallNode(cmd.Context(), cfg, admin.Assess(), admin.None{})
			if err != nil {
				return err
			}
			return cli.Show(cmd, a, func(w io.Writer) { printAssessment(w, a) })
		}),
	}, cli.NodeFlags)
}

func printAssessment(w io.Writer, a admin.Assessment) {
	fmt.Fprintf(w, "%s 节点自查报告  %s\n%s\n", cli.OneLine(a.Name), cli.LocalTime(a.At), a.Notice)
	fmt.Fprintln(w, "“实测”取自运行中的节点；“说明”适用于本版本的所有节点。")
	printShortcomings(w, a.Clauses)
	verdicts := map[admin.Conformity]string{admin.Met: "符合", admin.NotMet: "不符合", admin.OperatorsPart: "运营方负责"}
	kinds, marks := map[bool]string{true: "实测", false: "说明"}, map[bool]string{true: "（二手来源）"}
	for i, c := range a.Clauses {
		if i == 0 || c.Standard != a.Clauses[i-1].Standard {
			fmt.Fprintf(w, "\n== %s 第三级 ==\n", c.Standard)
		}
		fmt.Fprintf(w, "\n【%s】%s %s%s\n", verdicts[c.Verdict], c.Number, c.Title, marks[c.SecondarySource])
		for _, f := range c.Findings {
			printFinding(w, kinds[f.Observed]+"，"+verdicts[f.Verdict]+"：", f)
		}
	}
}

// printShortcomings counts the verdicts, and lists once each fact that fails a clause.
func printShortcomings(w io.Writer, clauses []admin.Clause) {
	fmt.Fprint(w, "\n== 待整改的问题 ==\n\n")
	count, listed := map[admin.Conformity]int{}, map[admin.Finding]bool{}
	for _, c := range clauses {
		count[c.Verdict]++
		for _, f := range c.Findings {
			if f.Verdict == admin.NotMet && !listed[f] {
				listed[f] = true
				printFinding(w, fmt.Sprintf("%2d. ", len(listed)), f)
			}
		}
	}
	fmt.Fprintf(w, "\n条款共 %d 项：符合 %d 项，不符合 %d 项，运营方负责 %d 项。\n",
		len(clauses), count[admin.Met], count[admin.NotMet], count[admin.OperatorsPart])
}

func printFinding(w io.Writer, label string, f admin.Finding) {
	fmt.Fprintf(w, "  %s%s\n", label, cli.OneLine(f.Fact))
	if f.Remedy != "" {
		fmt.Fprintf(w, "      → %s\n", f.Remedy)
	}
}
