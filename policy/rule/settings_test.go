package rule_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// bundleGenerator fills every field by reflection, so a field that is added to a rule later is tested too.
// Generators with one seed produce the same bundle, except for the value with the number mutate.
type bundleGenerator struct {
	random  *rand.Rand
	mutate  int
	reverse bool     // reverses every list
	paths   []string // of the values drawn
}

func (g *bundleGenerator) bundle(seed uint64) rule.Bundle {
	g.random = rand.New(rand.NewPCG(seed, 0))
	var b rule.Bundle
	g.fill(reflect.ValueOf(&b.Rules).Elem(), "Rules")
	g.fill(reflect.ValueOf(&b.Restrictions).Elem(), "Restrictions")
	return b
}

func (g *bundleGenerator) draw(path string, limit int) int {
	n, step := g.random.IntN(limit), 1+g.random.IntN(limit-1)
	if g.paths = append(g.paths, path); len(g.paths) == g.mutate {
		return (n + step) % limit
	}
	return n
}

func (g *bundleGenerator) fill(v reflect.Value, path string) {
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(int64(g.draw(path, 1<<30)), 0)))
	case v.Type() == reflect.TypeFor[exchange.Mode]():
		v.Set(reflect.ValueOf([]exchange.Mode{exchange.Exists, exchange.Mask, exchange.Value}[g.draw(path, 3)]))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if name := v.Type().Field(i).Name; name != "Field" { // View.Field repeats the key of Rule.Fields
				g.fill(v.Field(i), path+"."+name)
			}
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		g.fill(v.Elem(), path)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		g.fill(v.Index(0), path)
		g.fill(v.Index(1), path)
		if v.SetLen(1 + g.draw(path+" (length)", 2)); v.Len() == 2 && g.reverse {
			reflect.Swapper(v.Interface())(0, 1)
		}
	case kind == reflect.Map:
		key, element := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		g.fill(key, path+" (key)")
		g.fill(element, path)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, element)
	case kind == reflect.String:
		v.SetString(fmt.Sprint("word-", g.draw(path, 1<<30)))
	case kind == reflect.Bool:
		v.SetBool(g.draw(path, 2) == 1)
	case v.CanInt():
		v.SetInt(int64(g.draw(path, 720)))
	default:
		v.SetUint(uint64(g.draw(path, 4)))
	}
}

func TestEverySettingChangeIsReported(t *testing.T) {
	t.Parallel()
	for seed := range uint64(25) {
		var original bundleGenerator
		before := original.bundle(seed)
		if got := rule.SettingChanges(before, (&bundleGenerator{reverse: true}).bundle(seed)); len(got) > 0 {
			t.Fatalf("seed %d: reordered lists are reported as %v", seed, got)
		}
		for i, path := range original.paths {
			after := (&bundleGenerator{mutate: i + 1}).bundle(seed)
			if got := rule.SettingChanges(before, after); (len(got) == 0) != reflect.DeepEqual(before, after) {
				t.Fatalf("seed %d: a change of %s is reported as %v", seed, path, got)
			}
		}
	}
}

func TestSettingChangeValues(t *testing.T) {
	t.Parallel()
	before := policy.Rule{ID: "r", Limits: policy.Limits{PerCase: 10}, Statute: []string{"a, b"}}
	after := policy.Rule{ID: "r", Confirm: true, Statute: []string{"a", "b"}}
	got := rule.SettingChanges(rule.Bundle{Rules: []policy.Rule{before}}, rule.Bundle{Rules: []policy.Rule{after}})
	want := []rule.SettingChange{
		{Source: "rule r", Setting: "confirm", After: "true"},
		{Source: "rule r", Setting: "limits.per_case", Before: "10"},
		{Source: "rule r", Setting: "statute", Before: `"a, b"`, After: "a, b"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
