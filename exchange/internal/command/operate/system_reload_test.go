package operate

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
)

func TestHeldSystemIsNotCalledRemoved(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	printReloaded(&cobra.Command{}, &out, admin.SystemsChange{Refused: []string{"archive"}})
	if out.String() != "still configured, but refused: [archive]\n" {
		t.Errorf("got %q", &out)
	}
}
