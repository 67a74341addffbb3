package request

import (
	"net/http"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newCourtOrderCommand() *cobra.Command {
	sign := cli.APICommand{Use: "sign", Short: "Sign a court order with an officer's key",
		Long: `Print the order with this officer's signature, and show what was signed on standard error.
The second officer passes that output as --form. It names the person, so keep it private.`,
		Example: `  xinqiao court-order sign --provider minzheng --subject-file who --matter 000725001000 --case ZX-1 \
    --purpose enforcement --view civil/marriage-record:marital_status --number '(2027)京0105执1号' \
    --document order.pdf --officer op-1 --private-key op-1.key > first.json
  xinqiao court-order sign --form first.json --officer op-2 --private-key op-2.key > signed.json`,
		Method: http.MethodPost, Path: "/api/v1/court-orders/statement",
		Fields: append(apiform.ScopeFields("30d", "1"), apiform.DocumentField(),
			apiform.TextField("number", "the order's `number`, which the person sees"))}
	register := cli.APICommand{Use: "register", Short: "Register an order that two officers have signed",
		Example: "  xinqiao court-order register --form signed.json",
		Method:  http.MethodPost, Path: "/api/v1/court-orders", Fields: []cli.Field{apiform.DocumentField()}}
	cmd := &cobra.Command{Use: "court-order", Short: "Register a court order as the legal basis for requests"}
	return cli.Parent(cmd, apiform.OfficerSigning(sign, exchange.DomainCourtOrder), register.Command())
}
