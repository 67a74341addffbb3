package source_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/xuri/excelize/v2"

	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func TestTotalsAreTrueOrErrors(t *testing.T) {
	t.Parallel()
	csv := func(_ *Homes, rows []HomeRow) string {
		text := "号码,证号,面积,共有人\n"
		for _, row := range rows {
			text += strings.Join(row[:], ",") + "\n"
		}
		return text
	}
	// A blank owner or area is merged with the cell above it.
	workbook := func(h *Homes, rows []HomeRow) string {
		return h.Workbook(csv(h, rows), func(f *excelize.File, sheet string) (err error) {
			for i := 1; i < len(rows); i++ {
				for column, name := range map[int]string{0: "A", 2: "C"} {
					if rows[i][column] == "" && rows[i-1][column] != "" {
						err = errors.Join(err, f.MergeCell(sheet, fmt.Sprint(name, i+1), fmt.Sprint(name, i+2)))
					}
				}
			}
			return err
		})
	}
	for name, write := range map[string]func(*Homes, []HomeRow) string{"CSV": csv, "workbook": workbook} {
		t.Run(name, func(t *testing.T) {
			h := NewHomes(t)
			CheckTruthOrError(h, 30, func(d *DrawnRegister) func(int) {
				h.OpenExport(write(h, d.Rows), fmt.Sprint(d.Options("共有人"), ", continuation_rows: ", d.Continues))
				return func(n int) { h.Export(write(h, d.Rows[:n])) }
			})
		})
	}
	t.Run("service", func(t *testing.T) {
		h := NewHomes(t)
		CheckTruthOrError(h, 12, func(d *DrawnRegister) func(int) {
			var lost atomic.Int32
			h.OpenService(d.Options("/@co")+", ignore: [/@co]", func(id, page string) string {
				total, rows := 0, ""
				for i, row := range d.Rows {
					if !slices.Contains(d.Owners[i][:], id) {
						continue
					}
					if i < len(d.Rows)-int(lost.Load()) && strconv.Itoa(total/2) == page {
						rows += fmt.Sprintf("<row id=%q cert=%q area=%q co=%q/>", row[0], row[1], row[2], row[3])
					}
					total++
				}
				return fmt.Sprintf(`<r total="%d">%s</r>`, total, cmp.Or(rows, "<row/>"))
			})
			return func(n int) { lost.Store(int32(len(d.Rows) - n)) }
		})
	})
}
