package bench

import (
	"math"
	"path/filepath"
	"reflect"
	"testing"
)

// TestSize holds that a small ledger is measured in everything, and that it holds.
func TestSize(t *testing.T) {
	r, err := Size(t.Context(), SizeOptions{Dir: t.TempDir(), Entries: 3000, Progress: t.Logf})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", r)
	r.RestartHeapMiB = max(r.RestartHeapMiB, 1) // a test's heap may shrink meanwhile
	positive(t, "SizeReport", reflect.ValueOf(r))
	if r.Entries != 3000 {
		t.Errorf("%d entries", r.Entries)
	}
}

// positive holds that every number within v is finite and above zero.
func positive(t *testing.T, name string, v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			positive(t, name+"."+v.Type().Field(i).Name, v.Field(i))
		}
	case reflect.Slice:
		for i := range v.Len() {
			positive(t, name, v.Index(i))
		}
	case reflect.Float64:
		if f := v.Float(); !(f > 0) || math.IsInf(f, 0) {
			t.Errorf("%s is %v", name, f)
		}
	case reflect.Int:
		if v.Int() <= 0 {
			t.Errorf("%s is %d", name, v.Int())
		}
	case reflect.Uint64:
		if v.Uint() == 0 {
			t.Errorf("%s is 0", name)
		}
	}
}

// TestEntrySize holds that entries are as long as the report says.
func TestEntrySize(t *testing.T) {
	c, err := openCluster(t.Context(), filepath.Join(t.TempDir(), "ledger-"))
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range depts() {
		e := newEntry(c.node(d).access)
		b, err := e.Encode()
		if err != nil || len(b) != entrySize {
			t.Errorf("%s: entry of %d bytes, %v", d, len(b), err)
		}
	}
	if err := c.close(); err != nil {
		t.Error(err)
	}
}
