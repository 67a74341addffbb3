package table

import (
	"archive/zip"
	"cmp"
	"encoding/xml"
	"path"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// palette has the colours that a workbook's styles refer to by number.
type palette struct{ theme, indexed []rgb }

// read takes the colours from the theme and from the styles, where they follow the fonts and fills that use them.
func (p *palette) read(r *xmlReader, e xml.StartElement) error {
	const maxColours = 64
	if e.Name.Local != "clrScheme" && e.Name.Local != "indexedColors" {
		return nil
	}
	return r.each(func(_ *xmlReader, e xml.StartElement) error {
		switch name := e.Name.Local; {
		case name == "rgbColor" && len(p.indexed) < maxColours:
			p.indexed = append(p.indexed, parseRGB(attribute(e, "rgb")))
		case strings.HasSuffix(name, "Clr") && len(p.theme) < maxColours:
			p.theme = append(p.theme, parseRGB(cmp.Or(attribute(e, "lastClr"), attribute(e, "val"))))
		}
		return nil
	})
}

// colour resolves an element such as color or fgColor.
func (p *palette) colour(e xml.StartElement) rgb {
	c := parseRGB(attribute(e, "rgb"))
	if i, err := strconv.ParseUint(attribute(e, "indexed"), 10, 6); err == nil { // from 64 on they are automatic
		c = parseRGB(excelize.IndexedColorMapping[i])
		if int(i) < len(p.indexed) {
			c = p.indexed[i]
		}
	}
	if i, err := strconv.ParseUint(attribute(e, "theme"), 10, 6); err == nil {
		if i < 4 {
			i ^= 1 // styles count the light colour of each pair first, and the theme lists the dark one first
		}
		if int(i) < len(p.theme) {
			c = p.theme[i]
		}
	}
	tint, _ := strconv.ParseFloat(attribute(e, "tint"), 64) // the default is 0
	return c.tinted(tint)
}

// apply adds a property of a font or a fill to the colours that its earlier properties gave.
func (p *palette) apply(to paint, e xml.StartElement) paint {
	switch e.Name.Local {
	case "patternFill":
		switch attribute(e, "patternType") {
		case "", "none":
			to.fill = noColour
		case "solid":
		default: // hatching, which often has no colour of its own
			to.fill = "grey"
		}
	case "fgColor":
		to.fill = cmp.Or(to.fill, p.colour(e).asFill())
	case "color":
		to.text = p.colour(e).asText()
		if stop := p.colour(e).asFill(); stop != noColour { // of a gradient
			to.fill = stop
		}
	}
	return to
}

// readComments finds the rows with a comment (批注) on the sheet with the given part name.
func (s *sheet) readComments(parts map[string]*zip.File, name string, memory *budget) error {
	dir, file := path.Split(name)
	var comments *zip.File
	err := walk(parts[dir+"_rels/"+file+".rels"], 0, func(_ *xmlReader, e xml.StartElement) error {
		if path.Base(attribute(e, "Type")) == "comments" {
			comments = parts[partName(dir, attribute(e, "Target"))]
		}
		return nil
	})
	if err != nil {
		return err
	}
	s.commented = map[int]bool{}
	return walk(comments, 0, func(_ *xmlReader, e xml.StartElement) error {
		if e.Name.Local != "comment" {
			return nil
		}
		first, _, _ := strings.Cut(attribute(e, "ref"), ":")
		_, line, err := excelize.CellNameToCoordinates(first)
		s.commented[line] = true
		return cmp.Or(err, memory.spend(32, "comments"))
	})
}
