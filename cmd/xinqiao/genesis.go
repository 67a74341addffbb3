package main

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node"
)

// newGenesisCommand returns `xinqiao genesis`: the sharing authority's act that
// founds a ledger.
func newGenesisCommand() *cobra.Command {
	var charter, keys, passphrase, out string
	cmd := &cobra.Command{
		Use:   "genesis --charter FILE --keyring FILE --out DIR",
		Short: "Bootstrap a ledger by signing its genesis file",
		Long: `Sign the initial members, baseline rules and share grants as the sharing authority.

The command writes genesis.json, which every node needs before its first start, and trust.json,
which is used to verify evidence (xqverify --trust).`,
		Example: "  xinqiao genesis --charter charter.yaml --keyring authority/keys.xq --passphrase-file pass --out .",
		Args:    usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			secret, err := (node.Config{PassphraseFile: passphrase}).Passphrase()
			if err != nil {
				return err
			}
			engine := gm.Emmansun()
			authority, err := keyring.Open(keys, secret, engine)
			if err != nil {
				return fmt.Errorf("open the authority's keyring: %w", err)
			}
			founding, err := governance.ReadCharter(charter, time.Now())
			if err != nil {
				return err
			}
			genesis, err := governance.Found(engine, authority, founding)
			if err != nil {
				return err
			}
			path := filepath.Join(out, "genesis.json")
			if _, err := os.Stat(path); err == nil {
				return &hintError{fmt.Errorf("%s already exists", path),
					"choose another directory, or remove the file if no node has ever started with it"}
			}
			if err := genesis.Write(path); err != nil {
				return err
			}
			if err := founding.WriteTrust(filepath.Join(out, "trust.json")); err != nil {
				return err
			}
			w := newColumnWriter(cmd.ErrOrStderr())
			printf(cmd, w, "Signed: these are the members of %s\n", founding.Origin)
			for _, m := range founding.Members {
				votes := ""
				if m.Member.Voter {
					votes = "votes"
				}
				fmt.Fprintf(w, "  %s\t%s\t%s\t%s\t%s\n", m.Dept, oneLine(m.Member.Name), m.Member.Raft, m.Member.Peer, votes)
			}
			printf(cmd, w,
				"Send %s to each member and confirm its SM3 hash by telephone (xinqiao sm hash).\nEach member then runs: xinqiao join --config node.yaml --from DIRECTORY\n", path)
			if err := w.Flush(); err != nil || !forScript(cmd) {
				return err
			}
			digest, err := hashFile(cmd, path)
			if err != nil {
				return err
			}
			members := []exchange.Dept{}
			for _, m := range founding.Members {
				members = append(members, m.Dept)
			}
			return done(cmd, map[string]any{"origin": founding.Origin, "file": path, "sm3": digest, "members": members})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&charter, "charter", "", "charter file, YAML (see xinqiao manual config/charter.yaml)")
	flags.StringVar(&keys, "keyring", "", "the sharing authority's keyring")
	flags.StringVar(&passphrase, "passphrase-file", "", "file with the keyring's passphrase (or XINQIAO_PASSPHRASE)")
	flags.StringVar(&out, "out", ".", "directory for genesis.json and trust.json")
	offerOutput(cmd)
	mustRequire(cmd, "charter", "keyring")
	return cmd
}
