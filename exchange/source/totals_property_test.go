package source_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/xuri/excelize/v2"
)

// homeRow is a row as it is written: owner, certificate, area and co-owner.
type homeRow [4]string

// drawnRegister is true records, and one way of writing them down.
type drawnRegister struct {
	people      []string
	count, area map[string]int
	rows        []homeRow
	owners      [][2]string // of each row
	untidy      bool
	undeclared  bool // the co-owners' column
	continues   bool // continuation rows are declared
}

func drawRegister(seed uint64) *drawnRegister {
	r := rand.New(rand.NewPCG(seed, 35))
	d := &drawnRegister{count: map[string]int{}, area: map[string]int{}, untidy: seed%3 > 0}
	sometimes := func(n int) bool { return d.untidy && r.IntN(n) == 0 }
	d.undeclared, d.continues = sometimes(3), sometimes(2)
	for i := range 12 {
		d.people = append(d.people, numbered(i*1_000_003+r.IntN(900)))
	}
	add := func(row homeRow, owner, coOwner string) {
		d.rows, d.owners = append(d.rows, row), append(d.owners, [2]string{owner, coOwner})
	}
	for i, id := range d.people {
		total := 0
		for n := range i % 4 {
			area, coOwner := 30+r.IntN(100), pick(r, "", "", "", d.people[(i+1+r.IntN(11))%12])
			row := homeRow{id, fmt.Sprintf("H%d-%d", i, n+1), strconv.Itoa(area), coOwner}
			for _, owner := range []string{id, coOwner} {
				d.count[owner]++
				d.area[owner] += area
			}
			if total += area; n > 0 && sometimes(3) {
				row[0] = pick(r, "", "", "同上", "〃")
			} else if sometimes(4) {
				row[0] = pick(r, id+" ", id[:6]+id[8:17], strings.ToLower(id), id[:14]+"****")
			}
			if sometimes(5) {
				row[2] = pick(r, row[2]+".00", " "+row[2], "", "#REF!", "同上", "=B2*2")
			}
			add(row, id, coOwner)
		}
		if total == 0 && sometimes(2) {
			add(homeRow{id, pick(r, "无", "无房", "-", "/", "N/A"), pick(r, "", "0")}, id, "")
		} else if total > 0 && sometimes(3) {
			add(homeRow{pick(r, id, ""), pick(r, "小计", "合 计", "Subtotal"), strconv.Itoa(total)}, id, "")
		}
	}
	return d
}

// options declares the co-owners' column. Unidentified rows are all tolerated, so that they hide nothing.
func (d *drawnRegister) options(column string) string {
	if d.undeclared {
		return "max_nobodys_percent: 100"
	}
	return "max_nobodys_percent: 100, other_subjects: [" + column + "]"
}

// checkTruthOrError asks every kind of total about everybody, of a whole source and then of a partly loaded one. open
// starts a source with all rows, and returns the function that cuts it to its first n.
func checkTruthOrError(h *homes, seeds uint64, open func(*drawnRegister) (cut func(n int))) {
	h.t.Helper()
	answered, asked := 0, 0
	for seed := range seeds {
		d := drawRegister(seed)
		cut := open(d)
		for _, whole := range []bool{true, false} {
			if !whole {
				cut(int(seed*5) % (len(d.rows) * 3 / 4))
			}
			for _, id := range d.people {
				n, area := d.count[id], d.area[id]
				for predicate, truth := range map[string]bool{
					fmt.Sprint("count(cert)<=", n): true, fmt.Sprint("count(cert)>=", max(n, 1)): n > 0,
					fmt.Sprint("sum(area)<=", area): true, fmt.Sprint("sum(area)>=", max(area, 1)): n > 0,
				} {
					if got := h.ask(id, predicate); got != fmt.Sprint(truth) && (h.err == nil || whole && !d.untidy) {
						h.t.Fatalf("seed %d, whole %v: %s of %s: got %s (%v)\n%q", seed, whole, predicate, id, got,
							h.err, d.rows)
					}
					if whole && d.untidy {
						if asked++; h.err == nil {
							answered++
						}
					}
				}
			}
		}
	}
	if answered < asked/4 {
		h.t.Errorf("only %d of %d requests about untidy data were answered", answered, asked)
	}
}

func TestTotalsAreTrueOrErrors(t *testing.T) {
	t.Parallel()
	csv := func(_ *homes, rows []homeRow) string {
		text := "号码,证号,面积,共有人\n"
		for _, row := range rows {
			text += strings.Join(row[:], ",") + "\n"
		}
		return text
	}
	// A blank owner or area is merged with the cell above it.
	workbook := func(h *homes, rows []homeRow) string {
		return h.workbook(csv(h, rows), func(f *excelize.File, sheet string) (err error) {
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
	for name, write := range map[string]func(*homes, []homeRow) string{"CSV": csv, "workbook": workbook} {
		t.Run(name, func(t *testing.T) {
			h := newHomes(t)
			checkTruthOrError(h, 30, func(d *drawnRegister) func(int) {
				h.openExport(write(h, d.rows), fmt.Sprint(d.options("共有人"), ", continuation_rows: ", d.continues))
				return func(n int) { h.export(write(h, d.rows[:n])) }
			})
		})
	}
	t.Run("service", func(t *testing.T) {
		h := newHomes(t)
		checkTruthOrError(h, 12, func(d *drawnRegister) func(int) {
			var lost atomic.Int32
			h.openService(d.options("/@co")+", ignore: [/@co]", func(id, page string) string {
				total, rows := 0, ""
				for i, row := range d.rows {
					if !slices.Contains(d.owners[i][:], id) {
						continue
					}
					if i < len(d.rows)-int(lost.Load()) && strconv.Itoa(total/2) == page {
						rows += fmt.Sprintf("<row id=%q cert=%q area=%q co=%q/>", row[0], row[1], row[2], row[3])
					}
					total++
				}
				return fmt.Sprintf(`<r total="%d">%s</r>`, total, cmp.Or(rows, "<row/>"))
			})
			return func(n int) { lost.Store(int32(len(d.rows) - n)) }
		})
	})
}
