package itemdraft

import (
	"regexp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/quality"
)

var periodTitle = regexp.MustCompile(`(?i)月份|年月|年度|季度|批次|所属期|期间|month|period`)

// readSheets adds to the columns the rows of the sheets that the contract has gained. If the same subjects are on
// several sheets, as with one for each month, the sheet's name becomes a column too.
func (d *draft) readSheets() error {
	x, isExport := d.origin.(*exportOrigin)
	if !isExport {
		return nil
	}
	for _, t := range d.contract {
		if t.Setting == quality.SetSheets {
			if err := x.observeSheets(d.columns, t.Values, d.Config.Population); err != nil {
				return err
			}
		}
	}
	if x.sheetNames != nil && !slices.Contains(d.columns, x.sheetNames) && d.countRepeats().looksLikeList() {
		d.columns = append(d.columns, x.sheetNames)
	}
	return nil
}

// offerPeriod makes the column with each row's month a field, if only it can tell a subject's rows apart.
func (d *draft) offerPeriod() {
	for _, c := range d.columns {
		f := &field{column: c}
		if c.name != reading.SheetColumn && !periodTitle.MatchString(c.title()) || !d.isKey([]*field{f}) {
			continue
		}
		if d.fieldOf(c).column == nil {
			f.CatalogueField = exchange.CatalogueField{Name: d.unusedName(c, "period"), Title: c.fieldTitle(),
				TitleEN: "Period", Type: c.fieldType(), Modes: []exchange.Mode{exchange.Compare, exchange.Value}}
			d.fields = append(d.fields, f)
		}
		return
	}
}

func (c *column) fieldTitle() string {
	if c.name == reading.SheetColumn {
		return "工作表"
	}
	return c.title()
}
