package govern

import (
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
)

// licensedFlags name the certificates that a department already holds from a
// licensed CA (依法设立的电子认证服务机构): it keeps its keys, of which a key centre has
// made the one for encryption, and the exchange certifies them once more.
type licensedFlags struct {
	root, sign, enc, chain string
}

func (l *licensedFlags) define(cmd *cobra.Command, withRoot bool) {
	flags := cmd.Flags()
	flags.StringVar(&l.sign, "licensed-sign", "", "signing certificate issued by a licensed CA")
	flags.StringVar(&l.enc, "licensed-enc", "", "encryption certificate issued by a licensed CA")
	flags.StringVar(&l.chain, "licensed-chain", "", "intermediate certificates of the licensed CA")
	if withRoot {
		flags.StringVar(&l.root, "licensed-ca", "", "root certificate, obtained directly from the licensed CA")
	}
}

func (l *licensedFlags) check(cmd *cobra.Command, withRoot bool) error {
	given := l.sign != "" || l.enc != "" || l.chain != "" || l.root != ""
	if given && (l.sign == "" || l.enc == "" || withRoot && l.root == "") {
		return cli.Usagef(cmd,
			"--licensed-sign and --licensed-enc must be used together, and with --licensed-ca when issuing")
	}
	return nil
}

// copies returns the licensed certificates to send with the requests, if there
// are any: they must be those of the keyring's keys.
func (l *licensedFlags) copies(sign, enc gm.PublicKey) ([]fileio.File, error) {
	if l.sign == "" {
		return nil, nil
	}
	var files []fileio.File
	var chain []byte
	for _, one := range []struct {
		usage      cert.Usage
		path, name string
		key        gm.PublicKey
	}{{cert.Signing, l.sign, pki.LicensedSignFile, sign}, {cert.Encryption, l.enc, pki.LicensedEncFile, enc}} {
		der, between, err := l.read(one.path, one.key)
		if err != nil {
			return nil, err
		}
		_, key, err := cert.InspectLicensed(der, one.usage)
		if err != nil {
			return nil, exchange.Errorf("%s: %w", one.path, err)
		}
		if key != one.key {
			return nil, cli.Hint(exchange.Errorf("%s: %w: the keyring has a different %s key", one.path,
				pki.ErrLicensedKey,
				one.usage),
				"import the certified keys with xinqiao keyring import")
		}
		content := cert.EncodePEM(der)
		if len(between) > 0 && l.chain == "" {
			content = append(content, cert.EncodePEM(between)...)
		} else {
			chain = between
		}
		files = append(files, fileio.PublicFile(one.name, content))
	}
	if len(chain) > 0 {
		files = append(files, fileio.PublicFile(pki.LicensedChainFile, cert.EncodePEM(chain)))
	}
	return files, nil
}

// read returns the certificate of key from a file, and the intermediate CAs from --licensed-chain or else from
// the same file. A root in either file is ignored: only --licensed-ca is trusted.
func (l *licensedFlags) read(path string, key gm.PublicKey) (leaf, between []byte, err error) {
	bundle, err := readBundle(path)
	if err != nil {
		return nil, nil, err
	}
	if leaf, err = bundle.Leaf(key); err != nil {
		return nil, nil, exchange.Errorf("%s: %w", path, err)
	}
	if l.chain != "" {
		bundle, err = readBundle(l.chain)
	}
	return leaf, bundle.Intermediates, err
}

func readBundle(path string) (cert.Bundle, error) {
	return fileio.ParseFile(path, fileio.ReadSmall, cert.DecodeBundle)
}

// verify holds the licensed certificates to the licensed CA's root and to the keys
// that are to be certified, and shows whose they are.
func (l *licensedFlags) verify(cmd *cobra.Command, g ca.PairRequest, now time.Time) (map[cert.Usage]*cert.Licensed, error) {
	if l.sign == "" {
		return nil, nil
	}
	trusted, err := readBundle(l.root)
	if err != nil {
		return nil, err
	}
	if len(trusted.Roots) != 1 {
		return nil,
			exchange.Errorf("%s: %w: want one root certificate, found %d", l.root, cert.ErrLicensed, len(trusted.Roots))
	}
	found := map[cert.Usage]*cert.Licensed{}
	for _, one := range []struct {
		path string
		cert.Request
	}{{l.sign, g.Sign}, {l.enc, g.Enc}} {
		leaf, between, err := l.read(one.path, one.Key)
		if err != nil {
			return nil, err
		}
		if len(between) == 0 {
			between = trusted.Intermediates
		}
		licensed, key, err := cert.VerifyLicensed(trusted.Roots[0], leaf, between, one.Usage, now)
		if err != nil {
			return nil, exchange.Errorf("%s: %w", one.path, err)
		}
		if key != one.Key {
			return nil,
				exchange.Errorf("%s: %w: the request has a different %s key", one.path, pki.ErrLicensedKey, one.Usage)
		}
		found[one.Usage] = &licensed
		cli.Notef(cmd, "licensed %s certificate %s: %s\n", one.Usage, licensed.Serial, licensed.Subject)
	}
	return found, nil
}
