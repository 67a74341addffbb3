package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// newConsentCommand returns `xinqiao consent`: what people do about consents, at a window or with
// a key of their own.
func newConsentCommand() *cobra.Command {
	f := &ownPen{}
	cmd := &cobra.Command{
		Use:   "consent",
		Short: "At a window, tell people, register, find and withdraw their consents; or give one with a key of one's own",
		Long: `At a window, print what a person is told before they give a consent (同意), register it, and find
those that they have given: notice, register, list. Then narrow or withdraw one.

An organisation or a person whose SM2 key is in a file gives and withdraws a consent by
themselves: give, withdraw --key. Keys on a token or a mobile shield never leave it: for those,
deploy/OWN-KEY.md has the same in steps, with the signature made there.`,
	}
	cmd.AddCommand(consentErrands()...)
	f.add(cmd)
	cmd.PersistentFlags().StringVar(&f.key, "key", "", "the subject's SM2 private key, PEM")
	cmd.PersistentFlags().StringVar(&f.certificate, "certificate", "", "their certificate and those of its CAs, the root's last, PEM")
	cmd.AddCommand(newConsentList(&f.nodeFlags), newConsentGive(f), newConsentWithdraw(f))
	return cmd
}

// ownPen is what somebody signs with who has a key of their own.
type ownPen struct {
	nodeFlags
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
		return ownSignature{}, usageError(cmd, errors.New("--key and --certificate are needed"))
	}
	key, err := readPrivateKey(cmd, f.key)
	if err != nil {
		return ownSignature{}, err
	}
	chain, err := os.ReadFile(f.certificate)
	if err != nil {
		return ownSignature{}, err
	}
	if chain, err = cert.ToPEM(chain); err != nil {
		return ownSignature{}, fmt.Errorf("%s: %w", f.certificate, err)
	}
	sig, err := gm.Emmansun().Sign(key, statement)
	return ownSignature{string(chain), nonce, sig.ASN1()}, err
}

// post sends a request and reads its answer.
func (f *ownPen) post(cmd *cobra.Command, path string, body, answer any) (raw []byte, err error) {
	c, err := f.client(cmd)
	if err != nil {
		return nil, err
	}
	in, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), askWithin)
	defer cancel()
	if raw, _, err = c.Send(ctx, http.MethodPost, path, client.NewKey(), in); err != nil {
		return nil, err
	}
	return raw, json.Unmarshal(raw, answer)
}

func newConsentGive(f *ownPen) *cobra.Command {
	return &cobra.Command{
		Use:   "give FILE",
		Short: "Sign a consent and register it",
		Long: `Sign the consent in FILE (- for standard input) and register it at the node of the department that
asks. FILE is the body of POST /api/v1/authorities with the channel "subject_key"; read it
before: what it says is what is signed. Printed are the consent's state and, as nonce, what
withdrawing takes.`,
		Example: "  xinqiao consent give consent.json --key company.key --certificate company.pem",
		Args:    usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			raw, err := readText(cmd, args[0], maxCall)
			if err != nil {
				return err
			}
			form := map[string]any{}
			if err := json.Unmarshal(raw, &form); err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			var sign struct {
				Nonce, NotBefore string
				Consent          []byte
			}
			if _, err := f.post(cmd, "/api/v1/authorities/statement", form, &sign); err != nil {
				return err
			}
			requester, err := saysTheSame(form, sign.Consent, time.Now())
			if err != nil {
				return err
			}
			fmt.Fprintf(cmd.ErrOrStderr(), "signed for %s\n", requester)
			signature, err := f.sign(cmd, sign.Nonce, sign.Consent)
			if err != nil {
				return err
			}
			form["notBefore"], form["signature"] = sign.NotBefore, signature
			given := map[string]any{}
			if _, err := f.post(cmd, "/api/v1/authorities", form, &given); err != nil {
				return err
			}
			given["nonce"] = sign.Nonce
			return json.NewEncoder(cmd.OutOrStdout()).Encode(given)
		},
	}
}

// saysTheSame holds what a node gives somebody to sign against what they mean to sign: it could
// be anything. It returns for whom it is.
func saysTheSame(form map[string]any, statement []byte, now time.Time) (requester string, err error) {
	body, is := bytes.CutPrefix(statement, gm.Preimage(exchange.DomainConsent, nil))
	said := map[string]any{}
	if !is || json.Unmarshal(body, &said) != nil {
		return "", errors.New("the node gave something to sign that is no consent: nothing was signed")
	}
	until := func(m map[string]any) int64 {
		text, _ := m["notAfter"].(string)
		at, _ := time.Parse(time.RFC3339, text) // of none at all on either side the node says so
		return at.Unix()
	}
	for _, part := range []string{"provider", "subject", "matter", "case", "purposes", "views", "maxReads", "notice"} {
		if !reflect.DeepEqual(form[part], said[part]) {
			return "", fmt.Errorf("the node gave another consent to sign, with other %s: nothing was signed", part)
		}
	}
	begins, _ := said["notBefore"].(string)
	if at, err := time.Parse(time.RFC3339, begins); err != nil || at.After(now.Add(exchange.SignedAhead)) {
		return "", errors.New("the node gave a consent to sign that begins later, and could be kept until then: nothing was signed")
	}
	if until(form) != until(said) {
		return "", errors.New("the node gave another consent to sign, with another end: nothing was signed")
	}
	return fmt.Sprint(said["requester"], " on the ledger ", said["ledger"]), nil
}

func newConsentWithdraw(f *ownPen) *cobra.Command {
	var nonce, ledger, officer, reason string
	cmd := &cobra.Command{
		Use:   "withdraw ID",
		Short: "Withdraw a consent, at a window or with the key that signed it",
		Long: `Withdraw a consent. Once this returns, nobody is given anything on it.

Without --key the department that has registered it does so for whoever has come: --officer has
heard it from them, and stands on record. xinqiao consent list has the ID. With the key that has
signed the consent it works at the department that asks and at the one that has the data, and
takes --ledger and --nonce; the certificate may have ended since.`,
		Example: `  xinqiao consent withdraw 0123456789abcdef0123456789abcdef --officer op-0417
  xinqiao consent withdraw 0123456789abcdef0123456789abcdef --ledger example.gov.cn/ledger --nonce 89abcdef0123456789abcdef01234567 --key company.key --certificate company.pem`,
		Args: usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			said := map[string]any{"reason": reason}
			if officer != "" {
				said["officer"] = officer
			}
			if f.key+f.certificate+nonce+ledger != "" {
				if nonce == "" || ledger == "" {
					return usageError(cmd, errors.New("--ledger and --nonce are needed: both came with the consent"))
				}
				signature, err := f.sign(cmd, nonce, gm.Preimage(exchange.DomainWithdrawal, exchange.Withdrawal(ledger, nonce)))
				if err != nil {
					return err
				}
				said = map[string]any{"signature": signature}
			}
			answer, err := f.post(cmd, "/api/v1/authorities/"+url.PathEscape(args[0])+"/withdrawal", said, &struct{}{})
			if err == nil {
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s\n", answer)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&officer, "officer", "", "who has heard it from the person at the window, on the roster")
	cmd.Flags().StringVar(&reason, "reason", "subject-request", "why, as a code; it stays with this department")
	cmd.Flags().StringVar(&nonce, "nonce", "", "that was printed when the consent was given")
	cmd.Flags().StringVar(&ledger, "ledger", "", "the exchange's ledger: receipt.origin of the consent")
	return cmd
}
