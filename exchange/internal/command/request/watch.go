package request

import (
	"net/http"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newWatchCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "watch",
		Short: "Be told when another department's record changes",
		Long: `Manage watches (变更订阅): standing requests to be told that a person's record has changed. See
xinqiao manual integrate/watches.`,
	}
	subject := apiform.SubjectField()
	item := apiform.TextField("item", "catalogue `item`, as CLASS/NAME")
	return cli.Parent(cmd, cli.APICommands([]cli.APICommand{
		{Use: "create", Short: "Create a watch",
			Long: `Ask a holder to report each change of the given fields. The legal basis must be periodic, and the
holder's rule must allow watches. Each report uses one read of the legal basis.` + apiform.SubjectHelp,
			Example: `  xinqiao watch create --holder renshe --item social/insurance-record --field status --subject-file who \
    --matter 000725001000 --case ZJ-1 --purpose housing-eligibility --operator op-1 \
    --authority 0123456789abcdef0123456789abcdef`,
			Method: http.MethodPost, Path: "/api/v1/watches",
			Fields: []cli.Field{
				apiform.TextField("holder", "`department` that holds the records"), item, subject,
				cli.NewField("field", "`name` of a field to watch; repeatable", "fields", apiform.Each(valueView)),
				apiform.TextField("purpose", "purpose `code` from the baseline"),
				apiform.MatterField(),
				apiform.CaseField(),
				apiform.TextField("operator", "roster ID of the responsible `operator`"),
				apiform.TextField("supervisor", "roster ID of the approving `operator`"),
				apiform.TextField("authority", "`ID` of the periodic consent or duty"),
			}},
		{Use: "list", Short: "List this system's watches", Example: "  xinqiao watch list",
			Method: http.MethodGet, Path: "/api/v1/watches",
			Fields: []cli.Field{apiform.CursorField(),
				apiform.LimitField()}},
		{Use: "show ID", Short: "Show a watch", Example: "  xinqiao watch show 0123456789abcdef0123456789abcdef",
			Method: http.MethodGet, Path: "/api/v1/watches/{id}"},
		{Use: "cancel ID", Short: "Cancel a watch", Example: "  xinqiao watch cancel 0123456789abcdef0123456789abcdef",
			Method: http.MethodDelete, Path: "/api/v1/watches/{id}"},
		{Use: "report", Short: "Report that one of this department's records has changed",
			Long: `Tell this department's node that fields of a record have changed. The node informs the departments
that watch them. The result does not show whether there are any.` + apiform.SubjectHelp,
			Example: "  xinqiao watch report --item social/insurance-record --field status --subject-file who",
			Method:  http.MethodPost, Path: "/api/v1/changes",
			Fields: []cli.Field{item, subject,
				cli.NewField("field", "`name` of a changed field; repeatable", "fields", apiform.Texts())}},
	})...)
}

// valueView reads the name of a field as a view in the mode value.
func valueView(name string) (map[string]string, error) {
	return map[string]string{"field": name, "mode": "value"}, nil
}
