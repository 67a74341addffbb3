package command

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

func TestCatalogueWorkbook(t *testing.T) {
	t.Parallel()
	cfg, err := cli.LoadNode(nodetest.Bootstrap(t).Site(demodata.Minzheng).Config)
	if err != nil {
		t.Fatal(err)
	}
	book, file := filepath.Join(t.TempDir(), "catalogue.xlsx"), filepath.Join(t.TempDir(), "catalogue.json")
	run := func(want int, says string, args ...string) {
		t.Helper()
		code, out := exits(t, "xinqiao", append([]string{"catalogue"}, args...)...)
		if code != want || !strings.Contains(out, says) {
			t.Fatalf("%v: exit code %d: %s", args, code, out)
		}
	}
	run(0, "wrote", "export", cfg.Catalogue, "--out", book)
	run(0, "wrote", "import", book, "--out", file)
	want, _, wantErr := governance.ReadCatalogue(cfg.Catalogue, "")
	got, _, err := governance.ReadCatalogue(file, "")
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); errors.Join(wantErr, err) != nil || diff != "" {
		t.Errorf("%v, %v\n%s", wantErr, err, diff)
	}
	run(cli.ExitFailed, "already exists", "import", book, "--out", file)
	run(0, "wrote", "import", book, "--out", file, "--replace")

	before, readErr := os.ReadFile(file)
	f, err := excelize.OpenFile(book)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(readErr, f.SetCellStr("目录项", "J2", "常常"), f.Save(), f.Close()); err != nil {
		t.Fatal(err)
	}
	run(cli.ExitFailed, "工作表“目录项”第 2 行 J 列（更新频率）", "import", book, "--out", file, "--replace", "--lang", "zh")
	if after, err := os.ReadFile(file); err != nil || !bytes.Equal(before, after) {
		t.Errorf("a failed import changed the catalogue: %v", err)
	}
}
