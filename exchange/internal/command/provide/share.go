package provide

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// newShareCommand returns `xinqiao share`: how a department comes to be allowed to ask
// another for a kind of data, by the statutory way.
func newShareCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "share",
		Short: "Manage share requests and grants between departments",
		Long: `Manage share requests (共享申请, State Council Decree 809 Arts. 20 to 28). A grant opens items, fields
and purposes to the requester. The provider's rules still decide each access.

  requester   request · complete · end · dispute
  provider    missing · ask-delay · agree · refuse · provide · suspend · resume · end · dispute
  authority   delay · suspend · resume · end · settle

Each step is recorded in the ledger and sets the next deadline in working days. The sharing
authority signs its steps offline (--standing, --keyring, --out) for submission with xinqiao
authority submit.`,
	}
	cmd.AddCommand(newShareList(), newShareShow(),
		snapshot.ExportCommand("Export a snapshot for handling share requests offline", "share"))
	for _, s := range shareSteps() {
		cmd.AddCommand(newShareStep(s))
	}
	return cmd
}

// listShares lists the share requests.
func listShares(cmd *cobra.Command) ([]governance.ShareInfo, error) {
	s, err := snapshot.Shares(cmd)
	if err != nil {
		return nil, err
	}
	return s.Shares.Shares(cli.Now(cmd))
}

func newShareList() *cobra.Command {
	var late bool
	cmd := cli.New(&cobra.Command{
		Use:   "list --config FILE",
		Short: "List share requests and grants with their deadlines",
		Example: `  xinqiao share list --config node.yaml
  xinqiao share list --standing inbox.json --late`,
		RunE: cli.With(listShares, func(cmd *cobra.Command, all []governance.ShareInfo, _ []string) error {
			list := cli.Filter(all, func(s governance.ShareInfo) bool {
				return !late || s.Late > 0
			})
			return cli.Show(cmd, list, func(w io.Writer) {
				cli.Header(cmd, w, "REQUEST\tREQUESTER\tPROVIDER\tITEMS\tSTATE\tTURN\tDUE")
				for _, s := range list {
					cli.Row(w, s.ID, s.Requester, s.Provider, itemNames(s.Items), stateOf(cmd, s), s.Turn, dueOf(cmd, s))
				}
			})
		}),
	}, snapshot.Flags)
	cmd.Flags().BoolVar(&late, "late", false, "list only overdue requests")
	return cmd
}

func itemNames(items []policy.GrantItem) string {
	var names []string
	for _, i := range items {
		names = append(names, string(i.Item))
	}
	return strings.Join(names, ", ")
}

func stateOf(cmd *cobra.Command, s governance.ShareInfo) string {
	state := string(s.State)
	if s.Disputed {
		state += cli.Sprintf(cmd, ", disputed")
	}
	if s.Unasked {
		state += cli.Sprintf(cmd, ", nobody asked")
	}
	if s.Outlived {
		state += cli.Sprintf(cmd, ", its grant is still active")
	}
	return state
}

// dueOf names the last day on which it is in time.
func dueOf(cmd *cobra.Command, s governance.ShareInfo) string {
	if s.Due == nil {
		return ""
	}
	day := render.WithLate(cmd, render.LastDay(cmd, *s.Due), s.Late)
	if s.Late == 0 && s.Left < 2 {
		day += cli.Sprintf(cmd, ", working days left: %d", s.Left)
	}
	return day
}

func newShareShow() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "show REQUEST --config FILE",
		Short:   "Show a share request and its history",
		Example: "  xinqiao share show 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: cli.With(listShares, func(cmd *cobra.Command, all []governance.ShareInfo, args []string) error {
			for _, s := range all {
				if s.ID == args[0] {
					return cli.Show(cmd, s, func(w io.Writer) { printShare(cmd, w, s) })
				}
			}
			return cli.Hint(exchange.Errorf("share request %q not found", args[0]), "see xinqiao share list")
		}),
	}, snapshot.Flags)
}

func printShare(cmd *cobra.Command, w io.Writer, s governance.ShareInfo) {
	cli.Printf(cmd, w, "request\t%s\nof\t%s to %s\nstate\t%s\n", s.ID, s.Requester, s.Provider, stateOf(cmd, s))
	if s.Turn != "" {
		cli.Printf(cmd, w, "next\t%s\t%s\n", s.Turn, dueOf(cmd, s))
	}
	if s.Forum != "" {
		cli.Printf(cmd, w, "forum\tthe sharing authority of %s (GB/T 2260)\n", s.Forum)
	}
	if s.Missing != "" {
		cli.Printf(cmd, w, "missing\t%s\n", s.Missing)
	}
	cli.Printf(cmd, w, "basis\t%s\nscenario\t%s\nvalid\t%s to %s\n",
		s.Basis, s.Scenario, cli.LocalTime(s.NotBefore), cli.LocalTime(s.NotAfter))
	for _, i := range s.Items {
		var views []string
		for _, v := range i.Views {
			views = append(views, strings.TrimSuffix(fmt.Sprintf("%s:%s:%s", v.Field, v.Mode, v.Predicate), ":"))
		}
		cli.Printf(cmd, w, "item\t%s for %v: %s\n", i.Item, i.Purposes, strings.Join(views, ", "))
	}
	for _, t := range s.Steps {
		said := strings.Join([]string{t.Text, t.Article, t.Document}, " ")
		if t.Late > 0 {
			said = cli.Sprintf(cmd, "%d working days late %s", t.Late, said)
		}
		fmt.Fprintf(w, "%s\t%s %s\n", cli.LocalTime(t.At), t.By,
			strings.Join(append([]string{string(t.Kind)}, strings.Fields(said)...), " "))
	}
}

// shareStep is one command that takes a step.
type shareStep struct {
	kind, short string
	needs       string // its flags, and "wanted" for a file
	signs       bool   // the authority may take it; alone when only it may
	alone       bool
}

func shareSteps() []shareStep {
	return []shareStep{
		{kind: "request", short: "Submit a share request", needs: "wanted document"},
		{kind: "missing", short: "Notify the requester of all missing information", needs: "text"},
		{kind: "complete", short: "Resubmit a request with the missing information", needs: "wanted document"},
		{kind: "ask-delay", short: "Ask the sharing authority to extend the deadline", needs: "text"},
		{kind: "delay", short: "Extend a provider's deadline by up to ten working days", needs: "text days",
			signs: true, alone: true},
		{kind: "agree", short: "Approve the latest version of a request", needs: "document"},
		{kind: "refuse", short: "Refuse a request, citing a reason and legal article", needs: "text article"},
		{kind: "provide", short: "Activate an approved grant"},
		{kind: "suspend", short: "Suspend a grant", needs: "text article", signs: true},
		{kind: "resume", short: "Resume a suspended grant", needs: "text", signs: true},
		{kind: "end", short: "Terminate a request or grant permanently", needs: "text document", signs: true},
		{kind: "dispute", short: "Refer a dispute to the sharing authority", needs: "text"},
		{kind: "settle", short: "Decide a dispute", needs: "text article", signs: true, alone: true},
	}
}

const shareRequestExample = `  cat > wanted.yaml <<'EOF'
  provider: minzheng
  item: civil/marriage-record
  views: ["marital_status:value"]
  purposes: [housing-eligibility]
  scenario: 住房保障资格核定
  basis: 政务数据共享条例 第二十条
  from: 2027-01-01T00:00:00+08:00
  to: 2037-01-01T00:00:00+08:00
EOF
  xinqiao share request wanted.yaml --document 住建函〔2027〕1号 --config node.yaml`

func newShareStep(s shareStep) *cobra.Command {
	act := governance.ShareAct{Kind: s.kind}
	file := strings.Contains(s.needs, "wanted")
	use, args := s.kind+" REQUEST", 1
	if file && s.kind != "request" {
		use, args = s.kind+" REQUEST FILE", 2
	} else if file {
		use = s.kind + " FILE"
	}
	cmd := &cobra.Command{
		Use: use, Short: s.short, Args: cli.ExactArgs(args),
		RunE: func(cmd *cobra.Command, args []string) error {
			if s.kind != "request" {
				act.Request = args[0]
			}
			if snapshot.Offline(cmd) {
				return signShareStep(cmd, act)
			}
			cfg, err := cli.LoadConfig(cmd)
			if err != nil {
				return err
			}
			if file {
				if act.Wanted, err = governance.ReadShareRequest(args[len(args)-1], cfg.Department); err != nil {
					return err
				}
			}
			share, err := cli.CallNode(cmd.Context(), cfg, admin.Share(), act)
			if err != nil {
				return err
			}
			if s.kind == "provide" {
				defer noteMissingRules(cmd, share)
			}
			return cli.Show(cmd, share, func(w io.Writer) { printShare(cmd, w, share) })
		},
	}
	if s.kind == "request" {
		cmd.Long = `Ask another department for an item. FILE is YAML, and needs every field of the example. views lists
the fields that you want, as FIELD:MODE. xinqiao catalogue show ITEM prints the fields, modes and
purposes that the holder offers. scenario says what you use the data for, and basis cites the law.`
		cmd.Example = shareRequestExample
	}
	flags := cmd.Flags()
	for _, f := range []struct {
		name, about string
		to          *string
	}{{"text", "reason, or the missing information", &act.Text}, {"article", "supporting legal article", &act.Article},
		{"document", "reference number of the sharing office head's approval, or of the filing", &act.Document}} {
		if strings.Contains(s.needs, f.name) {
			flags.StringVar(f.to, f.name, "", f.about)
			cli.Require(cmd, f.name)
		}
	}
	if s.kind == "delay" {
		flags.Uint8Var(&act.Days, "days", 0, "extension in working days, 1 to 10")
		cli.Require(cmd, "days")
	}
	if s.kind == "settle" {
		flags.BoolVar(&act.Reopens, "reopen", false, "require the provider to respond again")
	}
	if s.signs {
		snapshot.OptionalChangeFlags(cmd)
	} else {
		cli.OutputFlag(cmd)
	}
	if !s.alone {
		flags.String("config", "", "configuration file of the running node")
	}
	switch {
	case s.alone:
		cli.Require(cmd, "standing", "keyring", "out")
	case s.signs:
		cmd.MarkFlagsOneRequired("config", "standing")
		cmd.MarkFlagsMutuallyExclusive("config", "standing")
		cmd.MarkFlagsRequiredTogether("standing", "keyring", "out")
	default:
		cli.Require(cmd, "config")
	}
	return cmd
}

// signShareStep signs a step of the authority.
func signShareStep(cmd *cobra.Command, act governance.ShareAct) error {
	s, err := snapshot.Shares(cmd)
	if err != nil {
		return err
	}
	_, changes, err := s.Shares.Act(act, exchange.Authority, cli.Now(cmd))
	if err != nil {
		return errors.Join(err, exchange.Errorf("check its status with xinqiao share show %s", act.Request))
	}
	for _, c := range changes {
		if c.Action == ledger.Withdraw {
			cli.Notef(cmd, "Signing: the %s %s of %s to %s is withdrawn\n", c.Type, c.Key, c.Provider, c.Grantee)
		}
	}
	return snapshot.SignChange(cmd, s, changes...)
}
