// Package survey has the command xinqiao overview.
package survey

import (
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/bureau"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/node/host"
)

// Command returns xinqiao overview.
func Command() *cobra.Command {
	cmd := cli.New(&cobra.Command{
		Use:   "overview (--config FILE | --node URL --ca FILE --token-file FILE --trust FILE)",
		Short: "Show every member's state, and what needs action",
		Long: `Show one line for each member, and then what needs action, most urgent first. Each finding says who has
to do what.

One node collects a signed report from every member, and this command verifies the reports. A member
without a valid report is unknown. Use --config on a node's host. From elsewhere, connect as a calling
system with the scope bureau, and give the network's trust file.

The exit code is 1 if something needs action, which includes an unknown member.`,
		Example: `  xinqiao overview --config /etc/xinqiao/node.yaml
  xinqiao overview --node https://minzheng.example:8443 --ca web-ca.pem --token-file bureau.token --trust trust.json
  xinqiao overview --config node.yaml --within 90d -o json | jq '.findings[] | select(.kind == "expiring")'`,
		RunE: run,
	}, bureau.Flags)
	cmd.Flags().String("within", "60d", "list what expires within this many days")
	return cmd
}

func run(cmd *cobra.Command, _ []string) error {
	period, err := readPeriod(cmd)
	if err != nil {
		return err
	}
	node, err := bureau.Connect(cmd)
	if err != nil {
		return err
	}
	check, err := readTrust(cmd, node.Config)
	if err != nil {
		return err
	}
	check.Engine = gm.Emmansun()
	check.Challenge = overview.NewChallenge()
	collected, err := node.Overview(cmd.Context(), check.Challenge)
	if err != nil {
		return err
	}
	check.Now = cli.Now(cmd)
	o := overview.Verify(collected, check, period)
	err = cli.Show(cmd, describe(cmd, o), func(w io.Writer) {
		printMembers(cmd, w, o)
		printFindings(cmd, w, o)
	})
	if err != nil || o.Healthy() {
		return err
	}
	return exchange.Errorf("findings that need action: %d", len(o.Findings))
}

func readPeriod(cmd *cobra.Command) (time.Duration, error) {
	const day = 24 * time.Hour
	const most = int(overview.MaxPeriod / day)
	days, err := strconv.Atoi(strings.TrimSuffix(cli.Flag(cmd, "within"), "d"))
	if err != nil || days < 0 || days > most {
		return 0, cli.Usagef(cmd, "--within must be a number of days up to %d, such as 60d", most)
	}
	return time.Duration(days) * day, nil
}

// readTrust reads the root and the members from the trust file, or else from the genesis of a local node.
func readTrust(cmd *cobra.Command, local *host.Config) (check overview.Check, err error) {
	path := cli.Flag(cmd, "trust")
	if path == "" && local == nil {
		return check, cli.Usagef(cmd, "--node needs --trust, to verify the members' reports")
	}
	if path == "" {
		anchors, err := governance.ReadAnchors(local.Genesis, cli.Now(cmd))
		if err != nil {
			return check, err
		}
		return overview.Check{Root: anchors.ParsedRoot(), Origin: anchors.Origin,
			Trusted: slices.Collect(maps.Keys(anchors.Members))}, nil
	}
	trust, err := fileio.ReadTrust(path)
	if err != nil {
		return check, err
	}
	check.Origin = trust.Origin
	for _, m := range slices.Concat(trust.Members, trust.Joined) {
		check.Trusted = append(check.Trusted, m.Dept)
	}
	check.Root, err = cert.ParseRoot(trust.Root)
	return check, err
}
