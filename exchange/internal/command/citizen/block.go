package citizen

import (
	"net/http"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newBlockCommand() *cobra.Command {
	identifiers := func(cmd *cobra.Command, files []string) (any, error) {
		read := func(file string) (any, error) { return apiform.Subject()(cmd, []string{file}) }
		return apiform.Each(read)(cmd, files)
	}
	document := apiform.DocumentField()
	add := cli.APICommand{Use: "add", Short: "Block a relationship at every department",
		Example: `  xinqiao block add --person-file child --person-file child-certificate --actor-file father \
    --reason protection_order --document ruling.pdf --officer op-1`,
		Method: http.MethodPost, Path: "/api/v1/blocks",
		Fields: []cli.Field{document,
			cli.NewField("person-file", "`file` with an identifier of the protected person; repeatable", "subject",
				identifiers),
			cli.NewField("actor-file", "`file` with an identifier of the blocked person; repeatable", "actor",
				identifiers),
			apiform.TextField("reason", "`reason`: custody or protection_order"),
			apiform.TextField("officer", "roster ID of the `operator` who has seen the ruling")}}
	list := cli.APICommand{Use: "list", Short: "List this department's blocks", Example: "  xinqiao block list",
		Method: http.MethodGet, Path: "/api/v1/blocks",
		Fields: []cli.Field{apiform.CursorField(), apiform.LimitField()}}
	sign := cli.APICommand{Use: "sign ID", Short: "Sign the lifting of a block with an officer's key",
		Example: `  xinqiao block sign ID --document ruling.pdf --officer op-1 --private-key op-1.key > first.json
  xinqiao block sign ID --form first.json --officer op-2 --private-key op-2.key > signed.json`,
		Method: http.MethodPost, Path: "/api/v1/blocks/{id}/statement", Fields: []cli.Field{document}}
	lift := cli.APICommand{Use: "lift ID", Short: "Lift a block on two officers' signatures",
		Example: "  xinqiao block lift ID --form signed.json",
		Method:  http.MethodPost, Path: "/api/v1/blocks/{id}/lifting", Fields: []cli.Field{document}}
	cmd := &cobra.Command{Use: "block", Short: "Stop one person from acting for another"}
	return cli.Parent(cmd, add.Command(), list.Command(), apiform.OfficerSigning(sign, exchange.DomainLifting),
		lift.Command())
}
