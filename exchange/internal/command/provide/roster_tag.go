package provide

import (
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newRosterTag() *cobra.Command {
	return &cobra.Command{
		Use:   "tag --config FILE",
		Short: "Print the keyed tags that declare an operator's own number and relatives",
		Long: `Read citizen numbers or credit codes from standard input, one per line, and print their keyed
tags. Put a tag into an operator's self or relatives in node.yaml. The running node then flags the
operator's requests about that subject. A tag works only on the node that made it.`,
		Example: "  xinqiao roster tag --config node.yaml < numbers.txt",
		Args:    cli.ExactArgs(0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			text, err := io.ReadAll(cmd.InOrStdin())
			if err != nil {
				return err
			}
			lines := regexp.MustCompile(`\r\n?|\n`).Split(string(exchange.Typed(text)), -1)
			return cli.CallAndShow(cmd, admin.TagSubjects(), lines,
				func(_ *cobra.Command, w io.Writer, tags []string) { fmt.Fprintln(w, strings.Join(tags, "\n")) })
		},
	}
}
