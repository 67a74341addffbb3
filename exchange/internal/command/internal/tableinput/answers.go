package tableinput

import "github.com/spf13/cobra"

// AnswerFlags adds the flags that say which rows of a table count.
func AnswerFlags(cmd *cobra.Command, inForce, notInForce *[]string) {
	cmd.Flags().StringArrayVar(inForce, "in-force", nil,
		"the `values` with which a row counts, as COLUMN:VALUE,VALUE; "+
			"COLUMN:* if the column never ends a row (repeatable)")
	cmd.Flags().StringArrayVar(notInForce, "not-in-force", nil,
		"the `values` with which a row does not count, as COLUMN:VALUE,VALUE (repeatable)")
}
