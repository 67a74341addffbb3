package table

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"
)

// transcript renders everything that a caller can observe.
func transcript(r *Reader, err error) string {
	if err != nil {
		return err.Error()
	}
	var out strings.Builder
	_, missing := r.Index("缺")
	fmt.Fprintf(&out, "%q %v\n", r.Columns(), missing)
	for {
		row, err := r.Next()
		if err == io.EOF {
			return fmt.Sprint(out.String(), r.Skipped())
		} else if err != nil {
			return err.Error()
		}
		fmt.Fprintf(&out, "%d %q %v\n", row.Line, row.Cells, row.Err)
	}
}

func TestPiecesReadLikeTheWholeFile(t *testing.T) {
	const id = "990102198808080037"
	token := rapid.SampledFrom([]string{id, id + ",已婚", id + ",a\rb\n", ",", ",", ";", "\n", "\n", "\r", "\r\n", `"`,
		`""`, "\"a\r\nb\"", `="1"`, "a", " ", "合计", "号码,值", "𠮷", "\u0a0d", bom, "\x1a"})
	start := rapid.SampledFrom([]string{"", bom, "sep=,\r\n", "表\n\n", "\n\n<html>"})
	encodings := rapid.SampledFrom([]encoding.Encoding{unicode.UTF8, unicode.UTF8, simplifiedchinese.GB18030,
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)})
	rapid.Check(t, func(t *rapid.T) {
		// Rows beyond the preview are the ones that are read piece by piece.
		filler := strings.Repeat(id+",未婚\n", rapid.SampledFrom([]int{0, previewRows, previewRows}).Draw(t, "filler"))
		text := start.Draw(t, "start") + "号码,值\n" + filler + strings.Repeat("\n", len(filler)) +
			strings.Join(rapid.SliceOfN(token, 5, 40).Draw(t, "tokens"), "")
		data, err := encodings.Draw(t, "encoding").NewEncoder().Bytes([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if rapid.IntRange(0, 4).Draw(t, "damage") == 4 {
			data[len(data)-1-rapid.IntRange(0, len(data)-1).Draw(t, "at")] = rapid.Byte().Draw(t, "byte") | 0x80
		}
		o := Options{Encoding: rapid.SampledFrom([]string{"", "", "", "", "utf-8", "gb18030"}).Draw(t, "setting"),
			Columns: rapid.SampledFrom([][]string{nil, {"号码", "值"}}).Draw(t, "columns")}
		want := transcript(Open(data, o))
		for _, step := range []int{1, 7, 64} {
			pieces := chunks{file: bytes.NewReader(data), size: int64(len(data)), step: step}
			if got := transcript(stream(pieces, data, o)); got != want {
				t.Fatalf("in pieces of %d:\n%s\nwhole:\n%s", step, got, want)
			}
		}
	})
}

func TestStreamLimits(t *testing.T) {
	const head = "号码,值\n990102198808080037,"
	rows := strings.Repeat(strings.Repeat("a", 1023)+"\n", 2*maxRow/1024)
	for _, c := range []struct {
		file string
		size int64 // if the file claims another
		want string
	}{
		{head, maxStreamSize + 1, "larger than 8 GiB"},
		{"PK\x03\x04" + rows[:headSize], maxSize + 1, "save it as CSV"},
		{head + strings.Repeat("a", maxRow), 0, "longer than 16 MiB"},
		{head + "a\n" + strings.Repeat("1,a\n", previewRows) + `1,"` + rows, 0, "line 103: a stray or unclosed quote"},
		{head + rows[:2*chunkSize], 3 * chunkSize, io.ErrUnexpectedEOF.Error()},
	} {
		size := max(c.size, int64(len(c.file)))
		if got := transcript(Stream(strings.NewReader(c.file), size, Options{})); !strings.Contains(got, c.want) {
			t.Errorf("got %.200q, want %q", got, c.want)
		}
	}
}
