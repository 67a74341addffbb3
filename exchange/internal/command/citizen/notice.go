package citizen

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
)

// newNoticeCommand returns `xinqiao notice`: what people have to be told.
func newNoticeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "notice",
		Short: "Track notices to citizens and consent confirmations",
	}
	cmd.AddCommand(newNoticeList(), newNoticeUnasked(), newNoticeDenied())
	return cli.Parent(cmd, noticeOperations()...)
}

func newNoticeList() *cobra.Command {
	return cli.Paged(&cobra.Command{
		Use:   "list --config FILE",
		Short: "List undelivered notices, oldest first",
		Long: `List the due and deferred notices (告知) that this department owes for data it received (PIPL Arts.
17, 18, 23 and 35). Each row gives the ledger index of the access and any reason for deferral.
Subjects are not shown.`,
		Example: "  xinqiao notice list --config /etc/xinqiao/node.yaml",
	}, admin.ListNotices(), func(cmd *cobra.Command, w io.Writer, page admin.NoticePage) string {
		cli.Header(cmd, w, "INDEX\tHOLDER\tSTATE\tDUE\tREASON\tSUPERVISOR\tDEFERRED\tUNIT\tEXCHANGE")
		for _, n := range page.Notices {
			cli.Row(w, n.Index, n.Holder, n.State, cli.LocalTime(n.Due), cli.Dash(n.Reason), cli.Dash(n.Supervisor),
				n.Deferred, cli.Dash(n.Unit), n.Exchange)
		}
		return page.Next
	})
}

// newNoticeDenied returns `xinqiao notice denied`: what people have said about consents.
func newNoticeDenied() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "denied --config FILE",
		Short: "List consents that their subjects deny giving",
		Long: `List consents that their subjects deny giving, which indicates forgery or mistaken identity at the
registering department. OF ALL compares the denials with all confirmations requested for that
department. The sharing authority can run this offline with --standing (xinqiao share standing).`,
		Example: "  xinqiao notice denied --standing inbox.json",
		RunE: cli.With(snapshot.Shares, func(cmd *cobra.Command, s governance.Snapshot, _ []string) error {
			denied := cli.Filter(s.Answers, func(a governance.ConsentAnswer) bool {
				return a.Said == exchange.Disowned
			})
			return cli.Show(cmd, denied, func(w io.Writer) {
				cli.Header(cmd, w, "REGISTERED BY\tDATA OF\tDENIED\tREADS\tOF ALL\tINDEX\tCONSENT")
				for _, a := range denied {
					n, all := governance.Forged(s.Answers, a.Grantee)
					cli.Printf(cmd, w, "%s\t%s\t%s\t%d\t%d of %d\t%d\t%s\n",
						a.Grantee, a.Holder, cli.LocalTime(a.At), a.Reads, n, all, a.Index, a.Consent)
				}
			})
		}),
	}, snapshot.Flags)
}

func newNoticeUnasked() *cobra.Command {
	return cli.Paged(&cobra.Command{
		Use:   "unasked --config FILE",
		Short: "List pending consent confirmations and their deadlines",
		Long: `List consents that this department must confirm with their subjects. DATA GIVEN shows whether data
has already been released. Subjects are not shown.`,
		Example: "  xinqiao notice unasked --config /etc/xinqiao/node.yaml",
	}, admin.ListInquiries(), func(cmd *cobra.Command, w io.Writer, page admin.InquiryPage) string {
		cli.Header(cmd, w, "REGISTERED BY\tASSURANCE\tDATA GIVEN\tASK BY\tLATE\tCONSENT")
		for _, q := range page.Inquiries {
			cli.Row(w, q.Requester, q.Assurance, yesNo(q.Given), cli.LocalTime(q.AskBy), yesNo(q.Late), q.Consent)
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
