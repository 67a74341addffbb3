package main

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/admin"
)

// newNoticeCommand returns `xinqiao notice`: what people have to be told.
func newNoticeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "notice",
		Short: "Track notices to citizens and consent confirmations",
	}
	cmd.AddCommand(newNoticeList(), newNoticeUnasked(), newNoticeDenied())
	return parentCommand(cmd, noticeErrands()...)
}

func newNoticeList() *cobra.Command {
	return paged(&cobra.Command{
		Use:   "list --config FILE",
		Short: "List undelivered notices, oldest first",
		Long: `List the due and deferred notices (告知) that this department owes for data it received (PIPL Arts.
17, 18, 23 and 35). Each row gives the ledger index of the access and any reason for deferral.
Subjects are not shown.`,
		Example: "  xinqiao notice list --config /etc/xinqiao/node.yaml",
	}, admin.ListNotices(), func(cmd *cobra.Command, w io.Writer, page admin.NoticePage) string {
		printHeader(cmd, w, "INDEX\tHOLDER\tSTATE\tDUE\tREASON\tSUPERVISOR\tDEFERRED\tUNIT\tEXCHANGE")
		for _, n := range page.Notices {
			printRow(w, n.Index, n.Holder, n.State, localTime(n.Due),
				dash(n.Reason),
				dash(n.Supervisor), n.Deferred, dash(n.Unit), n.Exchange)
		}
		return page.Next
	})
}
