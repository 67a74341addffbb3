package stamp

import (
	"image/color"
	"math"
	"strconv"
	"strings"
	"unicode"

	"github.com/boombuler/barcode/qr"

	"xinqiao/exchange/internal/core/seal"
)

// The band's measures, in points before scaling.
const (
	a4Width    = 595.0 // the band grows with a wider page
	minWidth   = 420.0 // a narrower page is widened, so that the QR code stays readable
	moduleSize = 2.0
	quietZone  = 4 * moduleSize
	margin     = 14.0
	fontSize   = 10.0
	lineHeight = 15.0
)

const (
	asciiWidth     = 0.6 // of the font size; every other character is square
	watermarkAlpha = 0.4
	watermarkGray  = 150 // of 255: readers that ignore transparency still show the page's text
	maxPageSide    = 1e6 // points
)

// A rect has its origin at the top left.
type rect struct{ x, y, w, h float64 }

// A text starts at x, y on its baseline.
type text struct {
	x, y, size float64
	runes      []rune
}

// A design is a label that is ready for layout.
type design struct {
	lines     [][]rune
	watermark []rune
	seals     seal.Result
	dark      []rect  // horizontal runs of the QR code, in modules
	side      float64 // of the QR code with its quiet zone, in points
}

// A layout places a design on one page as it is displayed. The origin is the page's top left, and y runs down.
type layout struct {
	band      rect // below the page, and at least as wide
	lines     []text
	black     []rect
	watermark text
	cos, sin  float64 // of the angle at which the watermark rises
}

func newDesign(l Label) (design, error) {
	code, err := qr.Encode(l.Code, qr.M, qr.Auto)
	if err != nil {
		return design{}, err
	}
	n := code.Bounds().Dx()
	d := design{watermark: printable(l.Watermark), side: float64(n)*moduleSize + 2*quietZone, seals: l.Seals}
	for _, line := range l.Lines {
		d.lines = append(d.lines, printable(line))
	}
	for y := range n {
		for x := 0; x < n; x++ {
			start := x
			for x < n && color.GrayModel.Convert(code.At(x, y)) == (color.Gray{}) {
				x++
			}
			if x > start {
				d.dark = append(d.dark, rect{float64(start), float64(y), float64(x - start), 1})
			}
		}
	}
	return d, nil
}

func printable(s string) []rune {
	return []rune(strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return ' '
		}
		return r
	}, s))
}

// advance returns the width of the characters, in units of the font size.
func advance(runes ...rune) (width float64) {
	for _, r := range runes {
		if r <= unicode.MaxASCII {
			width += asciiWidth
		} else {
			width++
		}
	}
	return width
}

// place lays the design out for a page of w by h points.
func (d design) place(w, h float64) (layout, error) {
	if !(w >= 1 && h >= 1 && w <= maxPageSide && h <= maxPageSide) { // also NaN
		return layout{}, ErrDamaged
	}
	scale := max(1, min(w, h)/a4Width, w/(2*a4Width))
	l := layout{band: rect{0, h, max(w, minWidth), 0}}
	codeLeft := l.band.w/scale - d.side - margin/2
	y := margin / 2
	for _, rest := range d.lines {
		for len(rest) > 0 {
			n, width := 0, 0.0
			for ; n < len(rest) && margin+(width+advance(rest[n]))*fontSize <= codeLeft; n++ {
				width += advance(rest[n])
			}
			y += lineHeight
			l.lines = append(l.lines, text{margin * scale, h + y*scale, fontSize * scale, rest[:max(n, 1)]})
			rest = rest[max(n, 1):]
		}
	}
	l.band.h = (max(y, d.side) + margin) * scale
	l.black = []rect{{0, h, l.band.w, scale / 2}} // a rule between page and band
	module := moduleSize * scale
	left, top := (codeLeft+quietZone)*scale, h+(margin/2+quietZone)*scale
	for _, r := range d.dark {
		l.black = append(l.black, rect{left + r.x*module, top + r.y*module, r.w * module, module})
	}

	diagonal, length := math.Hypot(w, h), max(1, advance(d.watermark...))
	size := min(0.7*diagonal/length, min(w, h)/12)
	l.cos, l.sin = w/diagonal, h/diagonal
	l.watermark = text{(w - size*length*l.cos) / 2, (h + size*length*l.sin) / 2, size, d.watermark}
	return l, nil
}

// numbers formats values for both formats, which allow no exponent.
func numbers(values ...float64) string {
	parts := make([]string, len(values))
	for i, v := range values {
		parts[i] = strconv.FormatFloat(math.Round(v*1e4)/1e4, 'f', -1, 64)
	}
	return strings.Join(parts, " ")
}
