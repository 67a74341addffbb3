//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// submitAsAuthority has the release sign a change with the sharing authority's key, and submit it at the centre.
func (r *records) submitAsAuthority(command string) {
	r.t.Helper()
	sh := r.shell(r.installed)
	sh.write("standing.json", sh.run("xinqiao member standing --config %s/node.yaml", centre))
	sh.run(`xinqiao %s --standing standing.json --keyring authority/keys.xq --passphrase-file authority/passphrase
		--out order.xq`, command)
	sh.run("xinqiao member submit --config %s/node.yaml order.xq", centre)
}

// writeSuccession moves an item from weijian to zhujian, which takes it over after the upgrade.
func (r *records) writeSuccession() {
	const item = "licence/practising-certificate"
	r.submitAsAuthority("member move weijian --to zhujian --item " + item + " --document 编办函3号")
	r.probe(func() {
		_, err := r.sdk(centre).RegisterDuty(r.t.Context(), client.NewKey(), exchange.DutyForm{
			Covered: exchange.Covered{Provider: demodata.Weijian, Subject: demo.Elder(), Matter: demo.BirthMatter,
				Case: "MOVED-1", Purposes: []exchange.Purpose{"licence-check"}, NotAfter: time.Now().Add(time.Hour),
				MaxReads: 1, Views: valueOf(item, "status")},
			Statutes: []exchange.Statute{{Act: "医师法", Article: "第十三条", Duty: "核验执业资格"}}})
		if !strings.Contains(fmt.Sprint(err), "has moved to zhujian") {
			r.t.Errorf("a duty that names the old holder: %v", err)
		}
	})

	r.unfinished = append(r.unfinished, func() {
		sh := r.shell(r.current)
		sh.run("xinqiao member inherit --config zhujian/node.yaml")
		r.approveDraft("zhujian/catalogue.json")
		sh.run("xinqiao catalogue publish --config zhujian/node.yaml")
		r.signAsBoth(r.current, "zhujian", "policy sign")
		sh.run("xinqiao policy publish --config zhujian/node.yaml")
		entry := r.system(r.current, "zhujian").run("xinqiao call GET /api/v1/catalogue/%s", item)
		if !strings.Contains(entry, successorsApproval) {
			r.t.Errorf("the catalogue lacks the successor's entry: %s", entry)
		}
	})
}

const successorsApproval = "住建函3号"

// approveDraft completes the entries that member inherit has drafted.
func (r *records) approveDraft(catalogue string) {
	entries := decode[[]map[string]any](r.t, readFile(r.t, filepath.Join(r.dir, catalogue)))
	for _, entry := range entries {
		if entry["draft"] == true {
			delete(entry, "draft")
			entry["approval"] = successorsApproval
		}
	}
	text, err := json.Marshal(entries)
	check(r.t, err)
	r.shell(r.current).write(catalogue, string(text))
}

// writeSignedSystems publishes zhujian's signed list of systems. Its operator then adds a system, which only the owner
// signs, so the node must refuse it until the security administrator has signed too.
func (r *records) writeSignedSystems() {
	const config = " --config zhujian/node.yaml"
	const token = "the-token-of-the-archive"
	sh := r.shell(r.installed)
	r.signAsBoth(r.release, "zhujian", "system sign")
	sh.run("xinqiao system publish" + config)
	r.edit("zhujian/node.yaml", "\nsystems:\n", fmt.Sprintf(
		"\nsystems:\n- {name: archive, token_sm3: %x, scopes: [catalogue], expires: %q}\n",
		gm.Emmansun().Sum([]byte(token)), time.Now().AddDate(0, 1, 0).Format(time.RFC3339)))
	sh.run("xinqiao system reload" + config)
	r.signAs(r.release, "zhujian", "owner", "system sign")

	archive := client.New(r.url("zhujian"), r.roots(), token)
	call := func() error {
		_, _, err := archive.Send(r.t.Context(), http.MethodGet, "/api/v1/catalogue", "", nil)
		return err
	}
	requireRefused := func() {
		if err := call(); !exchange.Is(err, exchange.Unauthenticated) {
			r.t.Errorf("a system that is not on the signed list: %v", err)
		}
	}
	r.probe(requireRefused)
	r.recordCommand("xinqiao system history"+config, `"pending": 0`)
	r.recordCommand("xinqiao system list"+config, "counter")

	r.unfinished = append(r.unfinished, func() {
		after := r.shell(r.current)
		after.run("xinqiao hold confirm system:archive" + config) // the restore has held it
		requireRefused()
		r.signAs(r.current, "zhujian", "security", "system sign")
		after.run("xinqiao system publish" + config)
		check(r.t, call())
	})
}
