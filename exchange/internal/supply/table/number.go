package table

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange/internal/core/normalize"
)

// numberFormat is the part of a cell's number format that affects its meaning.
type numberFormat struct {
	date    bool
	clock   bool // a time of day or a duration
	elapsed bool // a duration, whose hours go beyond 24
	digits  int  // the integer part is padded with zeros to this length
	places  int  // the decimal places that are always shown
	unit    formatUnit
	unknown bool // it changes a number's text in a way that is not rendered

	// The tokens of a format that adds text to a whole number or to a string; otherwise nil.
	number, text []token
}

// yearMonth matches a month or a day that was typed as a number. Without its last zero, 2019.10 would read as January.
var yearMonth = regexp.MustCompile(`^(?:19|20)\d\d\.(?:10|(?:0[1-9]|1[0-2])[123]0)$`)

// cellStyle has the IDs of a number format, a font and a fill.
type cellStyle struct{ format, font, fill int }

type font struct {
	struck bool
	colour string
}

// style returns the number format of the style with an index, whether its font is struck through, and its
// colours.
func (b *workbook) style(index string) (format numberFormat, struck bool, colours paint) {
	if index == "" {
		return format, false, colours
	}
	i, err := strconv.Atoi(index)
	if err != nil || i < 0 || i >= len(b.styles) {
		return format, false, colours
	}
	style := b.styles[i]
	format, custom := b.formats[style.format]
	if !custom {
		format = builtinFormat(style.format)
	}
	if style.font >= 0 && style.font < len(b.fonts) {
		struck = b.fonts[style.font].struck
		colours.text = b.fonts[style.font].colour
	}
	if style.fill >= 0 && style.fill < len(b.fills) {
		colours.fill = b.fills[style.fill]
	}
	return format, struck, colours
}

// readStyles reads the list of number formats, fonts, fills or cell styles, and ignores other elements.
func (b *workbook) readStyles(r *xmlReader, list xml.StartElement) error {
	if !slices.Contains([]string{"numFmts", "cellXfs", "fonts", "fills"}, list.Name.Local) {
		return nil
	}
	return r.each(func(r *xmlReader, e xml.StartElement) error {
		id, err := strconv.Atoi(cmp.Or(strings.TrimSpace(attribute(e, "numFmtId")), "0"))
		code := attribute(e, "formatCode")
		struck := false
		var colours paint
		contentErr := r.each(func(_ *xmlReader, property xml.StartElement) error {
			struck = struck || isStrike(property)
			colours = b.palette.apply(colours, property)
			return nil
		})
		switch e.Name.Local {
		case "font":
			b.fonts = append(b.fonts, font{struck, colours.text})
		case "fill":
			b.fills = append(b.fills, colours.fill)
		case "numFmt":
			b.formats[id] = parseFormat(code)
		case "xf":
			font, _ := strconv.Atoi(attribute(e, "fontId")) // the default is 0
			fill, _ := strconv.Atoi(attribute(e, "fillId"))
			b.styles = append(b.styles, cellStyle{id, font, fill})
		}
		return cmp.Or(err, b.memory.spend(192+128*len(code), "styles"), contentErr)
	})
}

// builtinFormat interprets the locale-dependent formats 27 to 36 and 50 to 58 as in zh-CN.
func builtinFormat(id int) numberFormat {
	in := func(first, last int) bool { return first <= id && id <= last }
	if in(18, 21) || in(32, 35) || in(45, 47) || in(55, 56) {
		return numberFormat{clock: true, elapsed: id == 46}
	}
	switch id {
	case 2:
		return numberFormat{places: 2}
	case 9, 10:
		return numberFormat{unit: formatUnit{name: percent}}
	}
	return numberFormat{date: in(14, 22) || in(27, 36) || in(50, 58), unknown: in(59, 81)}
}

// apply renders a stored number. Spreadsheets keep 15 significant digits, so a longer number is written in
// scientific notation: in full it would pass for somebody else's identifier.
func (f numberFormat) apply(value string, date1904 bool) string {
	const lastDay = 2958465       // 9999-12-31
	const longestDuration = 10000 // days
	n, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
	if err != nil || math.IsNaN(n) {
		return value
	}
	scientific := strconv.FormatFloat(n, 'E', 14, 64)
	if n, err = strconv.ParseFloat(scientific, 64); err != nil || math.Abs(n) >= 1e15 {
		return scientific
	}
	seconds := int64(math.Round(n * 86400))
	switch {
	case f.unknown, f.number != nil && (n < 0 || n != math.Trunc(n)):
		return normalize.UnknownFormat
	case f.number != nil:
		return fillDigits(f.number, strconv.FormatFloat(n, 'f', 0, 64))
	case n < 0 || n >= lastDay+1:
	case f.clock && (n >= 1 && !f.elapsed || n >= longestDuration): // the format hides a date
		return normalize.UnknownFormat
	case f.clock:
		return fmt.Sprintf("%02d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60)
	case f.date && (date1904 || n >= 1 && int(n) != 60): // day 60 is 1900-02-29, which did not exist
		return serialDate(seconds, date1904)
	}
	text := strconv.FormatFloat(math.Abs(n), 'f', -1, 64)
	whole, fraction, _ := strings.Cut(text, ".")
	shown := text + strings.Repeat("0", max(0, f.places-len(fraction)))
	if shown != text && yearMonth.MatchString(shown) {
		text = shown
	}
	text = strings.Repeat("0", max(0, f.digits-len(whole))) + text
	if n < 0 {
		return "-" + text
	}
	return text
}

func serialDate(seconds int64, date1904 bool) string {
	epoch := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	if date1904 {
		epoch = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	} else if seconds < 60*86400 {
		epoch = epoch.AddDate(0, 0, 1)
	}
	return strings.TrimSuffix(time.Unix(epoch.Unix()+seconds, 0).UTC().Format(time.DateTime), " 00:00:00")
}
