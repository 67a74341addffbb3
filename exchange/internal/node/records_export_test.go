package node

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/rollback"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/store"
)

var updateRestoreTable = flag.Bool("update", false, "rewrite what is generated from the owners of records")

// CheckRecordKinds compares the store's kinds of record with a node's tables and their owners, and the owners with what
// the manual and the command restore say about them.
func CheckRecordKinds(t *testing.T, n *Node) {
	p := n.services.Member
	tables := p.DB.Declarations()
	for _, db := range n.dbs {
		tables = append(tables, db.Declarations()...)
	}
	if err := p.Lifecycle.Check(store.Kinds(), tables); err != nil {
		t.Fatal(err)
	}
	owners := p.Lifecycle.Owners()
	slices.SortStableFunc(owners, func(a, b lifecycle.Owner) int { return int(a.Restore - b.Restore) })
	var list []rollback.Repetition
	for _, o := range owners {
		if o.Repeat.EN != "" {
			list = append(list, rollback.Repetition{Name: o.Name, Repeat: o.Repeat})
		}
	}
	raw, err := json.MarshalIndent(list, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	wantGenerated(t, "rollback/repeat.json", `(?s).+`, string(raw)+"\n")
	for page, l := range map[string]lang.Language{"backup.md": lang.EN, "backup.zh-CN.md": lang.ZH} {
		table := restoreTable(owners, l)
		header, _, _ := strings.Cut(table, "\n")
		wantGenerated(t, "../../../deploy/docs/operate/"+page, regexp.QuoteMeta(header)+`\n(\|.*\n)*`, table)
	}
}

func restoreTable(owners []lifecycle.Owner, l lang.Language) string {
	fates := map[lifecycle.Fate]lang.Text{
		lifecycle.Rebuilt: {EN: "Rebuilt", ZH: "重建"}, lifecycle.Recovered: {EN: "Recovered", ZH: "取回"},
		lifecycle.Held: {EN: "Held", ZH: "暂停"}, lifecycle.Lost: {EN: "Lost", ZH: "丢失"},
	}
	code := regexp.MustCompile(`XQ-[A-Z-]+|table-indexes|watch-(checks|listed)|own-record|node\.restored`)
	table := lang.Text{EN: "| Records | Result | What happens | What to repeat |",
		ZH: "| 记录 | 结果 | 恢复后的情况 | 须重做的事项 |"}.In(l)
	table += "\n| --- | --- | --- | --- |\n"
	for _, o := range owners {
		table += fmt.Sprintf("| %s | %s | %s | %s |\n", o.Name.In(l), fates[o.Restore].In(l),
			code.ReplaceAllString(o.After.In(l), "`$0`"), o.Repeat.In(l))
	}
	return table
}

// wantGenerated compares the part of a file that matches pattern with want.
func wantGenerated(t *testing.T, path, pattern, want string) {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	part := regexp.MustCompile(pattern)
	switch got := part.Find(raw); {
	case string(got) == want:
	case got != nil && *updateRestoreTable:
		if err := os.WriteFile(path, part.ReplaceAllLiteral(raw, []byte(want)), 0o600); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s is outdated: run go test ./exchange/internal/node -run '%s' -update", path, t.Name())
	}
}
