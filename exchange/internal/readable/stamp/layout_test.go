package stamp

import (
	"slices"
	"strings"
	"testing"
)

// A band has up to three verdicts, each with up to three names of 100 characters.
func TestLongestVerdictsFitTheBand(t *testing.T) {
	t.Parallel()
	label := testLabel()
	label.Lines = slices.Repeat([]string{strings.Repeat("章", 330)}, 3)
	d, err := newDesign(label)
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range []rect{{w: 243, h: 153}, {w: 595, h: 842}, {w: 1191, h: 842}} {
		l, err := d.place(page.w, page.h)
		shown := ""
		for _, line := range l.lines {
			shown += string(line.runes)
			codeLeft := l.black[1].x
			if line.x+advance(line.runes...)*line.size > codeLeft || line.y+line.size > l.band.y+l.band.h {
				t.Errorf("%v: the line at %v reaches the QR code or leaves the band", page, line.y)
			}
		}
		if err != nil || shown != strings.Join(label.Lines, "") {
			t.Errorf("%v: text is lost: %v", page, err)
		}
	}
}
