package provide

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

func showLoads(cmd *cobra.Command, item exchange.Item) error {
	list, err := cli.Call(cmd, admin.ListLoads(), item)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		cli.Notef(cmd, "this department has recorded no load of %s\n", item)
	}
	l := cli.LocaleOf(cmd)
	events := map[exchange.LoadKind]string{exchange.LoadDelivered: l.Text("export delivered"),
		exchange.LoadUploaded: l.Text("export uploaded"), exchange.LoadConfirmed: l.Text("export confirmed"),
		exchange.LoadAccepted: l.Text("data accepted"), exchange.LoadContract: l.Text("new contract")}
	return cli.Show(cmd, map[string]any{"loads": list}, func(w io.Writer) {
		cli.Header(cmd, w, "ENTRY\tRECORDED\tEVENT\tDATA AS OF\tROWS\tFINDINGS\tBY\tHASH (SM3)")
		for _, e := range list {
			event := cli.Dash(events[e.Kind])
			if e.Held {
				event = cli.Sprintf(cmd, "%s (held)", event)
			}
			asOf := ""
			if !e.DataTime.IsZero() {
				asOf = cli.LocalTime(e.DataTime)
			}
			fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%d\t%d\t%s\t%s\n", e.Index, cli.LocalTime(e.Time), event, cli.Dash(asOf),
				e.Rows, e.Irregular, cli.Dash(cli.Visible(strings.Join(e.By, ", "))), cli.Dash(e.SM3))
		}
	})
}
