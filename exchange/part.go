package exchange

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// Sizes of files, in bytes: of the pieces in which one travels, and of the largest.
const (
	PieceSize = 1 << 20
	MaxPart   = 512 << 20
)

// PartType is the type of a catalogue's field whose value names a file.
const PartType = "file"

// A Part is a file that belongs to a material (附件), by its content. Its text is the value of
// the field that has it, so the issuer's signature covers the file.
type Part struct {
	Hash   string `json:"sm3"`    // of the whole file, as openssl dgst -sm3 prints it
	Size   int64  `json:"size"`   //
	Type   string `json:"type"`   // media type
	Pieces string `json:"pieces"` // SM3 over the SM3 hashes of its pieces, one behind the other
	CRC    uint32 `json:"crc32"`  // as a ZIP archive wants it
}

// extension returns how the name of a file of the type ends, "" for types that are not taken.
func extension(media string) string {
	switch media {
	case "application/pdf":
		return "pdf"
	case "application/ofd":
		return "ofd"
	case "image/png":
		return "png"
	case "image/jpeg":
		return "jpg"
	case TableType:
		return "csv"
	}
	return ""
}

// Name returns a name for the file that says nothing but its type.
func (p Part) Name() string { return "original." + extension(p.Type) }

// String returns the value that names the file.
func (p Part) String() string {
	b, _ := json.Marshal(p) // texts and numbers always encode
	return string(b)
}

// Count returns of how many pieces the file is.
func (p Part) Count() int { return int((p.Size + PieceSize - 1) / PieceSize) }

// Length returns how long a piece is, counted from 0.
func (p Part) Length(n int) int { return int(min(PieceSize, p.Size-int64(n)*PieceSize)) }

// ParsePart reads what String wrote, and nothing else.
func ParsePart(s string) (p Part, ok bool) {
	if !strings.HasPrefix(s, `{"sm3":`) || json.Unmarshal([]byte(s), &p) != nil {
		return Part{}, false
	}
	return p, ValidHash(p.Hash) && ValidHash(p.Pieces) && p.Size > 0 && p.Size <= MaxPart && extension(p.Type) != "" && p.String() == s
}

// Annotation is what an annotated copy (加注件) says of itself: for whom it was made, and what
// for. Its holder signs it. Whoever is shown the copy for anything else can tell.
type Annotation struct {
	Origin    string    `json:"origin"` // of the ledger
	Entry     string    `json:"entry"`  // that records the access
	Holder    Dept      `json:"holder"`
	Recipient Dept      `json:"recipient"`
	Item      Item      `json:"item"`
	Field     Field     `json:"field"`
	File      string    `json:"sm3"`
	Purpose   Purpose   `json:"purpose"`
	Matter    Matter    `json:"matter"`
	Made      time.Time `json:"made"`
	Until     time.Time `json:"until"` // the recipient may not keep it for longer
	// Manifest is set if the file is a delivered table.
	Manifest *Manifest `json:"manifest,omitempty"`
}

// PartForm says whose record a file belongs to.
type PartForm struct {
	Subject Subject `json:"subject"`
	Item    Item    `json:"item"`
	Part    Part    `json:"part"`
}

// FileForm announces a file that belongs to a licence which is about to be issued. It comes in
// pieces of PieceSize bytes, but for the last.
type FileForm struct {
	Subject Subject `json:"subject"`
	Item    Item    `json:"item"`
	Hash    string  `json:"sm3"`  // of the whole file, as openssl dgst -sm3 prints it
	Size    int64   `json:"size"` // bytes
}

// Check reports the first thing wrong with the form, or nil.
func (f FileForm) Check(p Population) *Error {
	bad := func(pointer, msg, hint string) *Error {
		return &Error{Kind: Invalid, Code: CodeField, Pointer: pointer, Msg: msg, Hint: hint}
	}
	if err := f.Subject.Check(p); err != nil {
		err.Pointer = "/subject/id"
		return err
	}
	switch {
	case !f.Item.Valid():
		return bad("/item", `item does not have the form "class/name"`, "use the name of the catalogue's entry")
	case !ValidHash(f.Hash):
		return bad("/sm3", "sm3 is not 64 hexadecimal digits in lower case", "send what openssl dgst -sm3 or xinqiao sm hash prints")
	case f.Size <= 0 || f.Size > MaxPart:
		return bad("/size", fmt.Sprintf("size is not between 1 and %d bytes", MaxPart), "send a smaller file")
	}
	return nil
}

// Pieces returns in how many pieces the file comes, and Length how long one is, counted from 0.
func (f FileForm) Pieces() int { return Part{Size: f.Size}.Count() }

// Length is that of Part.
func (f FileForm) Length(n int) int { return Part{Size: f.Size}.Length(n) }

// Upload is how far a file has come.
type Upload struct {
	ID       string `json:"id"`
	Pieces   int    `json:"pieces"`          // in all
	Received int    `json:"received"`        // so many are there: the next has this number, counted from 0
	Value    string `json:"value,omitempty"` // once it is whole: what the licence's field says
}
