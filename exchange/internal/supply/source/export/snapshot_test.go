package export

import (
	"errors"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
)

func TestUnreadableIndexIsNotNoRecord(t *testing.T) {
	t.Parallel()
	const id = "990102198808080037"
	o := source.Office{Engine: gm.Emmansun(), IndexDir: t.TempDir(),
		Items: []exchange.CatalogueItem{{Fields: []exchange.CatalogueField{{Name: "v", Type: "text"}}}}}
	item, err := source.Bind("", source.ItemSpec{About: exchange.Person}, o, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	x, err := source.NewIndex(item, "id", []string{"v"}, o, true)
	if err == nil {
		err = x.Add(source.Row{Line: 1, Subjects: []string{id}, Values: []string{strings.Repeat("a", 2<<20)}})
	}
	if err := errors.Join(err, x.Finish(t.Context(), source.LoadState{})); err != nil {
		t.Fatal(err)
	}
	x.EndBuild()
	s := &snapshot{index: x}
	s.index.Close()
	if _, _, err := s.index.Lookup(item.Keys(id), ""); !errors.Is(err, diskmap.ErrStorage) || s.has(s.hash) {
		t.Errorf("got %v; loaded again: %v", err, !s.has(s.hash))
	}
}
