package request

import (
	"encoding/json"
	"io"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/matches"
)

type matchSigner struct {
	by       exchange.Operator
	keyring  keystore.Flags
	key, out string
}

func newMatchSign() *cobra.Command {
	var s matchSigner
	cmd := cli.New(&cobra.Command{
		Use:   "sign ID|FILE --by OPERATOR",
		Short: "Sign a match as its operator or supervisor",
		Long: `Show what you sign, and sign it with your key on the roster: the key file of the signer page
(--keyring) or a PEM key (--private-key). The signature is valid for an hour.

On a computer without access to the node, give a file from xinqiao match show ID -o json.`,
		Example: "  xinqiao match sign " + exampleMatch + " --by op-0417 --keyring op-0417.xq --out op.sig",
		Args:    cli.ExactArgs(1),
		RunE:    s.run,
	}, cli.APIFlags, s.keyring.AddSigner)
	cli.RequiredString(cmd, (*string)(&s.by), "by", "your `ID` on the roster")
	cmd.Flags().StringVar(&s.key, "private-key", "", "PEM `file` with your SM2 private key, instead of --keyring")
	cmd.Flags().StringVar(&s.out, "out", "", "write the signature for xinqiao match run to this `file`")
	return cmd
}

func (s *matchSigner) run(cmd *cobra.Command, args []string) error {
	preview := s.key == "" && s.keyring.Keyring == ""
	if preview != (s.out == "") || s.key != "" && s.keyring.Keyring != "" {
		return cli.Usagef(cmd, "to sign, give --out and either --keyring or --private-key")
	}
	m, err := readMatch(cmd, args[0])
	if err != nil {
		return err
	}
	if s.by != m.Form.Operator && s.by != m.Form.Supervisor {
		return cli.Usagef(cmd, "--by: only %s and %s sign this match", m.Form.Operator, m.Form.Supervisor)
	}
	signature := cases.Signature{By: s.by, At: cli.Now(cmd).UTC().Truncate(time.Second)}
	statement := m.Statement(signature.By, signature.At)
	err = cli.Show(cmd, json.RawMessage(statement), func(w io.Writer) { printSigned(cmd, w, m) })
	if err != nil || preview {
		return err
	}
	if signature.Value, err = s.sign(cmd, statement); err != nil {
		return err
	}
	err = fileio.WriteOutput(cmd, s.out, 0o600, func(w io.Writer) error { return cli.PrintJSON(w, signature) })
	if err == nil {
		cli.Notef(cmd, "Signed as %s. Give %s to xinqiao match run within an hour.\n",
			cli.Visible(s.by), cli.Visible(s.out))
	}
	return err
}

func readMatch(cmd *cobra.Command, idOrFile string) (matches.Match, error) {
	if !exchange.ValidID(idOrFile) {
		var saved api.Match
		err := readJSON(cmd, idOrFile, &saved)
		return saved.Match, err
	}
	session, err := openMatchSession(cmd)
	if err != nil {
		return matches.Match{}, err
	}
	return session.Client.Match(cmd.Context(), idOrFile)
}

// printSigned shows only what the signature covers. The number of people is therefore read from the roll's ID.
func printSigned(cmd *cobra.Command, w io.Writer, m matches.Match) {
	q := m.Question()
	cli.Printf(cmd, w, "The node of %s will see the numbers and names of %d people, and say who is in %s.\n",
		cli.Visible(q.Holder), q.Subject.RollSize(), cli.Visible(q.Item))
	cli.Printf(cmd, w, "purpose\t%s\nmatter\t%s\ncase\t%s\noperator\t%s\nsupervisor\t%s\n", cli.Visible(q.Purpose),
		cli.Visible(q.Matter), cli.Visible(q.Case), cli.Visible(q.Operator), cli.Visible(q.Supervisor))
	cli.Printf(cmd, w, "roll\t%s\nstatutory duty\t%s\nrequester\t%s\nledger\t%s\n", cli.Visible(m.Roll),
		cli.Visible(m.Authority), cli.Visible(m.Requester), cli.Visible(m.Ledger))
}

func (s *matchSigner) sign(cmd *cobra.Command, statement []byte) ([]byte, error) {
	if s.key != "" {
		key, err := fileio.ReadPrivateKey(cmd, s.key)
		if err != nil {
			return nil, err
		}
		return httpsig.NewKey(gm.Emmansun(), key).Sign(gm.Preimage(exchange.DomainStatement, statement))
	}
	keys, err := s.keyring.OpenOrDial()
	if err != nil {
		return nil, keystore.Advise(err)
	}
	defer keys.Close()
	signature, err := keys.Sign(exchange.DomainStatement, statement)
	return signature.ASN1(), err
}
