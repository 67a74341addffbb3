//go:build compat

package compat

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

// writeDelivery delivers a table with the applicant's row. The next delivery must name this one as its predecessor.
func (r *records) writeDelivery() {
	r.offerTable()
	sh := r.system(r.installed, "zhujian")
	sh.write("table.json", `{"holder": "minzheng", "item": "assistance/recipients",
		"subject": {"kind": "area", "id": "990100"}, "purpose": "housing-eligibility", "matter": "000725001000",
		"fields": [{"field": "division", "mode": "value"}, {"field": "citizen_no", "mode": "value"}],
		"case": "TABLE-1", "operator": "op-0417"}`)
	sh.write("duty.json", fmt.Sprintf(`{"statutes": [{"act": "政务数据共享条例", "article": "第二十四条", "duty": "数据回流"}],
		"notAfter": %q}`, time.Now().Add(time.Hour).Format(time.RFC3339)))
	const ask = "xinqiao ask table.json --duty duty.json"
	first := sh.run(ask)
	id := parseAsk(r.t, first).ID
	sh.run("xinqiao copy fetch %s table --plain --out table.zip", id)
	r.offline = append(r.offline, "xinqiao copy check table.zip --root ca/root.pem")
	r.recordAPI("zhujian", "/exchanges/"+id, "", `"rows":1`)
	r.unfinished = append(r.unfinished, func() {
		got := field(r.t, sh.run(ask), "answer", "manifest", "previous")
		if want := field(r.t, first, "answer", "receipt", "entry"); got == "" || got != want {
			r.t.Errorf("the next delivery follows the entry %s, want %s", got, want)
		}
	})
}

// offerTable has minzheng publish the manual's example of a table, and grant it to zhujian.
func (r *records) offerTable() {
	sh := r.shell(r.installed)
	example := func(name string) string { return readFile(r.t, r.release.path("deploy/examples/flow-back/"+name)) }
	own := func(name string) string { return readFile(r.t, filepath.Join(r.dir, "minzheng", name)) }
	sh.write("recipients.csv", "area,id,name,since\n990102,"+demo.Wife().ID+","+demo.WifeName+",2024-03-01\n")
	sh.write("recipients.csv.sm3", sh.run("xinqiao sm hash recipients.csv"))
	sh.write("minzheng/catalogue.json", strings.Replace(own("catalogue.json"), "[", "["+example("item.json")+",", 1))
	sh.write("minzheng/rules/flow-back.yaml", example("rule.yaml"))
	if !r.release.since("0.4.0") { // later demos have a source
		sh.write("minzheng/node.yaml", own("node.yaml")+"\nsources:\n")
	}
	r.edit("minzheng/node.yaml", "\nsources:\n", `
sources:
  recipients:
    tables:
      dir: ..
      items:
        assistance/recipients:
          about: area
          file: recipients.csv
          fields: {division: area, citizen_no: id, name: name, since: since}
`)
	r.signAsBoth(r.release, "minzheng", "policy sign")
	sh.run("xinqiao item publish --config minzheng/node.yaml")
	r.grant("minzheng", "zhujian", "assistance/recipients", "housing-eligibility", "division:value", "citizen_no:value")
}

// grant has the release take a share request for a published item through all its steps.
func (r *records) grant(provider, requester, item, purpose string, views ...string) {
	sh := r.shell(r.installed)
	wait.For(r.t, requester+" sees the item", func() error {
		_, err := r.system(r.installed, requester).try("xinqiao call GET /api/v1/catalogue/%s", item)
		return err
	})
	sh.write("share.yaml", fmt.Sprintf(`{provider: %s, item: %s, views: ["%s"], purposes: [%s], scenario: 数据回流,
  basis: 政务数据共享条例 第二十四条, from: %q, to: %q}`, provider, item, strings.Join(views, `", "`), purpose,
		time.Now().Add(-time.Hour).Format(time.RFC3339), time.Now().AddDate(0, 1, 0).Format(time.RFC3339)))
	id := decode[struct{ ID string }](r.t,
		sh.run("xinqiao share request share.yaml --document 申请函1号 --config %s/node.yaml -o json", requester)).ID
	wait.Until(r.t, provider+" sees the share request", func() bool {
		return strings.Contains(sh.run("xinqiao share list --config %s/node.yaml -o json", provider), id)
	})
	sh.run("xinqiao share agree %s --document 复函1号 --config %s/node.yaml", id, provider)
	sh.run("xinqiao share provide %s --config %s/node.yaml", id, provider)
}
