package sourcetest

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
)

// HomeRow is a row as it is written: owner, certificate, area and co-owner.
type HomeRow [4]string

// DrawnRegister is true records, and one way of writing them down.
type DrawnRegister struct {
	people      []string
	count, area map[string]int
	Rows        []HomeRow
	Owners      [][2]string // of each row
	untidy      bool
	Undeclared  bool // the co-owners' column
	Continues   bool // continuation rows are declared
}

func drawRegister(seed uint64) *DrawnRegister {
	r := rand.New(rand.NewPCG(seed, 35))
	d := &DrawnRegister{count: map[string]int{}, area: map[string]int{}, untidy: seed%3 > 0}
	sometimes := func(n int) bool { return d.untidy && r.IntN(n) == 0 }
	d.Undeclared, d.Continues = sometimes(3), sometimes(2)
	for i := range 12 {
		d.people = append(d.people, Numbered(i*1_000_003+r.IntN(900)))
	}
	add := func(row HomeRow, owner, coOwner string) {
		d.Rows, d.Owners = append(d.Rows, row), append(d.Owners, [2]string{owner, coOwner})
	}
	for i, id := range d.people {
		total := 0
		for n := range i % 4 {
			area, coOwner := 30+r.IntN(100), Pick(r, "", "", "", d.people[(i+1+r.IntN(11))%12])
			row := HomeRow{id, fmt.Sprintf("H%d-%d", i, n+1), strconv.Itoa(area), coOwner}
			for _, owner := range []string{id, coOwner} {
				d.count[owner]++
				d.area[owner] += area
			}
			if total += area; n > 0 && sometimes(3) {
				row[0] = Pick(r, "", "", "同上", "〃")
			} else if sometimes(4) {
				row[0] = Pick(r, id+" ", id[:6]+id[8:17], strings.ToLower(id), id[:14]+"****")
			}
			if sometimes(5) {
				row[2] = Pick(r, row[2]+".00", " "+row[2], "", "#REF!", "同上", "=B2*2")
			}
			add(row, id, coOwner)
		}
		if total == 0 && sometimes(2) {
			add(HomeRow{id, Pick(r, "无", "无房", "-", "/", "N/A"), Pick(r, "", "0")}, id, "")
		} else if total > 0 && sometimes(3) {
			add(HomeRow{Pick(r, id, ""), Pick(r, "小计", "合 计", "Subtotal"), strconv.Itoa(total)}, id, "")
		}
	}
	return d
}

// Options declares the co-owners' column. Unidentified rows are all tolerated, so that they hide nothing.
func (d *DrawnRegister) Options(column string) string {
	if d.Undeclared {
		return "max_nobodys_percent: 100"
	}
	return "max_nobodys_percent: 100, other_subjects: [" + column + "]"
}

// CheckTruthOrError asks every kind of total about everybody, of a whole source and then of a partly loaded one. open
// starts a source with all rows, and returns the function that cuts it to its first n.
func CheckTruthOrError(h *Homes, seeds uint64, open func(*DrawnRegister) (cut func(n int))) {
	h.T.Helper()
	answered, asked := 0, 0
	for seed := range seeds {
		d := drawRegister(seed)
		cut := open(d)
		for _, whole := range []bool{true, false} {
			if !whole {
				cut(int(seed*5) % (len(d.Rows) * 3 / 4))
			}
			for _, id := range d.people {
				n, area := d.count[id], d.area[id]
				for predicate, truth := range map[string]bool{
					fmt.Sprint("count(cert)<=", n): true, fmt.Sprint("count(cert)>=", max(n, 1)): n > 0,
					fmt.Sprint("sum(area)<=", area): true, fmt.Sprint("sum(area)>=", max(area, 1)): n > 0,
				} {
					if got := h.Ask(id, predicate); got != fmt.Sprint(truth) && (h.Err == nil || whole && !d.untidy) {
						h.T.Fatalf("seed %d, whole %v: %s of %s: got %s (%v)\n%q", seed, whole, predicate, id, got,
							h.Err, d.Rows)
					}
					if whole && d.untidy {
						if asked++; h.Err == nil {
							answered++
						}
					}
				}
			}
		}
	}
	if answered < asked/4 {
		h.T.Errorf("only %d of %d requests about untidy data were answered", answered, asked)
	}
}

// Pick returns a random element.
func Pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }
