package ledger

import (
	"slices"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

func TestSuccessionsFollowChains(t *testing.T) {
	t.Parallel()
	all := Successions{
		"minzheng": {Items: map[exchange.Item]exchange.Dept{"civil/one": "renshe", "civil/two": "gongan"}},
		"renshe":   {Items: map[exchange.Item]exchange.Dept{"civil/one": "weijian"}},
	}
	for item, want := range map[exchange.Item]exchange.Dept{
		"civil/one": "weijian", "civil/two": "gongan", "civil/three": "minzheng",
	} {
		if got := all.Holder("minzheng", item); got != want {
			t.Errorf("%s is at %s, want %s", item, got, want)
		}
	}
	if got := all.Successors("minzheng"); !slices.Equal(got, []exchange.Dept{"gongan", "weijian"}) {
		t.Errorf("successors: %v", got)
	}
}

func TestOnlyTheAuthoritySetsASuccession(t *testing.T) {
	t.Parallel()
	to := func(dept exchange.Dept) *FactChange {
		return &FactChange{Type: FactSuccession, Key: "minzheng", Action: Set, Content: canon.MustMarshal(
			Succession{Items: map[exchange.Item]exchange.Dept{"civil/one": dept}, Document: "1"})}
	}
	valid := to("renshe")
	if err := valid.check(); err != nil || !valid.mayWrite(exchange.Authority, nil) || valid.mayWrite("minzheng", nil) {
		t.Errorf("wrong rights, or %v", err)
	}
	for _, c := range []*FactChange{to("minzheng"), to(exchange.Authority), to(""),
		{Type: FactSuccession, Key: "minzheng", Action: Withdraw}} {
		if c.check() == nil {
			t.Errorf("accepted %+v", c)
		}
	}
}

func FuzzDecodeSuccession(f *testing.F) {
	f.Add(canon.MustMarshal(Succession{Matters: map[exchange.Matter]exchange.Dept{"000799001000": "renshe"},
		Document: "1"}))
	f.Fuzz(func(t *testing.T, content []byte) {
		s, err := DecodeSuccession("minzheng", content)
		if err == nil && !slices.Equal(canon.MustMarshal(s), content) {
			t.Errorf("%x does not encode as it was read", content)
		}
	})
}
