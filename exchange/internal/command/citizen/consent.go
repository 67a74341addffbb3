package citizen

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
)

// newConsentCommand returns `xinqiao consent`: what people do about consents, at a window or with
// a key of their own.
func newConsentCommand() *cobra.Command {
	f := &ownPen{}
	cmd := cli.New(&cobra.Command{
		Use:   "consent",
		Short: "Register, find and withdraw consents",
		Long: `Manage consents (同意). At a service counter, use notice to inform the person and register to record
their consent. Use list, narrow and withdraw to manage it later.

A person or organisation with an SM2 key file can use give and withdraw --private-key directly. For keys
on a hardware token or mobile shield, see xinqiao manual privacy/citizen-keys.`,
	}, cli.APIFlags)
	cmd.AddCommand(consentOperations()...)
	cmd.PersistentFlags().StringVar(&f.key, "private-key", "", "the subject's SM2 private key, PEM")
	cmd.PersistentFlags().StringVar(&f.certificate, "certificate", "",
		"the subject's certificate chain, root last, PEM")
	return cli.Parent(cmd, newConsentList(), newConsentGive(f), newConsentWithdraw(f))
}

// ownPen is what somebody signs with who has a key of their own.
type ownPen struct {
	key, certificate string
}

// ownSignature is a signature as the API takes it.
type ownSignature struct {
	Certificate string `json:"certificate"`
	Nonce       string `json:"nonce"`
	Value       []byte `json:"value"`
}

func (f *ownPen) sign(cmd *cobra.Command, nonce string, statement []byte) (ownSignature, error) {
	if f.key == "" || f.certificate == "" {
		return ownSignature{}, cli.Usagef(cmd, "--private-key and --certificate are required")
	}
	key, err := fileio.ReadPrivateKey(cmd, f.key)
	if err != nil {
		return ownSignature{}, err
	}
	chain, err := fileio.ParseFile(f.certificate, os.ReadFile, cert.ToPEM)
	if err != nil {
		return ownSignature{}, err
	}
	sig, err := gm.Emmansun().Sign(key, statement)
	return ownSignature{string(chain), nonce, sig.ASN1()}, err
}

// post sends a request and reads its answer.
func post(cmd *cobra.Command, path string, body, answer any) (raw []byte, err error) {
	c, err := cli.Client(cmd)
	if err != nil {
		return nil, err
	}
	in, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), cli.RetryTimeout)
	defer cancel()
	if raw, _, err = c.Send(ctx, http.MethodPost, path, client.NewKey(), in); err != nil {
		return nil, err
	}
	return raw, json.Unmarshal(raw, answer)
}

func newConsentGive(f *ownPen) *cobra.Command {
	return &cobra.Command{
		Use:   "give FILE",
		Short: "Sign and register a consent with the subject's key",
		Long: `Sign the consent in FILE (- for standard input) and register it at the requester's node. FILE is
the body of POST /api/v1/authorities with the channel "subject_key"; review it before signing. The
output includes the consent's status and the nonce needed to withdraw it.`,
		Example: "  xinqiao consent give consent.json --private-key company.key --certificate company.pem",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			raw, err := fileio.ReadText(cmd, args[0], cli.MaxBody)
			if err != nil {
				return err
			}
			form := map[string]any{}
			if err := json.Unmarshal(raw, &form); err != nil {
				return exchange.Errorf("%s: %w", args[0], err)
			}
			var sign struct {
				Nonce, NotBefore string
				Consent          []byte
			}
			if _, err := post(cmd, "/api/v1/authorities/statement", form, &sign); err != nil {
				return err
			}
			requester, err := apiform.CheckStatement(form, sign.Consent, time.Now())
			if err != nil {
				return err
			}
			cli.Notef(cmd, "signed for %s\n", requester)
			signature, err := f.sign(cmd, sign.Nonce, sign.Consent)
			if err != nil {
				return err
			}
			form["notBefore"], form["signature"] = sign.NotBefore, signature
			given := map[string]any{}
			if _, err := post(cmd, "/api/v1/authorities", form, &given); err != nil {
				return err
			}
			given["nonce"] = sign.Nonce
			return json.NewEncoder(cmd.OutOrStdout()).Encode(given)
		},
	}
}

func newConsentWithdraw(f *ownPen) *cobra.Command {
	var nonce, ledger, officer, reason string
	cmd := &cobra.Command{
		Use:   "withdraw ID",
		Short: "Withdraw a consent",
		Long: `Withdraw a consent. After the command returns, no more data is released under it.

At a service counter of the department that registered it, find the ID with xinqiao consent list
and name the witness with --officer, who is recorded. With --private-key, --ledger and --nonce, the signer
can withdraw it at the requester's or the holder's node, even if their certificate has expired.`,
		Example: `  xinqiao consent withdraw 0123456789abcdef0123456789abcdef --officer op-0417
  xinqiao consent withdraw 0123456789abcdef0123456789abcdef --ledger example.gov.cn/ledger --nonce 89abcdef0123456789abcdef01234567 --private-key company.key --certificate company.pem`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			said := map[string]any{"reason": reason}
			if officer != "" {
				said["officer"] = officer
			}
			if f.key+f.certificate+nonce+ledger != "" {
				if nonce == "" || ledger == "" {
					return cli.Usagef(cmd, "--ledger and --nonce are required; xinqiao consent give printed both")
				}
				signature, err := f.sign(cmd, nonce, gm.Preimage(exchange.DomainWithdrawal, exchange.Withdrawal(ledger, nonce)))
				if err != nil {
					return err
				}
				said = map[string]any{"signature": signature}
			}
			answer, err := post(cmd, "/api/v1/authorities/"+url.PathEscape(args[0])+"/withdrawal", said, &struct{}{})
			if err == nil {
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s\n", answer)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&officer, "officer", "", "roster ID of the officer who witnessed the withdrawal")
	cmd.Flags().StringVar(&reason, "reason", "subject-request", "reason code, kept within this department")
	cmd.Flags().StringVar(&nonce, "nonce", "", "nonce printed when the consent was given")
	cmd.Flags().StringVar(&ledger, "ledger", "", "ledger name: receipt.origin of the consent")
	return cmd
}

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
				return cli.Usagef(cmd, "--officer and --subject-file are required")
			}
			c, err := cli.Client(cmd)
			if err != nil {
				return err
			}
			id, err := fileio.ReadSubject(cmd, file)
			if err != nil {
				return err
			}
			q := exchange.GivenSearch{Subject: apiform.TypedSubject(id), Channel: "window",
				Officer: exchange.Operator(officer)}
			if organisation {
				q.Subject.Kind = exchange.Organisation
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), cli.ResponseTimeout)
			defer cancel()
			list, err := c.Given(ctx, q)
			if err != nil {
				return err
			}
			return cli.Show(cmd, list, func(w io.Writer) {
				cli.Header(cmd, w, "CONSENT\tDATA OF\tITEM\tCASE\tSTATE\tUNTIL")
				for _, g := range list {
					for i, v := range g.Views {
						if i == 0 || v.Item != g.Views[i-1].Item {
							cli.Row(w, g.ID, g.Provider, cli.Visible(v.Item), cli.Visible(g.Case), g.State,
								cli.LocalTime(g.NotAfter))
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
