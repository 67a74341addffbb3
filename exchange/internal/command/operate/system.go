package operate

import (
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
)

// newSystemCommand returns `xinqiao system`: which of the department's systems may call its node.
func newSystemCommand(signing []*cobra.Command) *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "system",
		Short: "Manage the client systems that may call the node",
	}, append(signing, newSystemList(), newSystemReload(), newSystemHistory())...)
}

func newSystemList() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List authorised client systems and their expiry",
		Example: "  xinqiao system list --config node.yaml",
		RunE: cli.Query(admin.ListSystems(), func(cmd *cobra.Command, w io.Writer, list []admin.Caller) {
			cli.Header(cmd, w, "SYSTEM\tKNOWN BY\tUNTIL\tSCOPES\tUNIT\tENDPOINTS")
			for _, s := range list {
				until := cli.LocalTime(s.Ends)
				if s.Ends.Before(time.Now()) {
					until += " (ended)"
				}
				endpoints := s.Endpoints
				for _, name := range s.WithheldEndpoints {
					endpoints = append(endpoints, cli.Sprintf(cmd, "%s (withheld)", name))
				}
				cli.Row(w, s.Name, knownBy(s), until, s.Scopes, s.Unit, strings.Join(endpoints, ", "))
			}
		}),
	}, cli.NodeFlags)
}

func newSystemHistory() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "history --config FILE",
		Short:   "List the changes of client systems that the ledger records",
		Example: "  xinqiao system history --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			h, err := cli.Call(cmd, admin.SystemHistory(), admin.None{})
			if err != nil {
				return err
			}
			if h.Pending > 0 {
				cli.Notef(cmd, "%d reloads or starts are not recorded yet; recording needs a quorum\n", h.Pending)
			}
			return cli.Show(cmd, h, func(w io.Writer) {
				cli.Header(cmd, w, "ENTRY\tTIME\tSYSTEM\tCHANGE\tUNTIL\tSCOPES\tUNIT")
				for _, c := range h.Changes {
					change := c.Change
					if len(c.Fields) > 0 {
						change += ": " + strings.Join(c.Fields, ", ")
					}
					cli.Row(w, c.Index, cli.LocalTimestamp(c.Time), c.System, change,
						cli.LocalTime(c.Expires), c.Scopes, c.Unit)
				}
			})
		},
	}, cli.NodeFlags)
}

func knownBy(s admin.Caller) string {
	var all []string
	if s.Certificates > 0 {
		all = append(all, "certificate")
	}
	switch {
	case s.Token && s.Signature:
		all = append(all, "token or signature")
	case s.Token:
		all = append(all, "token")
	case s.Signature:
		all = append(all, "signature")
	}
	return strings.Join(all, " with ")
}

func newSystemReload() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "reload --config FILE",
		Short: "Reload client systems from the configuration",
		Long: `Reload the configured systems with their keys and certificates. After the command returns, new
requests with a removed token, key or certificate are rejected. Other systems are unaffected, and
no other node is needed. An invalid configuration changes nothing.`,
		Example: "  xinqiao system reload --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := cli.Call(cmd, admin.ReloadSystems(), admin.None{})
			if err != nil {
				return exchange.Errorf("reload systems (the previous credentials still work): %w", err)
			}
			cli.Notef(cmd, "the node has read %s\n", c.File)
			printHolds(cmd, cmd.ErrOrStderr(), c.Holds)
			if len(c.Unsigned) > 0 {
				cli.Notef(cmd, "warning: refused or limited until two administrators run xinqiao system sign: %s\n",
					strings.Join(c.Unsigned, ", "))
			}
			for _, e := range c.Withheld {
				cli.Notef(cmd, "warning: the endpoint %s of %s is not served until %s\n",
					e.Name, e.System, servedWhen(cmd, e.Reason))
			}
			for _, name := range c.Looser {
				cli.Notef(cmd,
					"warning: %s needed two credentials and now needs only one; to block it, remove the whole system\n", name)
			}
			return cli.Show(cmd, c, func(w io.Writer) { printReloaded(cmd, w, c) })
		},
	}, cli.NodeFlags)
}

func printReloaded(cmd *cobra.Command, w io.Writer, c admin.SystemsChange) {
	if len(c.Refused) == 0 || len(c.Added)+len(c.Changed)+len(c.Removed) > 0 { // or it would say "no changes"
		render.Reloaded(cmd, w, c.Added, c.Changed, c.Removed)
	}
	if len(c.Refused) > 0 {
		cli.Printf(cmd, w, "still configured, but refused: %v\n", c.Refused)
	}
}

// servedWhen says what has to happen before a withheld endpoint is served.
func servedWhen(cmd *cobra.Command, reason admin.WithheldReason) string {
	if reason == admin.WithheldOnHold {
		return cli.Sprintf(cmd, "its system's hold is confirmed: see xinqiao hold list")
	}
	return cli.Sprintf(cmd, "two administrators run xinqiao system sign and publish the list")
}
