package provide

import (
	"cmp"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/impact"
	"xinqiao/exchange/lang"
)

// noteBreakage lists what a change would break, before it is signed or published.
func noteBreakage(cmd *cobra.Command, s governance.Standing, check impact.Check) error {
	if s.Uses == nil {
		cli.Notef(cmd,
			"What this would break was not checked: that needs a running node, or a new snapshot from one.\n")
		return nil
	}
	texts, err := s.Describe(impact.Breaks(s.Uses, check))
	if err != nil || len(texts) == 0 {
		return err
	}
	cli.Notef(cmd, "!! WARNING: this change would break the following:\n")
	language := lang.Of(cmp.Or(cli.LocaleOf(cmd).String(), "en")) // that of the other notes
	for _, text := range texts {
		cli.Notef(cmd, "!! %s\n", cli.Visible(text.In(language)))
	}
	return nil
}

// noteLimits prints the warnings about limits that are nearly reached.
func noteLimits(cmd *cobra.Command, warnings []*exchange.Message) {
	for _, w := range warnings {
		cli.Notef(cmd, "Close to a limit: %s\n", cli.LocaleOf(cmd).Translate(w))
	}
}
