package itemdesk

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
)

// writeRegister writes a workbook and its hash. The text has a word for each row, and "=NAME" before each sheet. A row
// that begins with a comma gets a person's name and number, and one that begins with "red," a red fill too.
func writeRegister(t *testing.T, path, text string) {
	book := excelize.NewFile()
	defer book.Close()
	fill := excelize.Fill{Type: "pattern", Pattern: 1, Color: []string{"FF0000"}}
	red, err := book.NewStyle(&excelize.Style{Fill: fill})
	var sheet string
	var line int
	for i, row := range strings.Fields(text) {
		if name, isSheet := strings.CutPrefix(row, "="); isSheet {
			_, sheetErr := book.NewSheet(name)
			err = errors.Join(err, sheetErr)
			sheet = name
			line = 0
			continue
		}
		line++
		row, marked := strings.CutPrefix(row, "red")
		if marked {
			err = errors.Join(err, book.SetCellStyle(sheet, fmt.Sprint("A", line), fmt.Sprint("C", line), red))
		}
		if strings.HasPrefix(row, ",") {
			row = fmt.Sprintf("测%c,%s%s", '一'+i, syntheticNumber(i), row)
		}
		err = errors.Join(err, book.SetSheetRow(sheet, fmt.Sprint("A", line), new(strings.Split(row, ","))))
	}
	err = errors.Join(err, book.SaveAs(path))
	sum, sumErr := fileedit.CopyHashed(io.Discard, path)
	if err := errors.Join(err, sumErr, os.WriteFile(path+".sm3", []byte(sum), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// syntheticNumber has a wrong check character.
func syntheticNumber(n int) string {
	digits := fmt.Sprintf("99010219800101%03d", n+1)
	if exchange.CitizenCheck(digits) == 'X' {
		return digits + "1"
	}
	return digits + "X"
}

func readProfile(t *testing.T, s itemSettings) *quality.Profile {
	t.Helper()
	cfg := host.Config{Population: exchange.Synthetic, Sources: map[string]department.Config{s.Source: s.Config}}
	entry := exchange.CatalogueItem{Item: s.Item, About: []exchange.SubjectKind{exchange.Person},
		Fields: []exchange.CatalogueField{{Name: "rent", Title: "租金", Type: "number"}}}
	reports, err := maintain.CheckItems(t.Context(), cfg, []exchange.CatalogueItem{entry}, time.Now, nil)
	if err != nil || reports[0].Profile == nil {
		t.Fatalf("%+v, %v", reports, err)
	}
	return reports[0].Profile
}

func TestTruthfulAnswersSettleARegister(t *testing.T) {
	const header = " 姓名,身份证号,租金"
	rows := func(n int, row string) string { return strings.Repeat(" "+row, n) }
	applications := "=名册" + header + ",审核结果" + rows(7, ",5,不予保障") + rows(5, ",5,予以保障")
	ends := regexp.MustCompile(`不予保障|已退出|减员|整户|red`)
	for name, c := range map[string]struct {
		register, contract string
		ended              int
	}{
		"no contract":    {applications, "null", 7},
		"a guess":        {applications, "{columns: {审核结果: {in_force: [不予保障], not_in_force: [予以保障]}}}", 7},
		"reader decides": {applications, "{columns: {审核结果: {reader_decides: true}}}", 7},
		"marks":          {"=名册" + header + rows(8, ",5") + rows(2, "red,5") + " 注：标红人员已去世", "null", 2},
		"sheets":         {"=名册" + header + rows(8, ",5") + " =已退出" + header + rows(3, ",5"), "null", 3},
		"headings":       {"=名册" + header + rows(8, ",5") + " 本年度减员" + rows(3, ",5"), "null", 3},
		"households":     {"=名册" + header + ",户号,备注 ,5,H1,整户取消 ,5,H1, ,5,H2, ,5,H2,", "null", 2},
	} {
		t.Run(name, func(t *testing.T) {
			settings := settingsWith(t, c.contract)
			settings.Config.Tables.Dir = t.TempDir()
			writeRegister(t, filepath.Join(settings.Config.Tables.Dir, "b.xlsx"), c.register)
			profile := readProfile(t, settings)
			for round := 0; round < 2 && len(profile.Questions()) > 0; round++ { // a sheet is read once it is declared
				form := url.Values{}
				for _, q := range profile.Questions() {
					answer := "yes"
					if q.Yes != quality.SetSheets && (ends.MatchString(q.Value) || q.Line > 0) {
						answer = "no"
					}
					form.Set(fmt.Sprint("meaning-", questionNumber(q)), answer)
				}
				if err := settings.answer(profile, form); err != nil {
					t.Fatal(err)
				}
				profile = readProfile(t, settings)
			}
			if r := profile.Reading; r.NotInForce != c.ended || r.Undecided > 0 || len(profile.OpenQuestions()) > 0 {
				t.Errorf("%+v\n%v\n%v", r, profile.Contract, profile.OpenQuestions())
			}
		})
	}
}
