// Package request has the commands with which integrators request data.
package request

import (
	"net/http"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
)

// Commands returns the commands of this help group.
func Commands() []*cobra.Command {
	return []*cobra.Command{newAskCommand(), newCallCommand(), newCopyCommand(), newDutyCommand(),
		newCourtOrderCommand(), newEventCommand(), newMatchCommand(), newWatchCommand()}
}

// parseStatute reads ACT:ARTICLE:DUTY.
func parseStatute(text string) (map[string]string, error) {
	return apiform.Parts(text, 3, "act", "article", "duty")
}

// newDutyCommand returns `xinqiao duty`: reading on what the law gives a department to do.
func newDutyCommand() *cobra.Command {
	return cli.APICommand{Use: "duty", Short: "Register a statutory duty as the legal basis for requests",
		Long: `Register a statutory duty for a case (法定职责, PIPL Arts. 13(1)(3) and 34). The person is notified,
but their consent is not needed. The holder's rule must cite the article. Use the printed ID in
the authority field of requests.` + apiform.SubjectHelp,
		Example: `  xinqiao duty --provider minzheng --subject-file who --matter 000725001000 --case ZJ-1 --purpose housing-eligibility \
    --view civil/marriage-record:marital_status --statute 公共租赁住房管理办法:第七条:审核申请人的婚姻状况`,
		Method: http.MethodPost, Path: "/api/v1/duties",
		Fields: append(apiform.ScopeFields("30d", "1"), apiform.PeriodicField(),
			cli.NewField("statute", "legal provision, as `ACT:ARTICLE:DUTY`; repeatable", "statutes",
				apiform.Each(parseStatute))),
	}.Command()
}
