package sourcetest

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
)

// Exports is a directory into which a department writes its marriages.
type Exports struct {
	t    *testing.T
	Dir  string
	rows map[string][][]string
}

// NewExports returns a directory for the export of Marriage.
func NewExports(t *testing.T) *Exports {
	x := &Exports{t: t, Dir: filepath.Join(t.TempDir(), "exports"), rows: map[string][][]string{}}
	if err := os.Mkdir(x.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	x.Set("")
	return x
}

// Write writes the export, and beside it the hash of hashed.
func (x *Exports) Write(file string, hashed []byte) {
	x.t.Helper()
	// As `openssl dgst -sm3 -r marriage.csv` writes it.
	hash := fmt.Sprintf("%x *marriage.csv\n", gm.Emmansun().Sum(hashed))
	if err := errors.Join(os.WriteFile(filepath.Join(x.Dir, "marriage.csv"), []byte(file), 0o600),
		os.WriteFile(filepath.Join(x.Dir, "marriage.csv.sm3"), []byte(hash), 0o600)); err != nil {
		x.t.Fatal(err)
	}
}

// Columns is the header of the export.
const Columns = "身份证号,序号,婚姻状况,登记日期,备注\r\n"

// Set replaces a subject's rows, and writes the export again.
func (x *Exports) Set(id string, rows ...[]string) {
	x.t.Helper()
	x.rows[id] = rows
	file := bytes.NewBufferString("\ufeff" + Columns)
	w := csv.NewWriter(file)
	for _, id := range slices.Sorted(maps.Keys(x.rows)) {
		if err := w.WriteAll(x.rows[id]); err != nil {
			x.t.Fatal(err)
		}
	}
	x.Write(file.String(), file.Bytes())
}

// Config returns the configuration that reads the directory.
func (x *Exports) Config() department.Config {
	return department.Config{Tables: &export.Config{Dir: x.Dir,
		Items: map[exchange.Item]export.Table{Marriage: {About: exchange.Person, File: "marriage.csv", Subject: "身份证号",
			Fields: map[exchange.Field]string{"marital_status": "婚姻状况", "registered_on": "登记日期", "remarks": "备注"}}}}}
}
