package cli

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// PrintSeals prints a row for each finding of a report, which may be nil.
func PrintSeals(cmd *cobra.Command, w io.Writer, report *exchange.SealReport) {
	if report == nil {
		return
	}
	for _, f := range report.Findings {
		text := lang.Text{ZH: f.ZH, EN: f.EN}.In(LocaleOf(cmd).Language())
		if f.Field != "" {
			text = string(f.Field) + ": " + text
		}
		Printf(cmd, w, "seal\t%s\n", Visible(text))
	}
}
