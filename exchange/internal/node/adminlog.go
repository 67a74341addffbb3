package node

import (
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/ledger/store"
)

// unrecorded lists the admin operations that change and export nothing. Every other one is an audited act.
const unrecorded = `/standing /features /status /systems /systems/history /sources /matters /matters/review /replays
	/corrections /lapsing /disposals /notices /inquiries /archive /flags /flag /review-cases /review-case /recalls
	/recall /restore/holds /standby/status /dead-letters /assessment /sources/loads /blocks/unanswered
	/blocks/incomplete /cases/withdrawals /restore/missing /systems/signed /vault/check /withheld
	/overview /holdings /inbox
	/ledger/search /ledger/index /ledger/entry /ledger/proof /ledger/timestamp`

// newAdminServer returns a server without operations that records its acts, and refuses most in upgrade mode.
func newAdminServer(h *host.Host) *admin.Server {
	s := admin.NewServer(h.Log)
	s.Around = func(by admin.Principal, path string, in any, run func() error) error {
		if err := h.Upgrade.CheckOperation(path); err != nil {
			return err
		}
		if slices.Contains(strings.Fields(unrecorded), path) {
			return run()
		}
		e := adminlog.Event{Who: by.Name, Kind: adminlog.Command, Action: path}
		switch in := in.(type) {
		case *admin.Suspension:
			e.Target = strings.Trim(fmt.Sprint(in.Operators), "[]") + " " + string(in.Unit)
		case *admin.EraseRequest:
			e.Target = in.Entry
		}
		return h.AdminLog.Do(e, func(*adminlog.Event) error { return run() })
	}
	return s
}

// openAdminLog opens the log of logins and acts. A passive host writes to a spool, which the active host empties.
func openAdminLog(n *Node) (err error) {
	h := n.host
	local := records.NewDB(host.NewRecords(h.Store, h.Store.Update), h.ID.Keys)
	n.dbs = append(n.dbs, local)
	spool, err := adminlog.Open(local, store.KindAdminSpool, h.Clock, h.Log)
	h.AdminLog = spool
	if err != nil || n.pair.passive != nil {
		return err
	}
	if h.AdminLog, err = adminlog.Open(n.newDB(), store.KindAdminLog, h.Clock, h.Log); err != nil {
		return err
	} else if err := spool.MoveTo(h.AdminLog.Put); err != nil { // this must not prevent a takeover
		h.Log.Error("failed to adopt the audit events of this host's time as standby", "err", err)
	}
	return nil
}
