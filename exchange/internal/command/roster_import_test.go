package command

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/internal/command/internal/rostertable"
	"xinqiao/exchange/internal/node/editing/policydraft"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/table"
	"xinqiao/policy"
)

func staffImport() rostertable.Import {
	return rostertable.Import{Department: []string{"民政局"}, Roles: []policy.Term{
		{Code: "case_handler", ZH: "经办人", EN: "case handler"}, {Code: "reviewer", ZH: "复核人", EN: "reviewer"}}}
}

func currentStaff() []host.Operator {
	return []host.Operator{
		{ID: "0417", Name: "张三", Role: "case_handler", Key: "a.pem", Self: "own", Relatives: &[]string{"kin"}},
		{ID: "op-2", Role: "reviewer", Unit: "城关镇"},
	}
}

func quietCommand() *cobra.Command {
	cmd := &cobra.Command{}
	cmd.SetErr(new(strings.Builder))
	return cmd
}

func TestRosterTableKeepsKeysAndTies(t *testing.T) {
	t.Parallel()
	want := []host.Operator{
		{ID: "0417", Name: "张三", Role: "reviewer", Unit: "桃源乡", Key: "a.pem", Self: "own", Relatives: &[]string{"kin"}},
		{ID: "1001", Name: "李四", Role: "case_handler"}, {ID: "1001", Name: "李四", Role: "reviewer"},
	}
	for name, text := range map[string]string{
		"Chinese": "\ufeff人员名单\n\n序号,工号,姓名,角色,单位,状态\n1,０４１７,张三,复核人,桃源乡,在职\n" +
			"2,1001.0,李四,经办人、复核人,民政局,在职\n3,op-2,王五,,,退休\n",
		"English": "ID;Name;Roles;Unit\r\n'0417;张三;Reviewer;桃源乡\r\n1001;李四;case handler;\r\n1001;李四;reviewer;\r\n",
	} {
		got, c, err := staffImport().Merge(quietCommand(), []byte(text), currentStaff())
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: %v %s", name, err, diff)
		}
		if len(c.Added) != 1 || len(c.Changed) != 1 || len(c.Removed) != 1 || !c.RemovesMany() {
			t.Errorf("%s: %+v", name, c)
		}
	}
	im := staffImport()
	im.KeepOthers = true
	im.DefaultRoles = "经办人"
	const gbk = "\xb9\xa4\xba\xc5,\xd0\xd5\xc3\xfb\nop-2,\nop-3,\xc0\xee\xcb\xc4\n"
	got, c, err := im.Merge(quietCommand(), []byte(gbk), currentStaff())
	want = append(currentStaff(), host.Operator{ID: "op-3", Name: "李四", Role: "case_handler"})
	if diff := cmp.Diff(want, got); err != nil || diff != "" || c.Unchanged != 2 {
		t.Errorf("only IDs and names: %v %s", err, diff)
	}
}

func TestRosterTableRefusesBadLines(t *testing.T) {
	t.Parallel()
	const header = "工号,姓名,角色,单位,状态\nop-9,赵六,经办人,,\n"
	for text, want := range map[string]string{
		header + "417,张三,经办人,,":                     "line 3: the roster has 0417, not 417",
		header + "OP-2,王五,经办人,,":                    "line 3: the roster has op-2",
		header + "1.23457E+11,甲,经办人,,":              "line 3: the ID \"1.23457E+11\" looks changed",
		header + "123456789012345000,甲,经办人,,":       "looks changed",
		header + "12-Mar,甲,经办人,,":                   "looks changed",
		header + ",甲,经办人,,\n甲乙,甲,经办人,,":             "line 3: the ID is empty\nline 4: the ID \"甲乙\" is malformed",
		header + "a1,甲,科长,,":                        "line 3: \"科长\" is not exactly one",
		header + "a1,#UNCOMPUTED!,经办人,,":            "line 3: ",
		header + "a1,甲,,,":                          "line 3: a1 has no role",
		header + "a1,甲,经办人,同上,":                     "refers to another line",
		header + "a1,甲,经办人,城关镇#东,":                  "the unit",
		header + "a1,甲,经办人,,借调":                     "--not-in-force '状态:借调'",
		header + "op-9,孙七,复核人,,":                    "line 3: op-9 has another name, unit or status on line 2",
		"人员名单（共3条）\n" + header:                      "states 3 rows, but has 1",
		"工号,账号,角色\n1,a,经办人\n":                       "choose one with --id-column",
		"工号,角色,备注\na1,经办人,\na2,经办人,退休\n":            "line 3: column 备注 has \"退休\"",
		"工号,角色,备注\na1,经办人,\"\na2,经办人,\na3,经办人,\"\n": "line 2: a stray or unclosed quote",
		"工号,角色,状态,账号状态\na1,经办人,在职,禁用\n":             "'账号状态:禁用'",
		header + "共12人":                             "states 12 rows, but has 1",
		"姓名,角色\n甲,经办人\n":                            "no column of operator IDs",
		header[:strings.Index(header, "\n")+1]:      "lists nobody",
	} {
		got, _, err := staffImport().Merge(quietCommand(), []byte(text), currentStaff())
		if got != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestRosterTableWithBracketsInAUnit(t *testing.T) {
	t.Parallel()
	got, _, err := staffImport().Merge(quietCommand(), []byte("工号,角色,单位\na1,经办人,便民服务中心（东区）\n"), nil)
	if err != nil || got[0].Unit != "便民服务中心-东区" {
		t.Errorf("got %v: %v", got, err)
	}
}

func TestRosterTableRefusesSeveralSheets(t *testing.T) {
	t.Parallel()
	book := excelize.NewFile()
	for i, sheet := range []string{"退休", "在职"} {
		_, err := book.NewSheet(sheet)
		err = errors.Join(err, book.SetSheetRow(sheet, "A1", &[]string{"工号", "角色"}),
			book.SetSheetRow(sheet, "A2", &[]string{fmt.Sprint("a", i), "经办人"}))
		if err != nil {
			t.Fatal(err)
		}
	}
	data, err := book.WriteToBuffer()
	if err == nil {
		_, _, err = staffImport().Merge(quietCommand(), data.Bytes(), nil)
	}
	if !errors.Is(err, table.ErrSheets) {
		t.Errorf("got %v", err)
	}
}

func TestOperatorsAreEditedInPlace(t *testing.T) {
	t.Parallel()
	example, err := os.ReadFile("../../../deploy/config/node.yaml")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "node.yaml")
	if err := os.WriteFile(path, example, 0o600); err != nil {
		t.Fatal(err)
	}
	var want []host.Operator
	for _, edit := range []func([]host.Operator) []host.Operator{
		func(old []host.Operator) []host.Operator { return append(old, currentStaff()[1]) },
		func(old []host.Operator) []host.Operator {
			old[len(old)-1].Key = "keys/op-2.pem"
			return old
		},
		func(old []host.Operator) []host.Operator {
			if diff := cmp.Diff(want, old); diff != "" {
				t.Error(diff)
			}
			return old[:len(old)-1]
		},
	} {
		write, err := policydraft.EditOperators(path, func(old []host.Operator) ([]host.Operator, error) {
			want = edit(old)
			return want, nil
		})
		if err == nil {
			err = write()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if text, err := os.ReadFile(path); err != nil || string(text) != string(example) {
		t.Errorf("the rest of the file has changed: %v\n%s", err, cmp.Diff(string(example), string(text)))
	}
}

func TestRosterTableOfALargeDepartment(t *testing.T) {
	t.Parallel()
	table := func(rows int) []byte {
		text := []byte("id,role\n")
		for i := range rows {
			text = fmt.Appendf(text, "op-%d,reviewer\n", i)
		}
		return text
	}
	all, _, err := staffImport().Merge(quietCommand(), table(20_000), nil)
	if err != nil || len(all) != 20_000 {
		t.Fatalf("%d operators: %v", len(all), err)
	}
	for rows, many := range map[int]bool{18_000: false, 17_999: true} {
		if _, c, err := staffImport().Merge(quietCommand(), table(rows), all); err != nil || c.RemovesMany() != many {
			t.Errorf("%d are removed, want many to be %t: %v", len(c.Removed), many, err)
		}
	}
}

// Whatever is accepted is a valid roster, and the same table then changes nothing.
func FuzzRosterTable(f *testing.F) {
	f.Add("工号,姓名,角色,单位,状态\n0417,张三,复核人、经办人,桃源乡,在职\n1001.0,李四,经办人,,离职\n")
	f.Add("id\trole\n\"1,001\"\tcase handler/reviewer\n")
	f.Fuzz(func(t *testing.T, text string) {
		next, _, err := staffImport().Merge(quietCommand(), []byte(text), currentStaff())
		for _, o := range next {
			if !o.ID.Valid() || o.Role == "" || o.Unit != "" && !o.Unit.Valid() {
				t.Errorf("accepted %+v", o)
			}
		}
		if err != nil {
			return
		}
		again, _, err := staffImport().Merge(quietCommand(), []byte(text), next)
		if diff := cmp.Diff(next, again); err != nil || diff != "" {
			t.Errorf("a second import: %v %s", err, diff)
		}
	})
}
