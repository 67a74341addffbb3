//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/licencetable"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// licensesByHand issues what deploy/docs/integrate/licences.md shows and takes it through its states, with the
// commands alone.
func licensesByHand(t *testing.T, c nodetest.Processes) {
	t.Helper()
	page, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "docs", "integrate", "licences.md"))
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(t.TempDir(), "certificate.json")
	example := regexp.MustCompile("(?s)```json\n(.*?)```").FindStringSubmatch(string(page))[1]
	writeFile(t, name, strings.Replace(example, "YYYY-MM-DD", time.Now().AddDate(1, 0, 0).Format(time.DateOnly), 1))
	as := func(want int, args ...string) (l exchange.Licence) {
		t.Helper()
		code, out := exits(t, "xinqiao", append([]string{"licence", args[0], "--config", c.Site(demodata.Minzheng).Config, "-o", "json"}, args[1:]...)...)
		if code != want {
			t.Fatalf("licence %v: exit code %d, want %d: %s", args, code, want, out)
		}
		if code == 0 {
			if err := json.Unmarshal([]byte(out), &l); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
		}
		return l
	}
	scan := scanOf(t)
	writeFile(t, scan+".exe", "MZ")
	as(cli.ExitFailed, "issue", name, "--file", "scan="+scan+".exe")
	first := as(0, "issue", name, "--file", "scan="+scan)
	if first.State != exchange.LicenceValid || first.Subject != demo.Elder() {
		t.Errorf("issued: %+v", first)
	}
	copiesByHand(t, c)
	as(cli.ExitUsage, "suspend", strings.Replace(first.ID, ".001.", ".002.", 1), "--reason", "annual-review") // the check character is another's
	if l := as(0, "suspend", first.ID, "--reason", "annual-review"); l.State != exchange.LicenceSuspended || l.Reason != "annual-review" {
		t.Errorf("suspended: %+v", l)
	}
	as(0, "resume", first.ID, "--reason", "review-passed")
	second := as(0, "issue", name, "--replaces", first.ID)
	as(cli.ExitFailed, "revoke", first.ID, "--reason", "court-order")
	as(0, "revoke", second.ID, "--reason", "court-order")
	if l := as(0, "show", first.ID); l.ID != second.ID || l.State != exchange.LicenceRevoked {
		t.Errorf("shown: %+v", l)
	}
	as(cli.ExitFailed, "resume", second.ID, "--reason", "error")
	importsLicences(t, c)
	if code, out := exits(t, "xinqiao", "licence", "lapsing", "--config", c.Site(demodata.Minzheng).Config); code != 0 || strings.Contains(out, first.ID) {
		t.Errorf("lapsing: %d %s", code, out)
	}
}

// importsLicences issues a table as a spreadsheet saves it. Its bad rows are told one by one, and
// mended in the table.
func importsLicences(t *testing.T, c nodetest.Processes) {
	t.Helper()
	name := filepath.Join(t.TempDir(), "certificates.csv")
	year := time.Now().Year() + 2
	good := "\ufeffsubject,serial,validTo,户主姓名,household_size,monthly_amount\r\n" + demo.Widow().ID +
		fmt.Sprintf(",W1,%d-12-31,\"某,某\",1,1450\r\n", year)
	bad := demo.Unmarried().ID + ",W2,03/04/2027,某某,1,1450\r\n" + demo.Husband().ID + ",W3,,某某,一,\"1,45\"\r\n" + "9.9E+17,W4,,某某,1,1450\r\n" + demo.Wife().ID + ",W5\r\n"
	run := func(want int, flags ...string) (rows []licencetable.Row) {
		t.Helper()
		code, out := exits(t, "xinqiao", append([]string{"licence", "import", name, "--item", string(demodata.AssistanceCertificate), "--type", "11990100MB1A000221001",
			"--config", c.Site(demodata.Minzheng).Config, "-o", "json"}, flags...)...)
		if code != want {
			t.Fatalf("%v: exit code %d, want %d: %s", flags, code, want, out)
		}
		if err := json.NewDecoder(strings.NewReader(out)).Decode(&rows); err != nil { // hints follow
			t.Fatalf("%v: %s", err, out)
		}
		return rows
	}
	writeFile(t, name, good+bad)
	if rows := run(cli.ExitFailed, "--check"); len(rows) != 5 || rows[0].Refused != nil || rows[0].Licence != nil {
		t.Errorf("checked: %+v", rows)
	}
	unissued := func(flags ...string) (kinds string, ids []string) {
		t.Helper()
		code, out := exits(t, "xinqiao", append([]string{"licence", "refused", "-o", "json",
			"--config", c.Site(demodata.Minzheng).Config}, flags...)...)
		var list []exchange.Withheld
		if err := json.Unmarshal([]byte(out), &list); err != nil || code != 0 {
			t.Fatalf("exit code %d, %v: %s", code, err, out)
		}
		for _, w := range list {
			kinds += fmt.Sprint(w.Line, ":", w.Kind, " ")
			ids = append(ids, w.ID)
		}
		return kinds, ids
	}
	if kinds, _ := unissued(); kinds != "" {
		t.Errorf("a check has left %s", kinds)
	}
	rows := run(cli.ExitFailed)
	if kinds, _ := unissued(); kinds != "3:row 4:row 5:unidentified 6:row " {
		t.Errorf("the import has left %s", kinds)
	}
	if len(rows) != 5 || rows[0].Licence == nil ||
		!rows[0].Licence.ValidTo.Equal(time.Date(year, 12, 31, 16, 0, 0, 0, time.UTC)) {
		t.Fatalf("imported: %+v", rows)
	}
	for i, row := range rows[1:] {
		if row.Line != i+3 || row.Refused == nil || row.Refused.Hint == "" {
			t.Errorf("row %d: %+v", i+2, row)
		}
	}
	if p := rows[2].Refused; p.Pointer != "/fields/1" || !strings.Contains(p.Msg, "household_size") || !strings.Contains(p.Msg, "monthly_amount") {
		t.Errorf("two fields are wrong: %+v", p)
	}
	writeFile(t, name, good+demo.Husband().ID+",W3,,某某,1,1450\r\n")
	if again := run(0); len(again) != 2 || again[0].Licence.ID != rows[0].Licence.ID || again[1].Licence == nil {
		t.Errorf("imported again: %+v", again)
	}
	if kinds, _ := unissued(); kinds != "3:row 5:unidentified 6:row " {
		t.Errorf("the second import has left %s", kinds)
	}

	// Conflicts with issued licences and within the file: the check and the import refuse the same rows.
	const rest = ",,某某,1,1450\n"
	writeFile(t, name, good+demo.Husband().ID+",W6"+rest+"990102197101010011,W3"+rest+
		"99010219900101001x,W7"+rest+"99010219900101001X,W8"+rest+"990102197201010011,W7"+rest)
	for _, flags := range [][]string{{"--check"}, nil} {
		if got := refusals(run(cli.ExitFailed, flags...)); got != "3/subject 4/serial 6/subject 7/serial" {
			t.Errorf("%v refuses %s", flags, got)
		}
	}
	for _, serial := range []string{"W9", "W10"} { // the second would be refused if the first check had issued
		writeFile(t, name, good+"990102197301010011,"+serial+rest)
		run(0, "--check")
	}
	_, ids := unissued()
	if kinds, _ := unissued("--dismiss", strings.Join(ids, ",")); kinds != "" {
		t.Errorf("after dismissing all: %s", kinds)
	}
}
