package stamp

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf16"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"
)

const resourceName = "XinqiaoStamp"

// addResources adds the watermark's transparency and the font. STSong-Light is the standard font for the Adobe-GB1
// characters, which viewers supply or substitute, so nothing is embedded.
func (u *pdfUpdate) addResources() {
	type name = types.Name
	descriptor := u.add(types.Dict{"Type": name("FontDescriptor"), "FontName": name("STSong-Light"),
		"Flags": types.Integer(6), "FontBBox": types.NewIntegerArray(-25, -254, 1000, 880),
		"ItalicAngle": types.Integer(0), "Ascent": types.Integer(880), "Descent": types.Integer(-120),
		"CapHeight": types.Integer(880), "StemV": types.Integer(93)})
	glyphs := u.add(types.Dict{"Type": name("Font"), "Subtype": name("CIDFontType0"), "BaseFont": name("STSong-Light"),
		"CIDSystemInfo": types.Dict{"Registry": types.StringLiteral("Adobe"), "Ordering": types.StringLiteral("GB1"),
			"Supplement": types.Integer(4)},
		"FontDescriptor": descriptor, "W": types.NewIntegerArray(1, 95, asciiWidth*1000)}) // CIDs 1 to 95 are ASCII
	u.resources = map[string]types.IndirectRef{
		"Font": u.add(types.Dict{"Type": name("Font"), "Subtype": name("Type0"), "BaseFont": name("STSong-Light"),
			"Encoding": name("UniGB-UTF16-H"), "DescendantFonts": types.Array{glyphs}}),
		"ExtGState": u.add(types.Dict{"Type": name("ExtGState"), "ca": types.Float(watermarkAlpha)}),
	}
}

// A pdfPage is a page's visible area, lower left and upper right, and its clockwise quarter turns.
type pdfPage struct {
	box   [4]float64
	turns int
	nesting
}

func ordered(b [4]float64) [4]float64 {
	return [4]float64{min(b[0], b[2]), min(b[1], b[3]), max(b[0], b[2]), max(b[1], b[3])}
}

// size returns the width and height as displayed.
func (p pdfPage) size() (w, h float64) {
	w, h = p.box[2]-p.box[0], p.box[3]-p.box[1]
	if p.turns%2 == 1 {
		return h, w
	}
	return w, h
}

// matrix maps a layout's coordinates to the page's.
func (p pdfPage) matrix() []float64 {
	left, bottom, right, top := p.box[0], p.box[1], p.box[2], p.box[3]
	return [][]float64{{1, 0, 0, -1, left, top}, {0, 1, 1, 0, left, bottom}, {-1, 0, 0, 1, right, bottom},
		{0, -1, -1, 0, right, top}}[p.turns]
}

// extended returns the box around the page and its band.
func (p pdfPage) extended(l layout) [4]float64 {
	m, x, y := p.matrix(), l.band.w, l.band.y+l.band.h
	return ordered([4]float64{m[4], m[5], m[0]*x + m[2]*y + m[4], m[1]*x + m[3]*y + m[5]})
}

// before draws the band, and clips the page's content to its former area. The band comes first because a page can
// leave the graphics state in any condition.
func (p pdfPage) before(l layout) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "q %s cm 1 g %s re f 0 g\n", numbers(p.matrix()...),
		numbers(l.band.x, l.band.y, l.band.w, l.band.h))
	for _, r := range l.black {
		fmt.Fprintf(&b, "%s re\n", numbers(r.x, r.y, r.w, r.h))
	}
	b.WriteString("f\n")
	for _, t := range l.lines {
		showText(&b, t, 1, 0)
	}
	fmt.Fprintf(&b, "Q q %s re W n q\n", numbers(p.box[0], p.box[1], p.box[2]-p.box[0], p.box[3]-p.box[1]))
	b.WriteString(strings.Repeat("q\n", p.surplus))
	return b.Bytes()
}

// after draws the watermark.
func (p pdfPage) after(l layout) []byte {
	var b bytes.Buffer
	b.WriteString(strings.Repeat("\nQ", p.open))
	fmt.Fprintf(&b, "\nQ Q q %s cm /%s gs %s g\n", numbers(p.matrix()...), resourceName, numbers(watermarkGray/255.0))
	showText(&b, l.watermark, l.cos, l.sin)
	b.WriteString("Q\n")
	return b.Bytes()
}

func showText(b *bytes.Buffer, t text, cos, sin float64) {
	fmt.Fprintf(b, "BT /%s %s Tf %s Tm <", resourceName, numbers(t.size), numbers(cos, -sin, -sin, -cos, t.x, t.y))
	for _, unit := range utf16.Encode(t.runes) {
		fmt.Fprintf(b, "%04X", unit)
	}
	b.WriteString("> Tj ET\n")
}
