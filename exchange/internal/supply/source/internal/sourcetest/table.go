package sourcetest

import (
	"context"
	"fmt"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/policy"
)

// The headers of a table's export and of its delivered file.
const (
	TableHeader = "区划,号码,姓名,金额\n"
	FileHeader  = "division,id,name,amount,_invalid\n"
)

// AreaTable returns the catalogue entry of a table that is delivered by area.
func AreaTable() exchange.CatalogueItem {
	return exchange.CatalogueItem{Item: Marriage, Holder: "minzheng", Version: 3,
		Table: &exchange.TableSpec{Area: "division", Person: "id"},
		Fields: []exchange.CatalogueField{{Name: "division", Type: "code"}, {Name: "id", Type: "text"},
			{Name: "name", Type: "text"}, {Name: "amount", Type: "number"}}}
}

// TableExport returns the configuration that reads AreaTable from r.csv.
func (h *Holder) TableExport(options string) department.Config {
	return h.Config("tables: {dir: %q, items: {%s: {about: area, file: r.csv, "+
		"fields: {division: 区划, id: 号码, name: 姓名, amount: 金额}, %s}}}", h.Dir, Marriage, options)
}

// ReadTable requests the fields, or all of them.
func (h *Holder) ReadTable(ctx context.Context, item exchange.CatalogueItem, area string, fields ...exchange.Field) (
	exchange.Part, exchange.Manifest, error) {
	if fields == nil {
		for _, f := range item.Fields {
			fields = append(fields, f.Name)
		}
	}
	permit := PermitField(h.T, "zhujian", "minzheng", Marriage, fields[0], func(f *policy.Facts) {
		for _, name := range fields[1:] {
			v := exchange.View{Field: name, Mode: exchange.Value}
			f.Views, f.Rules[0].Fields[name] = append(f.Views, v), []exchange.View{v}
			f.Authority.Views = append(f.Authority.Views, exchange.ItemView{Item: Marriage, View: v})
		}
		f.Grant.Items[0].Views = f.Views
	})
	return h.FetchTable(ctx, permit, item, area)
}

// ReadPiece returns one chunk of a delivered table.
func (h *Holder) ReadPiece(p exchange.Part, n int) ([]byte, error) {
	return h.Piece(exchange.Subject{Kind: exchange.Area}, Marriage, p, n)
}

// WantTable compares the file and its counts of all, invalid and unassigned rows, or the error's code.
func (h *Holder) WantTable(item exchange.CatalogueItem, area, want string, fields ...exchange.Field) exchange.Part {
	h.T.Helper()
	part, m, err := h.ReadTable(h.T.Context(), item, area, fields...)
	var got string
	if err != nil {
		got = string(exchange.AsError(err).Code)
	} else {
		file, err := h.ReadPiece(part, 0)
		h.Must(err)
		if part.Hash != fmt.Sprintf("%x", gm.Emmansun().Sum(file)) || m.Schema != item.Version {
			h.T.Errorf("%+v and %+v do not describe the file", part, m)
		}
		got = fmt.Sprintf("%s%d %d %d", file, m.Rows, m.InvalidRows, m.UnassignedRows)
	}
	if got != want {
		h.T.Errorf("area %s: got (%v)\n%s\nwant\n%s", area, err, got, want)
	}
	return part
}
