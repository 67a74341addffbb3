package matches_test

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/matches"
)

func TestWrittenTextStaysText(t *testing.T) {
	t.Parallel()
	cells := []string{"990102198808080037", "=1+1", "-1+1", "-12.50", "'a", "<王&>", "_x0041_"}
	rows := func(row func([]string) error) error { return row(cells) }
	var text, book bytes.Buffer
	if err := errors.Join(matches.WriteCSV(&text, rows), matches.WriteXLSX(&book, rows)); err != nil {
		t.Fatal(err)
	}
	if want := "990102198808080037,'=1+1,'-1+1,-12.50,''a,<王&>,_x0041_\n"; text.String() != want {
		t.Errorf("CSV = %q, want %q", &text, want)
	}
	f, err := excelize.OpenReader(&book)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if got, err := f.GetRows("Sheet1"); err != nil || len(got) != 1 || !slices.Equal(got[0], cells) {
		t.Errorf("workbook = %q, %v; want %q", got, err, cells)
	}
}

func TestRefusedTableWritesNothing(t *testing.T) {
	t.Parallel()
	refused := errors.New("refused")
	for _, write := range []func(io.Writer, matches.Rows) error{matches.WriteCSV, matches.WriteXLSX} {
		var out bytes.Buffer
		err := write(&out, func(func([]string) error) error { return refused })
		if !errors.Is(err, refused) || out.Len() > 0 {
			t.Errorf("wrote %d bytes, error %v", out.Len(), err)
		}
	}
}
