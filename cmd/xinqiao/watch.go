package main

import (
	"net/http"

	"github.com/spf13/cobra"
)

func newWatchCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "watch",
		Short: "Be told when another department's record changes",
		Long: `Manage watches (变更订阅): standing requests to be told that a person's record has changed. See
xinqiao manual integrate/watches.`,
	}
	subject := subjectField()
	item := newField("item", "catalogue `item`, as CLASS/NAME", "item", aText())
	return parentCommand(cmd, apiCommands([]errand{
		{use: "create", short: "Create a watch",
			long: `Ask a holder to report each change of the given fields. The legal basis must be periodic, and the
holder's rule must allow watches. Each report uses one read of the legal basis.` + sealedSubject,
			example: `  xinqiao watch create --holder renshe --item social/insurance-record --field status --subject-file who \
    --matter 000725001000 --case ZJ-1 --purpose housing-eligibility --operator op-1 \
    --authority 0123456789abcdef0123456789abcdef`,
			method: http.MethodPost, path: "/api/v1/watches",
			form: []blank{
				newField("holder", "`department` that holds the records", "holder", aText()), item, subject,
				newField("field", "`name` of a field to watch; repeatable", "fields", each(valueView)),
				newField("purpose", "purpose `code` from the baseline", "purpose", aText()),
				matterField(),
				caseField(),
				newField("operator", "roster ID of the responsible `operator`", "operator", aText()),
				newField("supervisor", "roster ID of the approving `operator`", "supervisor", aText()),
				newField("authority", "`ID` of the periodic consent or duty", "authority", aText()),
			}},
		{use: "list", short: "List this system's watches", example: "  xinqiao watch list",
			method: http.MethodGet, path: "/api/v1/watches",
			form: []blank{cursorField(),
				limitField()}},
		{use: "show ID", short: "Show a watch", example: "  xinqiao watch show 0123456789abcdef0123456789abcdef",
			method: http.MethodGet, path: "/api/v1/watches/{id}"},
		{use: "cancel ID", short: "Cancel a watch", example: "  xinqiao watch cancel 0123456789abcdef0123456789abcdef",
			method: http.MethodDelete, path: "/api/v1/watches/{id}"},
		{use: "report", short: "Report that one of this department's records has changed",
			long: `Tell this department's node that fields of a record have changed. The node informs the departments
that watch them. The result does not show whether there are any.` + sealedSubject,
			example: "  xinqiao watch report --item social/insurance-record --field status --subject-file who",
			method:  http.MethodPost, path: "/api/v1/changes",
			form: []blank{item, subject, newField("field", "`name` of a changed field; repeatable", "fields", texts())}},
	})...)
}

// valueView reads the name of a field as a view in the mode value.
func valueView(name string) (map[string]string, error) {
	return map[string]string{"field": name, "mode": "value"}, nil
}

// periodicFlag makes a consent or duty permit watches.
func periodicFlag() blank {
	return newField("periodic", "whether the provider may also report changes (watches): `yes` or no", "periodic", yesOrNo())
}
