package broker

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
)

// list has a department publish one part of its catalogue.
func (w *world) list(dept exchange.Dept, part int, items ...exchange.CatalogueItem) {
	w.t.Helper()
	w.publish(dept, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(dept, part), Action: ledger.Set, Content: canon.MustMarshal(items)})
}

// object has the authority say something of the holder's catalogue.
func (w *world) object(content []byte) {
	w.t.Helper()
	w.decree(ledger.FactChange{Type: ledger.FactCatalogueReview, Key: string(holder), Action: ledger.Set, Content: content,
		Replaces: w.factRef(ledger.FactCatalogueReview, string(holder)).Version})
}

func objection(t testing.TB, version uint32) []byte {
	t.Helper()
	r := catalogue.Review{Suite: gm.Suite, Seen: []gm.Digest{{1}}, Objections: []catalogue.Objection{{Item: marriage, Version: version, Reason: "依据不足", Article: "809-14"}}}
	return must[[]byte](t)(r.Encode())
}

// TestCatalogueBounds: what the holder's catalogue does not offer, or the authority objects
// to, is denied by the holder whatever its rules, the grant and the consent say.
func TestCatalogueBounds(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	change := func(do func(c *exchange.CatalogueItem)) func(w *world) {
		return func(w *world) {
			item := catalogueOf(holder)[0]
			do(&item)
			w.list(holder, 0, item)
		}
	}
	for name, do := range map[string]func(w *world){
		"objected to":                func(w *world) { w.object(objection(t, 1)) },
		"objected to in a later one": func(w *world) { w.object(objection(t, 7)) },
		"a word that does not read":  func(w *world) { w.object([]byte("no")) },
		"given up":                   func(w *world) { w.list(holder, 0) },
		"a catalogue that is none": func(w *world) {
			w.publish(holder, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(holder, 0), Action: ledger.Set, Content: []byte{1}})
		},
		"without an impact assessment": change(func(c *exchange.CatalogueItem) { c.Privacy = nil }),
		"a field in a lesser mode":     change(func(c *exchange.CatalogueItem) { c.Fields[1].Modes = []exchange.Mode{exchange.Exists} }),
		"for another purpose":          change(func(c *exchange.CatalogueItem) { c.Conditions.Purposes = []exchange.Purpose{"social-subsidy"} }),
		"about organisations":          change(func(c *exchange.CatalogueItem) { c.About = []exchange.SubjectKind{exchange.Organisation} }),
		"denied": change(func(c *exchange.CatalogueItem) {
			c.Sharing, c.Conditions = exchange.NotShared, nil
			c.Denial = &exchange.Denial{Reason: "x", Basis: []exchange.LegalBasis{{Kind: "law", Title: "x", Number: "主席令第一号", Article: "x"}}}
		}),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				id := w.consent(5)
				if got := must[exchange.Answer](t)(w.askWith("before", question(id))); got.Outcome != exchange.Allowed {
					t.Fatalf("before: %v", got.Reasons)
				}
				r := w.request(question(id)) // by a requester that does not look
				do(w)
				resp := w.denial(must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(w.members[asker], r))))
				if got := codesIn(resp.Reasons); !slices.Equal(got, []exchange.Code{exchange.DenyUnknownItem}) {
					t.Errorf("denied because of %v", got)
				}
				w.ok(w.sites[holder].broker.licences.PublishStatus(t.Context(), []licence.StatusChange{{State: exchange.LicenceRevoked, Material: [16]byte{1}}})) // which hides nothing
				w.delivered()
				if _, err := w.askWith("before", question(id)); !exchange.Is(err, exchange.Denied) {
					t.Errorf("the answer from before is given again: %v", err)
				}
			})
		})
	}
}

// TestObjection: it holds for the version objected to and for those before it, on the
// requester's node too, and ends with a higher one or when it is lifted.
func TestObjection(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(9)
		serial := 0
		ask := func(want bool, what string) {
			t.Helper()
			serial++
			w.delivered()
			got, err := w.askWith(fmt.Sprint(serial), question(id))
			if allowed := err == nil && got.Outcome == exchange.Allowed; allowed != want || !want && !exchange.Is(err, exchange.NotFound) {
				t.Errorf("%s: %v because of %v, %v", what, got.Outcome, got.Reasons, err)
			}
			items := must[[]exchange.CatalogueItem](t)(w.sites[other].broker.member.Catalogue(t.Context()))
			if listed := slices.ContainsFunc(items, func(c exchange.CatalogueItem) bool { return c.Item == marriage }); listed != want {
				t.Errorf("%s: listed elsewhere: %v", what, listed)
			}
		}
		ask(true, "before")
		w.object(objection(t, 1))
		ask(false, "objected to")
		item := catalogueOf(holder)[0]
		w.list(holder, 0, item)
		ask(false, "the same version once more")
		item.Version = 2
		w.list(holder, 0, item)
		ask(true, "corrected")
		item.Version = 1
		w.list(holder, 0, item)
		ask(false, "the old version again")
		w.decree(ledger.FactChange{Type: ledger.FactCatalogueReview, Key: string(holder), Action: ledger.Withdraw})
		ask(true, "lifted")
		for _, l := range must[[]decision.Listed](t)(w.sites[asker].broker.member.Listed(t.Context())) {
			if l.Reviewed || !l.InForce() || l.At.IsZero() {
				t.Errorf("%s stands as %+v", l.Item, l)
			}
		}
	})
}

// TestReviewedAsShown: what the authority was shown is reviewed, on every node, and nothing
// else is: neither what a lying node has kept from it nor what came since.
func TestReviewedAsShown(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		item, spare := catalogueOf(holder)[0], listed(holder, "civil/adoption-record", exchange.CatalogueField{Name: "child"})
		item.Conditions.Terms, spare.Fields[0].Modes, spare.About = []exchange.Term{}, nil, []exchange.SubjectKind{} // all that a file can say
		review := func(shown ...exchange.CatalogueItem) {
			t.Helper()
			var read []exchange.CatalogueItem // as the authority's own machine does
			if err := json.Unmarshal(must[[]byte](t)(json.Marshal(shown)), &read); err != nil {
				t.Fatal(err)
			}
			var hashes []gm.Digest
			for _, c := range read {
				hashes = append(hashes, must[gm.Digest](t)(catalogue.ItemHash(w.engine, c)))
			}
			w.object(must[[]byte](t)(catalogue.Review{Suite: gm.Suite, Seen: []gm.Digest{catalogue.PartHash(w.engine, hashes)}}.Encode()))
		}
		want := func(what string, reviewed bool) {
			t.Helper()
			for _, l := range must[[]decision.Listed](t)(w.sites[other].broker.member.Listed(t.Context())) {
				if l.Holder == holder && l.Reviewed != reviewed {
					t.Errorf("%s: %s is reviewed: %v", what, l.Item, l.Reviewed)
				}
			}
		}
		w.list(holder, 0, item, spare)
		clean := spare
		clean.Title = "another"
		review(clean, item)
		want("shown another title", false)
		review(item)
		want("one item kept back", false)
		review(spare, item)
		want("shown as it is", true)
		w.list(holder, 0, item, clean)
		want("changed since", false)
	})
}

// TestItemThatCannotBeShown: one member's item takes nobody's sight of the catalogues away.
func TestItemThatCannotBeShown(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		item := catalogueOf(holder)[0]
		item.Fields[0].Modes = []exchange.Mode{9}
		w.list(holder, 0, item)
		if _, err := json.Marshal(must[[]decision.Listed](t)(w.sites[other].broker.member.Listed(t.Context()))); err != nil {
			t.Error(err)
		}
	})
}

// TestCatalogueInParts: an item is found in whatever part it stands, the highest version
// counts, and a part that does not read takes no other with it.
func TestCatalogueInParts(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(9)
		spare := listed(holder, "civil/adoption-record", exchange.CatalogueField{Name: "child"})
		narrow, item := catalogueOf(holder)[0], catalogueOf(holder)[0]
		narrow.Fields, item.Version = narrow.Fields[:1], 2
		w.list(holder, 0, spare, narrow)
		w.publish(holder, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(holder, 1), Action: ledger.Set, Content: []byte("no")})
		w.list(holder, 2, item)
		if got := must[exchange.Answer](t)(w.askWith("k", question(id))); got.Outcome != exchange.Allowed {
			t.Errorf("%v because of %v", got.Outcome, got.Reasons)
		}
		var names []string
		for _, c := range must[[]exchange.CatalogueItem](t)(w.sites[other].broker.member.Catalogue(t.Context())) {
			names = append(names, fmt.Sprintf("%s %d", c.Item, c.Version))
		}
		if want := []string{"civil/adoption-record 1", "civil/marriage-record 2"}; !slices.Equal(names, want) {
			t.Errorf("listed: %v", names)
		}
	})
}

// crowded is a world whose catalogues have ten thousand items of twelve fields, half of
// them the holder's.
func crowded(b *testing.B) *world {
	b.Helper()
	w := newCast(b).newWorld(b)
	fields := func() (list []exchange.CatalogueField) {
		for i := range 12 {
			list = append(list, exchange.CatalogueField{Name: exchange.Field(fmt.Sprintf("field_%d", i))})
		}
		return list
	}
	const each = 50
	for dept, items := range map[exchange.Dept]int{holder: 5000, asker: 2500, other: 2500} {
		for part := range items / each {
			var list []exchange.CatalogueItem
			for i := range each {
				list = append(list, listed(dept, exchange.Item(fmt.Sprintf("many/record-%d", part*each+i)), fields()...))
			}
			if part == 0 && dept == holder {
				list[0] = catalogueOf(holder)[0]
			}
			w.list(dept, part, list...)
		}
	}
	return w
}

// BenchmarkDecideAmongMany is what a decision reads of the ledger among ten thousand items,
// beside one SM2 verification, of which an exchange has several.
func BenchmarkDecideAmongMany(b *testing.B) {
	w := crowded(b)
	r := w.request(question(w.consent(5)))
	holds := w.sites[holder].broker
	if got := must[inputs](b)(holds.readInputs(b.Context(), r)); !got.Facts.ItemKnown {
		b.Fatal("the item is not known")
	}
	for b.Loop() {
		if _, err := holds.readInputs(b.Context(), r); err != nil {
			b.Fatal(err)
		}
	}
	once := b.Elapsed() / time.Duration(b.N)
	body := []byte("a body")
	sig := must[gm.Signature](b)(w.authority.keys.Sign(decision.DomainRequest, body))
	begin := time.Now()
	const times = 200
	for range times {
		if !gm.Emmansun().Verify(w.authority.keys.SignPublic(), gm.Preimage(decision.DomainRequest, body), sig) {
			b.Fatal("not signed")
		}
	}
	b.ReportMetric(float64(once)/float64(time.Since(begin)/times), "sm2-verifications")
}

// BenchmarkPublishAmongMany is what the first decision after a change of one part costs.
func BenchmarkPublishAmongMany(b *testing.B) {
	w := crowded(b)
	r := w.request(question(w.consent(5)))
	item := catalogueOf(holder)[0]
	for b.Loop() {
		b.StopTimer()
		item.Version++
		w.list(holder, 0, item)
		b.StartTimer()
		if _, err := w.sites[holder].broker.readInputs(b.Context(), r); err != nil {
			b.Fatal(err)
		}
	}
}

func catalogueOf(dept exchange.Dept) []exchange.CatalogueItem {
	if dept != holder {
		return []exchange.CatalogueItem{}
	}
	return marriagesOf(dept)
}

func marriagesOf(dept exchange.Dept) []exchange.CatalogueItem {
	var fields []exchange.CatalogueField
	for _, f := range []exchange.Field{"marital_status", "spouse_name", "registered_on", "remarks", "photo", "holder_name"} {
		fields = append(fields, exchange.CatalogueField{Name: f})
	}
	item := listed(dept, marriage, fields...)
	item.NameField = "holder_name"
	return []exchange.CatalogueItem{item}
}

// listed is an item with everything that a catalogue has to say. What a field does not
// say is the usual.
func listed(dept exchange.Dept, item exchange.Item, fields ...exchange.CatalogueField) exchange.CatalogueItem {
	for i := range fields {
		f := &fields[i]
		f.Title, f.TitleEN, f.Type = string(f.Name), string(f.Name), "text"
		if f.Modes == nil {
			f.Modes = []exchange.Mode{exchange.Exists, exchange.Compare, exchange.Mask, exchange.Value}
		}
	}
	return exchange.CatalogueItem{Item: item, Holder: dept, Source: dept, Title: "婚姻登记信息", TitleEN: "Marriage record", Version: 1, Fields: fields,
		Provider: "11990100MB1A00011X", About: []exchange.SubjectKind{exchange.Person, exchange.Organisation}, Format: "database", Updated: "daily", Methods: []string{"interface"},
		Class: "婚姻登记", Grade: "general", Sharing: exchange.Conditional, Conditions: &exchange.Conditions{Scope: []string{"住房保障"}, Purposes: []exchange.Purpose{purpose}},
		Privacy:       &exchange.Assessment{Number: "PIA-1", Hash: strings.Repeat("ab", 32)},
		NoStateSecret: true, NoWorkSecret: true, Approval: "民函〔2026〕1号"}
}
