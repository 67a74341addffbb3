//go:build e2e

package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
)

const holderConfig = "minzheng/node.yaml"

// TestBackupOfAddedItem backs up a holder like the tutorial's, whose item came from a workbook: by the timer's
// command while it runs, and while it is stopped. The holder then loses its data and responds again after a restore.
func TestBackupOfAddedItem(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.shareWorkbook()
	h.askWorkbook("before")
	if at := h.status(demodata.Minzheng).LastBackup; at != nil {
		t.Errorf("last backup of a new node: %v", at)
	}
	running := h.timerRotates()
	h.faultyVaultKeepsBackups()
	h.failedBackupsChangeNothing()

	h.kill(demodata.Minzheng)
	h.remove("minzheng/data/last-backup")
	began := time.Now().Truncate(time.Second)
	h.run("backup", "--config", holderConfig, "--dir", "offline")
	h.serve(demodata.Minzheng)
	h.ready(demodata.Minzheng)
	at := h.status(demodata.Minzheng).LastBackup
	if at == nil || at.Before(began) {
		t.Fatalf("last backup after an offline one at %v: %v", began, at)
	}
	metrics, err := h.get(demodata.Minzheng, "/metrics")
	want := fmt.Sprintf("\nxinqiao_backup_last_success_timestamp_seconds %g\n", float64(at.Unix()))
	if !strings.Contains(metrics, want) {
		t.Errorf("the metrics lack %q (%v)", want, err)
	}

	h.kill(demodata.Minzheng)
	exports, saved := filepath.Join(h.dir, "minzheng/exports"), filepath.Join(h.dir, "saved")
	if err := os.Rename(exports, saved); err != nil {
		t.Fatal(err)
	}
	var restored struct{ MissingExports []string }
	for _, backup := range []string{h.files("offline/*")[0], running} {
		h.remove("minzheng/data", "minzheng/rules", "minzheng/catalogue.json")
		out := h.run("restore", "--config", holderConfig, "--in", backup, "--verify", "-o", "json")
		if err := json.Unmarshal([]byte(out), &restored); err != nil || len(restored.MissingExports) != 2 {
			t.Fatalf("restore %s: want the workbook and its hash among the missing files: %v\n%s", backup, err, out)
		}
	}
	h.serve(demodata.Minzheng) // it must start without them
	h.ready(demodata.Minzheng)
	for _, path := range restored.MissingExports {
		content, err := os.ReadFile(filepath.Join(saved, filepath.Base(path)))
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, filepath.Join(h.dir, path), string(content))
	}
	h.run("source", "reload", "--config", holderConfig)
	h.askWorkbook("after")
	h.copiesGoWithTheirItems()
}

// shareWorkbook has minzheng add the tutorial's workbook as an item and grant it to gongan.
func (h *handmade) shareWorkbook() {
	workbook, err := filepath.Abs("../../../deploy/examples/marriages.xlsx")
	if err != nil {
		h.t.Fatal(err)
	}
	h.run(append(strings.Fields(`item add civil/marriages --config minzheng/node.yaml --field 婚姻状况
		--codes 婚姻状况:10=未婚,20=已婚,30=丧偶,40=离婚 --allow marital_status --to gongan --purpose housing-eligibility
		--matter 000725001000 --role case_handler --basis consent --title 婚姻登记信息 --class 婚姻登记 --updated monthly
		--grade general --sensitive none --privacy-assessment PIA-1 --privacy-report charter.yaml --approval 民函1号
		--secrets none --file`), workbook)...)
	for _, role := range []string{"owner", "security"} {
		shown := h.run("policy", "sign", "--config", holderConfig, "--keyring", "minzheng-"+role+".xq")
		if strings.Count(shown, "identifies whom a row is about") != 1 {
			h.t.Errorf("the %s is not shown how the new item, and only that, is read:\n%s", role, shown)
		}
	}
	h.run("item", "publish", "--config", holderConfig)
	writeFile(h.t, filepath.Join(h.dir, "wanted.yaml"), `{provider: minzheng, item: civil/marriages,
  views: ["marital_status:value"], purposes: [housing-eligibility], scenario: 资格核定, basis: 政务数据共享条例 第二十条,
  from: "2026-01-01T00:00:00Z", to: "2126-01-01T00:00:00Z"}`)
	id := h.share(demodata.Gongan, "request", "wanted.yaml", "--document", "公函1号").ID
	h.share(demodata.Minzheng, "agree", id, "--document", "民函2号")
	h.share(demodata.Minzheng, "provide", id)
}

// askWorkbook has gongan request a value from the workbook, under a new consent.
func (h *handmade) askWorkbook(caseNumber string) {
	h.t.Helper()
	web, err := os.ReadFile(filepath.Join(h.dir, "gongan/web.addr"))
	if err != nil {
		h.t.Fatal(err)
	}
	asSystem := func(command string) (out string) {
		h.t.Helper()
		args := append(strings.Fields(command),
			"--node", "https://"+string(web), "--ca", "ca/web-ca.pem", "--token-file", "gongan/trial.token")
		wait.For(h.t, command, func() (err error) { // until this node has what the other has written
			out, err = h.try(args...)
			return err
		})
		return strings.TrimSpace(out)
	}
	writeFile(h.t, filepath.Join(h.dir, "subject.txt"), "990102198808080037")
	consent := asSystem(`consent register --provider minzheng --view civil/marriages:marital_status --get id
		--subject-file subject.txt --matter 000725001000 --purpose housing-eligibility --officer op-1 --officer op-2
		--evidence subject.txt --case ` + caseNumber)
	writeFile(h.t, filepath.Join(h.dir, "request.json"), fmt.Sprintf(`{"holder": "minzheng", "item": "civil/marriages",
		"subject": {"kind": "person", "id": "990102198808080037"},
		"fields": [{"field": "marital_status", "mode": "value"}],
		"purpose": "housing-eligibility", "matter": "000725001000", "case": %q, "operator": "op-1", "authority": %q}`,
		caseNumber, consent))
	if out := asSystem("ask request.json"); !strings.Contains(out, "已婚") {
		h.t.Fatalf("the response lacks the workbook's value:\n%s", out)
	}
}

// timerRotates runs the command of xinqiao-backup.service on a full directory, and returns the new backup.
func (h *handmade) timerRotates() string {
	unit, err := os.ReadFile("../../../deploy/systemd/xinqiao-backup.service")
	command := regexp.MustCompile(`(?m)^ExecStart=\S+ (.*)$`).FindSubmatch(unit)
	if command == nil {
		h.t.Fatalf("the unit has no command: %v", err)
	}
	local := strings.NewReplacer("/etc/xinqiao/", "minzheng/", "/var/lib/xinqiao-backup", "backups")
	kept := []string{"backups/gongan-20200101T020000Z.xqb"}
	for day := 1; day <= 14; day++ {
		kept = append(kept, fmt.Sprintf("backups/minzheng-202001%02dT020000Z.xqb", day))
	}
	for _, name := range kept {
		writeFile(h.t, filepath.Join(h.dir, name), "older")
	}
	var result backupOutput
	out := h.run(strings.Fields(local.Replace(string(command[1])) + " -o json")...)
	if err := json.Unmarshal([]byte(out), &result); err != nil || !slices.Equal(result.Deleted, kept[1:2]) {
		h.t.Fatalf("want only the oldest backup deleted: %v\n%s", err, out)
	}
	if got, want := h.files("backups/*"), append(slices.Delete(kept, 1, 2), result.File); !slices.Equal(got, want) {
		h.t.Errorf("got %q, want %q", got, want)
	}
	return result.File
}

// faultyVaultKeepsBackups rotates backups while a record is damaged.
func (h *handmade) faultyVaultKeepsBackups() {
	cfg, err := host.Load(filepath.Join(h.dir, holderConfig))
	if err != nil {
		h.t.Fatal(err)
	}
	record := filepath.Join(cfg.Vault, strings.Repeat("0", 64)+".rec")
	writeFile(h.t, record, "cut off")
	writeFile(h.t, filepath.Join(h.dir, "minzheng-20200101T000000Z.xqb"), "older")
	h.run("backup", "--config", holderConfig, "--dir", ".", "--keep", "1")
	kept := h.files("minzheng-*.xqb")
	if len(kept) != 2 {
		h.t.Errorf("got %q, want both backups", kept)
	}
	h.remove(kept...)
	if err := os.Remove(record); err != nil {
		h.t.Fatal(err)
	}
}

// failedBackupsChangeNothing has backups of the running node fail at each stage.
func (h *handmade) failedBackupsChangeNothing() {
	files := h.files("backups/*")
	h.remove("minzheng/data/last-backup")
	fails := func(cause string, args ...string) {
		h.t.Helper()
		_, err := h.try(append([]string{"backup", "--config", holderConfig}, args...)...)
		if err == nil || !strings.Contains(err.Error(), cause) || strings.Contains(err.Error(), "EOF") {
			h.t.Errorf("got %v, want %q", err, cause)
		}
		if got, at := h.files("backups/*"), h.status(demodata.Minzheng).LastBackup; !slices.Equal(got, files) ||
			at != nil {
			h.t.Errorf("after %q: last backup %v, files %q", cause, at, got)
		}
	}
	rotate := []string{"--dir", "backups", "--keep", "1"}
	fails("--keep requires", "--dir", "backups", "--keep", "0")
	fails("no space left", "--out", "/dev/full")

	// The node finds this file too large only after it has sent the first bytes.
	large := filepath.Join(h.dir, "minzheng/rules/large.bin")
	if err := errors.Join(os.WriteFile(large, nil, 0o600), os.Truncate(large, 65<<20)); err != nil {
		h.t.Fatal(err)
	}
	fails("rules/large.bin", rotate...)
	h.remove("minzheng/rules/large.bin")

	// The node writes a complete backup, which the keyring on disk cannot decrypt.
	keyring := filepath.Join(h.dir, "minzheng/keys.xq")
	if err := errors.Join(os.Rename(keyring, keyring+".own"), os.Link(h.dir+"/zhujian/keys.xq", keyring)); err != nil {
		h.t.Fatal(err)
	}
	fails("encrypted to another key", rotate...)
	if err := os.Rename(keyring+".own", keyring); err != nil {
		h.t.Fatal(err)
	}
}

// files returns the names that match a pattern, relative to the working directory of the commands.
func (h *handmade) files(pattern string) []string {
	names, _ := filepath.Glob(filepath.Join(h.dir, pattern)) // the patterns are valid
	for i := range names {
		names[i] = strings.TrimPrefix(names[i], h.dir+"/")
	}
	return names
}

// remove deletes files and directories.
func (h *handmade) remove(names ...string) {
	for _, name := range names {
		if err := os.RemoveAll(filepath.Join(h.dir, name)); err != nil {
			h.t.Fatal(err)
		}
	}
}

// backupOutput is what `xinqiao backup` prints as JSON.
type backupOutput struct {
	admin.Saved
	File    string   `json:"file"`
	Deleted []string `json:"deleted,omitempty"` // older backups, by --keep
}
