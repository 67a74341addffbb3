package stamp

import (
	"bytes"
	"fmt"
	"path"
	"strings"

	"xinqiao/exchange/internal/core/ofd"
	"xinqiao/exchange/internal/core/seal"
)

// imprintAlpha, of 255, lets the text show through a picture that has no transparency.
const imprintAlpha = 190

// maxImprints bounds the pictures on one page.
const maxImprints = 100

// An imprint is a seal's picture as ordinary page content.
type imprint struct {
	seal.Imprint
	format string // empty unless the picture is a bitmap
	id     uint64
}

// removeSeals takes the signatures out, because the label would break them, and prepares their pictures.
func (u *ofdUpdate) removeSeals(entry *ofd.XML, seals seal.Result) {
	lists := entry.Root.All("DocBody", "Signatures")
	for _, list := range lists {
		entry.Replace(entry.Root, list, "")
	}
	if len(lists) > 0 {
		u.save(ofd.Entry, entry)
	}
	for _, name := range seals.Files {
		u.removed[ofd.Fold(name)] = true
	}
	for _, from := range seals.Imprints {
		m := imprint{Imprint: from, id: u.newID()}
		for format, mark := range map[string]string{"PNG": "\x89PNG", "JPEG": "\xff\xd8", "GIF": "GIF8", "BMP": "BM"} {
			if bytes.HasPrefix(m.Picture, []byte(mark)) {
				m.format = format
			}
		}
		u.imprints[m.Document] = append(u.imprints[m.Document], m)
	}
}

// addPictures stores a document's pictures in the folder of a resource file, and returns their declarations.
func (u *ofdUpdate) addPictures(document, resources, folder string) (markup string) {
	for _, m := range u.imprints[document] {
		if m.format == "" {
			continue
		}
		file := fmt.Sprintf("Imprint_%d.%s", m.id, strings.ToLower(m.format))
		name := ofd.Resolve(resources, path.Join(folder, file))
		if !u.has(name) {
			u.create(name, "")
		}
		u.changed[ofd.Fold(name)] = m.Picture
		markup += fmt.Sprintf(`<MultiMedia ID="%d" Type="Image" Format="%s"><MediaFile>%s</MediaFile></MultiMedia>`,
			m.id, m.format, file)
	}
	return markup
}

// drawImprints returns the image objects for a page. A vector picture is a document of its own, so the seal's name
// stands in for it.
func (u *ofdUpdate) drawImprints(document, page string) (images []string, names []text) {
	for _, m := range u.imprints[document] {
		for _, place := range m.Places {
			if place.Attribute("PageRef") != page || len(images)+len(names) >= maxImprints {
				continue
			}
			box, ok := parseBox(place.Attribute("Boundary"))
			if !ok {
				continue
			}
			clip, clipped := parseBox(place.Attribute("Clip")) // a seal across the edges of several pages
			if !clipped {
				clip = rect{0, 0, box.w, box.h}
			}
			if m.format == "" {
				name := printable("〔" + m.Name + "〕")
				names = append(names, text{box.x / mm, (box.y + box.h/2) / mm, box.w / mm / advance(name...), name})
				continue
			}
			images = append(images, fmt.Sprintf(
				`<ImageObject ID="%d" Boundary="%s" CTM="%s" ResourceID="%d" Alpha="%d"/>`,
				u.newID(), numbers(box.x+clip.x, box.y+clip.y, clip.w, clip.h),
				numbers(box.w, 0, 0, box.h, 0-clip.x, 0-clip.y), m.id, imprintAlpha))
		}
	}
	return images, names
}
