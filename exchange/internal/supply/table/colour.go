package table

import (
	"cmp"
	"math"
	"strconv"
)

// noColour is a white fill or black text. Unlike "", it overrides the colour of an enclosing element.
const noColour = "none"

// paint has the names of a cell's colours.
type paint struct{ fill, text string }

// over returns the colours of an element that lies within another.
func (p paint) over(outer paint) paint {
	return paint{cmp.Or(p.fill, outer.fill), cmp.Or(p.text, outer.text)}
}

// rgb has channels from 0 to 1.
type rgb struct {
	r, g, b float64
	known   bool
}

// parseRGB reads RRGGBB or AARRGGBB. Spreadsheet programs ignore the alpha channel.
func parseRGB(hex string) rgb {
	n, err := strconv.ParseUint(hex, 16, 32)
	return rgb{float64(n>>16&255) / 255, float64(n>>8&255) / 255, float64(n&255) / 255, err == nil && len(hex) >= 6}
}

// tinted moves a colour towards black (-1) or white (1).
func (c rgb) tinted(tint float64) rgb {
	move := func(channel float64) float64 { return channel*(1-math.Abs(tint)) + max(tint, 0) }
	return rgb{move(c.r), move(c.g), move(c.b), c.known}
}

func (c rgb) asFill() string {
	if !c.known || min(c.r, c.g, c.b) > 0.97 {
		return noColour
	}
	return c.name()
}

func (c rgb) asText() string {
	if !c.known || max(c.r, c.g, c.b) < 0.3 {
		return noColour
	}
	return c.name()
}

// name uses few names, so that the shades which clerks pick for one meaning give one mark.
func (c rgb) name() string {
	high := max(c.r, c.g, c.b)
	low := min(c.r, c.g, c.b)
	pale := high+low > 1.4
	hue := math.Mod(360+math.Atan2(math.Sqrt(3)*(c.g-c.b), 2*c.r-c.g-c.b)*180/math.Pi, 360)
	name := "purple"
	switch {
	case high-low < 0.06, high-low < 0.16 && !pale:
		name = "grey"
	case hue < 15, hue >= 325:
		name = "red"
	case hue < 40, hue < 48 && !pale:
		name = "orange"
	case hue < 70:
		name = "yellow"
	case hue < 170:
		name = "green"
	case hue < 255:
		name = "blue"
	}
	if pale {
		return "light " + name
	}
	return name
}
