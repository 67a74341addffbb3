package bulk_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/bulk"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func TestTableOfAnArea(t *testing.T) {
	t.Parallel()
	h, item := NewHolder(t), AreaTable()
	h.Export(TableHeader + "990102," + IDA + ",测一,1.5\n990105001," + IDX + ",测二,-2\n990200," + IDOther + ",测三,\n")
	h.AttachList(h.TableExport(""), item)
	first, second := "990102,"+IDA+",测一,1.5,\n", "990105001,"+IDX+",测二,-2,\n"
	h.WantTable(item, "990102", FileHeader+first+"1 0 0")
	h.WantTable(item, "990100", FileHeader+first+second+"2 0 0")
	h.WantTable(item, "990000", FileHeader+first+second+"990200,"+IDOther+",测三,,\n3 0 0")
	h.WantTable(item, "980100", FileHeader+"0 0 0")
	h.WantTable(item, "990102", "id,division,_invalid\n"+IDA+",990102,\n1 0 0", "id", "division")
	if got := h.Get(IDA, "name"); got != string(exchange.CodeSource) {
		t.Errorf("a lookup in a table gives %s", got)
	}
}

func TestReferenceTable(t *testing.T) {
	t.Parallel()
	h, item := NewHolder(t), AreaTable()
	item.Table = &exchange.TableSpec{}
	h.Export(TableHeader + "990102,A1,@SUM(A1),1\n,007,\"'甲,乙\",2\n")
	h.AttachList(h.TableExport(""), item)
	h.WantTable(item, "980100", FileHeader+"990102,A1,'@SUM(A1),1,\n,007,\"''甲,乙\",2,\n2 0 0")
}

func TestTableAsPeopleSaveIt(t *testing.T) {
	t.Parallel()
	clean := TableHeader + "990102," + IDX + ",测一,1200\n"
	gbk, err := simplifiedchinese.GBK.NewEncoder().String(clean)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"BOM and CRLF":  "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"),
		"GBK":           gbk,
		"title, totals": "低保名单\n" + clean + "合计,,,1200\n",
		"text guards":   TableHeader + `="990102",'` + strings.ToLower(IDX) + ", 测一 ,\"1,200\"\n",
		"as numbers":    TableHeader + "990102.0," + IDX + "\t,测一,1200\n",
		"full width":    TableHeader + "９９０１０２," + IDX + ",测一,１２００\n",
	} {
		t.Run(name, func(t *testing.T) {
			h, item := NewHolder(t), AreaTable()
			h.Export(text)
			h.AttachList(h.TableExport(""), item)
			h.WantTable(item, "990100", FileHeader+"990102,"+IDX+",测一,1200,\n1 0 0")
		})
	}
}

func TestTableWithDamagedRows(t *testing.T) {
	t.Parallel()
	h, item := NewHolder(t), AreaTable()
	h.Export(TableHeader + "990102," + IDA + ",测一,很多\n990102,990102********0037,测二,2\n" +
		"9.90102E+11," + IDX + ",测三,3\n990102," + IDOther + "\n城区," + IDNone + ",测五,5\n")
	h.AttachList(h.TableExport(""), item)
	h.WantTable(item, "990100", Incomplete)
	r := h.Reports()[0]
	if r.Reliable() || r.Rows != 5 || r.BadCells != 1 || r.Quarantined != 1 || r.Unidentified != 3 ||
		r.Findings[0].Line != 2 || r.Findings[0].Column != "金额" {
		t.Errorf("%+v", r)
	}
	h.AttachList(h.TableExport("max_unidentified_percent: 50, codes: {division: {城区: 990102}}"), item)
	h.WantTable(item, "990100", FileHeader+"990102,"+IDA+",测一,,amount\n990102,,,,id name amount\n"+
		"990102,"+IDNone+",测五,5,\n3 2 2")

	h.Export(TableHeader + "990102,9.90102E+17,测一,1\n990102,990102198808080000,测二,2\n")
	h.WantTable(item, "990100", Incomplete)
	h.Export(TableHeader)
	h.WantTable(item, "990100", Held)
	h.Must(h.Accept(t.Context(), Marriage, 0))
	h.WantTable(item, "990100", FileHeader+"0 0 0")
}

func TestTableIsWholeOrFails(t *testing.T) {
	t.Parallel()
	h, item := NewHolder(t), AreaTable()
	rows := "990102," + IDA + ",测一,1"
	h.Export(TableHeader + rows + "\n")
	h.AttachList(h.TableExport(""), item)
	h.Must(os.WriteFile(filepath.Join(h.Dir, "r.csv"), []byte(TableHeader), 0o600))
	if _, _, err := h.ReadTable(t.Context(), item, "990100"); !errors.Is(err, source.ErrResponse) {
		t.Errorf("while the export is being written: %v", err)
	}
	h.Export(TableHeader + rows + "\n")
	h.WantTable(item, "990100", FileHeader+rows+",\n1 0 0")
	item.Version++
	h.WantTable(item, "990100", string(exchange.CodeSource))
}

func TestTableIsPreparedInTheBackgroundAndExpires(t *testing.T) {
	t.Parallel()
	h, item := NewHolder(t), AreaTable()
	h.IndexDir = t.TempDir()
	h.Export(TableHeader + strings.Repeat("990102,"+IDA+",测一,1\n", 40_000) + "共40000条\n")
	h.AttachList(h.TableExport(""), item)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := h.ReadTable(gone, item, "990100"); err != nil && !errors.Is(err, bulk.ErrPreparing) {
		t.Errorf("a caller that does not wait: %v", err)
	}
	part, m, err := h.ReadTable(t.Context(), item, "990100")
	for errors.Is(err, bulk.ErrPreparing) { // the work goes on, and each request waits for it for some seconds
		part, m, err = h.ReadTable(t.Context(), item, "990100")
	}
	h.Must(err)
	var file []byte
	for n := range part.Count() {
		piece, err := h.ReadPiece(part, n)
		h.Must(err)
		file = append(file, piece...)
	}
	if part.Count() != 2 || m.Rows != 40_000 || bytes.Count(file, []byte("\n")) != 40_001 {
		t.Errorf("%d pieces with %d bytes: %+v", part.Count(), len(file), m)
	}
	h.Clock.Move(time.Hour)
	h.Must(h.Poll(t.Context()))
	if _, err := h.ReadPiece(part, 1); err != nil {
		t.Errorf("after an hour: %v", err)
	}
	h.Clock.Move(time.Hour)
	h.Must(h.Poll(t.Context()))
	if _, err := h.ReadPiece(part, 1); !exchange.Is(err, exchange.Expired) {
		t.Errorf("after two hours: %v", err)
	}
}

func TestTableConfiguration(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	lookup := AreaTable()
	lookup.Table = nil
	for cause, c := range map[string]struct {
		item   exchange.CatalogueItem
		config department.Config
	}{
		"about must be area": {lookup, h.TableExport("")},
		"has no subject":     {AreaTable(), h.TableExport("subject: 号码")},
		"no documents":       {AreaTable(), h.TableExport("documents: {column: 证件}")},
	} {
		office := source.Office{Items: []exchange.CatalogueItem{c.item}}
		if err := new(department.Sources).Attach("register", c.config, office); !errors.Is(err, source.ErrMapping) ||
			!strings.Contains(err.Error(), cause) {
			t.Errorf("want %q, got %v", cause, err)
		}
	}
}
