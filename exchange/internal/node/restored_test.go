//go:build long

package node_test

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/store"
)

// slowFile has something happen while a backup is being written.
type slowFile struct {
	bytes.Buffer
	meanwhile func()
}

func (f *slowFile) Write(p []byte) (int, error) {
	f.meanwhile()
	return f.Buffer.Write(p)
}

// TestRestoredFromBehind: the exchange goes on while a backup is written. The node that comes back from it
// is bound to no entry that the backup lacks, which may be lost everywhere, and offers nothing
// again that was taken out of its catalogue since, unless an administrator confirms it.
func TestRestoredFromBehind(t *testing.T) {
	t.Parallel()
	n := grow(t)
	cfg := n.Config(t, demodata.Gongan)
	setWebhook := n.webhookSetter(t, demodata.Gongan)
	setWebhook("/old", "a")
	file := &slowFile{meanwhile: sync.OnceFunc(func() {
		n.Stop(t, demodata.Weijian, demodata.Shuiwu) // no checkpoint comes about without this node now
		n.reaches(t, demodata.Gongan, n.consent(t, form(demo.Wife(), "ZJ-MEANWHILE", 1)).Receipt.Index)
	})}
	saved, err := n.Nodes[demodata.Gongan].Backup(t.Context(), admin.BackupRequest{}, file)
	if err != nil {
		t.Fatal(err)
	}
	offered := func() bool {
		status, _ := n.Call(t, demodata.Gongan, "GET", "/api/v1/catalogue/"+string(demodata.HouseholdRecord), "", nil)
		return status == http.StatusOK
	}
	if err := os.WriteFile(cfg.Catalogue, []byte("[]"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Nodes[demodata.Gongan].Components().Publisher.PublishCatalogue(soon(t)); err != nil || offered() {
		t.Fatalf("the item is not taken out: %v", err)
	}
	older := mustRead(t, n.Site(demodata.Gongan).Config)
	setWebhook("/new", "a")
	check(t, node.MarkRemovedSettings(soon(t), n.Nodes[demodata.Gongan]))
	n.Stop(t, demodata.Gongan)
	check(t, os.WriteFile(n.Site(demodata.Gongan).Config, older, 0o600))
	for _, lost := range []string{cfg.Data, cfg.Catalogue} {
		if err := os.RemoveAll(lost); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := maintain.Restore(t.Context(), maintain.RestoreRequest{Config: n.Site(demodata.Gongan).Config, From: bytes.NewReader(file.Bytes())}, n.Options(demodata.Gongan)); err != nil {
		t.Fatal(err)
	}
	st, err := store.Open(filepath.Join(cfg.Data, "ledger.db"), store.Options{Origin: n.Origin})
	if err != nil {
		t.Fatal(err)
	}
	if size, _, err := st.Cosigned(); err != nil || size != saved.Entries {
		t.Errorf("with %d entries it is bound to a head of %d: %v", saved.Entries, size, err)
	}
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
	// With no peer to query at startup, it learns only later that it has cosigned more than the backup holds.
	others := n.Running()
	n.Stop(t, others...)
	n.Start(t, demodata.Gongan)
	n.Start(t, others...)
	n.readyFromBehind(t)
	n.wantWebhook(t, demodata.Gongan, false)
	if offered() {
		t.Error("the restored node offers the item again")
	}
	if _, err := n.Nodes[demodata.Gongan].Components().Publisher.PublishCatalogue(soon(t)); !exchange.Is(err,
		exchange.Conflict) ||
		offered() {
		t.Errorf("publishing the restored file is not refused: %v", err)
	}
	got(admin.ConfirmRestoreHold().Call(soon(t), n.Admin(t, demodata.Gongan),
		"withdrawn:"+string(demodata.HouseholdRecord)))(t)
	if _, err := n.Nodes[demodata.Gongan].Components().Publisher.PublishCatalogue(soon(t)); err != nil || !offered() {
		t.Errorf("the item is not offered after its hold was confirmed: %v", err)
	}
	cutOff(t, n)
}

// cutOff: a node that reaches nobody cannot know what was withdrawn, and gives no answer again.
func cutOff(t *testing.T, n *network) {
	a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-CUT-OFF", n.consent(t, form(demo.Wife(), "ZJ-CUT-OFF", 5)).ID))
	if again, err := n.Clients[demodata.Zhujian].Answer(soon(t), a.ID); err != nil || len(again.Fields) == 0 {
		t.Fatalf("%s, %v", again.Outcome, err)
	}
	n.Stop(t, demodata.Gongan, demodata.Minzheng, demodata.Renshe)
	wait.Until(t, "it is refused, by a leader once its lease is over", func() bool {
		again, err := n.Clients[demodata.Zhujian].Once().Answer(soon(t), a.ID)
		return exchange.Is(err, exchange.Unavailable) && len(again.Fields) == 0
	})
}
