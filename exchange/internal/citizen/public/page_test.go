package public

import (
	"fmt"
	"slices"
	"testing"

	"xinqiao/policy/matter"
)

func TestMaterialIsListedOncePerPerson(t *testing.T) {
	t.Parallel()
	need := func(title string, origin matter.Origin, optional bool, roles ...string) matter.Need {
		return matter.Need{Title: matter.Text{ZH: title}, Origin: origin, Optional: optional, Parties: roles}
	}
	var got []string
	for _, g := range (page{}).Needs(matter.Definition{Needs: []matter.Need{
		need("photo", matter.Upload, true, "mother", "child"), need("photo", matter.Upload, false, "child"),
		need("birth", matter.Exchange, false, "child"), need("birth", matter.Own, false, "child"),
		need("birth", matter.Exchange, false, "child", "mother"), need("birth", matter.Exchange, true, "child"),
	}}) {
		for _, n := range g.Needs {
			got = append(got, fmt.Sprintf("%s %s %v %t", g.Key, n.Title.ZH, n.Parties, n.Optional))
		}
	}
	want := []string{"bring photo [child] false", "bring photo [mother] true", "spared birth [child] false",
		"spared birth [mother] false"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
