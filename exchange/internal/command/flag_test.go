package command

import (
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/render"
)

func TestWindowIsWrittenInWords(t *testing.T) {
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	for seconds, want := range map[int]string{30 * 86400: "30 days", 86400: "24 hours", 3600: "1 hour",
		600: "10 minutes", 60: "1 minute", 90: "90 seconds"} {
		if got := render.Window(cmd, seconds); got != want {
			t.Errorf("%d seconds: got %q, want %q", seconds, got, want)
		}
	}
}
