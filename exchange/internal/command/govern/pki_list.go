package govern

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
)

// pkiListNearEnd is when `pki list` begins to urge for the next revocation list.
const pkiListNearEnd = 7 * 24 * time.Hour

func newPKIList() *cobra.Command {
	var dir string
	cmd := cli.New(&cobra.Command{
		Use:     "list --ca DIR",
		Short:   "List a CA's certificates and their status",
		Example: "  xinqiao pki list --ca issuing\n  xinqiao pki list --ca issuing -o json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return listRegister(cmd, dir, time.Now())
		},
	}, cli.OutputFlag)
	cli.RequiredString(cmd, &dir, "ca", "CA directory")
	return cmd
}

// listed is one row of `pki list`.
type listed struct {
	cert.Record
	Status   string      `json:"status"` // valid, expiring, expired, not_yet_valid or revoked
	DaysLeft *int        `json:"days_left,omitempty"`
	Reason   cert.Reason `json:"reason,omitempty"`
	Revoked  time.Time   `json:"revoked_at,omitzero"`
}

func listRegister(cmd *cobra.Command, dir string, now time.Time) error {
	reg, err := ca.ReadRegistry(dir, cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	rows := []listed{}
	for _, e := range reg.Entries() {
		row := listed{Record: e.Record, Status: e.Status(now, pki.NearEnd)}
		if e.Revoked != nil {
			row.Reason, row.Revoked = e.Revoked.Reason, e.Revoked.At
		} else {
			left := max(0, int(e.Until.Sub(now)/(24*time.Hour)))
			row.DaysLeft = &left
		}
		rows = append(rows, row)
	}
	if err := cli.Show(cmd, rows, func(w io.Writer) { listTable(cmd, w, rows) }); err != nil {
		return err
	}
	return listHints(cmd, cmd.ErrOrStderr(), dir, reg, rows, now)
}

func listTable(cmd *cobra.Command, w io.Writer, rows []listed) {
	cli.Header(cmd, w, "SERIAL\tDEPARTMENT\tUSAGE\tUNTIL\tSTATUS\tDAYS LEFT\tHOSTS")
	for _, r := range rows {
		usage, left, status := r.Usage, "-", r.Status
		switch r.Kind {
		case cert.KindIssuingCA:
			usage = string(r.Kind)
		case cert.KindWeb:
			usage = "https"
		}
		if r.DaysLeft != nil {
			left = fmt.Sprint(*r.DaysLeft)
		}
		if r.Reason != "" {
			status += " (" + string(r.Reason) + ")"
		}
		cli.Row(w, r.Serial, cli.Dash(r.Name), usage, cli.LocalTime(r.Until), status, left,
			cli.Dash(strings.Join(r.Hosts, ",")))
	}
}

// listHints says what to do next, once for each department: about what nothing
// newer stands for.
func listHints(cmd *cobra.Command, w io.Writer, dir string, reg *cert.Register, rows []listed, now time.Time) error {
	if len(rows) == 0 {
		cli.Printf(cmd, w,
			"nothing issued yet: xinqiao pki issue --ca %s --dept NAME --csr SIGN.csr --csr ENC.csr --out DIR\n", dir)
	}
	told := map[string]bool{}
	for _, r := range rows {
		if r.Kind != cert.KindDepartment || told[r.Name] || r.Status != "expiring" && r.Status != "expired" {
			continue
		}
		switch current := reg.Current(r.Name, now); {
		case len(current) == 0:
			cli.Printf(cmd, w,
				"%s has no valid certificate: "+
					"xinqiao pki issue --ca %s --dept %s --csr SIGN.csr --csr ENC.csr --out DIR\n", r.Name, dir, r.Name)
		case current[0].Until.Sub(now) < pki.NearEnd:
			cli.Printf(cmd, w,
				"the certificates of %s expire on %s: its host runs xinqiao renew --request; or "+
					"xinqiao pki renew --ca %s --dept %s --csr SIGN.csr --csr ENC.csr --out DIR\n",
				r.Name, cli.LocalTime(current[0].Until), dir, r.Name)
		default:
			continue
		}
		told[r.Name] = true
	}
	listWebHints(cmd, w, rows)
	b, err := fileio.ReadSmall(filepath.Join(dir, ca.CRLFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var lists [][]byte
	if err == nil {
		lists, err = cert.DecodeRevocations(b)
	}
	for _, der := range lists {
		list, err := cert.InspectRevocations(der)
		if err != nil {
			return exchange.Errorf("%s: %w", ca.CRLFile, err)
		}
		if list.NextUpdate.Sub(now) < pkiListNearEnd {
			cli.Printf(cmd, w, "the revocation list is due for renewal on %s: xinqiao pki revoke --ca %s --refresh\n",
				cli.LocalTime(list.NextUpdate), dir)
		}
	}
	return err
}

// listWebHints names the HTTPS certificates that are due and that no later one replaces.
func listWebHints(cmd *cobra.Command, w io.Writer, rows []listed) {
	for i, r := range rows {
		if r.Kind != cert.KindWeb || r.Status != "expiring" && r.Status != "expired" {
			continue
		}
		if slices.ContainsFunc(rows[i+1:], r.replacedBy) {
			continue
		}
		cli.Printf(cmd, w, "the HTTPS certificate of %s is valid until %s: its host runs xinqiao renew --request, "+
			"or xinqiao pki csr --web-key FILE\n", cmp.Or(r.Name, r.Hosts[0]), cli.LocalTime(r.Until))
	}
}

// replacedBy reports whether later is an HTTPS certificate for the same department. If either has no department, it
// must have all of r's host names.
func (r listed) replacedBy(later listed) bool {
	if later.Kind != cert.KindWeb {
		return false
	}
	if r.Name != "" && later.Name != "" {
		return r.Name == later.Name
	}
	return !slices.ContainsFunc(r.Hosts, func(host string) bool { return !slices.Contains(later.Hosts, host) })
}
