package stamp

import (
	"cmp"
	"context"
	"fmt"
	"html"
	"strconv"
	"strings"

	"xinqiao/exchange/internal/core/ofd"
)

const mm = 25.4 / 72 // per point

// An ofdUpdate stamps an OFD document (GB/T 33190). The label is a layer of each page, since readers can hide
// annotations.
type ofdUpdate struct {
	*archive
	design           design
	font, colorSpace uint64
	imprints         map[string][]imprint // by document
	pages            int
}

func stampOFD(ctx context.Context, doc []byte, d design) ([]byte, error) {
	a, err := openArchive(ctx, doc)
	if err != nil {
		return nil, err
	}
	entry, err := a.parse(ofd.Entry)
	if err != nil {
		return nil, err
	}
	u := &ofdUpdate{archive: a, design: d, font: a.newID(), colorSpace: a.newID(), imprints: map[string][]imprint{}}
	u.removeSeals(entry, d.seals)
	for _, body := range entry.Root.All("DocBody") {
		if err := u.stampDocument(ctx, a.Locate("", body.First("DocRoot").Value())); err != nil {
			return nil, err
		}
	}
	if u.pages == 0 {
		return nil, ErrDamaged
	}
	return a.bytes()
}

func (u *ofdUpdate) stampDocument(ctx context.Context, name string) error {
	if u.saved(name) {
		return nil
	}
	doc, err := u.parse(name)
	if err != nil {
		return err
	}
	common := doc.Root.First("CommonData")
	if common == nil {
		return ErrDamaged
	}
	for _, page := range doc.Root.First("Pages").All("Page") {
		if u.pages++; u.pages > maxPages {
			return ErrPages
		}
		if err := cmp.Or(ctx.Err(), u.stampPage(page, name, common)); err != nil {
			return err
		}
	}
	if old := common.First("MaxUnitID"); old != nil {
		doc.Replace(common, old, fmt.Sprintf("<MaxUnitID>%d</MaxUnitID>", u.lastID))
	}
	// Some readers load only one public resource file, so an existing one is extended.
	location := common.First("PublicRes").Value()
	if location == "" {
		location = "StampRes.xml"
		if markup, empty := "<PublicRes>"+location+"</PublicRes>", common.First("PublicRes"); empty != nil {
			doc.Replace(common, empty, markup)
		} else {
			doc.Insert(common, markup, "DocumentRes", "TemplatePage", "DefaultCS")
		}
	}
	u.save(name, doc)
	return u.addResources(name, u.Locate(name, location))
}

// addResources declares the font, which readers supply or substitute, and a colour space: the default may not be RGB.
func (u *ofdUpdate) addResources(document, name string) error {
	if !u.has(name) {
		u.create(name, `<ofd:Res xmlns:ofd="http://www.ofdspec.org/2016" BaseLoc="Res"/>`)
	}
	res, err := u.parse(name)
	if err != nil {
		return err
	}
	for _, r := range []struct{ group, markup string }{
		{"ColorSpaces", fmt.Sprintf(`<ColorSpace ID="%d" Type="RGB" BitsPerComponent="8"/>`, u.colorSpace)},
		{"Fonts", fmt.Sprintf(`<Font ID="%d" FontName="宋体" FamilyName="宋体"/>`, u.font)},
		{"MultiMedias", u.addPictures(document, name, res.Root.Attribute("BaseLoc"))},
	} {
		if r.markup == "" {
			continue
		}
		if group := res.Root.First(r.group); group != nil {
			res.Insert(group, r.markup)
		} else {
			res.Insert(res.Root, "<"+r.group+">"+r.markup+"</"+r.group+">")
		}
	}
	u.save(name, res)
	return nil
}

func (u *ofdUpdate) stampPage(listed *ofd.Element, document string, common *ofd.Element) error {
	name := u.Locate(document, listed.Attribute("BaseLoc"))
	if u.saved(name) { // listed twice
		return nil
	}
	page, err := u.parse(name)
	if err != nil {
		return err
	}
	box := u.pageBox(page.Root, document, common)
	l, err := u.design.place(box.w/mm, box.h/mm)
	if err != nil {
		return err
	}
	// The other boxes are dropped, because they would cut the band off.
	area := "<Area><PhysicalBox>" + numbers(box.x, box.y, l.band.w*mm, box.h+l.band.h*mm) + "</PhysicalBox></Area>"
	if old := page.Root.First("Area"); old != nil {
		page.Replace(page.Root, old, area)
	} else {
		page.Insert(page.Root, area, "Content", "Actions")
	}
	images, names := u.drawImprints(document, listed.Attribute("ID"))
	l.lines = append(l.lines, names...)
	layer := u.layer(l, images)
	if content := page.Root.First("Content"); content != nil {
		page.Insert(content, layer)
	} else {
		page.Insert(page.Root, "<Content>"+layer+"</Content>", "Actions")
	}
	u.save(name, page)
	return nil
}

// pageBox returns the physical box of the page, else of its template, else of the document, else A4.
func (u *ofdUpdate) pageBox(page *ofd.Element, document string, common *ofd.Element) rect {
	if box, ok := physicalBox(page.First("Area")); ok {
		return box
	}
	for _, t := range common.All("TemplatePage") {
		if used := page.First("Template"); used == nil || used.Attribute("TemplateID") != t.Attribute("ID") {
			continue
		}
		if template, err := u.parse(u.Locate(document, t.Attribute("BaseLoc"))); err == nil {
			if box, ok := physicalBox(template.Root.First("Area")); ok {
				return box
			}
		}
		break
	}
	if box, ok := physicalBox(common.First("PageArea")); ok {
		return box
	}
	return rect{0, 0, 210, 297}
}

func physicalBox(area *ofd.Element) (rect, bool) { return parseBox(area.First("PhysicalBox").Value()) }

func parseBox(box string) (r rect, ok bool) {
	fields := strings.Fields(box)
	if len(fields) != 4 {
		return r, false
	}
	for i, to := range []*float64{&r.x, &r.y, &r.w, &r.h} {
		var err error
		if *to, err = strconv.ParseFloat(fields[i], 64); err != nil {
			return r, false
		}
	}
	return r, r.w > 0 && r.h > 0
}

// layer draws a layout. Every object has the whole page as its boundary, so all share one origin.
func (u *ofdUpdate) layer(l layout, images []string) string {
	var b strings.Builder
	boundary := numbers(0, 0, l.band.w*mm, (l.band.y+l.band.h)*mm)
	fill := func(rgb string, rects ...rect) {
		fmt.Fprintf(&b, `<PathObject ID="%d" Boundary="%s" Stroke="false" Fill="true">`, u.newID(), boundary)
		fmt.Fprintf(&b, `<FillColor Value="%s" ColorSpace="%d"/><AbbreviatedData>`, rgb, u.colorSpace)
		steps := make([]string, len(rects))
		for i, r := range rects {
			left, top, right, bottom := r.x*mm, r.y*mm, (r.x+r.w)*mm, (r.y+r.h)*mm
			steps[i] = fmt.Sprintf("M %s L %s L %s L %s C", numbers(left, top), numbers(right, top),
				numbers(right, bottom), numbers(left, bottom))
		}
		b.WriteString(strings.Join(steps, " ") + "</AbbreviatedData></PathObject>")
	}
	show := func(t text, gray, alpha int, attributes string) {
		steps := make([]float64, max(0, len(t.runes)-1))
		for i := range steps {
			steps[i] = advance(t.runes[i]) * t.size * mm
		}
		fmt.Fprintf(&b, `<TextObject ID="%d" Boundary="%s" Font="%d" Size="%s"%s>`, u.newID(), boundary, u.font,
			numbers(t.size*mm), attributes)
		// Readers trim or collapse ASCII spaces, and a backslash starts an escape.
		content := strings.NewReplacer(" ", "\u00a0", `\`, "＼").Replace(html.EscapeString(string(t.runes)))
		fmt.Fprintf(&b, `<FillColor Value="%d %[1]d %[1]d" ColorSpace="%d" Alpha="%d"/>`, gray, u.colorSpace, alpha)
		fmt.Fprintf(&b, `<TextCode X="%s" Y="%s" DeltaX="%s">%s</TextCode></TextObject>`, numbers(t.x*mm),
			numbers(t.y*mm), cmp.Or(numbers(steps...), "0"), content)
	}
	fmt.Fprintf(&b, `<Layer ID="%d" Type="Foreground">`, u.newID())
	b.WriteString(strings.Join(images, ""))
	fill("255 255 255", l.band)
	fill("0 0 0", l.black...)
	for _, t := range l.lines {
		show(t, 0, 255, "")
	}
	w := l.watermark
	show(text{0, 0, w.size, w.runes}, watermarkGray, watermarkAlpha*255,
		` CTM="`+numbers(l.cos, -l.sin, l.sin, l.cos, w.x*mm, w.y*mm)+`"`)
	return b.String() + "</Layer>"
}
