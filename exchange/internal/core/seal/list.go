package seal

import (
	"bytes"
	"slices"
	"strconv"

	"xinqiao/exchange/internal/core/ofd"
)

// maxRebuilt is more bytes than a list of maxSeals signatures needs.
const maxRebuilt = 128 << 10

// A list is a document's Signatures.xml.
type list struct {
	*ofd.XML
	name    string
	raw     []byte
	entries []*ofd.Element
}

// readList reads a list and the signatures that it names.
func (v *verifier) readList(body *ofd.Element, name string) fault {
	v.own[v.File(name)] = true
	x, raw, err := v.parse(name)
	if err != nil {
		return failure(name, err)
	}
	l := &list{XML: x, name: name, raw: raw, entries: x.Root.All("Signature")}
	if len(v.signatures)+len(l.entries) > maxSeals {
		return fault{tooLarge, name}
	}
	for i, entry := range l.entries {
		s := &signature{body: body, list: l, index: i, name: v.Locate(name, entry.Attribute("BaseLoc"))}
		s.fault = v.readSignature(s)
		v.signatures = append(v.signatures, s)
	}
	return fault{}
}

// checkAdditions judges a list that s covers and that has changed. It takes the later signatures out again, in each
// way that producers add them, and asks whether that is what was sealed.
func (s *signature) checkAdditions(sealed func([]byte) bool) fault {
	l := s.list
	later := l.entries[s.index+1:]
	if len(later) == 0 || len(l.raw) > maxRebuilt {
		return fault{edited, l.name}
	}
	counters := []string{"", l.entries[s.index].Attribute("ID"), later[0].Attribute("ID"), strconv.Itoa(s.index + 1)}
	if places := s.info.All("StampAnnot"); len(places) > 0 {
		counters = append(counters, places[len(places)-1].Attribute("ID"))
	}
	withCounters := slices.DeleteFunc(slices.Clone(l.Root.Children[slices.Index(l.Root.Children, later[0]):]),
		func(e *ofd.Element) bool { return e.Name.Local != "Signature" && e.Name.Local != "MaxSignId" })
	for _, removed := range [][]*ofd.Element{later, withCounters} {
		for _, counter := range counters {
			if sealed(l.without(removed, counter, "")) || sealed(l.without(removed, counter, " \t\r\n")) {
				return fault{}
			}
		}
	}
	return fault{rewritten, l.name} // another producer may have reformatted it
}

// without returns the list without some elements and the indentation before them, and with another MaxSignId unless
// counter is empty.
func (l *list) without(removed []*ofd.Element, counter, indentation string) []byte {
	out := bytes.Clone(bytes.TrimSuffix(l.raw, l.Source)) // the declaration
	first := l.Root.First("MaxSignId")
	at := 0
	for _, e := range l.Root.Children {
		if len(removed) > 0 && e == removed[0] {
			out = append(out, bytes.TrimRight(l.Source[at:e.Start], indentation)...)
			at = e.End
			removed = removed[1:]
		} else if e == first && counter != "" {
			out = append(append(out, l.Source[at:e.Body]...), counter...)
			at = e.Tail
		}
	}
	return append(out, l.Source[at:]...)
}
