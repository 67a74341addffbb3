package maintain

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

// The reasons for findings about withheld responses.
const (
	ReasonUncorrected Reason = "corrected-unchanged"
	ReasonRefusedRows Reason = "licence-rows-refused"
)

// withheld reports the corrected fields and refused licence rows that withhold a running node's responses.
func (d *doctor) withheld(ctx context.Context) {
	client := admin.NewClient(d.cfg.Data)
	list, err := admin.ListWithheld().Call(ctx, client, admin.None{})
	if err != nil && d.otherProgram {
		d.correctedBefore(ctx, client)
	}
	type group struct {
		item exchange.Item
		kind exchange.WithheldKind
	}
	counts := map[group]int{}
	for _, w := range list {
		counts[group{w.Item, w.Kind}]++
	}
	for _, w := range list {
		rows := counts[group{w.Item, w.Kind}]
		delete(counts, group{w.Item, w.Kind})
		switch {
		case w.Kind == exchange.WithheldCorrection:
			d.add("correction "+w.ID, FindingWarn, ReasonUncorrected, string(w.Item)+" "+string(w.Field))
		case w.Kind == exchange.WithheldImport:
			d.addMessage("licences", FindingFail, ReasonRefusedRows, exchange.Messagef(
				`%s: the import of %s has not finished, so nobody gets "no record"`, w.Item, w.Table))
		case rows == 0:
		case w.Kind == exchange.WithheldUnidentified:
			d.addMessage("licences", FindingFail, ReasonRefusedRows, exchange.Messagef(
				`%s: refused rows without a usable number: %d; nobody gets "no record"`, w.Item, rows))
		default:
			d.addMessage("licences", FindingWarn, ReasonRefusedRows, exchange.Messagef(
				`%s: refused rows: %d; their subjects get no "no record"`, w.Item, rows))
		}
	}
}

// correctedBefore names the corrections that a node which withholds nothing has answered with "corrected".
func (d *doctor) correctedBefore(ctx context.Context, client *admin.Client) {
	list, err := admin.ListCorrections().Call(ctx, client, admin.None{})
	if err != nil {
		d.addMessage("corrections", FindingWarn, ReasonUpgradeUnchecked, exchange.Messagef(
			"the node has not listed its corrections, some of which may withhold a field after the upgrade"))
	}
	for _, c := range list {
		if c.Holder == d.cfg.Department && c.State == exchange.CorrectionDone && c.Item != "" {
			d.addMessage("correction "+c.ID, FindingWarn, ReasonUpgradeStep, exchange.Messagef(
				"%s %s: after the upgrade, this is withheld for the correction's subject unless the source has the "+
					"requested value; then see xinqiao correction list --withheld", c.Item, c.Field))
		}
	}
}
