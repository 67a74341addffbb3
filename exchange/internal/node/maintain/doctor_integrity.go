package maintain

import (
	"context"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

// The reasons for findings about the vault and the signed list of systems.
const (
	ReasonVault          Reason = "vault"
	ReasonUnsignedSystem Reason = "system-unsigned"
	ReasonSystemList     Reason = "system-list"
)

// vault reports the records that a running node refuses or lacks.
func (d *doctor) vault(ctx context.Context) {
	report, err := admin.CheckVault().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{})
	if err != nil { // other findings report a node that is stopped or passive
		return
	}
	if report.Error != "" {
		d.add("vault", FindingFail, ReasonVault, report.Error)
	}
	if files := report.Files; files.Count > 0 {
		d.addMessage("vault", FindingFail, ReasonVault,
			exchange.Messagef("files rolled back, damaged or deleted (%d): %s", files.Count, faultNames(files)))
	}
	if licences := report.Licences; licences.Count > 0 {
		d.addMessage("vault", FindingFail, ReasonVault,
			exchange.Messagef("licences or deposits affected (%d): %s", licences.Count, faultNames(licences)))
	}
	if !report.Faulty() && !report.Checked.IsZero() {
		d.addMessage("vault", FindingOK, "",
			exchange.Messagef("%d records checked at %s", report.Records, report.Checked.Format(time.RFC3339)))
	}
}

func faultNames(f admin.VaultFaults) string {
	const shown = 5
	if len(f.Names) > shown {
		return strings.Join(f.Names[:shown], ", ") + ", …"
	}
	return strings.Join(f.Names, ", ")
}

// signedSystems reports the systems that the signed list keeps a running node from admitting as configured.
func (d *doctor) signedSystems(ctx context.Context) {
	status, _ := admin.SignedSystems().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{}) // empty unless it serves
	if status.Invalid != "" {
		d.add("systems", FindingFail, ReasonSystemList, status.Invalid)
	} else if len(status.Unsigned) > 0 {
		d.add("systems", FindingFail, ReasonUnsignedSystem, strings.Join(status.Unsigned, ", "))
	}
}
