package table

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
)

// colourStart separates a shared string from the colour of its runs.
const colourStart = "\xfd" // never part of UTF-8

// content is what a cell or a shared string contains.
type content struct {
	text    string // for joinRuns
	colour  string // of the first coloured run
	stored  bool   // there is a value, possibly empty
	formula bool
	array   string // the range that an array formula fills
}

// readContent consumes the rest of an element. It marks rich-text runs and omits phonetic guides.
func (b *workbook) readContent(d *xmlReader) (c content, err error) {
	var text strings.Builder
	runColour := ""
	for depth, inValue := 1, false; depth > 0 && err == nil; {
		var token xml.Token
		token, err = d.token()
		switch t := token.(type) {
		case xml.StartElement:
			if name := t.Name.Local; name == "f" || name == "rPh" {
				if attribute(t, "t") == "array" {
					c.array = attribute(t, "ref")
				}
				c.formula, err = c.formula || name == "f", d.each(nil)
			} else {
				depth, inValue = depth+1, name == "v" || name == "t"
				c.stored = c.stored || inValue
				text.WriteString(runMark(t))
				if name == "r" || name == "color" {
					runColour = b.palette.colour(t).asText()
				}
			}
		case xml.EndElement:
			depth, inValue = depth-1, false
		case xml.CharData:
			if inValue {
				text.Write(t)
			}
			if inValue && c.colour == "" && runColour != noColour && bytes.ContainsFunc(t, isVisible) {
				c.colour = runColour
			}
		}
		if text.Len() > maxText {
			return c, tooLarge("a cell of more than 2 MiB")
		}
	}
	c.text = unescape(text.String())
	return c, err
}

var escapes = regexp.MustCompile(`(_x[0-9A-Fa-f]{4}_)+`)

// unescape decodes the _xHHHH_ notation for UTF-16 code units.
func unescape(text string) string {
	if !strings.Contains(text, "_x") {
		return text
	}
	return escapes.ReplaceAllStringFunc(text, func(run string) string {
		var units []uint16
		for ; run != ""; run = run[len("_xHHHH_"):] {
			unit, _ := strconv.ParseUint(run[2:6], 16, 16) // the pattern admits only hexadecimal digits
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}

// readString reads a shared string, and ignores other elements.
func (b *workbook) readString(r *xmlReader, e xml.StartElement) error {
	if e.Name.Local != "si" {
		return nil
	}
	c, err := b.readContent(r)
	if c.colour != "" {
		c.text += colourStart + c.colour
	}
	return cmp.Or(err, b.strings.add(c.text, &b.memory))
}

// richText returns a cell's text for readRuns, and the colour of its runs.
func (b *workbook) richText(kind string, c content) (rich, colour string, err error) {
	if kind != "s" || c.text == "" {
		return c.text, c.colour, nil
	}
	i, err := strconv.Atoi(strings.TrimSpace(c.text))
	if err != nil {
		return "", "", err
	}
	shared, err := b.strings.get(i)
	rich, colour, _ = strings.Cut(shared, colourStart)
	return rich, colour, err
}

// cellText converts a stored value to text. An error value such as #N/A is returned as it would be saved in CSV.
func (b *workbook) cellText(kind string, format numberFormat, value string) (string, error) {
	if value == "" {
		return "", nil
	}
	switch kind {
	case "e":
		return value, nil
	case "b":
		truth, err := strconv.ParseBool(value)
		return strings.ToUpper(strconv.FormatBool(truth)), err
	case "d":
		day, clock, _ := strings.Cut(strings.TrimSuffix(value, "Z"), "T")
		if strings.Trim(clock, "0:.") == "" {
			return day, nil
		}
		return strings.TrimSpace(day + " " + clock), nil
	case "", "n":
		return format.apply(value, b.date1904), nil
	}
	return format.applyText(unguard(value)), nil
}
