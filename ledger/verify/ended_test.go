package verify

import (
	"slices"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

// reissued is a ledger in which minzheng's first certificate ends, comes back and ends again. It signs
// with that one all the time.
type reissued struct {
	*world
	set, before, renewed, during, forgotten, after, again, later, withdrawn, last uint64
}

func newReissued(t *testing.T) (w reissued) {
	t.Helper()
	w.world = newWorld(t)
	first, next := w.depts["minzheng"], w.admit(t, "minzheng", cert.Signing)
	says := func(a ledger.Action, by dept, earlier ...dept) ledger.Entry {
		c := ledger.FactChange{Type: ledger.FactCert, Key: "minzheng", Action: a}
		if a == ledger.Set {
			certs := ledger.Certs{Sign: by.DER, Enc: []byte("enc")}
			for _, e := range earlier {
				certs.Earlier = append(certs.Earlier, ledger.CertPair{Sign: e.DER, Enc: []byte("enc")})
			}
			c.Content = canon.MustMarshal(certs)
		}
		return ledger.Entry{Kind: ledger.KindFact, Author: exchange.Authority, Fact: &c}
	}
	own := func(e ledger.Entry) ledger.Entry { e.Author = "minzheng"; return e }
	view := ledger.Entry{Kind: ledger.KindView, Author: "minzheng", View: &ledger.Viewing{Action: "search"}}
	w.set = w.add(t, says(ledger.Set, first))
	w.before = w.add(t, view)
	w.renewed = w.add(t, says(ledger.Set, next, first))
	w.during = w.add(t, view)
	w.forgotten = w.add(t, own(says(ledger.Set, next)), view) // the frame that ends a certificate is signed under it
	w.after = w.add(t, view)
	w.again = w.add(t, says(ledger.Set, first))
	w.later = w.add(t, view)
	w.withdrawn = w.add(t, says(ledger.Withdraw, first))
	w.last = w.add(t, view)
	return w
}

// ended is a file with entries and manifests from before and after their certificates had ended.
type ended struct {
	file, trust []byte
	want        Reason
}

func underEnded(t *testing.T) map[string]ended {
	t.Helper()
	w := newReissued(t)
	files, trust := map[string]ended{}, encodedTrust(t, w.trust())
	others := []exchange.Dept{"zhujian", "gongan"}
	for name, c := range map[string]struct {
		by      exchange.Dept
		entries []uint64
		want    Reason
	}{
		"signed before the end":        {"zhujian", []uint64{w.set, w.before, w.forgotten, w.withdrawn}, ""},
		"renewed":                      {"zhujian", []uint64{w.set, w.renewed, w.during}, ""},
		"in the frame that ends it":    {"zhujian", []uint64{w.set, w.forgotten, w.forgotten + 1}, ""},
		"signed after it":              {"zhujian", []uint64{w.set, w.forgotten, w.after}, ReasonCertificate},
		"the end is not in the file":   {"zhujian", []uint64{w.set, w.after}, ""},
		"what it was is not":           {"zhujian", []uint64{w.forgotten, w.after}, ""},
		"in force again":               {"zhujian", []uint64{w.set, w.forgotten, w.again, w.later}, ""},
		"withdrawn":                    {"zhujian", []uint64{w.again, w.withdrawn, w.last}, ReasonCertificate},
		"exported after it":            {"minzheng", []uint64{w.again, w.withdrawn}, ReasonCertificate},
		"exported, nothing is said":    {"minzheng", []uint64{w.again, w.last}, ""},
		"another's certificates ended": {"gongan", []uint64{w.again, w.withdrawn}, ""},
	} {
		sel := w.selection(t, c.entries)
		sel.Exporter, sel.Proofs[0].Checkpoint = c.by, string(w.note(t, others...))
		file, err := Export(engine, w.depts[c.by], sel)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = ended{file, trust, c.want}
	}
	sel := w.selection(t, []uint64{w.again, w.withdrawn})
	sel.Exporter = "zhujian"
	file, err := Export(engine, w.depts["zhujian"], sel)
	if err != nil {
		t.Fatal(err)
	}
	files["cosigned after it"] = ended{file, trust, ReasonCertificate}

	for name, c := range map[string]struct {
		Range
		by        exchange.Dept
		cosigners []exchange.Dept
		want      Reason
	}{
		"a range up to the end":              {Range{0, w.after}, "zhujian", others, ""},
		"a range beyond it":                  {Range{0, w.after + 1}, "zhujian", others, ReasonCertificate},
		"a range without what it was":        {Range{w.forgotten, w.after + 1}, "zhujian", others, ReasonCertificate},
		"a range behind the end":             {Range{w.after, w.last}, "zhujian", others, ""},
		"a range, exported after it":         {Range{w.again, w.last}, "minzheng", others, ""},
		"a range, cosigned after it":         {Range{w.again, w.last}, "zhujian", append(others, "minzheng"), ""},
		"an exporter that nobody has listed": {Range{w.last, w.last + 1}, "minzheng", append(others, "minzheng"), ""},
	} {
		files[name] = ended{exported(t, w.world, w.rangeBy(t, c.Range, c.by, c.cosigners...)), trust, c.want}
	}
	w = w.cut(t)
	for name, c := range map[string]struct {
		by        exchange.Dept
		cosigners []exchange.Dept
		want      Reason
	}{
		"a whole range":                         {"zhujian", others, ""},
		"a whole range, exported after the end": {"minzheng", others, ReasonCertificate},
		"a whole range, cosigned after the end": {"zhujian", append(others, "minzheng"), ReasonCertificate},
	} {
		files[name] = ended{exported(t, w.world, w.rangeBy(t, Range{w.again, w.tree.Size()}, c.by, c.cosigners...)), trust, c.want}
	}
	return files
}

// cut is the ledger as it was before the last entry.
func (w reissued) cut(t *testing.T) reissued {
	t.Helper()
	tree := merkle.New(engine)
	for i := range w.last {
		tree.Append(merkle.LeafHash(engine, w.leaf[i]))
	}
	w.world = &world{depts: w.depts, leaf: w.leaf, frame: w.frame, tree: tree}
	return w
}

// rangeBy is rangeOf by another exporter, under a tree head of other cosigners.
func (w *world) rangeBy(t *testing.T, r Range, by exchange.Dept, cosigners ...exchange.Dept) RangeSelection {
	t.Helper()
	s := w.rangeOf(t, r, nil)
	s.Exporter, s.Note = by, w.note(t, cosigners...)
	return s
}

// TestNothingIsSignedUnderAnEndedCertificate: a quorum would have to have lied for such an entry to stand in the tree.
func TestNothingIsSignedUnderAnEndedCertificate(t *testing.T) {
	t.Parallel()
	for name, c := range underEnded(t) {
		trust, err := ParseTrust(c.trust)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := rerun(c.file, trust, nil); c.want == "" && err != nil || c.want != "" && reason(err) != c.want {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

// TestAnHonestExporterTellsThatACertificateCameBack: without it, its end alone would make honest signatures look false.
func TestAnHonestExporterTellsThatACertificateCameBack(t *testing.T) {
	t.Parallel()
	w := newReissued(t).cut(t)
	var all []ledger.Recorded
	for i := range w.tree.Size() {
		leaf, entry, err := ledger.DecodeLeaf(w.leaf[i])
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, ledger.Recorded{Index: i, Leaf: leaf, Entry: entry})
	}
	first := engine.Sum(w.depts["minzheng"].DER)
	for place, want := range map[uint64][]uint64{
		w.before: {w.again, w.withdrawn}, // it has ended since
		w.later:  {w.again, w.withdrawn},
	} {
		got := EndingsOf(engine, all).Telling("minzheng", first, place, w.tree.Size())
		if !slices.Equal(got, want) {
			t.Errorf("of what was signed at %d a file tells %v, want %v", place, got, want)
		}
	}
	if got := EndingsOf(engine, all).Telling("minzheng", first, w.later, w.withdrawn); !slices.Equal(got, []uint64{w.again}) {
		t.Errorf("before it was withdrawn a file tells %v", got)
	}
	if got := EndingsOf(engine, all).Telling("minzheng", first, w.before, w.forgotten); len(got) > 0 {
		t.Errorf("before it had ended at all a file tells %v", got)
	}
}
