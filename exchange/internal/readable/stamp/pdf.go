package stamp

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"regexp"
	"slices"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/model"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"
)

const (
	maxObjects   = 1_000_000
	maxTreeDepth = 64
	maxPreamble  = 1024
)

// A pdfUpdate collects an incremental update (ISO 32000-1, 7.5.6), which leaves the document's own bytes in place.
type pdfUpdate struct {
	file      *model.Context
	design    design
	resources map[string]types.IndirectRef     // by category; each is added under resourceName
	streams   map[pdfPage][2]types.IndirectRef // drawn before and after a page's content
	visited   map[int]bool
	pages     int
}

// A pdfDict is a dictionary with the number of the indirect object that contains it.
type pdfDict struct {
	types.Dict
	object int
}

// inherited holds what a page takes from the nodes above it.
type inherited struct {
	media, crop, rotate types.Object
	resources           pdfDict // the node with the entry
}

// stampPDF accepts bytes before the header, as viewers do. Offsets then count from the header or from the file's start.
func stampPDF(ctx context.Context, doc []byte, d design) ([]byte, error) {
	start := max(0, bytes.Index(doc[:min(len(doc), maxPreamble)], []byte("%PDF-")))
	out, err := updatePDF(ctx, doc[start:], d)
	if start == 0 {
		return out, err
	} else if end := start + len("%PDF-1.7"); err != nil && end < len(doc) {
		moved := slices.Concat(doc[start:end], bytes.Repeat([]byte("\n"), start), doc[end:])
		if out, err := updatePDF(ctx, moved, d); err == nil {
			return out, nil
		}
	}
	return slices.Concat(doc[:start], out), err
}

func updatePDF(ctx context.Context, doc []byte, d design) (_ []byte, err error) {
	defer func() {
		if recover() != nil { // a fault in the parser must not stop the node
			err = ErrDamaged
		}
	}()
	file, err := readPDF(ctx, doc)
	if err != nil {
		return nil, err
	}
	u := &pdfUpdate{file: file, design: d, streams: map[pdfPage][2]types.IndirectRef{}, visited: map[int]bool{}}
	u.addResources()
	catalog, err := file.Catalog()
	if err != nil {
		return nil, err
	}
	if err := u.removeSignatures(pdfDict{catalog, file.Root.ObjectNumber.Value()}); err != nil {
		return nil, err
	}
	if err := u.walk(ctx, catalog["Pages"], inherited{}, 0); err != nil {
		return nil, err
	}
	if u.pages == 0 {
		return nil, ErrDamaged
	}
	out := bytes.NewBuffer(make([]byte, 0, len(doc)+64<<10))
	out.Write(doc)
	out.WriteByte('\n')
	file.Write.Writer, file.Write.Offset = bufio.NewWriter(out), int64(out.Len())
	if err := pdfcpu.WriteIncrement(ctx, file); err != nil {
		return nil, err
	}
	err = file.Write.Flush()
	return out.Bytes(), err
}

// readPDF parses a document and prepares it for an update. One with only an owner password opens, and its update is
// encrypted with the same key.
func readPDF(ctx context.Context, doc []byte) (*model.Context, error) {
	conf := model.NewStatelessConfiguration()
	conf.Offline, conf.WriteObjectStream = true, false
	conf.Limits.MaxDecodeBytes, conf.Limits.MaxStreamBytes = maxSize, maxSize
	conf.Limits.MaxObjectCount, conf.Limits.MaxXRefEntries = maxObjects, maxObjects
	file, err := pdfcpu.Read(ctx, bytes.NewReader(doc), conf)
	if errors.Is(err, pdfcpu.ErrWrongPassword) || errors.Is(err, pdfcpu.ErrUnsupportedEncryptionFeature) {
		return nil, ErrEncrypted
	} else if err != nil {
		return nil, err
	}
	// The update refers to the last cross-reference section and must be of its kind. Without one, pdfcpu has guessed
	// the content of a truncated file.
	last := regexp.MustCompile(`^\s*(?:xref|(\d+)\s+\d+\s+obj)`).FindSubmatch(doc[*file.Write.OffsetPrevXRef:])
	if last == nil {
		return nil, ErrDamaged
	}
	file.Write.Increment, file.WriteXRefStream = true, last[1] != nil
	// Reuse no free object number, and skip the PDF 2.0 conformance checks on objects that are not written.
	file.Table[0] = model.NewFreeHeadXRefTableEntry()
	file.HeaderVersion, file.RootVersion = new(model.V17), nil
	return file, nil
}

// add makes a new indirect object.
func (u *pdfUpdate) add(o types.Object) types.IndirectRef {
	n := u.file.InsertNew(*model.NewXRefTableEntryGen0(o))
	u.file.Write.IncrementWithObjNr(n)
	return *types.NewIndirectRef(n, 0)
}

// set changes an entry and includes its object in the update.
func (u *pdfUpdate) set(d pdfDict, key string, value types.Object) {
	d.Dict[key] = value
	u.file.Table[d.object].Compressed = false
	u.file.Write.IncrementWithObjNr(d.object)
}

// child returns the dictionary under a key, and creates it if it is missing.
func (u *pdfUpdate) child(parent pdfDict, key string) (pdfDict, error) {
	d, err := u.file.DereferenceDict(parent.Dict[key])
	if err != nil {
		return pdfDict{}, err
	}
	if d == nil {
		d = types.Dict{}
		u.set(parent, key, d)
	}
	if ref, ok := parent.Dict[key].(types.IndirectRef); ok {
		return pdfDict{d, ref.ObjectNumber.Value()}, nil
	}
	return pdfDict{d, parent.object}, nil
}

// walk stamps the pages under a node of the page tree.
func (u *pdfUpdate) walk(ctx context.Context, o types.Object, from inherited, depth int) error {
	ref, ok := o.(types.IndirectRef)
	d, err := u.file.DereferenceDict(o)
	node := pdfDict{d, ref.ObjectNumber.Value()}
	if !ok || err != nil || d == nil || u.visited[node.object] || depth > maxTreeDepth {
		return ErrDamaged
	}
	u.visited[node.object] = true
	for key, to := range map[string]*types.Object{"MediaBox": &from.media, "CropBox": &from.crop,
		"Rotate": &from.rotate} {
		if d[key] != nil {
			*to = d[key]
		}
	}
	if d["Resources"] != nil {
		from.resources = node
	}
	if d["Kids"] == nil {
		return u.stampPage(ctx, node, from)
	}
	kids, err := u.file.DereferenceArray(d["Kids"])
	if err != nil {
		return err
	}
	for _, kid := range kids {
		if err := u.walk(ctx, kid, from, depth+1); err != nil {
			return err
		}
	}
	return nil
}

func (u *pdfUpdate) stampPage(ctx context.Context, node pdfDict, from inherited) error {
	if u.pages++; u.pages > maxPages {
		return ErrPages
	}
	page := u.geometry(from)
	l, err := u.design.place(page.size())
	if err != nil {
		return err
	}
	contents, err := u.contents(ctx, node.Dict["Contents"], &page.nesting)
	if err != nil {
		return err
	}
	around, ok := u.streams[page]
	if !ok {
		for i, content := range [][]byte{page.before(l), page.after(l)} {
			s, err := u.file.NewStreamDictForBuf(content)
			if err == nil {
				err = s.Encode()
			}
			if err != nil {
				return err
			}
			around[i] = u.add(*s)
		}
		u.streams[page] = around
	}
	u.set(node, "Contents", append(append(types.Array{around[0]}, contents...), around[1]))
	box := page.extended(l)
	u.set(node, "MediaBox", types.NewNumberArray(box[:]...))
	u.set(node, "CropBox", types.NewNumberArray(box[:]...))
	for _, key := range []string{"BleedBox", "TrimBox", "ArtBox"} { // printing to these would cut the band off
		node.Delete(key)
	}
	if from.resources.Dict == nil {
		from.resources = node
	}
	resources, err := u.child(from.resources, "Resources")
	if err != nil {
		return err
	}
	for _, category := range []string{"Font", "ExtGState"} {
		names, err := u.child(resources, category)
		if err != nil {
			return err
		}
		u.set(names, resourceName, u.resources[category])
	}
	return nil
}

// contents returns the references to a page's content streams, and measures their nesting.
func (u *pdfUpdate) contents(ctx context.Context, entry types.Object, n *nesting) (types.Array, error) {
	if entry == nil {
		return nil, nil
	}
	list, err := u.file.DereferenceArray(entry)
	if err != nil || list == nil {
		list = types.Array{entry}
	}
	for _, ref := range list {
		o, _ := u.file.Dereference(ref)
		stream, ok := o.(types.StreamDict)
		if !ok || ctx.Err() != nil {
			return nil, ErrDamaged
		}
		if stream.DecodeWithLimit(maxSize) == nil { // otherwise it is taken as balanced
			n.add(stream.Content)
		}
		if n.open+n.surplus > maxNesting {
			return nil, ErrDamaged
		}
	}
	return list, nil
}

// geometry returns a page's visible area and rotation. Like viewers, it ignores values that make no sense.
func (u *pdfUpdate) geometry(from inherited) pdfPage {
	p := pdfPage{box: [4]float64{0, 0, 612, 792}}
	if media, ok := u.box(from.media); ok {
		p.box = media
	}
	if c, ok := u.box(from.crop); ok {
		c = [4]float64{max(c[0], p.box[0]), max(c[1], p.box[1]), min(c[2], p.box[2]), min(c[3], p.box[3])}
		if c[0] < c[2] && c[1] < c[3] {
			p.box = c
		}
	}
	if degrees, err := u.file.DereferenceNumber(from.rotate); err == nil && int(degrees)%90 == 0 {
		p.turns = (int(degrees)/90%4 + 4) % 4
	}
	return p
}

func (u *pdfUpdate) box(o types.Object) (b [4]float64, ok bool) {
	values, err := u.file.DereferenceArray(o)
	if err != nil || len(values) < len(b) {
		return b, false
	}
	for i := range b {
		if b[i], err = u.file.DereferenceNumber(values[i]); err != nil {
			return b, false
		}
	}
	return ordered(b), b[0] != b[2] && b[1] != b[3]
}
