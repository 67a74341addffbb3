package main

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
)

// newNoticeDenied returns `xinqiao notice denied`: what people have said about consents.
func newNoticeDenied() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "denied --config FILE",
		Short: "List consents that their subjects deny giving",
		Long: `List consents that their subjects deny giving, which indicates forgery or mistaken identity at the
registering department. OF ALL compares the denials with all confirmations requested for that
department. The sharing authority can run this offline with --standing (xinqiao share standing).`,
		Example: "  xinqiao notice denied --standing standing.json",
		RunE: withLoaded(readShares, func(cmd *cobra.Command, s governance.Standing, _ []string) error {
			denied := []governance.ConsentAnswer{}
			for _, a := range s.Answers {
				if a.Said == exchange.Disowned {
					denied = append(denied, a)
				}
			}
			return show(cmd, denied, func(w io.Writer) {
				printHeader(cmd, w, "REGISTERED BY\tDATA OF\tDENIED\tREADS\tOF ALL\tINDEX\tCONSENT")
				for _, a := range denied {
					n, all := governance.Forged(s.Answers, a.Grantee)
					printf(cmd, w, "%s\t%s\t%s\t%d\t%d of %d\t%d\t%s\n",
						a.Grantee, a.Holder, localTime(a.At), a.Reads, n, all, a.Index, a.Consent)
				}
			})
		}),
	}, snapshotFlags)
}

func newNoticeUnasked() *cobra.Command {
	return paged(&cobra.Command{
		Use:   "unasked --config FILE",
		Short: "List pending consent confirmations and their deadlines",
		Long: `List consents that this department must confirm with their subjects. DATA GIVEN shows whether data
has already been released. Subjects are not shown.`,
		Example: "  xinqiao notice unasked --config /etc/xinqiao/node.yaml",
	}, admin.ListInquiries(), func(cmd *cobra.Command, w io.Writer, page admin.InquiryPage) string {
		printHeader(cmd, w, "REGISTERED BY\tASSURANCE\tDATA GIVEN\tASK BY\tLATE\tCONSENT")
		for _, q := range page.Inquiries {
			printRow(w, q.Requester, q.Assurance, yesNo(q.Given), localTime(q.AskBy), yesNo(q.Late), q.Consent)
		}
		return page.Next
	})
}

func yesNo(yes bool) string {
	if yes {
		return "yes"
	}
	return "no"
}
