//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/loopback"
)

// editFile replaces a text in a file, as the node's operator would, and returns what restores the file.
func (w workbench) editFile(path, from, to string) (restore func()) {
	old := string(must(os.ReadFile(path)))
	write := func(text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil || !strings.Contains(old, from) {
			w.t.Fatalf("replace %q in %s: %v", from, path, err)
		}
	}
	write(strings.Replace(old, from, to, 1))
	return func() { write(old) }
}

func (w workbench) itemRefusals() {
	b, cfg := w.b, w.Config(w.t, demodata.Minzheng)
	csv := func(text string) string { return writeTemp(w.t, "a.csv", []byte(text)) }
	good := "身份证号,状态\n" + strangers(w.t, 1)[0].ID + ",在册\n"
	w.as(demodata.Minzheng, exchange.SecurityAdmin)
	b.open("/console/items/new")
	for content, want := range map[string]string{"": "表格为空", "姓名,状态\n甲,在册\n": "没有哪一列", "PK\x03\x04x": "工作簿已损坏",
		"身份证号,状态\n": "没有可读取的数据"} {
		w.uploadExport(csv(content))
		b.wants(want)
	}
	w.uploadExport(csv(good))
	w.shareColumns("2")
	w.confirmReading()
	b.wants("数据质量", "行数") // of a clean file too
	waiting := must(filepath.Glob(filepath.Join(cfg.Data, "item-uploads", "*", "*")))
	readable := func(path string) bool { return strings.Contains(string(must(os.ReadFile(path))), "身份证号") }
	if len(waiting) == 0 || slices.ContainsFunc(waiting, readable) {
		w.t.Errorf("want only encrypted uploads: %v", waiting)
	}
	declarations := eval[string](b, "location.pathname")
	w.declareItem("在册人员")
	restore := w.editFile(cfg.Catalogue, `"title": "`, `"title": "新`)
	b.click("#publish")
	b.wants("他人的修改")
	restore()
	b.click("#publish")
	w.editFile(cfg.Catalogue, "", "// a note\n")
	w.s.sign(b)
	b.wants("已被他人更改")
	b.open(declarations)
	w.publishItem("在册人员")

	b.click("#replace")
	w.uploadExport(csv(strings.Replace(good, "状态", "情况", 1)))
	b.wants("状态", "标题行中")
	b.fill("#as-of", "2020-01-01T00:00")
	b.choose("#file", csv(good))
	b.click("#upload")
	b.wants("早于现有数据")
	w.refuseWithdrawnCode(csv(good))
	b.open(declarations)
	b.wants("草稿已不存在")
	if left := must(os.ReadDir(filepath.Join(cfg.Data, "item-uploads"))); len(left) > 0 {
		w.t.Errorf("uploads are left: %v", left)
	}
}

// refuseWithdrawnCode tries to supply, with one signature, the data of a withdrawn item whose rule is still in force.
func (w workbench) refuseWithdrawnCode(file string) {
	code := string(demodata.MarriageRecord)
	publish := func() {
		must(admin.PublishCatalogue().Call(w.t.Context(), w.Admin(w.t, demodata.Minzheng), admin.None{}))
	}
	defer publish()
	defer func() {
		must(admin.ConfirmRestoreHold().Call(w.t.Context(), w.Admin(w.t, demodata.Minzheng), "withdrawn:"+code))
	}()
	defer w.editFile(w.Config(w.t, demodata.Minzheng).Catalogue, code, code+"-renamed")()
	publish()
	w.b.open("/console/items/new")
	w.b.fill("#code-1", code)
	w.uploadExport(file)
	w.b.wants("一个人不能为它提供数据")
	w.dropDraft()
}

// postgres starts a server, runs SQL in it, and returns its address and a reader of its log.
func (w workbench) postgres(sql string) (address string, log func() string) {
	bin := must(filepath.Glob("/usr/lib/postgresql/*/bin"))
	if bin == nil {
		w.t.Skip("postgresql is not installed")
	}
	dir, ports, as := must(os.MkdirTemp("", "xqdb")), must(loopback.Claim(1)), &syscall.SysProcAttr{}
	w.t.Cleanup(func() { _, _ = os.RemoveAll(dir), ports.Close() })
	if nobody := 65534; os.Chown(dir, nobody, nobody) == nil { // the server refuses root
		as.Credential = &syscall.Credential{Uid: uint32(nobody), Gid: uint32(nobody)}
	}
	run := func(program string, args ...string) {
		cmd := exec.Command(filepath.Join(bin[0], program), args...)
		cmd.Dir, cmd.SysProcAttr = dir, as
		if out, err := cmd.CombinedOutput(); err != nil {
			w.t.Fatalf("%s: %v\n%s", program, err, out)
		}
	}
	host, port, _ := strings.Cut(ports.Addrs[0], ":")
	run("initdb", "--no-sync", "--auth=trust", "--username=reader", "--encoding=UTF8", "--locale=C", "data")
	run("pg_ctl", "start", "-D", "data", "-l", "log", "-o", fmt.Sprint("-F -h ", host, " -p ", port, " -k ", dir))
	w.t.Cleanup(func() { run("pg_ctl", "stop", "-D", "data", "-m", "immediate") })
	run("psql", "-h", host, "-p", port, "-c", sql, "postgres", "reader")
	return ports.Addrs[0], func() string { return string(must(os.ReadFile(filepath.Join(dir, "log")))) }
}

func (w workbench) databaseItem() {
	b, cfg, id := w.b, w.Config(w.t, demodata.Minzheng), strangers(w.t, 1)[0].ID
	var elders []string
	for _, person := range strangers(w.t, 120) {
		elders = append(elders, person.ID)
	}
	address, log := w.postgres(`CREATE VIEW "低保 ""名册" AS SELECT '` + id + `'::text AS sfzh, 812.5 AS 金额, 2 AS 人数;
		CREATE VIEW 高龄 AS SELECT unnest('{` + strings.Join(elders, ",") + `,NULL}'::text[]) AS sfzh, 100 AS 金额`)
	urlFile := writeTemp(w.t, "db.url", []byte("postgres://reader@"+address+"/postgres?sslmode=disable"))
	publish := func() {
		must(admin.PublishCatalogue().Call(w.t.Context(), w.Admin(w.t, demodata.Minzheng), admin.None{}))
	}
	from, to := "\nsources:\n", "\nsources:\n  relief: {database: {url_file: "+urlFile+", queries: {}}}\n"
	if len(cfg.Sources) == 0 {
		from = ""
	}
	defer publish()
	defer w.editFile(cfg.Catalogue, "", "")()
	loseSource := w.editFile(w.Site(demodata.Minzheng).Config, from, to)
	defer loseSource()
	publish()
	w.as(demodata.Minzheng, exchange.OwnerAdmin)
	b.open("/console/items/new")
	b.click("#connect")
	eval[string](b, `document.querySelector("#table option").value = "(SELECT 1)"`)
	b.click("#next")
	b.wants("未填写或有误")
	b.click("#next")
	b.lacks(id, "812.5")
	confirm := func(reloads string) {
		b.click("#next")
		if b.has("#questions input:checked") {
			w.t.Error("an answer is preselected")
		}
		w.tick("重新装载", reloads)
		w.answer("", "不知道")
		b.click("#next")
	}
	w.shareColumns("2")
	confirm("都不是")
	w.declareItem("低保名册")
	item := w.publishItem(`relief public.低保 "名册`)
	b.open("/console/")
	b.wants("“低保名册”的数据源有检查项未解决")
	b.click(`#tasks a[href$="` + string(item) + `"]`)
	b.wants("表的重新装载")
	b.click("#revise")
	w.shareColumns("3")
	confirm("各表从不")
	w.signRevision("items-revision-database", "提供“人数”", "各表从不清空后重新装载")

	b.open("/console/items/new")
	b.click("#connect")
	b.fill("#table", "public.高龄")
	b.click("#next")
	w.shareColumns("2")
	b.click("#next")
	w.tick("重新装载", "各表从不")
	w.answer("号码", "是")
	w.answer("", "不知道")
	b.click("#next")
	w.declareItem("高龄名册")
	b.click("#publish")
	b.wants("各表从不清空后重新装载", "这些行与任何当事人都无关") // what the signer of a new item is shown

	b.open("/console/items/new")
	b.click("#connect")
	b.click("#next")
	w.editFile(urlFile, "reader@", "stranger@")
	b.click("#next")
	for range 3 {
		b.wants("无法读取该数据库")
		b.lacks(address, "stranger")
		b.open("/console/items/new")
		b.click("#connect")
	}
	if n := strings.Count(log(), `"stranger"`); n != 1 {
		w.t.Errorf("%d refused logins, want 1: more would lock the account", n)
	}

	loseSource()
	publish()
	b.open("/console/")
	b.click(`#tasks a[href$="` + string(item) + `"]`)
	b.wants("没有数据源", string(item))
	b.lacks("节点存储")
	b.inspect("items-missing")
}
