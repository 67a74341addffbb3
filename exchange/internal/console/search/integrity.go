package search

import (
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
)

// ledgerFindings verifies the proof of a period's last entry. The checkpoint in that proof covers all earlier entries,
// so a quorum of members has the same ones.
func (c *pages) ledgerFindings(r *web.Request, _, to time.Time) ([]web.Finding, error) {
	finding := web.Finding{Check: "ledger", Sentence: web.Sentencef(r.T("finding.ledger.unchecked"))}
	newest := exchange.LedgerQuery{To: to, Page: exchange.Page{Limit: view.PageSize}}
	rows, _, err := c.Ledger.Search(r.Context(), r.Officer, newest)
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		finding.Text = r.T("finding.ledger.empty")
		return []web.Finding{finding}, nil
	}
	row := rows[0]
	if r.Clock().Before(to) { // the newest entries of a running month still await their checkpoint
		row = rows[max(0, slices.IndexFunc(rows, func(row exchange.LedgerRow) bool { return row.Cosigned }))]
	}
	address := fmt.Sprint("/console/entries/", row.Index)
	finding.Links = []web.Figure{{Label: r.T("finding.ledger.proof"), Address: address}}
	var checked proofView
	proof, err := c.Ledger.Proof(r.Context(), row.Index)
	if err == nil {
		checked, err = c.check(r, row, proof)
	}
	switch {
	case err != nil:
		r.Log.WarnContext(r.Context(), "failed to verify the ledger for the monthly report", "err", err)
	case checked.Proven():
		finding.Status = web.Clear
		finding.Text = r.T("finding.ledger.verified", row.Index, len(checked.Cosigners), checked.Needed)
	case !checked.Matches || !checked.Included: // too few cosignatures alone may mean that the members have changed
		finding.Status = web.Found
		finding.Text = r.T("finding.ledger.failed", row.Index)
	}
	return []web.Finding{finding}, nil
}
