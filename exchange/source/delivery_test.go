package source_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/source"
	"xinqiao/policy"
)

const (
	tableHeader = "区划,号码,姓名,金额\n"
	fileHeader  = "division,id,name,amount,_invalid\n"
)

func areaTable() exchange.CatalogueItem {
	return exchange.CatalogueItem{Item: marriage, Holder: "minzheng", Version: 3,
		Table: &exchange.TableSpec{Area: "division", Person: "id"},
		Fields: []exchange.CatalogueField{{Name: "division", Type: "code"}, {Name: "id", Type: "text"},
			{Name: "name", Type: "text"}, {Name: "amount", Type: "number"}}}
}

func (h *holder) tableExport(options string) source.Config {
	return h.config("tables: {dir: %q, items: {%s: {about: area, file: r.csv, "+
		"fields: {division: 区划, id: 号码, name: 姓名, amount: 金额}, %s}}}", h.dir, marriage, options)
}

// fetchTable requests the fields, or all of them.
func (h *holder) fetchTable(ctx context.Context, item exchange.CatalogueItem, area string, fields ...exchange.Field) (
	exchange.Part, exchange.Manifest, error) {
	if fields == nil {
		for _, f := range item.Fields {
			fields = append(fields, f.Name)
		}
	}
	permit := permitField(h.t, "zhujian", "minzheng", marriage, fields[0], func(f *policy.Facts) {
		for _, name := range fields[1:] {
			v := exchange.View{Field: name, Mode: exchange.Value}
			f.Views, f.Rules[0].Fields[name] = append(f.Views, v), []exchange.View{v}
			f.Authority.Views = append(f.Authority.Views, exchange.ItemView{Item: marriage, View: v})
		}
		f.Grant.Items[0].Views = f.Views
	})
	return h.FetchTable(ctx, permit, item, area)
}

func (h *holder) piece(p exchange.Part, n int) ([]byte, error) {
	return h.Piece(exchange.Subject{Kind: exchange.Area}, marriage, p, n)
}

// wantTable compares the file and its counts of all, invalid and unassigned rows, or the error's code.
func (h *holder) wantTable(item exchange.CatalogueItem, area, want string, fields ...exchange.Field) exchange.Part {
	h.t.Helper()
	part, m, err := h.fetchTable(h.t.Context(), item, area, fields...)
	var got string
	if err != nil {
		got = string(exchange.AsError(err).Code)
	} else {
		file, err := h.piece(part, 0)
		h.must(err)
		if part.Hash != fmt.Sprintf("%x", gm.Emmansun().Sum(file)) || m.Schema != item.Version {
			h.t.Errorf("%+v and %+v do not describe the file", part, m)
		}
		got = fmt.Sprintf("%s%d %d %d", file, m.Rows, m.InvalidRows, m.UnassignedRows)
	}
	if got != want {
		h.t.Errorf("area %s: got (%v)\n%s\nwant\n%s", area, err, got, want)
	}
	return part
}

func TestTableOfAnArea(t *testing.T) {
	t.Parallel()
	h, item := newHolder(t), areaTable()
	h.export(tableHeader + "990102," + idA + ",测一,1.5\n990105001," + idX + ",测二,-2\n990200," + idOther + ",测三,\n")
	h.attachList(h.tableExport(""), item)
	first, second := "990102,"+idA+",测一,1.5,\n", "990105001,"+idX+",测二,-2,\n"
	h.wantTable(item, "990102", fileHeader+first+"1 0 0")
	h.wantTable(item, "990100", fileHeader+first+second+"2 0 0")
	h.wantTable(item, "990000", fileHeader+first+second+"990200,"+idOther+",测三,,\n3 0 0")
	h.wantTable(item, "980100", fileHeader+"0 0 0")
	h.wantTable(item, "990102", "id,division,_invalid\n"+idA+",990102,\n1 0 0", "id", "division")
	if got := h.get(idA, "name"); got != string(exchange.CodeSource) {
		t.Errorf("a lookup in a table gives %s", got)
	}
}

func TestReferenceTable(t *testing.T) {
	t.Parallel()
	h, item := newHolder(t), areaTable()
	item.Table = &exchange.TableSpec{}
	h.export(tableHeader + "990102,A1,@SUM(A1),1\n,007,\"'甲,乙\",2\n")
	h.attachList(h.tableExport(""), item)
	h.wantTable(item, "980100", fileHeader+"990102,A1,'@SUM(A1),1,\n,007,\"''甲,乙\",2,\n2 0 0")
}

func TestTableAsPeopleSaveIt(t *testing.T) {
	t.Parallel()
	clean := tableHeader + "990102," + idX + ",测一,1200\n"
	gbk, err := simplifiedchinese.GBK.NewEncoder().String(clean)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"BOM and CRLF":  "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"),
		"GBK":           gbk,
		"title, totals": "低保名单\n" + clean + "合计,,,1200\n",
		"text guards":   tableHeader + `="990102",'` + strings.ToLower(idX) + ", 测一 ,\"1,200\"\n",
		"as numbers":    tableHeader + "990102.0," + idX + "\t,测一,1200\n",
		"full width":    tableHeader + "９９０１０２," + idX + ",测一,１２００\n",
	} {
		t.Run(name, func(t *testing.T) {
			h, item := newHolder(t), areaTable()
			h.export(text)
			h.attachList(h.tableExport(""), item)
			h.wantTable(item, "990100", fileHeader+"990102,"+idX+",测一,1200,\n1 0 0")
		})
	}
}

func TestTableWithDamagedRows(t *testing.T) {
	t.Parallel()
	h, item := newHolder(t), areaTable()
	h.export(tableHeader + "990102," + idA + ",测一,很多\n990102,990102********0037,测二,2\n" +
		"9.90102E+11," + idX + ",测三,3\n990102," + idOther + "\n城区," + idNone + ",测五,5\n")
	h.attachList(h.tableExport(""), item)
	h.wantTable(item, "990100", incomplete)
	r := h.Reports()[0]
	if r.Reliable() || r.Rows != 5 || r.BadCells != 1 || r.Quarantined != 1 || r.Unidentified != 3 ||
		r.Findings[0].Line != 2 || r.Findings[0].Column != "金额" {
		t.Errorf("%+v", r)
	}
	h.attachList(h.tableExport("max_unidentified_percent: 50, codes: {division: {城区: 990102}}"), item)
	h.wantTable(item, "990100", fileHeader+"990102,"+idA+",测一,,amount\n990102,,,,id name amount\n"+
		"990102,"+idNone+",测五,5,\n3 2 2")

	h.export(tableHeader + "990102,9.90102E+17,测一,1\n990102,990102198808080000,测二,2\n")
	h.wantTable(item, "990100", incomplete)
	h.export(tableHeader)
	h.wantTable(item, "990100", held)
	h.must(h.Accept(t.Context(), marriage, 0))
	h.wantTable(item, "990100", fileHeader+"0 0 0")
}

func TestTableIsWholeOrFails(t *testing.T) {
	t.Parallel()
	h, item := newHolder(t), areaTable()
	rows := "990102," + idA + ",测一,1"
	h.export(tableHeader + rows + "\n")
	h.attachList(h.tableExport(""), item)
	h.must(os.WriteFile(filepath.Join(h.dir, "r.csv"), []byte(tableHeader), 0o600))
	if _, _, err := h.fetchTable(t.Context(), item, "990100"); !errors.Is(err, source.ErrAnswer) {
		t.Errorf("while the export is being written: %v", err)
	}
	h.export(tableHeader + rows + "\n")
	h.wantTable(item, "990100", fileHeader+rows+",\n1 0 0")
	item.Version++
	h.wantTable(item, "990100", string(exchange.CodeSource))
}

func TestTableIsPreparedInTheBackgroundAndExpires(t *testing.T) {
	t.Parallel()
	h, item := newHolder(t), areaTable()
	h.indexDir = t.TempDir()
	h.export(tableHeader + strings.Repeat("990102,"+idA+",测一,1\n", 40_000) + "共40000条\n")
	h.attachList(h.tableExport(""), item)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := h.fetchTable(gone, item, "990100"); err != nil && !errors.Is(err, source.ErrPreparing) {
		t.Errorf("a caller that does not wait: %v", err)
	}
	part, m, err := h.fetchTable(t.Context(), item, "990100")
	for errors.Is(err, source.ErrPreparing) { // the work goes on, and each request waits for it for some seconds
		part, m, err = h.fetchTable(t.Context(), item, "990100")
	}
	h.must(err)
	var file []byte
	for n := range part.Count() {
		piece, err := h.piece(part, n)
		h.must(err)
		file = append(file, piece...)
	}
	if part.Count() != 2 || m.Rows != 40_000 || bytes.Count(file, []byte("\n")) != 40_001 {
		t.Errorf("%d pieces with %d bytes: %+v", part.Count(), len(file), m)
	}
	h.clock.move(time.Hour)
	h.must(h.Poll(t.Context()))
	if _, err := h.piece(part, 1); err != nil {
		t.Errorf("after an hour: %v", err)
	}
	h.clock.move(time.Hour)
	h.must(h.Poll(t.Context()))
	if _, err := h.piece(part, 1); !exchange.Is(err, exchange.Expired) {
		t.Errorf("after two hours: %v", err)
	}
}

func TestTableConfiguration(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	lookup := areaTable()
	lookup.Table = nil
	for cause, c := range map[string]struct {
		item   exchange.CatalogueItem
		config source.Config
	}{
		"about must be area": {lookup, h.tableExport("")},
		"has no subject":     {areaTable(), h.tableExport("subject: 号码")},
		"no documents":       {areaTable(), h.tableExport("documents: {column: 证件}")},
	} {
		office := source.Office{Items: []exchange.CatalogueItem{c.item}}
		if err := new(source.Department).Attach("register", c.config, office); !errors.Is(err, source.ErrMapping) ||
			!strings.Contains(err.Error(), cause) {
			t.Errorf("want %q, got %v", cause, err)
		}
	}
}
