package table

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/net/html"
)

var (
	cssColour = regexp.MustCompile(`(?i)(?:^|;)\s*(color|background(?:-color)?)\s*:\s*(rgba?\([^)]*\)|#?\w+)`)
	cssNames  = map[string]string{"red": "f00", "darkred": "800", "maroon": "800", "crimson": "d13", "tomato": "f64",
		"pink": "fcc", "lightpink": "fbc", "orange": "fa0", "gold": "fd0", "yellow": "ff0", "lightyellow": "ffe",
		"green": "080", "lime": "0f0", "lightgreen": "9e9", "blue": "00f", "navy": "008", "aqua": "0ff", "cyan": "0ff",
		"lightblue": "ade", "skyblue": "8ce", "purple": "808", "fuchsia": "f0f", "magenta": "f0f", "gray": "888",
		"grey": "888", "silver": "ccc", "lightgray": "ddd", "lightgrey": "ddd"}
)

func parseCSSColour(value string) rgb {
	value = strings.ToLower(strings.ReplaceAll(value, " ", ""))
	var c rgb
	if _, err := fmt.Sscanf(strings.Replace(value, "rgba", "rgb", 1), "rgb(%g,%g,%g", &c.r, &c.g, &c.b); err == nil {
		transparent := strings.HasPrefix(value, "rgba") && strings.HasSuffix(value, ",0)")
		return rgb{c.r / 255, c.g / 255, c.b / 255, !transparent}
	}
	hex := cmp.Or(cssNames[value], strings.TrimPrefix(value, "#"))
	if len(hex) == 3 {
		hex = string([]byte{hex[0], hex[0], hex[1], hex[1], hex[2], hex[2]})
	}
	return parseRGB(hex[:min(len(hex), 6)])
}

func paintOfCSS(declarations string) (p paint) {
	for _, m := range cssColour.FindAllStringSubmatch(declarations, -1) {
		if strings.EqualFold(m[1], "color") {
			p.text = parseCSSColour(m[2]).asText()
		} else {
			p.fill = parseCSSColour(m[2]).asFill()
		}
	}
	return p
}

// paintOf returns the colours that an element sets.
func (s styleSheet) paintOf(t html.Token) (p paint) {
	if value := htmlAttribute(t, "bgcolor"); value != "" {
		p.fill = parseCSSColour(value).asFill()
	}
	if value := htmlAttribute(t, "color"); value != "" {
		p.text = parseCSSColour(value).asText()
	}
	for class := range strings.FieldsSeq(htmlAttribute(t, "class")) {
		p = s.paints["."+class].over(p)
	}
	return paintOfCSS(htmlAttribute(t, "style")).over(s.paints["#"+htmlAttribute(t, "id")].over(p))
}

// addPaint takes the colours of an element inside a cell. One that is plain may cover only a part of the text.
func (c *htmlCell) addPaint(p paint) {
	c.paint = paint{strings.TrimSuffix(p.fill, noColour), strings.TrimSuffix(p.text, noColour)}.over(c.paint)
}
