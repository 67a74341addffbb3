package govern

import (
	"encoding/pem"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
)

// Kinds of what `pki show` shows beside certificates.
const (
	kindCSR         cert.Kind = "request"
	kindRevocations cert.Kind = "revocations"
)

// maxShownFile bounds a file for `pki show`, in bytes. The CRLs of licensed CAs can be large.
const maxShownFile = 64 << 20

func newPKIShow() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "show FILE…",
		Short:   "Inspect certificates, signing requests and revocation lists",
		Example: "  xinqiao pki show minzheng/*.pem minzheng/*.csr issuing/crl.pem",
		Args:    cli.MinArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return pki.Advise(showFiles(cmd, args, time.Now()))
		},
	}, cli.OutputFlag)
}

// shown is one row of `pki show`.
type shown struct {
	File string `json:"file"`
	cert.Description
	Status  string         `json:"status"`           // valid, expiring, expired or not_yet_valid; of a request "signed"
	Number  uint64         `json:"number,omitempty"` // of a revocation list
	Revoked []cert.Revoked `json:"revoked,omitempty"`

	external bool // outside the exchange's profile
}

func showFiles(cmd *cobra.Command, paths []string, now time.Time) error {
	rows := make([]shown, 0, len(paths))
	for _, path := range paths {
		b, err := fileio.ReadInput(cmd, path, maxShownFile)
		if err != nil {
			return err
		}
		more, err := showFile(path, b, now)
		if err != nil {
			return exchange.Errorf("%s: %w", path, err)
		}
		rows = append(rows, more...)
	}
	if err := cli.Show(cmd, rows, func(w io.Writer) { showTable(cmd, w, rows) }); err != nil || cli.WantsJSON(cmd) {
		return err
	}
	for _, r := range rows {
		if next := nextStep(cmd, r); next != "" {
			cli.Notef(cmd, "%s is %s: %s\n", r.File, strings.ReplaceAll(r.Status, "_", " "), next)
		}
	}
	return nil
}

// wrote is done for certificates, requests and revocation lists: it has them as pki show has.
func wrote(cmd *cobra.Command, paths ...string) error {
	if !cli.WantsJSON(cmd) {
		return nil
	}
	return showFiles(cmd, paths, time.Now())
}

// showFile returns a row for each certificate, request and CRL in a file.
func showFile(path string, content []byte, now time.Time) (rows []shown, err error) {
	blocks, err := cert.DecodeAll(content)
	if err != nil {
		return nil, err
	}
	for i, block := range blocks {
		var row shown
		switch block.Type {
		case "CERTIFICATE REQUEST":
			row, err = showRequest(block.Bytes)
		case "X509 CRL":
			row, err = showList(block.Bytes, now)
		default:
			row, err = showCertificate(blocks[i:], now)
		}
		if err != nil {
			return nil, err
		}
		if row.Kind == cert.KindIssuingCA && i > 0 && blocks[i-1].Type == "X509 CRL" {
			continue // an issuing CA's list includes its certificate
		}
		row.File = path
		rows = append(rows, row)
	}
	return rows, nil
}

func showRequest(der []byte) (shown, error) {
	csr, err := cert.ParseCSR(der)
	return shown{Status: "signed", Description: cert.Description{Kind: kindCSR, Name: csr.Dept,
		Usage: csr.Usage.String(), Hosts: csr.Hosts, Fingerprint: cert.KeyFingerprint(csr.Key)}}, err
}

// showCertificate describes the first block. A department's fingerprint also covers its issuing CA, if that is next.
func showCertificate(blocks []*pem.Block, now time.Time) (row shown, err error) {
	der := blocks[0].Bytes
	if row.Description, err = cert.Describe(der); err != nil {
		row.external = true
		row.Description, err = cert.DescribeLicensed(der)
	} else if len(blocks) > 1 {
		if chain, err := cert.Describe(slices.Concat(der, blocks[1].Bytes)); err == nil {
			row.Description = chain
		}
	}
	row.Status = cert.Status(row.NotBefore, row.NotAfter, now, pki.NearEnd)
	return row, err
}

func showList(der []byte, now time.Time) (shown, error) {
	list, err := cert.InspectRevocations(der)
	external := err != nil
	if external {
		if list, err = cert.InspectLicensedRevocations(der); err != nil {
			return shown{}, err
		}
	}
	return shown{Number: list.Number, Revoked: list.List, external: external,
		Status: cert.Status(list.ThisUpdate, list.NextUpdate, now, pkiListNearEnd),
		Description: cert.Description{Kind: kindRevocations, Name: list.Issuer, Issuer: list.Issuer,
			NotBefore: list.ThisUpdate, NotAfter: list.NextUpdate}}, nil
}

func showTable(cmd *cobra.Command, w io.Writer, rows []shown) {
	cli.Header(cmd, w, "FILE\tKIND\tNAME\tUSAGE\tHOSTS\tFROM\tUNTIL\tSTATUS\tSERIAL\tFINGERPRINT")
	for _, r := range rows {
		usage, serial := r.Usage, r.Serial
		if r.Kind == kindRevocations {
			usage, serial = fmt.Sprintf("%d revoked", len(r.Revoked)), fmt.Sprintf("list %d", r.Number)
		}
		cli.Row(w, r.File, r.Kind, r.Name, cli.Dash(usage), cli.Dash(strings.Join(r.Hosts, ",")),
			cli.LocalTime(r.NotBefore), cli.LocalTime(r.NotAfter), r.Status, cli.Dash(serial),
			cli.Dash(r.Fingerprint[:min(16, len(r.Fingerprint))]))
	}
}

func nextStep(cmd *cobra.Command, r shown) string {
	switch {
	case r.Kind == kindCSR:
		return cli.Sprintf(cmd,
			"by its own key; at the CA: xinqiao pki issue --ca DIR --dept %s --csr SIGN.csr --csr ENC.csr --out DIR",
			r.Name)
	case r.Status == "valid":
		return ""
	case r.Status == "not_yet_valid":
		return cli.Sprintf(cmd, "compare this machine's clock with the CA's")
	case r.external:
		return cli.Sprintf(cmd, "get a current one from its issuer, %s", r.Issuer)
	}
	switch r.Kind {
	case cert.KindDepartment:
		if r.Status == "expiring" {
			return cli.Sprintf(cmd,
				"xinqiao renew --request on the node; or "+
					"xinqiao pki renew --ca DIR --dept %s --csr SIGN.csr --csr ENC.csr --out DIR, "+
					"then xinqiao renew --config FILE on the node", r.Name)
		}
		return cli.Sprintf(cmd,
			"xinqiao renew --request on the node; or "+
				"xinqiao pki issue --ca DIR --dept %s --csr SIGN.csr --csr ENC.csr --out DIR, "+
				"then xinqiao renew --config FILE on the node", r.Name)
	case cert.KindWeb:
		return cli.Sprintf(cmd, "xinqiao renew --request on the node; or xinqiao pki csr --web-key FILE there, "+
			"then xinqiao pki issue --web --ca DIR --out DIR --host %s", strings.Join(r.Hosts, " --host "))
	case cert.KindIssuingCA:
		return cli.Sprintf(cmd,
			"create a new CA with xinqiao pki init --under ROOT, and use it to renew the old CA's certificates")
	case kindRevocations:
		return cli.Sprintf(cmd, "xinqiao pki revoke --ca DIR --refresh, and give the list to every node; "+
			"for a licensed CA, download its current list")
	}
	return cli.Sprintf(cmd, "create a new CA with xinqiao pki init, and reissue the old CA's certificates")
}
