package citizen

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
)

func newCaseSign() *cobra.Command {
	var keyFile, step, operator, supervisor, by string
	cmd := cli.New(&cobra.Command{Use: "sign ID", Short: "Sign a case's requests with an officer's key",
		Long: `Sign the requests of a draft, of the step given with --step, or else those that can be retried. The requests
are listed on standard error. Within an hour, pass the output as --signature to case submit, report or update, with
the same --operator and --supervisor.`,
		Example: "  xinqiao case sign ID --operator op-1 --private-key op-1.key > op-1.json",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			by := cmp.Or(by, operator)
			if keyFile == "" || operator == "" || by != operator && by != supervisor {
				return cli.Usagef(cmd, "--private-key and --operator are required, and --by is the operator or supervisor")
			}
			key, err := fileio.ReadPrivateKey(cmd, keyFile)
			if err != nil {
				return err
			}
			batch, err := fetchBatch(cmd, args[0], step)
			if err != nil {
				return err
			}
			staff := cases.Staff{Operator: exchange.Operator(operator), Supervisor: exchange.Operator(supervisor)}
			signature, err := client.SignBatch(batch, staff, exchange.Operator(by), httpsig.NewKey(gm.Emmansun(), key),
				time.Now())
			if err != nil {
				return err
			}
			for _, r := range batch.Requests {
				fmt.Fprintln(cmd.ErrOrStderr(), cli.Visible(r.Statement))
			}
			return cli.PrintJSON(cmd.OutOrStdout(), signature)
		}}, cli.APIFlags)
	cmd.Flags().StringVar(&keyFile, "private-key", "", "`file` with the signer's SM2 private key, PEM")
	cmd.Flags().StringVar(&step, "step", "", "`id` of the step to accept")
	cmd.Flags().StringVar(&operator, "operator", "", operatorField().Usage)
	cmd.Flags().StringVar(&supervisor, "supervisor", "", supervisorField().Usage)
	cmd.Flags().StringVar(&by, "by", "", "roster ID of the `signer`, if not the operator")
	return cmd
}

// fetchBatch returns the batch for accepting a step or, without one, for submitting a draft or retrying.
func fetchBatch(cmd *cobra.Command, id, step string) (cases.Batch, error) {
	c, err := cli.Client(cmd)
	if err != nil {
		return cases.Batch{}, err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), cli.ResponseTimeout)
	defer cancel()
	got, err := c.Case(ctx, id)
	if err != nil {
		return cases.Batch{}, err
	}
	call := cases.ForRetry
	if step != "" {
		call = cases.ForAcceptance
	} else if got.State == cases.Draft {
		call = cases.ForApplication
	}
	batch, ok := got.Batch(call, step)
	if !ok {
		return batch, cli.Hint(errors.New("there is no request to sign"),
			"see xinqiao case show; to accept a referred step, give --step")
	}
	return batch, nil
}

func signatureField() cli.Field {
	read := func(cmd *cobra.Command, files []string) (any, error) {
		return apiform.Each(func(file string) (s cases.Signature, err error) {
			text, err := fileio.ReadText(cmd, file, cli.MaxBody)
			if err == nil && json.Unmarshal(text, &s) != nil {
				err = exchange.Errorf("%s is not the output of xinqiao case sign", file)
			}
			return s, err
		})(cmd, files)
	}
	return cli.NewField("signature", "`file` from xinqiao case sign; repeatable", "signatures", read)
}
