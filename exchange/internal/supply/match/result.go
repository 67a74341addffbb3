package match

import (
	"bytes"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"hash/crc32"
	"io"
	"iter"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/tablefile"
	"xinqiao/exchange/matches"
)

// ResultColumns returns the columns of the table in which a result is delivered.
func ResultColumns() []exchange.Field { return []exchange.Field{"id", "result"} }

// ResultSpec describes that table for the index of its people.
func ResultSpec() exchange.TableSpec { return exchange.TableSpec{Person: "id"} }

// A Result is what the holder has found for a roll.
type Result struct {
	// WrongNames denies the match. There is then no file.
	WrongNames bool   `cbor:"1,keyasint,omitempty"`
	Hits       int    `cbor:"2,keyasint,omitempty"`
	DataTime   int64  `cbor:"3,keyasint"`           // Unix ms
	Load       uint64 `cbor:"4,keyasint,omitempty"` // see ledger.Body
	File       string `cbor:"5,keyasint,omitempty"` // exchange.Part
	Hashes     []byte `cbor:"6,keyasint,omitempty"` // of the file's pieces
}

// A roll of guessed numbers has invented names. It is denied if more of the numbers that the holder knows have another
// name than both of these allow.
const (
	maxWrongNames   = 10
	maxWrongPercent = 5
)

// newResult returns the result and its file, given a finding for each person.
func newResult(e gm.Engine, people iter.Seq2[string, string], findings []exchange.Presence) (Result, []byte, error) {
	counts := map[exchange.Presence]int{}
	for _, p := range findings {
		counts[p]++
	}
	wrong := counts[exchange.PresenceOtherName]
	if wrong > maxWrongNames && wrong*100 > maxWrongPercent*(wrong+counts[exchange.PresenceFound]) {
		return Result{WrongNames: true}, nil, nil
	}
	table, err := writeHits(people, findings)
	r := Result{Hits: len(findings) - counts[exchange.PresenceAbsent]}
	for piece := range slices.Chunk(table, exchange.PieceSize) {
		sum := e.Sum(piece)
		r.Hashes = append(r.Hashes, sum[:]...)
	}
	hash := func(data []byte) string {
		sum := e.Sum(data)
		return hex.EncodeToString(sum[:])
	}
	r.File = exchange.Part{Hash: hash(table), Size: int64(len(table)), Type: exchange.TableType, Pieces: hash(r.Hashes),
		CRC: crc32.ChecksumIEEE(table)}.String()
	return r, table, err
}

func writeHits(people iter.Seq2[string, string], findings []exchange.Presence) ([]byte, error) {
	var columns []exchange.CatalogueField
	for _, name := range ResultColumns() {
		columns = append(columns, exchange.CatalogueField{Name: name})
	}
	var table bytes.Buffer
	w, err := tablefile.NewWriter(&table, columns)
	if err != nil {
		return nil, err
	}
	noneInvalid := make([]bool, len(columns))
	for id := range people {
		switch findings[0] {
		case exchange.PresenceAbsent:
		case exchange.PresenceFound:
			err = w.Write([]string{id, matches.Found}, noneInvalid)
		default:
			err = w.Write([]string{id, matches.Unsure}, noneInvalid)
		}
		if err != nil {
			return nil, err
		}
		findings = findings[1:]
	}
	err = w.Flush()
	return table.Bytes(), err
}

// readHits calls found for each row of a result's file, with that person's position on the roll. It fails unless the
// rows are people of the roll, in its order.
func readHits(table []byte, people iter.Seq2[string, string], found func(position int, h hit)) error {
	rows := csv.NewReader(bytes.NewReader(table))
	rows.FieldsPerRecord = len(ResultColumns()) + 1
	if _, err := rows.Read(); err != nil {
		return errors.New("it has no header")
	}
	row, err := rows.Read()
	position := 0
	for id, name := range people {
		if err == nil && row[0] == id && (row[1] == matches.Found || row[1] == matches.Unsure) {
			found(position, hit{ID: id, Name: name, Found: row[1] == matches.Found})
			row, err = rows.Read()
		}
		position++
	}
	if err != io.EOF {
		return errors.New("a row is malformed, repeated, or about somebody who is not on the roll")
	}
	return nil
}
