package main

import (
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
)

func newConsentList() *cobra.Command {
	var officer, file string
	var organisation bool
	cmd := &cobra.Command{
		Use:   "list --officer ID --subject-file FILE",
		Short: "List the consents of a person or organisation",
		Long: `List a subject's consents that this department registered and that can still be withdrawn, newest
first. The identifier is read from a file to keep it out of process lists and shell history. The
lookup is audited: see xinqiao ledger search --kind view.`,
		Example: "  xinqiao consent list --officer op-0417 --subject-file -",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if officer == "" || file == "" {
				return usageError(cmd, errors.New("--officer and --subject-file are required"))
			}
			c, err := apiClient(cmd)
			if err != nil {
				return err
			}
			id, err := readSubject(cmd, file)
			if err != nil {
				return err
			}
			q := exchange.GivenSearch{Subject: typedSubject(id), Channel: "window", Officer: exchange.Operator(officer)}
			if organisation {
				q.Subject.Kind = exchange.Organisation
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), answerWithin)
			defer cancel()
			list, err := c.Given(ctx, q)
			if err != nil {
				return err
			}
			return show(cmd, list, func(w io.Writer) {
				printHeader(cmd, w, "CONSENT\tDATA OF\tITEM\tCASE\tSTATE\tUNTIL")
				for _, g := range list {
					for i, v := range g.Views {
						if i == 0 || v.Item != g.Views[i-1].Item {
							printRow(w, g.ID, g.Provider, visible(v.Item), visible(g.Case), g.State, localTime(g.NotAfter))
						}
					}
				}
			})
		},
	}
	cmd.Flags().StringVar(&officer, "officer", "", "roster ID of the officer doing the lookup")
	cmd.Flags().StringVar(&file, "subject-file", "", "file with the subject's identifier, or - for standard input")
	cmd.Flags().BoolVar(&organisation, "organisation", false,
		"the subject is an organisation, identified by its unified social credit code")
	return cmd
}
