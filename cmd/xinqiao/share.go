package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/calendar"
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
member submit.`,
	}
	cmd.AddCommand(newShareList(), newShareShow(), newShareStanding())
	for _, s := range shareSteps() {
		cmd.AddCommand(newShareStep(s))
	}
	return cmd
}

// snapshotFlags adds the choice between --config and --standing, and -o.
func snapshotFlags(cmd *cobra.Command) {
	optionalNode(cmd)
	cmd.Flags().String("standing", "", "read this snapshot instead of a node (xinqiao share standing)")
	cmd.MarkFlagsOneRequired("config", "standing")
	cmd.MarkFlagsMutuallyExclusive("config", "standing")
}

// offlineSnapshot reports whether --standing is set.
func offlineSnapshot(cmd *cobra.Command) bool { return flagValue(cmd, "standing") != "" }

// readSnapshot reads the file that --standing names.
func readSnapshot(cmd *cobra.Command) (governance.Standing, error) {
	return decodeSnapshot(readTextFile(flagValue(cmd, "standing")))
}

func decodeSnapshot(content []byte, err error) (governance.Standing, error) {
	if err != nil {
		return governance.Standing{}, err
	}
	return governance.ReadStanding(content)
}

// readPart reads the file, or asks the node for a part of its snapshot.
func readPart(cmd *cobra.Command, part admin.StandingQuery) (governance.Standing, error) {
	if offlineSnapshot(cmd) || cmd.Flag("config") == nil {
		return readSnapshot(cmd)
	}
	return decodeSnapshot(askOwn(cmd, admin.Standing().Raw(), part))
}

// listShares lists the share requests.
func listShares(cmd *cobra.Command) ([]governance.ShareInfo, error) {
	s, err := readShares(cmd)
	if err != nil {
		return nil, err
	}
	return s.Shares.Shares(timeNow(cmd))
}

// readShares returns a snapshot with share requests, emergencies and corrections, from --standing or the node.
func readShares(cmd *cobra.Command) (governance.Standing, error) {
	s, err := readPart(cmd, admin.StandingQuery{Shares: true})
	if err == nil && s.Shares == nil {
		err = &hintError{errors.New("the snapshot contains no share requests"),
			"create it with xinqiao share standing --config node.yaml"}
	}
	return s, err
}

func newShareStanding() *cobra.Command {
	return newStanding("Export a snapshot for handling share requests offline", "share",
		admin.StandingQuery{Shares: true})
}

// newStanding returns the command, under another, that prints a part of the standing.
func newStanding(short, under string, part admin.StandingQuery) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "standing --config FILE",
		Short:   short,
		Example: "  xinqiao " + under + " standing --config node.yaml > standing.json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			b, err := askOwn(cmd, admin.Standing().Raw(), part)
			if err != nil {
				return err
			}
			return writeRaw(cmd, b)
		},
	}
	requiredString(cmd, new(string), "config", "configuration file of the running node")
	return cmd
}

func newShareList() *cobra.Command {
	var late bool
	cmd := newCommand(&cobra.Command{
		Use:   "list --config FILE",
		Short: "List share requests and grants with their deadlines",
		Example: `  xinqiao share list --config node.yaml
  xinqiao share list --standing standing.json --late`,
		RunE: withLoaded(listShares, func(cmd *cobra.Command, all []governance.ShareInfo, _ []string) error {
			list := []governance.ShareInfo{}
			for _, s := range all {
				if !late || s.Late > 0 {
					list = append(list, s)
				}
			}
			return show(cmd, list, func(w io.Writer) {
				printHeader(cmd, w, "REQUEST\tREQUESTER\tPROVIDER\tITEMS\tSTATE\tTURN\tDUE")
				for _, s := range list {
					printRow(w, s.ID, s.Requester, s.Provider, itemNames(s.Items), stateOf(s), s.Turn, dueOf(s))
				}
			})
		}),
	}, snapshotFlags)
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

func stateOf(s governance.ShareInfo) string {
	state := string(s.State)
	if s.Disputed {
		state += ", disputed"
	}
	if s.Unasked {
		state += ", nobody asked"
	}
	if s.Outlived {
		state += ", its grant is still active"
	}
	return state
}

// lastDay names the last day of a period of working days.
func lastDay(d calendar.Deadline) string {
	day := d.End.Add(-time.Second).Format(time.DateOnly)
	if d.Provisional {
		day += " (provisional until that year's holidays are announced)"
	}
	return day
}

// dueOf names the last day on which it is in time.
func dueOf(s governance.ShareInfo) string {
	if s.Due == nil {
		return ""
	}
	day := withLate(lastDay(*s.Due), s.Late)
	if s.Late == 0 && s.Left < 2 {
		day += fmt.Sprintf(", working days left: %d", s.Left)
	}
	return day
}

// withLate says beside a last day how many working days ago it was, if it is over.
func withLate(day string, late int) string {
	if late > 0 {
		day += fmt.Sprintf(", %d working days late", late)
	}
	return day
}

func newShareShow() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:     "show REQUEST --config FILE",
		Short:   "Show a share request and its history",
		Example: "  xinqiao share show 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --config node.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: withLoaded(listShares, func(cmd *cobra.Command, all []governance.ShareInfo, args []string) error {
			for _, s := range all {
				if s.ID == args[0] {
					return show(cmd, s, func(w io.Writer) { printShare(cmd, w, s) })
				}
			}
			return &hintError{fmt.Errorf("share request %q not found", args[0]), "see xinqiao share list"}
		}),
	}, snapshotFlags)
}

func printShare(cmd *cobra.Command, w io.Writer, s governance.ShareInfo) {
	printf(cmd, w, "request\t%s\nof\t%s to %s\nstate\t%s\n", s.ID, s.Requester, s.Provider, stateOf(s))
	if s.Turn != "" {
		printf(cmd, w, "next\t%s\t%s\n", s.Turn, dueOf(s))
	}
	if s.Forum != "" {
		printf(cmd, w, "forum\tthe sharing authority of %s (GB/T 2260)\n", s.Forum)
	}
	if s.Missing != "" {
		printf(cmd, w, "missing\t%s\n", s.Missing)
	}
	printf(cmd, w, "basis\t%s\nscenario\t%s\nvalid\t%s to %s\n",
		s.Basis, s.Scenario, localTime(s.NotBefore), localTime(s.NotAfter))
	for _, i := range s.Items {
		var views []string
		for _, v := range i.Views {
			views = append(views, strings.TrimSuffix(fmt.Sprintf("%s:%s:%s", v.Field, v.Mode, v.Predicate), ":"))
		}
		printf(cmd, w, "item\t%s for %v: %s\n", i.Item, i.Purposes, strings.Join(views, ", "))
	}
	for _, t := range s.Steps {
		said := strings.Join([]string{t.Text, t.Article, t.Document}, " ")
		if t.Late > 0 {
			said = fmt.Sprintf("%d working days late %s", t.Late, said)
		}
		fmt.Fprintf(w, "%s\t%s %s\n", localTime(t.At), t.By, strings.Join(append([]string{string(t.Kind)}, strings.Fields(said)...), " "))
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
		Use: use, Short: s.short, Args: cobra.ExactArgs(args),
		RunE: func(cmd *cobra.Command, args []string) error {
			if s.kind != "request" {
				act.Request = args[0]
			}
			if offlineSnapshot(cmd) {
				return signShareStep(cmd, act)
			}
			cfg, err := loadConfig(cmd)
			if err != nil {
				return err
			}
			if file {
				if act.Wanted, err = governance.ReadShareRequest(args[len(args)-1], cfg.Department); err != nil {
					return err
				}
			}
			return callAndShow(cmd, admin.Share(), act, printShare)
		},
	}
	flags := cmd.Flags()
	for _, f := range []struct {
		name, about string
		to          *string
	}{{"text", "reason, or the missing information", &act.Text}, {"article", "supporting legal article", &act.Article},
		{"document", "reference number of the sharing office head's approval, or of the filing", &act.Document}} {
		if strings.Contains(s.needs, f.name) {
			flags.StringVar(f.to, f.name, "", f.about)
			mustRequire(cmd, f.name)
		}
	}
	if s.kind == "delay" {
		flags.Uint8Var(&act.Days, "days", 0, "extension in working days, 1 to 10")
		mustRequire(cmd, "days")
	}
	if s.kind == "settle" {
		flags.BoolVar(&act.Reopens, "reopen", false, "require the provider to respond again")
	}
	if s.signs {
		optionalChangeFlags(cmd)
	} else {
		offerOutput(cmd)
	}
	if !s.alone {
		flags.String("config", "", "configuration file of the running node")
	}
	switch {
	case s.alone:
		mustRequire(cmd, "standing", "keyring", "out")
	case s.signs:
		cmd.MarkFlagsOneRequired("config", "standing")
		cmd.MarkFlagsMutuallyExclusive("config", "standing")
		cmd.MarkFlagsRequiredTogether("standing", "keyring", "out")
	default:
		mustRequire(cmd, "config")
	}
	return cmd
}

// signShareStep signs a step of the authority.
func signShareStep(cmd *cobra.Command, act governance.ShareAct) error {
	s, err := readShares(cmd)
	if err != nil {
		return err
	}
	_, changes, err := s.Shares.Act(act, exchange.Authority, timeNow(cmd))
	if err != nil {
		return errors.Join(err, errors.New("check its status with xinqiao share show "+act.Request))
	}
	for _, c := range changes {
		if c.Action == ledger.Withdraw {
			notef(cmd, "Signing: the %s %s of %s to %s is withdrawn\n", c.Type, c.Key, c.Provider, c.Grantee)
		}
	}
	return signChange(cmd, s, changes...)
}
