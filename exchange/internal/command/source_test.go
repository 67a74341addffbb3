//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/supply/source/quality"
)

const marriageExport = `
sources:
  register:
    tables:
      dir: .
      items:
        civil/marriage-record:
          about: person
          file: marriages.csv
          subject: 身份证号
          codes:
            marital_status: {01: married}
          fields: {marital_status: 状况, holder_name: 姓名, registered_on: 日期, holder_id_no: 身份证号, record_no: 空,
            registry: 空, spouse_name: 空, spouse_id_no: 空, certificate_no: 空, remarks: 空, photo: 空}
`

// askStatus registers a consent for one read and requests a marital status.
func askStatus(t *testing.T, c nodetest.Processes, id, name string) exchange.Answer {
	t.Helper()
	housing, view := c.Client(demodata.Zhujian), exchange.View{Field: "marital_status", Mode: exchange.Value}
	q := exchange.Question{Holder: demodata.Minzheng, Item: demodata.MarriageRecord, Views: []exchange.View{view},
		Subject: exchange.Subject{Kind: exchange.Person, ID: id}, SubjectName: name, Purpose: demodata.StoryPurpose,
		Matter: demo.StoryMatter, Case: "住建〔2026〕12号", Operator: "op-0417"}
	consent, err := housing.Register(t.Context(), client.NewKey(), exchange.ConsentForm{
		Covered: exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter, Case: "住建[2026]12号",
			Purposes: []exchange.Purpose{q.Purpose}, NotAfter: time.Now().Add(time.Hour), MaxReads: 1,
			Views: []exchange.ItemView{{Item: q.Item, View: view}}},
		Channel: "window", Notice: demo.ShownNotice(), Evidence: demo.NewScan(),
		Officers: []exchange.Operator{"op-0417", "op-0502"}})
	if err != nil {
		t.Fatal(err)
	}
	q.Authority = consent.ID
	answer, err := housing.Ask(t.Context(), client.NewKey(), q)
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

// TestUntidyRegister attaches an export to a running node and follows it through check, reload, requests, doctor and
// the metrics.
func TestUntidyRegister(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	config := c.Site(demodata.Minzheng).Config
	original, err := os.ReadFile(config)
	if err != nil {
		t.Fatal(err)
	}
	const content = "身份证号,状况,姓名,日期,空\n99010219900101001x,01,阿测•买试,03/04/2017,\n9.90205E+17,01,测二,,\n"
	file := filepath.Join(filepath.Dir(config), "marriages.csv")
	exported := time.Now().Add(-48 * time.Hour).Truncate(time.Second)
	writeFile(t, config, string(original)+marriageExport)
	writeFile(t, file, content)
	writeFile(t, file+".sm3", fmt.Sprintf("%x\n", gm.Emmansun().Sum([]byte(content))))
	if err := os.Chtimes(file, exported, exported); err != nil {
		t.Fatal(err)
	}
	run := func(want string, args ...string) int {
		t.Helper()
		code, out := exits(t, "xinqiao", append(args, "--config", config)...)
		if !strings.Contains(out, want) {
			t.Errorf("%v: want %q in:\n%s", args, want, out)
		}
		return code
	}
	if code := run("date_order", "source", "check"); code != 1 {
		t.Errorf("source check: exit code %d", code)
	}
	var checked struct{ Items []quality.Report }
	out, _, _ := runHere(t, "", "source", "check", "--config", config, "-o", "json")
	err = json.Unmarshal([]byte(out), &checked)
	if err != nil || len(checked.Items) != 1 || checked.Items[0].BadCells != 1 {
		t.Errorf("source check: %v\n%s", err, out)
	}
	run("has not loaded this change", "doctor", "--lang", "en")
	const loaded = "rows 2, repaired 1, quarantined 1"
	run(loaded, "source", "reload")

	// Neither a broken configuration nor an export without its hash replaces what is loaded.
	writeFile(t, config, string(original)+strings.Replace(marriageExport, "姓名", "名字", 1))
	if code := run("名字", "source", "reload"); code != 1 {
		t.Errorf("source reload: exit code %d", code)
	}
	writeFile(t, file, content+"990305197202020022,01,测三,,\n")
	run(loaded, "doctor")

	if a := askStatus(t, c, " 99010219900101001x", "阿测·买试"); len(a.Fields) != 1 || a.Fields[0].Value != "married" {
		t.Errorf("repaired row: %+v", a)
	}
	a := askStatus(t, c, "990205197101010011", "")
	if len(a.Reasons) != 1 || a.Reasons[0].Code != exchange.DenyQuarantined {
		t.Errorf("quarantined row: %+v", a)
	}
	if a := askStatus(t, c, "990305197202020022", ""); a.Outcome != exchange.NoRecord || !a.AsOf.Equal(exported) {
		t.Errorf("row that is not loaded: %+v", a)
	}
	_, metrics, err := c.Get(t.Context(), demodata.Minzheng, "/metrics")
	for _, want := range []string{"rows 2", "items_unreliable 1", `findings{kind="quarantined"} 1`, "silent 0"} {
		if !strings.Contains(metrics, "\nxinqiao_source_"+want+"\n") {
			t.Errorf("the metrics lack %s (%v)", want, err)
		}
	}
}
