package apiform

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
)

// DocumentField is the hash of an order or a ruling.
func DocumentField() cli.Field {
	read := once(func(cmd *cobra.Command, path string) (any, error) { return hashEvidence(cmd, path) })
	return cli.NewField("document", "`file` with the order or ruling; only its SM3 hash is sent", "document", read)
}

// OfficerSigning returns the command with which each of two officers signs a form. statement fetches what they sign in
// the domain. The command prints the form with one more signature, for the next command's --form.
func OfficerSigning(statement cli.APICommand, domain string) *cobra.Command {
	var officer, keyFile string
	var form map[string]any
	statement.Finish = func(_ context.Context, _ *client.Client, filled map[string]any) error {
		form = filled
		return nil
	}
	statement.Print = func(cmd *cobra.Command, response []byte) error {
		if officer == "" || keyFile == "" {
			return cli.Usagef(cmd, "--officer and --private-key are required")
		}
		value, err := signStatement(cmd, response, domain, keyFile)
		if err != nil {
			return err
		}
		earlier, _ := form["signatures"].([]any)
		form["signatures"] = append(earlier, exchange.OfficerSignature{By: exchange.Operator(officer), Value: value})
		return cli.PrintJSON(cmd.OutOrStdout(), form)
	}
	cmd := statement.Command()
	cmd.Flags().StringVar(&officer, "officer", "", "roster ID of the signing `operator`")
	cmd.Flags().StringVar(&keyFile, "private-key", "", "`file` with the officer's SM2 private key, PEM")
	return cmd
}

// signStatement shows the statement in a response on standard error, and signs it.
func signStatement(cmd *cobra.Command, response []byte, domain, keyFile string) ([]byte, error) {
	var s api.OfficersStatement
	if err := json.Unmarshal(response, &s); err != nil {
		return nil, err
	}
	text, ok := bytes.CutPrefix(s.Message, gm.Preimage(domain, nil))
	if !ok {
		return nil, errors.New("the node returned another kind of statement; nothing was signed")
	}
	fmt.Fprintln(cmd.ErrOrStderr(), cli.Visible(string(text)))
	key, err := fileio.ReadPrivateKey(cmd, keyFile)
	if err != nil {
		return nil, err
	}
	signature, err := gm.Emmansun().Sign(key, s.Message)
	return signature.ASN1(), err
}
