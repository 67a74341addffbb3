package source_test

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

// randomCitizen draws from few regions and days, so that numbers are close to each other. Region 99 is not assigned.
func randomCitizen(r *rand.Rand) string {
	digits := fmt.Sprintf("99%s%s%03d", Pick(r, "0102", "0103", "2205", "4300"),
		Pick(r, "19880808", "19880809", "19651231", "20010110", "20100301"), r.IntN(1000))
	return digits + string(exchange.CitizenCheck(digits))
}

func respell(r *rand.Rand, id string) string {
	if id[6:8] == "19" && r.IntN(4) == 0 {
		id = id[:6] + id[8:17]
	}
	id = Pick(r, id, strings.ToLower(id), id[:6]+" "+id[6:], id[:9]+"\u200b"+id[9:])
	id = Pick(r, id, width.Widen.String(id))
	return Pick(r, id, " "+id, id+"\t", "'"+id, `="`+id+`"`, "\u3000"+id+"\u00a0", "\u202d"+id+"\u202c")
}

// damage returns a damaged form that is not itself a valid number: nothing could tell that from a clean row.
func damage(r *rand.Rand, id string) string {
	for {
		i, digit := r.IntN(17), strconv.Itoa(r.IntN(10))
		forms := []string{id[:10+r.IntN(8)], id[:6] + "********" + id[14:], id[:4] + "***" + id[16:], id[:14] + "XXXX",
			id[:i] + digit + id[i+1:], id[:17] + digit, id[:i] + id[i+1:], id[:i] + digit + id[i:],
			id[:i] + id[i+1:i+2] + id[i:i+1] + id[i+2:], strings.ReplaceAll(id, "0", "O"), id + "（已故）", id[:15] + "000",
			(id[:6+r.IntN(9)] + "000000000000")[:18]}
		if f, err := strconv.ParseFloat(id, 64); err == nil {
			forms = append(forms, strconv.FormatFloat(f, 'E', 3+r.IntN(14), 64), strconv.FormatFloat(f, 'f', r.IntN(3)-1, 64))
		}
		if form := Pick(r, forms...); Person(strings.TrimSuffix(form, ".0")).Check(exchange.Real) != nil {
			return form
		}
	}
}

// save writes rows in one of the ways that programs do.
func save(h *Holder, r *rand.Rand, rows [][]string) string {
	var out strings.Builder
	w := csv.NewWriter(&out)
	w.Comma, w.UseCRLF = Pick(r, ',', ';', '\t'), r.IntN(2) == 0
	h.Must(w.WriteAll(slices.Concat(Pick(r, nil, [][]string{{"登记表"}, {}}), [][]string{{"号码", " 值"}}, rows,
		Pick(r, nil, [][]string{{"合计", "12"}}))))
	encoding := Pick(r, unicode.UTF8, unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		simplifiedchinese.GB18030)
	text, err := encoding.NewEncoder().String(out.String())
	h.Must(err)
	return text
}

// TestNobodyInARegisterGetsNoRecord: a person gets their own row or a final error, whatever the spelling or damage.
// The tolerance for unidentified rows is at its widest, so that it hides nothing.
func TestNobodyInARegisterGetsNoRecord(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.Must(h.AttachExport(exchange.Real, "text", "max_nobodys_percent: 100"))
	const distant = "980101197001010013" // is like nobody else, and shows that the column is not rounded
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		ids := []string{distant[:17] + string(exchange.CitizenCheck(distant))}
		rows, damaged := [][]string{{ids[0], "row 0"}}, r.IntN(5)
		for len(ids) < 12 {
			if id := randomCitizen(r); !slices.Contains(ids, id) {
				cell := respell(r, id)
				if len(ids) <= damaged {
					cell = damage(r, id)
				}
				rows, ids = append(rows, []string{cell, fmt.Sprint("row ", len(ids))}), append(ids, id)
			}
		}
		h.Export(save(h, r, rows))
		for i, id := range ids {
			allowed := []string{rows[i][1], Quarantined}
			if i == 0 || damaged == 0 {
				allowed = allowed[:1]
			}
			if got := h.Get(id, "v"); !slices.Contains(allowed, got) {
				t.Fatalf("seed %d: %s, stored as %q: got %s, want %q", seed, id, rows[i][0], got, allowed)
			}
		}
		if id := randomCitizen(r); !slices.Contains(ids, id) {
			if got := h.Get(id, "v"); got != NoRecord && (got != Quarantined || damaged == 0) {
				t.Fatalf("seed %d: %s is not in the register, and got %s", seed, id, got)
			}
		}
	}
}

// A valid number that ends in 000 is trusted only beside numbers that have kept their digits.
func TestValidNumberThatLooksRounded(t *testing.T) {
	t.Parallel()
	var id string
	for r := rand.New(rand.NewPCG(1, 0)); !strings.HasSuffix(id, "000"); {
		id = randomCitizen(r)
	}
	neighbour := id[:15] + "55" + string(exchange.CitizenCheck(id[:15]+"55"))
	exact := IDOther[:17] + string(exchange.CitizenCheck(IDOther)) + ",b\n"
	h := NewHolder(t)
	h.Must(h.AttachExport(exchange.Real, "text", ""))
	for others, want := range map[string][2]string{
		exact: {"a", NoRecord}, "": {Quarantined, Quarantined}, exact + "9.80101E+17,c\n": {Quarantined, Quarantined},
	} {
		h.Export("号码,值\n" + id + ",a\n" + others)
		h.Want(id, "v", want[0])
		h.Want(neighbour, "v", want[1])
	}
}

// BenchmarkLoadRegister loads a clean export of 100,000 rows.
func BenchmarkLoadRegister(b *testing.B) {
	h := NewHolder(b)
	content := []byte("号码,值\n")
	for i := range 100_000 {
		born := time.Date(1950, 1, 1+i/10, 0, 0, 0, 0, time.UTC)
		digits := fmt.Sprintf("990102%s%03d", born.Format("20060102"), 11+i%10)
		content = fmt.Appendf(content, "%s%c,已婚\n", digits, exchange.CitizenCheck(digits))
	}
	h.Export(string(content) + "共100000条\n")
	for b.Loop() {
		h.Must(h.AttachExport(exchange.Real, "text", ""))
		h.Must(h.Probe(b.Context()))
		h.Must(h.Close())
		*h.Sources = department.Sources{} // release the rows
	}
}
