package node_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/store"
)

// Without a backup there are no markers, so every licence item is held.
const (
	certificateHold = "item:" + string(demodata.AssistanceCertificate)
	depositHold     = "item:deposit/lease"
	crlHold         = "person_crl"
)

// A rollback takes minzheng's records back, but keeps its ledger. No cosignature then proves the loss, as at a node
// that is no witness.
type rollback struct {
	*network
	t   *testing.T
	cfg host.Config
}

func rollbacks(t *testing.T, n *network) {
	r := rollback{network: n, t: t, cfg: n.Config(t, demodata.Minzheng)}
	r.issue(demo.Elder(), "1")
	revert := r.snapshot()
	r.wantHolds() // a restart loses nothing

	consent := n.consent(t, form(demo.Wife(), "ZJ-ROLLBACK", 1))
	access := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-ROLLBACK", consent.ID))
	revert()
	n.Ready(t)
	wait.Until(t, "the holder has the lost detail again", func() bool {
		row, err := n.Clients[demodata.Minzheng].Row(soon(t), access.Receipt.Index)
		return err == nil && row.Open
	})
	r.wantHolds()

	r.issue(demo.Wife(), "2")
	revert()
	r.wantHolds(certificateHold, depositHold, crlHold)
	r.wantNoAbsence(demo.Wife())

	catalogue := mustRead(t, r.cfg.Catalogue)
	revert = r.snapshot()
	withdrawn := r.withdrawItem()
	r.replaceToken()
	systems := systemList{network: n, t: t, dept: demodata.Minzheng}
	systems.sign(exchange.OwnerAdmin, exchange.SecurityAdmin)
	r.check(systems.publish())
	r.check(os.WriteFile(r.cfg.Catalogue, catalogue, 0o600))
	revert()
	r.wantStillWithdrawn(withdrawn)
	r.wantTokenRefused()

	n.Stop(t, demodata.Minzheng)
	r.check(os.RemoveAll(r.cfg.Data))
	_, err := maintain.Rejoin(r.cfg)
	r.check(err)
	n.Start(t, demodata.Minzheng)
	r.wantTokenRefused()
	r.wantNoAbsence(demo.Wife())

	// The holds have not revoked the newer token, although the next loss makes it suspect.
	n.Stop(t, demodata.Minzheng)
	r.configureNewToken()
	r.check(os.RemoveAll(r.cfg.Data))
	_, err = maintain.Rejoin(r.cfg)
	r.check(err)
	n.Start(t, demodata.Minzheng)
	r.wantHolds(certificateHold, depositHold, crlHold)
	signed := got(admin.SignedSystems().Call(soon(t), n.Admin(t, demodata.Minzheng), admin.None{}))(t)
	if signed.Version == 0 || len(signed.Unsigned) > 0 {
		t.Errorf("the holds have taken a system off the signed list: %+v", signed)
	}
}

func (r rollback) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// snapshot copies the records, the vault and node.yaml. It restarts the node, and so does revert.
func (r rollback) snapshot() (revert func()) {
	path := r.Site(demodata.Minzheng).Config
	config := mustRead(r.t, path)
	vault := r.t.TempDir()
	var saved []store.Record
	r.whileStopped(func(_ *store.Store, all []store.Record) {
		saved = all
		r.check(os.CopyFS(vault, os.DirFS(r.cfg.Vault)))
	})
	r.Ready(r.t)
	return func() {
		r.whileStopped(func(s *store.Store, all []store.Record) {
			for i, record := range all {
				all[i] = store.Record{Kind: record.Kind, Key: record.Key, Delete: true}
			}
			r.check(s.Update(append(all, saved...)))
			r.check(os.RemoveAll(r.cfg.Vault))
			r.check(os.CopyFS(r.cfg.Vault, os.DirFS(vault)))
			r.check(os.RemoveAll(filepath.Join(r.cfg.Data, "index")))
			r.check(os.WriteFile(path, config, 0o600))
		})
	}
}

func (r rollback) whileStopped(use func(s *store.Store, all []store.Record)) {
	r.Stop(r.t, demodata.Minzheng)
	s, err := store.Open(filepath.Join(r.cfg.Data, "ledger.db"), store.Options{Origin: r.Origin})
	r.check(err)
	var all []store.Record
	for _, kind := range store.Kinds() {
		r.check(s.Each(kind, func(key, value []byte) error {
			all = append(all, store.Record{Kind: kind, Key: bytes.Clone(key), Value: bytes.Clone(value)})
			return nil
		}))
	}
	use(s, all)
	r.check(s.Close())
	r.Start(r.t, demodata.Minzheng)
}

func (r rollback) issue(subject exchange.Subject, serial string) {
	_, err := r.Clients[demodata.Minzheng].IssueLicence(soon(r.t),
		exchange.LicenceForm{Item: demodata.AssistanceCertificate,
			Subject: subject, Type: "11990100MB1A000221001", Serial: serial, Fields: []exchange.LicenceField{
				{Field: "name", Value: "测一"}, {Field: "household_size", Value: "2"},
				{Field: "monthly_amount", Value: "1"}}})
	r.check(err)
}

// withdrawItem publishes the catalogue without the item that the other steps do not use.
func (r rollback) withdrawItem() exchange.Item {
	items, _, err := governance.ReadCatalogue(r.cfg.Catalogue, demodata.Minzheng)
	r.check(err)
	items = slices.DeleteFunc(items, func(c exchange.CatalogueItem) bool { return c.Item == demodata.MarriageRecord })
	r.check(os.WriteFile(r.cfg.Catalogue, got(json.Marshal(items))(r.t), 0o600))
	got(r.Nodes[demodata.Minzheng].Components().Publisher.PublishCatalogue(r.t.Context()))(r.t)
	return demodata.MarriageRecord
}

func (r rollback) wantStillWithdrawn(item exchange.Item) {
	r.wantHolds("system:counter", certificateHold, depositHold, crlHold, "withdrawn:"+string(item))
	if _, err := r.Nodes[demodata.Minzheng].Components().Publisher.PublishCatalogue(r.t.Context()); !exchange.Is(err,
		exchange.Conflict) {
		r.t.Errorf("publishing the restored catalogue: %v", err)
	}
	r.withdrawItem()
}

func (r rollback) configureNewToken() {
	path := r.Site(demodata.Minzheng).Config
	config := regexp.MustCompile(`token_sm3: \S+`).ReplaceAll(mustRead(r.t, path),
		[]byte("token_sm3: "+strings.Repeat("ab", 32)))
	r.check(os.WriteFile(path, config, 0o600))
}

func (r rollback) replaceToken() {
	r.configureNewToken()
	_, err := r.Nodes[demodata.Minzheng].ReloadSystems(r.t.Context())
	r.check(err)
	wait.Until(r.t, "the ledger records the new token", func() bool {
		history, err := admin.SystemHistory().Call(soon(r.t), r.Admin(r.t, demodata.Minzheng), admin.None{})
		return err == nil && history.Pending == 0
	})
}

// wantTokenRefused also calls while the node is starting.
func (r rollback) wantTokenRefused() {
	r.t.Helper()
	wait.Until(r.t, "the replaced token is refused", func() bool {
		status, _ := r.Call(r.t, demodata.Minzheng, http.MethodGet, "/api/v1/catalogue", "", nil)
		if status == http.StatusOK {
			r.t.Fatal("the replaced token works again")
		}
		return status == http.StatusUnauthorized
	})
	r.wantHolds("system:counter", certificateHold, depositHold, crlHold)
}

func (r rollback) wantHolds(want ...string) {
	r.t.Helper()
	r.readyFromBehind(r.t)
	holds, err := admin.ListRestoreHolds().Call(soon(r.t), r.Admin(r.t, demodata.Minzheng), admin.None{})
	r.check(err)
	if !slices.EqualFunc(holds, want, func(h admin.RestoreHold, name string) bool { return h.Name == name }) {
		r.t.Fatalf("holds: got %v, want %v", holds, want)
	}
}

func (r rollback) wantNoAbsence(subject exchange.Subject) {
	r.t.Helper()
	covered := form(subject, "ZJ-LOST-LICENCE", 1)
	covered.Views = []exchange.ItemView{{Item: demodata.AssistanceCertificate, View: value("household_size")}}
	q := question(subject, covered.Case, r.consent(r.t, covered).ID)
	q.Item = demodata.AssistanceCertificate
	q.Views = []exchange.View{value("household_size")}
	a, err := r.Clients[demodata.Zhujian].Once().Ask(soon(r.t), client.NewKey(), q)
	if err == nil || exchange.AsError(err).Code != exchange.CodeRestored {
		r.t.Fatalf("the lost licence: got %q and %v, want %s", a.Outcome, err, exchange.CodeRestored)
	}
}
