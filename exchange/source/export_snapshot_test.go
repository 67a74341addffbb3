package source

import (
	"errors"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/source/internal/diskmap"
)

func TestUnreadableIndexIsNotNoRecord(t *testing.T) {
	t.Parallel()
	const id = "990102198808080037"
	o := Office{Engine: gm.Emmansun(), IndexDir: t.TempDir(),
		Items: []exchange.CatalogueItem{{Fields: []exchange.CatalogueField{{Name: "v", Type: "text"}}}}}
	item, err := bind("", itemSpec{About: exchange.Person}, o, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	x, err := newIndex(item, "id", []string{"v"}, o, true)
	if err == nil {
		err = x.add(row{line: 1, subjects: []string{id}, values: []string{strings.Repeat("a", 2<<20)}})
	}
	if err := errors.Join(err, x.finish(t.Context(), loadState{})); err != nil {
		t.Fatal(err)
	}
	x.endBuild()
	s := &snapshot{index: x}
	s.index.close()
	if _, _, err := s.index.lookup(item.keys(id), ""); !errors.Is(err, diskmap.ErrStorage) || s.has(s.hash) {
		t.Errorf("got %v; loaded again: %v", err, !s.has(s.hash))
	}
}
