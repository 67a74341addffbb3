package records

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/canon/golden"
)

// openCipher shows what a record is bound to, in place of encrypting it.
type openCipher struct{ Cipher }

func (openCipher) SealLocal(purpose string, aad, plaintext []byte) ([]byte, error) {
	return fmt.Appendf(nil, "%s|%s|%s", purpose, aad, plaintext), nil
}

// TestFormat pins the bytes that each type of table, a timer, a time index and a migration put into the store.
func TestFormat(t *testing.T) {
	t.Parallel()
	store := &memStore{rows: map[[2]string][]byte{}}
	db := NewDB(store, openCipher{})
	key := []byte("key")
	at := time.UnixMilli(1_790_000_000_123)
	table := NewTable[string](db, "table", Indefinite, Kept)
	timed, err := NewTimed[string](db, "timed", Indefinite, Kept).Set(key, at, "value")
	check(t, err)
	check(t, db.Migrate(t.Context(), slog.New(slog.DiscardHandler)))
	check(t, table.Put(key, "value", timed,
		NewPlain(db, "bytes", Bytes[string](), Indefinite, Kept).Set(key, "value"),
		NewPlain(db, "empty", Empty(), Indefinite, Kept).Set(key, struct{}{}),
		NewPlain(db, "numbers", Numbers[uint64](), Indefinite, Kept).Set(key, 258),
		NewPlain(db, "times", Times(), Indefinite, Kept).Set(key, at),
		NewPlain(db, "stamps", Stamps(), Indefinite, Kept).Set(key, Stamp{at, "label"}),
		NewTimers("name", table, nil).Set(Timer{at, key, []byte("value")})))

	var rows [][]byte
	for place, value := range store.rows {
		rows = append(rows, fmt.Appendf(nil, "%s %s %s\n", place[0], place[1], value))
	}
	slices.SortFunc(rows, bytes.Compare)
	got := slices.Concat(rows...)
	if want := golden.Bytes(t, "tables", func() []byte { return got }); !bytes.Equal(got, want) {
		t.Errorf("the store holds\n%q\nand held\n%q", got, want)
	}
}
