package command

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/askbatch"
	"xinqiao/exchange/internal/command/internal/licencetable"
)

// tableFormats returns comma-separated text in UTF-8, in GBK and as a workbook.
func tableFormats(t *testing.T, text string) map[string][]byte {
	t.Helper()
	f := excelize.NewFile()
	for i, line := range strings.Split(text, "\n") {
		if err := f.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), new(strings.Split(line, ","))); err != nil {
			t.Fatal(err)
		}
	}
	workbook, err := f.WriteToBuffer()
	gbk, gbkErr := simplifiedchinese.GBK.NewEncoder().Bytes([]byte(text))
	if err != nil || gbkErr != nil {
		t.Fatal(err, gbkErr)
	}
	return map[string][]byte{"UTF-8": []byte(text), "GBK": gbk, "xlsx": workbook.Bytes()}
}

// stderrTo returns a command whose standard error is w.
func stderrTo(w io.Writer) *cobra.Command {
	cmd := new(cobra.Command)
	cmd.SetErr(w)
	return cmd
}

func TestAskTable(t *testing.T) {
	t.Parallel()
	template := []json.RawMessage{json.RawMessage(`{"id": "{身份证号}", "name": "{姓名}"}`)}
	for format, data := range tableFormats(t, "名单\n身份证号,姓名,备注,备注\n'990102198808080037 ,NULL,,\n共1条") {
		var notes strings.Builder
		got, err := askbatch.EachRow(stderrTo(&notes), template, data)
		if err != nil || fmt.Sprintf("%s", got) != `[{"id":"990102198808080037"}]` ||
			!strings.Contains(notes.String(), "skipped: 2") {
			t.Errorf("%s: %s, %v, %s", format, got, err, &notes)
		}
	}
	for _, header := range []string{"身份证号,姓名,身份证号", "身份证号 ,姓名,身份证号"} {
		_, err := askbatch.EachRow(stderrTo(io.Discard), template, []byte(header+"\n990102198808080037,测二,99010219900101001X"))
		if err == nil || !strings.Contains(err.Error(), `"身份证号" appears twice`) {
			t.Errorf("%s: %v", header, err)
		}
	}
}

func readLicences(data []byte) ([]licencetable.Row, error) {
	item := exchange.CatalogueItem{About: []exchange.SubjectKind{exchange.Organisation, exchange.Person},
		Fields: []exchange.CatalogueField{{Name: "amount", Title: "金额", Type: "number"}}}
	return licencetable.Table{Item: item, Population: exchange.Synthetic}.Read(stderrTo(io.Discard), data)
}

// refusals lists the refused rows by line and pointer.
func refusals(rows []licencetable.Row) string {
	var list []string
	for _, row := range rows {
		if row.Refused != nil {
			list = append(list, fmt.Sprint(row.Line, row.Refused.Pointer))
		}
	}
	return strings.Join(list, " ")
}

func TestLicenceTable(t *testing.T) {
	t.Parallel()
	for validTo, want := range map[string]string{
		"2027/12/31": "2027-12-31 16:00:00", "2027-12-31 0:00": "2027-12-31 16:00:00", "长期": "0001-01-01 00:00:00",
		"9999-12-31": "9999-12-31 16:00:00", "2027/12/31 17:30": "2027-12-31 09:30:00",
	} {
		for format, data := range tableFormats(t, "subject,serial, ValidTo,金额\n99010219900101001x,11,"+validTo+",￥1.50") {
			rows, err := readLicences(data)
			if err != nil || len(rows) != 1 || rows[0].Refused != nil {
				t.Fatalf("%s, %s: %+v, %v", validTo, format, rows, err)
			}
			f := rows[0].Form
			if f.Subject != (exchange.Subject{Kind: exchange.Person, ID: "99010219900101001X"}) ||
				f.ValidTo.Format(time.DateTime) != want || f.Fields[0].Value != "1.50" {
				t.Errorf("%s, %s: %+v", validTo, format, f)
			}
		}
	}
	for columns, want := range map[string]string{"serial": "twice", "amount,金额": "same field", "other": "not a field"} {
		if _, err := readLicences([]byte("subject,serial," + columns)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", columns, err)
		}
	}
}

func TestImportFindsConflictsAcrossBatches(t *testing.T) {
	t.Parallel()
	text := "subject,serial,validTo\nA,taken,\nA,1,\nA,2,\nB,1,\nC,3,2020-01-01\nC,4,\n"
	for i := range 2 * licencetable.BatchSize {
		text += fmt.Sprintf("S%d,N%d,\n", i, i)
	}
	rows, err := readLicences([]byte(text + "A,1,\nA,5,\nD,3,\nB,2,\n"))
	if err != nil {
		t.Fatal(err)
	}
	err = licencetable.Import(rows, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), func(batch []licencetable.Row) error {
		if batch[0].Form.Serial == "taken" {
			batch[0].Refused = &admin.Refused{Pointer: "/node"}
		}
		return nil
	})
	if got := refusals(rows); err != nil || got != "2/node 4/subject 5/serial 209/subject 210/serial" {
		t.Errorf("refused %s, %v", got, err)
	}
}

// TestEachRow: a cell is one text, whatever it holds, and a table that does not fit asks nothing.
func TestEachRow(t *testing.T) {
	t.Parallel()
	one := []json.RawMessage{json.RawMessage(`{"subject": {"id": "{no}"}, "case": "A-{case}", "authority": "{consent}", "fields": [{"field": "x"}]}`)}
	got, err := askbatch.EachRow(stderrTo(io.Discard), one,
		[]byte("no,case, consent\n1,{no},\n\"2\"\", \"\"holder\"\": \"\"x\",3,c\n"))
	want := []string{`{"case":"A-{no}","fields":[{"field":"x"}],"subject":{"id":"1"}}`, `{"authority":"c","case":"A-3","fields":[{"field":"x"}],"subject":{"id":"2\", \"holder\": \"x"}}`}
	if err != nil || len(got) != 2 || string(got[0]) != want[0] || string(got[1]) != want[1] {
		t.Errorf("%s, %v", got, err)
	}
	for name, table := range map[string]string{"a column is missing": "no,case\n1,2\n", "a cell too many": "no,case,consent\n1,2,3,4\n", "no row": "no,case,consent\n", "nothing": ""} {
		if got, err := askbatch.EachRow(stderrTo(io.Discard), one, []byte(table)); err == nil {
			t.Errorf("%s: %s", name, got)
		}
	}
	if _, err := askbatch.EachRow(stderrTo(io.Discard), append(one, one...), []byte("no,case,consent\n1,2,3\n")); err == nil {
		t.Error("two questions are asked about one table")
	}
}
