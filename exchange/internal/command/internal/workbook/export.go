package workbook

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/xuri/excelize/v2"
)

// escapeLike matches text that a reader would take for the format's _xHHHH_ escape.
var escapeLike = regexp.MustCompile(`_x[0-9A-Fa-f]{4}`)

// Export returns the workbook of a catalogue. It reads the result back, and fails if any value would change.
func Export(items []Item) ([]byte, error) {
	objects, err := convert[[]any](items)
	if err != nil {
		return nil, err
	}
	f := excelize.NewFile()
	defer f.Close()
	if err := f.SetSheetName(f.GetSheetName(0), sheets()[0].name); err != nil {
		return nil, err
	}
	for _, s := range sheets() {
		if err := s.write(f, s.rows(objects)); err != nil {
			return nil, fmt.Errorf("write sheet %s: %w", s.name, err)
		}
	}
	out, err := f.WriteToBuffer()
	if err != nil {
		return nil, err
	}
	back, err := read(out.Bytes())
	if err != nil {
		return nil, err
	}
	if len(back) != len(objects) {
		return nil, errors.New("the workbook does not contain every item")
	}
	for i, o := range objects {
		if at := difference(o, back[i].value, ""); at != "" {
			return nil, fmt.Errorf("%s: %s does not fit a cell: remove line breaks from list values, and control "+
				"characters and outer spaces", items[i].Item, at[1:])
		}
	}
	return out.Bytes(), nil
}

// rows returns the cells of the sheet, with the header first.
func (s sheet) rows(items []any) [][]string {
	rows := [][]string{s.headers()}
	for _, item := range items {
		elements := []any{item}
		if s.list != "" {
			elements, _ = get(item, s.list).([]any)
		}
		for _, e := range elements {
			row := []string{s.columns[0].format(get(item, "/item"))}
			for _, c := range s.columns[1:] {
				row = append(row, c.format(get(e, c.pointer)))
			}
			rows = append(rows, row)
		}
	}
	return rows
}

func (s sheet) headers() (names []string) {
	for _, c := range s.columns {
		names = append(names, c.header)
	}
	return names
}

// write stores every cell as a string, and formats whole columns as text so that what is typed later stays text too.
func (s sheet) write(f *excelize.File, rows [][]string) error {
	const textFormat, columnWidth = 49, 26
	alignment := &excelize.Alignment{Vertical: "top", WrapText: true}
	body, bodyErr := f.NewStyle(&excelize.Style{NumFmt: textFormat, Alignment: alignment})
	head, headErr := f.NewStyle(&excelize.Style{NumFmt: textFormat, Alignment: alignment,
		Font: &excelize.Font{Bold: true}})
	_, err := f.NewSheet(s.name)
	last := columnName(len(s.columns) - 1)
	err = errors.Join(bodyErr, headErr, err, f.SetColWidth(s.name, "A", last, columnWidth),
		f.SetColStyle(s.name, "A:"+last, body),
		f.SetPanes(s.name, &excelize.Panes{Freeze: true, XSplit: 1, YSplit: 1, TopLeftCell: "B2",
			ActivePane: "bottomRight"}))
	for i, row := range rows {
		for j := range row {
			row[j] = escapeLike.ReplaceAllString(row[j], "_x005F$0")
		}
		err = cmp.Or(err, f.SetSheetRow(s.name, fmt.Sprint("A", i+1), &row))
	}
	for i, c := range s.columns {
		if words := c.choices(); words != nil && c.kind != codes {
			list := excelize.NewDataValidation(true)
			list.Sqref = fmt.Sprintf("%s2:%[1]s%d", columnName(i), excelize.TotalRows)
			err = errors.Join(err, list.SetDropList(words), f.AddDataValidation(s.name, list))
		}
	}
	return errors.Join(err, f.SetCellStyle(s.name, "A1", last+"1", head))
}

// columnName returns the letters of a column, counted from 0.
func columnName(i int) string {
	name, _ := excelize.ColumnNumberToName(i + 1) // within any sheet's range
	return name
}

// difference returns the pointer of the first value that differs. A missing value equals an empty one.
func difference(want, got any, at string) string {
	switch want := want.(type) {
	case object:
		for _, name := range slices.Sorted(maps.Keys(want)) {
			if d := difference(want[name], get(got, "/"+name), at+"/"+name); d != "" {
				return d
			}
		}
	case []any:
		list, _ := got.([]any)
		if len(list) != len(want) {
			return at
		}
		for i := range want {
			if d := difference(want[i], list[i], fmt.Sprint(at, "/", i)); d != "" {
				return d
			}
		}
	default:
		if want != got && (got != nil || want != "" && want != false) {
			return at
		}
	}
	return ""
}
