package workbook

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
)

// manualItems returns the example of the manual.
func manualItems(t testing.TB) (items []Item) {
	t.Helper()
	page, err := os.ReadFile("../../../../../deploy/docs/govern/catalogue.md")
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(t.TempDir(), "catalogue.json")
	err = os.WriteFile(name, regexp.MustCompile("(?s)```json\n(.*?)```").FindSubmatch(page)[1], 0o600)
	published, _, readErr := governance.ReadCatalogue(name, "")
	if err := errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}
	for _, c := range published {
		items = append(items, Item{CatalogueItem: c})
	}
	return items
}

// fill gives every property a value, so that one without a column fails the round trip.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i))
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0))
		fill(v.Index(1))
	case reflect.String:
		v.SetString("007")
	case reflect.Bool:
		v.SetBool(true)
	default:
		v.Set(reflect.ValueOf(4).Convert(v.Type()))
	}
}

// edited exports the items and changes the workbook.
func edited(t *testing.T, items []Item, edit func(*excelize.File) error) []byte {
	t.Helper()
	data, err := Export(items)
	if err != nil {
		t.Fatal(err)
	}
	f, err := excelize.OpenReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := errors.Join(edit(f), f.Write(&out), f.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestRoundTrip(t *testing.T) {
	t.Parallel()
	var full Item
	fill(reflect.ValueOf(&full).Elem())
	full.Item, full.Holder, full.Title, full.Class = "civil/full", "minzheng", "=1+1", "合计"
	full.Fields[0].Values = []string{"01", "@a", "1e3", "a,b、c", "_x000D_", "<&>", "'1", "１"}
	full.Fields[0].Pattern = " \\d+\u00a0"
	items := append(manualItems(t), full, Item{exchange.CatalogueItem{Item: "civil/codes", Holder: "minzheng",
		Table: &exchange.TableSpec{}}, true})
	got, err := Import(edited(t, items, func(f *excelize.File) error {
		formula, err := f.GetCellFormula("目录项", "B4")
		id, _ := f.GetCellStyle("数据项", "J99")
		if style, _ := f.GetStyle(id); formula != "" || style.NumFmt != 49 {
			t.Errorf("a cell is not text: %q, %+v", formula, style)
		}
		return err
	}))
	if diff := cmp.Diff(items, got); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
	items[2].Fields[1].Values[0] = "two\nlines"
	if _, err := Export(items); err == nil || !strings.Contains(err.Error(), "civil/full: fields/1/values") {
		t.Errorf("a value that a cell cannot hold: %v", err)
	}
}

func TestImportAsClerksEdit(t *testing.T) {
	t.Parallel()
	items := manualItems(t)
	got, err := Import(edited(t, items, func(f *excelize.File) error {
		_, err := f.NewSheet("说明")
		return errors.Join(err, f.SetCellValue("目录项", "D2", 1), f.SetCellValue("目录项", "E2", " ｍｉｎｚｈｅｎｇ\u200b"),
			f.SetCellValue("目录项", "K2", "conditional"), f.SetCellValue("目录项", "V2", true),
			f.SetCellValue("数据项", "H2", "比对， 原值"), f.SetCellValue("数据项", "J2", "未婚\r\n已婚\n丧偶\n\n离婚\n"),
			f.InsertRows("数据项", 3, 1), f.InsertCols("目录项", "A", 1), f.SetSheetCol("目录项", "A1", &[]any{"序号", 1, 2}),
			f.InsertRows("目录项", 1, 2), f.SetCellValue("目录项", "A1", "市民政局政务数据目录"))
	}))
	if diff := cmp.Diff(items, got); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestImportWithoutNewerColumns(t *testing.T) {
	t.Parallel()
	items := manualItems(t)
	without := func(fromEnd ...int) []byte {
		return edited(t, items, func(f *excelize.File) (err error) {
			for _, n := range fromEnd {
				name, nameErr := excelize.ColumnNumberToName(len(itemColumns()) - n)
				err = errors.Join(err, nameErr, f.RemoveCol("目录项", name))
			}
			return err
		})
	}
	for release, data := range map[string][]byte{"0.3.0": without(0), "0.2.0": without(0, 1)} {
		got, err := Import(data)
		if diff := cmp.Diff(items, got); err != nil || diff != "" {
			t.Errorf("%s: %v\n%s", release, err, diff)
		}
	}
	if _, err := Import(without(1)); err == nil {
		t.Error("a deleted column silently drops the keywords after it")
	}
}

func TestImportPastedText(t *testing.T) {
	t.Parallel()
	items := manualItems(t)
	got, err := Import(edited(t, items, func(f *excelize.File) error {
		return errors.Join(f.SetCellStr("目录项", "B2", "婚姻\u3000登记\u200b"),
			f.SetCellStr("目录项", "C2", "\ufeffMar\u00adriage\u00a0record\tof\u2002the city"),
			f.SetCellStr("数据项", "J2", "未\u00a0婚\n已婚\u2060"))
	}))
	items[0].Title, items[0].TitleEN = "婚姻\u3000登记", "Marriage record of the city"
	items[0].Fields[0].Values = []string{"未 婚", "已婚"}
	if diff := cmp.Diff(items, got); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestImportErrors(t *testing.T) {
	t.Parallel()
	items := manualItems(t)
	for want, c := range map[string]struct{ sheet, cell, value string }{
		"sheet 目录项, row 2, column D (版本)":      {"目录项", "D2", "1.5"},
		"sheet 目录项, row 3, column A (目录项代码)":   {"目录项", "A3", "civil/marriage-record"},
		"sheet 目录项, row 3, column E (提供部门)":    {"目录项", "E3", "gongan"},
		"sheet 目录项, row 2, column L (共享方式)":    {"目录项", "L2", "服务接口、邮寄"},
		"sheet 目录项, row 2, column M (共享范围)":    {"目录项", "K2", "无条件共享"},
		"sheet 数据项, row 6, column E (数据类型)":    {"数据项", "E6", "字符"},
		"sheet 数据项, row 5, column F (是否敏感)":    {"数据项", "F5", ""},
		"sheet 数据项, row 3, column A (目录项代码)":   {"数据项", "A3", ""},
		"sheet 数据项, row 4, column A (目录项代码)":   {"数据项", "A4", "civil/other"},
		"sheet 其他使用条件, row 2, column E (依据文号)": {"其他使用条件", "E2", "1号"},
		"sheet 目录项, row 2, column AF (整表交付)":   {"目录项", "AD2", "town"},
		"取值范围":         {"数据项", "J1", "备注"},
		"a line break": {"目录项", "B2", "婚姻\n登记"},
	} {
		got, err := Import(edited(t, items, func(f *excelize.File) error {
			return f.SetCellStr(c.sheet, c.cell, c.value)
		}))
		if got != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	for want, data := range map[string][]byte{"not an .xlsx": []byte("目录项代码,版本\n"), "damaged": []byte("PK\x03\x04"),
		"请求参数": edited(t, items, func(f *excelize.File) error { return f.DeleteSheet("请求参数") })} {
		if _, err := Import(data); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// FuzzCell: what a cell is read as survives being written and read again.
func FuzzCell(f *testing.F) {
	f.Add("服务接口、 file\n是")
	f.Add("１２")
	f.Fuzz(func(t *testing.T, cell string) {
		for _, c := range append(itemColumns(), fieldColumns()...) {
			v, err := c.parse(cell)
			if err != nil {
				continue
			}
			if again, err := c.parse(c.format(v)); err != nil || c.format(again) != c.format(v) {
				t.Errorf("%s: %q becomes %q: %v", c.header, v, again, err)
			}
		}
	})
}
