package govern

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
)

// genesisFlags are the flags of `genesis`.
type genesisFlags struct {
	issuer
	charter, origin, baseline, out string
	voters                         []string
}

// newGenesisCommand returns `xinqiao genesis`: the sharing authority's act that
// founds a ledger.
func newGenesisCommand() *cobra.Command {
	f := &genesisFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "genesis --keyring FILE (REQUEST... --origin NAME --baseline FILE --ca DIR | --charter FILE)",
		Short: "Bootstrap a ledger by signing its genesis file",
		Long: `Sign the initial members, baseline rules and share grants as the sharing authority.

The command writes genesis.json, which every node needs before its first start, and trust.json,
which is used to verify evidence (xqverify --trust).

Given the departments' join requests (xinqiao init), it also issues their certificates and writes a
reply file for each. The authority's keyring and certificates are created if missing. Use a charter
instead to add share grants, or if the certificates are issued separately.`,
		Example: `  xinqiao genesis *.request --origin city.example/ledger --baseline baseline.yaml --ca ca \
    --keyring authority/keys.xq
  xinqiao genesis --charter charter.yaml --keyring authority/keys.xq --passphrase-file pass --out .`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, requests []string) error { return f.run(cmd, requests) },
	}, f.add, snapshot.AuthorityKeyFlags, cli.OutputFlag)
	flags := cmd.Flags()
	flags.StringVar(&f.charter, "charter", "", "charter file, YAML (see xinqiao manual config/charter.yaml)")
	flags.StringVar(&f.origin, "origin", "", "permanent name of the ledger, such as city.example/ledger")
	flags.StringVar(&f.baseline, "baseline", "", "baseline rules, YAML (see xinqiao manual config/baseline.yaml)")
	flags.StringSliceVar(&f.voters, "voters", nil, "the 3, 5 or 7 departments that vote (default: all)")
	flags.StringVar(&f.out, "out", ".", "directory for genesis.json and trust.json")
	cli.Require(cmd, "keyring")
	for _, name := range []string{"origin", "baseline", "ca", "voters", "host"} {
		cmd.MarkFlagsMutuallyExclusive("charter", name)
	}
	return cmd
}

func (f *genesisFlags) run(cmd *cobra.Command, requests []string) error {
	if (f.charter == "") == (len(requests) == 0) {
		return cli.Usagef(cmd, "give either the departments' join requests or --charter")
	}
	path := filepath.Join(f.out, pki.GenesisFile)
	if _, err := os.Stat(path); err == nil {
		return cli.Hint(exchange.Errorf("%s already exists", path),
			"choose another directory, or remove the file if no node has ever started with it")
	}
	if f.charter == "" {
		return pki.Advise(f.fromRequests(cmd, requests, time.Now()))
	}
	keys, _, err := snapshot.OpenAuthority(cmd)
	if err != nil {
		return err
	}
	defer keys.Close()
	bootstrap, err := governance.ReadCharter(f.charter, time.Now())
	if err != nil {
		return err
	}
	if err := f.write(keys, bootstrap); err != nil {
		return err
	}
	w := cli.NewColumnWriter(cmd.ErrOrStderr())
	cli.Printf(cmd, w, "Signed: these are the members of %s\n", bootstrap.Origin)
	for _, m := range bootstrap.Members {
		votes := ""
		if m.Member.Voter {
			votes = "votes"
		}
		fmt.Fprintf(w, "  %s\t%s\t%s\t%s\t%s\n", m.Dept, cli.OneLine(m.Member.Name), m.Member.Raft, m.Member.Peer,
			votes)
	}
	cli.Printf(cmd, w, "Send %s to each member and confirm its SM3 hash by telephone (xinqiao sm hash).\n"+
		"Each member then runs: xinqiao join --config node.yaml --from DIRECTORY\n", path)
	if err := w.Flush(); err != nil {
		return err
	}
	return f.printResult(cmd, bootstrap)
}

// write signs the genesis file, and writes it with the trust file.
func (f *genesisFlags) write(keys *keyring.Keyring, bootstrap governance.BootstrapConfig) error {
	genesis, err := governance.Bootstrap(gm.Emmansun(), keys, bootstrap)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(f.out, 0o700); err != nil {
		return err
	}
	if err := genesis.Write(filepath.Join(f.out, pki.GenesisFile)); err != nil {
		return err
	}
	return bootstrap.WriteTrust(filepath.Join(f.out, pki.TrustFile))
}

func (f *genesisFlags) printResult(cmd *cobra.Command, bootstrap governance.BootstrapConfig) error {
	path := filepath.Join(f.out, pki.GenesisFile)
	digest, err := fileio.HashFile(cmd, path)
	if err != nil {
		return err
	}
	members := []exchange.Dept{}
	for _, m := range bootstrap.Members {
		members = append(members, m.Dept)
	}
	return cli.ShowJSON(cmd, map[string]any{"origin": bootstrap.Origin, "file": path, "sm3": digest,
		"members": members})
}
