package nodetest

import (
	"strconv"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/ledger"
)

// ApproveErasure returns a request to erase an access, which both administrators of a site have signed at a time.
func ApproveErasure(t testing.TB, origin string, site demo.Site, f governance.ErasureForm,
	now time.Time) admin.EraseRequest {
	t.Helper()
	x, err := governance.NewErasure(gm.Emmansun(), origin, site.Dept, f, now)
	check(t, err)
	return admin.EraseRequest{Entry: strconv.FormatUint(f.Entry, 10), Reason: f.Reason,
		Approval: signBundle(t, site, x.Bundle, exchange.OwnerAdmin, exchange.SecurityAdmin)}
}

// Erase has a department erase the details of an access, with the approval of both its administrators.
func (c *Cluster) Erase(t testing.TB, dept exchange.Dept, index uint64, why ledger.EraseReason) (
	[]admin.Ordered, error) {
	t.Helper()
	request := ApproveErasure(t, c.Origin, c.Site(dept), governance.ErasureForm{Entry: index, Reason: why}, c.Now())
	return admin.Erase().Call(t.Context(), c.Admin(t, dept), request)
}
