package timestamp

import (
	"bytes"
	"errors"
	"fmt"
	"math/bits"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/rfc3161"
	"xinqiao/crypto/rfc3161/tsatest"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// A world is a ledger with its stamps and a clock.
type world struct {
	*merkle.Tree
	t       testing.TB
	now     time.Time
	records []Record
	reads   int
	roots   [][]byte
}

func start() time.Time { return time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC) }

func newWorld(t testing.TB) *world {
	return &world{Tree: merkle.New(gm.Emmansun()), t: t, now: start()}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (w *world) Origin() string                      { return "example.org/ledger" }
func (w *world) Root(size uint64) (gm.Digest, error) { return w.RootAt(size) }

func (w *world) head(size uint64) checkpoint.Checkpoint {
	return checkpoint.Checkpoint{Origin: w.Origin(), Size: size, Root: must(w.Root(size))}
}

func (w *world) history() History {
	return History{Engine: gm.Emmansun(), Count: uint64(len(w.records)), Read: func(number uint64) (Record, error) {
		w.reads++
		return w.records[number], nil
	}}
}

// authority returns a new one, whose certificate is valid for some years from now.
func (w *world) authority(algorithm tsatest.Algorithm, years int) *tsatest.Authority {
	a := tsatest.New(tsatest.Config{Now: func() time.Time { return w.now }, Algorithm: algorithm,
		Name: fmt.Sprint("TSA ", len(w.roots)), NotAfter: w.now.AddDate(years, 0, 0), Accuracy: time.Second})
	w.roots = append(w.roots, a.Root)
	return a
}

func (w *world) grow(entries int) {
	for range entries {
		w.Append(merkle.LeafHash(gm.Emmansun(), fmt.Append(nil, w.Size())))
	}
}

// stampMonthly adds three entries and a stamp in each of some months.
func (w *world) stampMonthly(a *tsatest.Authority, months int) {
	for range months {
		w.grow(3)
		s := must(w.history().Next(w.head(w.Size())))
		token := must(rfc3161.Parse(a.Stamp(rfc3161.SM3, s.Encode())))
		v := must(token.Verify(s.Encode(), must(rfc3161.ParseRoots(a.Root)), w.now))
		w.records = append(w.records, must(w.history().Record(s, token.DER, v)))
		w.now = w.now.AddDate(0, 1, 0)
	}
}

func (w *world) file(size, entry uint64) *File {
	return must(Parse(must(w.history().File(w, size, entry)).Encode()))
}

func (w *world) verify(f *File, size, entry uint64) Result {
	return f.Verify(gm.Emmansun(), w.head(size), entry, must(rfc3161.ParseRoots(w.roots...)), w.now)
}

func (w *world) want(name string, got Result, verdict Verdict, reason error) {
	w.t.Helper()
	if got.Verdict != verdict || reason != nil && !errors.Is(got.Reason, reason) {
		w.t.Errorf("%s: %v (%v), want %v (%v)", name, got.Verdict, got.Reason, verdict, reason)
	}
	if got.NoLaterThan.IsZero() == (verdict == Valid) {
		w.t.Errorf("%s: the verdict %v has the date %v", name, got.Verdict, got.NoLaterThan)
	}
}

func TestRenewalsDateTheFirstEntryAfterTenYears(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.stampMonthly(w.authority(tsatest.ECDSA, 4), 40)
	early := w.file(2, 0)
	w.want("before the certificate expires", w.verify(early, 2, 0), Valid, nil)
	w.stampMonthly(w.authority(tsatest.SM2, 4), 40)
	w.stampMonthly(w.authority(tsatest.RSA, 4), 40)

	w.want("without a renewal", w.verify(early, 2, 0), Unknown, rfc3161.ErrExpired)
	renewed := w.file(2, 0)
	got := w.verify(renewed, 2, 0)
	w.want("renewed", got, Valid, nil)
	want := Result{Verdict: Valid, NoLaterThan: start().Add(time.Second), Authority: "CN=TSA 0", Renewals: 2,
		Expires: start().AddDate(4, 80, 0)}
	if got != want || len(early.Stamps) != 1 || len(renewed.Stamps) != 3 {
		t.Errorf("got %+v from %d stamps, want %+v from 3", got, len(renewed.Stamps), want)
	}
	for entry := uint64(0); entry < w.Size(); entry += 7 {
		for _, size := range []uint64{entry + 1, w.Size()} { // smaller and larger than the stamped checkpoint
			got := w.verify(w.file(size, entry), size, entry)
			if want := start().AddDate(0, int(entry/3), 0).Add(time.Second); !got.NoLaterThan.Equal(want) {
				t.Errorf("entry %d of %d: %+v, want %v", entry, size, got, want)
			}
		}
	}

	cut := w.file(2, 0)
	cut.Stamps = cut.Stamps[:2]
	w.want("without the last renewal", w.verify(cut, 2, 0), Unknown, rfc3161.ErrExpired)
	all := w.roots
	for i := range all {
		w.roots = append(append([][]byte{}, all[:i]...), all[i+1:]...)
		w.want(fmt.Sprint("without root ", i), w.verify(renewed, 2, 0), Unknown, rfc3161.ErrUntrusted)
	}
	w.want("without roots", renewed.Verify(gm.Emmansun(), w.head(2), 0, rfc3161.Roots{}, w.now), Unknown, nil)
}

func TestLateRenewalGivesTheLaterDate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.stampMonthly(w.authority(tsatest.ECDSA, 1), 2)
	w.now = start().AddDate(2, 0, 0)
	w.stampMonthly(w.authority(tsatest.ECDSA, 1), 2)
	if got := w.verify(w.file(1, 0), 1, 0); !got.NoLaterThan.Equal(start().AddDate(2, 0, 0).Add(time.Second)) {
		t.Errorf("got %+v, want the time of the second authority's first stamp", got)
	}

	late := &File{Checkpoint: w.head(3)}
	for _, number := range []uint64{0, 2} {
		r, s, _ := w.history().stamp(number)
		late.Stamps = append(late.Stamps, Stamp{Statement: s, Token: r.Token})
	}
	late.Stamps[1].Proof = must(w.history().inclusion(0, 0, 2))
	w.want("renewed after the certificate expired", w.verify(late, 3, 0), Unknown, rfc3161.ErrExpired)
}

func TestChangesAreInvalid(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.stampMonthly(w.authority(tsatest.ECDSA, 4), 5)
	w.stampMonthly(w.authority(tsatest.ECDSA, 4), 2)
	const size, entry = 10, 4
	changes := map[string]func(s *Stamp){
		"signature":     func(s *Stamp) { s.Token[len(s.Token)-1] ^= 1 },
		"cut token":     func(s *Stamp) { s.Token = s.Token[:100] },
		"other token":   func(s *Stamp) { s.Token = w.records[0].Token },
		"root":          func(s *Stamp) { s.Statement.Checkpoint.Root[0] ^= 1 },
		"size":          func(s *Stamp) { s.Statement.Checkpoint.Size++ },
		"origin":        func(s *Stamp) { s.Statement.Checkpoint.Origin += "2" },
		"number":        func(s *Stamp) { s.Statement.Number++ },
		"earlier":       func(s *Stamp) { s.Statement.Earlier[0] ^= 1 },
		"proof":         func(s *Stamp) { s.Proof[0][0] ^= 1 },
		"missing proof": func(s *Stamp) { s.Proof = nil },
	}
	for name, change := range changes {
		for i := range 2 {
			f := w.file(size, entry)
			change(&f.Stamps[i])
			w.want(fmt.Sprint(name, " of stamp ", i), w.verify(f, size, entry), Invalid, nil)
		}
	}
	f := w.file(size, entry)
	w.want("the newest stamped entry", w.verify(f, size, 5), Valid, nil)
	w.want("a newer entry", w.verify(f, size, 6), Invalid, ErrNewerEntry)
	w.want("an entry outside the evidence", w.verify(w.file(4, 3), 4, 4), Invalid, ErrNewerEntry)
	w.want("other evidence", w.verify(f, size+1, entry), Invalid, ErrOtherEvidence)
	w.want("no stamp", w.verify(&File{Checkpoint: w.head(size)}, size, entry), Invalid, nil)
	w.roots = w.roots[:1]
	w.want("an untrusted renewal that is not needed yet", w.verify(f, size, entry), Valid, nil)

	other := newWorld(t)
	other.Append(gm.Digest{1})
	other.grow(20)
	other.roots = w.roots
	f.Checkpoint = other.head(size)
	w.want("a changed entry", other.verify(f, size, entry), Invalid, merkle.ErrProof)
	if _, err := w.history().File(other, size, entry); !errors.Is(err, merkle.ErrProof) {
		t.Errorf("a file from the stamps of another tree: %v", err)
	}
	w.grow(1)
	if _, err := w.history().File(w, w.Size(), w.Size()-1); !errors.Is(err, ErrNotStamped) {
		t.Errorf("a file for an entry that is newer than every stamp: %v", err)
	}
	if _, err := w.history().Next(w.head(size)); err == nil {
		t.Error("a smaller checkpoint is stamped after a larger one")
	}
}

// The tokens are not real here, because nothing but Verify reads them.
func TestTenYearsOfHourlyStampsNeedFewReads(t *testing.T) {
	t.Parallel()
	const stamps, year = 87600, 8760
	w := newWorld(t)
	w.grow(1)
	head := w.head(1)
	edge := must(merkle.NewEdge(gm.Emmansun(), 0, nil))
	for i := range stamps {
		s := Statement{Checkpoint: head, Number: uint64(i), Earlier: edge.Root()}
		if i%1000 == 0 && must(w.history().Next(head)) != s {
			t.Fatalf("statement %d differs from the one that package merkle gives", i)
		}
		v := rfc3161.Verified{NoLaterThan: start().Add(time.Duration(i) * time.Hour),
			Certificate: []byte{byte(i / year)}, Expires: start().AddDate(i/year+2, 0, 0)}
		w.records = append(w.records, must(w.history().Record(s, []byte{1}, v)))
		edge.Append(w.records[i].Subtrees[0])
	}
	w.reads = 0
	f := w.file(1, 0)
	if len(f.Stamps) > 10 || w.reads > 3*len(f.Stamps)*bits.Len(stamps) {
		t.Errorf("a file of %d stamps needs %d reads", len(f.Stamps), w.reads)
	}
}

func sample(t testing.TB) []byte {
	w := newWorld(t)
	w.stampMonthly(w.authority(tsatest.ECDSA, 4), 2)
	w.stampMonthly(w.authority(tsatest.SM2, 4), 1)
	return w.file(2, 0).Encode()
}

func TestParse(t *testing.T) {
	t.Parallel()
	good := string(sample(t))
	for name, text := range map[string]string{
		"CRLF and BOM":  "\ufeff" + strings.ReplaceAll(good, "\n", "\r\n"),
		"other escapes": strings.ReplaceAll(good, "/", `\/`),
	} {
		if f, err := Parse([]byte(text)); err != nil || string(f.Encode()) != good {
			t.Errorf("%s: %v", name, err)
		}
	}
	for want, text := range map[string]string{
		"JSON":             good[:len(good)/2],
		"larger than":      good + strings.Repeat(" ", MaxFileSize),
		"this version":     strings.Replace(good, "timestamp/1", "timestamp/2", 1),
		"unknown":          strings.Replace(good, "{", `{"note": "",`, 1),
		"repeated":         strings.Replace(good, `"token"`, `"token": "AA==", "token"`, 1),
		"0 stamps":         `{"format": "xinqiao-timestamp/1"}`,
		"statement":        strings.Replace(good, `"statement": "`, `"statement": "AAAA`, 1),
		"list of at most":  strings.Replace(good, `"proof": "`, `"proof": "AAAA`, 1),
		"not a checkpoint": strings.Replace(good, `\n2\n`, `\n02\n`, 1),
	} {
		if _, err := Parse([]byte(text)); !errors.Is(err, ErrFormat) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

// TestFormat pins the bytes of section 12 of FORMAT.md.
func TestFormat(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	s := Statement{Checkpoint: checkpoint.Checkpoint{Origin: "o", Size: 7}, Number: 3}
	zero := strings.Repeat("A", 43) + "=\n"
	if want := "SM-1\x00xinqiao/timestamp/v1\x00o\n7\n" + zero + "3\n" + zero; string(s.Encode()) != want {
		t.Errorf("the statement is %q, want %q", s.Encode(), want)
	}
	leaf := e.Sum([]byte("\x00SM-1\x00xinqiao/timestamp-leaf/v1\x00\x00\x00\x00\x02abc"))
	if leafHash(e, []byte("ab"), []byte("c")) != leaf {
		t.Error("the leaf hash has changed")
	}
}

func FuzzParse(f *testing.F) {
	f.Add(sample(f))
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := Parse(data)
		if err != nil {
			return
		}
		if again, err := Parse(file.Encode()); err != nil || !bytes.Equal(again.Encode(), file.Encode()) {
			t.Errorf("the file does not survive encoding: %v", err)
		}
		if got := file.Verify(gm.Emmansun(), file.Checkpoint, 0, rfc3161.Roots{}, start()); got.Verdict == Valid {
			t.Error("valid without a root")
		}
	})
}
