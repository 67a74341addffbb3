package verify

import (
	"bytes"
	"cmp"
	"io"
	"maps"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A directory has the members' names and signing certificates from a membership history.
type directory struct {
	names   []change // the sets of member facts, in order
	certs   map[gm.Digest][]byte
	endings Endings
}

// directoryOf reads a history. It proves nothing.
func directoryOf(history []byte) (directory, error) {
	d := directory{certs: map[gm.Digest][]byte{}, endings: Endings{}}
	for in := newPartsIn(bytes.NewReader(history)); ; {
		var p historyPart
		if err := in.next(&p); err == io.EOF || err == nil && len(p.Leaf) == 0 { // checkpoints follow the leaves
			return d, nil
		} else if err != nil {
			return d, err
		}
		leaf, entry, err := ledger.DecodeLeaf(p.Leaf)
		if err != nil {
			return d, err
		}
		if c := entry.Fact; c != nil && c.Action == ledger.Set && leaf.Result == ledger.Committed {
			d.add(p.Index, c)
		}
		recorded := ledger.Recorded{Index: p.Index, Leaf: leaf, Entry: entry}
		if dept, now, says := certifiedBy(gm.Emmansun(), recorded); says {
			d.endings[dept] = append(d.endings[dept], now)
		}
	}
}

func (d *directory) add(index uint64, set *ledger.FactChange) {
	switch set.Type {
	case ledger.FactMember:
		d.names = append(d.names, change{index: index, fact: set})
	case ledger.FactCert:
		certs, _ := ledger.DecodeCerts(set.Content) // an entry with malformed certificates does not decode
		for _, pair := range certs.Pairs() {
			d.certs[gm.Emmansun().Sum(pair.Sign)] = pair.Sign
		}
	}
}

// certificate returns one of the signing certificates that a department had just before an entry.
func (d *directory) certificate(dept exchange.Dept, fingerprint gm.Digest, index uint64) (der []byte, ok bool) {
	for _, c := range slices.Backward(d.endings[dept]) {
		if c.from < index {
			return d.certs[fingerprint], c.prints[fingerprint]
		}
	}
	return nil, false
}

// name returns what a department was called just before an entry.
func (d *directory) name(dept exchange.Dept, index uint64) ListName {
	before, _ := slices.BinarySearchFunc(d.names, index, func(c change, index uint64) int {
		return cmp.Compare(c.index, index)
	})
	return memberName(d.names[:before], dept)
}

// certifyResponse joins a request and its response, and adds the catalogue's titles.
func certifyResponse(q exchange.Question, a exchange.Answer, item exchange.CatalogueItem) CertifiedResponse {
	c := CertifiedResponse{Exchange: a.ID, Holder: q.Holder, Item: q.Item, ItemName: ListName{item.Title, item.TitleEN},
		Subject: q.Subject, SubjectName: q.SubjectName, Case: q.Case, Matter: q.Matter, Purpose: q.Purpose,
		AsOf: a.AsOf, Retain: a.Retain, NoRecord: a.Outcome == exchange.NoRecord || a.Rows != nil && len(a.Rows) == 0}
	c.Subject.BirthDate = "" // only the requester's claim
	for _, name := range slices.Sorted(maps.Keys(q.Params)) {
		p := CertifiedParam{Name: name, Value: q.Params[name]}
		if i := slices.IndexFunc(item.Params, func(p exchange.Param) bool { return p.Name == name }); i >= 0 {
			p.Title = ListName{item.Params[i].Title, item.Params[i].TitleEN}
		}
		c.Period = append(c.Period, p)
	}
	values := func(fields []exchange.Disclosed) (out []CertifiedValue) {
		for _, d := range fields {
			out = append(out, certifyValue(d, q.Expect, item))
		}
		return out
	}
	rows := a.Rows
	if len(a.Fields) > 0 && a.Fields[0].View.IsTotal() {
		c.Totals = values(a.Fields)
	} else if len(a.Fields) > 0 {
		rows = []exchange.Row{{Fields: a.Fields, Licence: a.Licence}}
	}
	for _, row := range rows {
		certified := CertifiedRow{Fields: values(row.Fields)}
		if row.Licence != nil {
			certified.ValidFrom = row.Licence.ValidFrom
			certified.ValidTo = row.Licence.ValidTo
		}
		c.Rows = append(c.Rows, certified)
	}
	return c
}

func certifyValue(d exchange.Disclosed, expect map[exchange.Field]string, item exchange.CatalogueItem) CertifiedValue {
	f, _ := item.Field(d.View.Field)
	v := CertifiedValue{Field: d.View.Field, Type: f.Type, Mode: d.View.Mode.String(), Predicate: d.View.Predicate}
	if f.Title != "" {
		v.Title.ZH = f.Label()
	}
	if f.TitleEN != "" {
		v.Title.EN = f.LabelEN()
	}
	if d.View.Mode == exchange.Compare {
		v.Expect = expect[d.View.Field]
	}
	if d.View.Mode == exchange.Value || d.View.Mode == exchange.Mask {
		v.Value = &d.Value
	} else {
		v.Holds = &d.Holds
	}
	return v
}
