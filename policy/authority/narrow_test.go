package authority_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// covers lists what a record permits, a line for each purpose and view that could be asked for.
func covers(r authority.Record, purposes []exchange.Purpose, views []exchange.ItemView) (all []string) {
	for _, p := range purposes {
		for _, asked := range views {
			if slices.Contains(r.Purposes, p) && slices.ContainsFunc(r.Views, func(v exchange.ItemView) bool { return v.Item == asked.Item && v.View.Covers(asked.View) }) {
				all = append(all, string(p)+" "+string(asked.Item)+" "+string(asked.View.Field)+" "+asked.View.Mode.String())
			}
		}
	}
	return all
}

// TestChain: whatever a consent is asked to cover, one after the other, each record opens
// nothing that one before it did not. Whoever is shown all of them believes the last; with one
// left out, changed or in another order, nobody does.
func TestChain(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	purposes := []exchange.Purpose{"a", "b", "c"}
	var views []exchange.ItemView
	for _, field := range []exchange.Field{"x", "y", "z"} {
		for _, mode := range []exchange.Mode{exchange.Exists, exchange.Compare, exchange.Mask, exchange.Value} {
			views = append(views, exchange.ItemView{Item: "civil/marriage-record", View: exchange.View{Field: field, Mode: mode}})
		}
	}
	subset := func(t *rapid.T, name string) []exchange.ItemView {
		return rapid.SliceOfNDistinct(rapid.SampledFrom(views), 1, 4, rapid.ID).Draw(t, name)
	}
	widened, narrowed := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		r := consent()
		r.Purposes, r.Views, r.Use.MaxReads = purposes, subset(t, "first"), 9
		salt := func(i int) gm.Digest { return gm.Digest{byte(i + 1)} }
		var shown []authority.Opening
		var commitments []gm.Digest
		for range rapid.IntRange(1, 6).Draw(t, "steps") {
			to := exchange.Narrowing{MaxReads: rapid.Uint32Range(0, 10).Draw(t, "reads")}
			if rapid.Bool().Draw(t, "other views") {
				to.Views = subset(t, "views")
			}
			if rapid.Bool().Draw(t, "other purposes") {
				to.Purposes = rapid.SliceOfNDistinct(rapid.SampledFrom(purposes), 1, 3, rapid.ID).Draw(t, "purposes")
			}
			if rapid.Bool().Draw(t, "another end") {
				to.NotAfter = time.Unix(r.NotAfter+rapid.Int64Range(-100, 20).Draw(t, "end"), 0)
			}
			next, err := r.Narrow(to, law, time.Unix(r.NotBefore, 0))
			if err != nil {
				if !errors.Is(err, authority.ErrWider) && !errors.Is(err, authority.ErrRecord) {
					t.Fatal(err)
				}
				widened++
				continue
			}
			narrowed++
			before := covers(r, purposes, views)
			if more := slices.DeleteFunc(covers(next, purposes, views), func(s string) bool { return slices.Contains(before, s) }); len(more) > 0 ||
				next.NotAfter > r.NotAfter || next.Use.MaxReads > r.Use.MaxReads || next.Subject != r.Subject || next.ID != r.ID {
				t.Fatalf("the narrower one opens %v besides", more)
			}
			raw, err := r.Encode()
			if err != nil {
				t.Fatal(err)
			}
			o := authority.Opening{Record: raw, Salt: salt(len(shown))}
			shown, commitments = slices.Insert(shown, 0, o), slices.Insert(commitments, 0, o.Commitment(e))
			r = next
		}
		if !r.Narrowed(e, shown, commitments) {
			t.Fatal("the whole chain is not believed")
		}
		if len(shown) == 0 {
			return
		}
		at := rapid.IntRange(0, len(shown)-1).Draw(t, "at")
		other := slices.Clone(shown)
		other[at].Salt[1] ^= 1
		if r.Narrowed(e, slices.Delete(slices.Clone(shown), at, at+1), commitments) || r.Narrowed(e, other, commitments) || r.Narrowed(e, nil, commitments) {
			t.Fatal("a chain with a gap is believed")
		}
	})
	if widened < 20 || narrowed < 20 {
		t.Errorf("%d steps were refused and %d taken", widened, narrowed)
	}
}

// TestSuperseded: a record from before authorises nothing, nor does one that stands on the
// ledger and would open more than the subject has agreed to.
func TestSuperseded(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	wide := consent()
	narrow, err := wide.Narrow(exchange.Narrowing{Views: wide.Views[:1], MaxReads: 1}, law, time.Unix(wide.NotBefore, 0))
	if err != nil {
		t.Fatal(err)
	}
	salt := make([]byte, authority.MinSalt)
	commit := func(r authority.Record) gm.Digest {
		c, err := r.Commitment(e, salt)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	s := authority.Status{Commitment: commit(narrow), Wider: []gm.Digest{commit(wide)}, Provider: wide.Provider, Grantee: wide.Grantee,
		State: policy.StateActive, NotBefore: narrow.NotBefore, NotAfter: narrow.NotAfter, Registered: wide.NotBefore, MaxReads: narrow.Use.MaxReads}
	for _, c := range []struct {
		r         authority.Record
		was, want policy.AuthorityState
	}{{narrow, policy.StateActive, policy.StateActive}, {wide, policy.StateActive, policy.StateSuperseded}, {wide, policy.StateWithdrawn, policy.StateWithdrawn}} {
		s.State = c.was
		if got := c.r.Facts(e, law, salt, s, wide.Subject, wide.Case); !got.Present || got.State != c.want {
			t.Errorf("%s, and it is taken for %s", c.want, got.State)
		}
	}
}
