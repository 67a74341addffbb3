package verify

import (
	"cmp"
	"encoding/hex"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Endings tell which certificates have ended, by what entries say of each department's.
type Endings map[exchange.Dept][]certified

// certified are the signing certificates that a department has from an entry on.
type certified struct {
	from   uint64
	prints map[gm.Digest]bool // none after a withdrawal
}

// EndingsOf reads leaves, which are in the order of the ledger. Those that say nothing of certificates are passed over.
func EndingsOf(e gm.Engine, leaves []ledger.Recorded) Endings {
	all := Endings{}
	for _, r := range leaves {
		if dept, now, says := certifiedBy(e, r); says {
			all[dept] = append(all[dept], now)
		}
	}
	return all
}

// certifiedBy returns whose certificates a leaf is about, and which they are from then on.
func certifiedBy(e gm.Engine, r ledger.Recorded) (dept exchange.Dept, now certified, says bool) {
	c := r.Entry.Fact
	if c == nil || c.Type != ledger.FactCert || r.Leaf.Result != ledger.Committed {
		return "", now, false
	}
	now = certified{r.Index, map[gm.Digest]bool{}}
	if certs, err := ledger.DecodeCerts(c.Content); c.Action == ledger.Set && err == nil {
		for _, p := range certs.Pairs() {
			now.prints[e.Sum(p.Sign)] = true
		}
	}
	return exchange.Dept(c.Key), now, true
}

// Of reports whether a department's certificate had ended in front of a place: one entry had set it, and a later one
// has withdrawn it, or has set others that do not renew it.
func (all Endings) Of(dept exchange.Dept, fingerprint gm.Digest, place uint64) (set, end uint64, ended bool) {
	held := false
	for _, c := range all[dept] {
		switch {
		case c.from >= place:
			return set, end, ended
		case c.prints[fingerprint]:
			set, held, ended = c.from, true, false
		case held:
			end, held, ended = c.from, false, true
		}
	}
	return set, end, ended
}

// Telling returns the entries that a file needs about a certificate under which something at a place was signed: that it has
// ended since, up to the size of the tree, and that it was in force again if it had ended before.
func (all Endings) Telling(dept exchange.Dept, fingerprint gm.Digest, place, size uint64) (entries []uint64) {
	set, _, _ := all.Of(dept, fingerprint, place)
	if _, _, before := all.Of(dept, fingerprint, set); before {
		entries = append(entries, set)
	}
	if set, end, ended := all.Of(dept, fingerprint, size); ended {
		entries = append(entries, set, end)
	}
	return slices.Compact(entries)
}

// checkEndings holds that nothing here was signed under a certificate that an entry here had ended. Leaves are
// those of facts on which decisions rested.
func (v *verifier) checkEndings(leaves map[uint64]ledger.Recorded) error {
	if v.stretch != nil {
		return nil // standing has looked, with all entries
	}
	for _, index := range v.manifest.Entries {
		leaf, entry, err := ledger.DecodeLeaf(v.files[leafFile(index)])
		if err != nil {
			return fail(ReasonLeaf, leafFile(index), "%w", err)
		}
		leaves[index] = ledger.Recorded{Index: index, Leaf: leaf, Entry: entry}
	}
	all := slices.SortedFunc(maps.Values(leaves), func(a, b ledger.Recorded) int { return cmp.Compare(a.Index, b.Index) })
	endings := EndingsOf(v.engines[0], all)
	v.newest = all[len(all)-1].Leaf.At()
	for _, r := range all {
		_, body, err := ledger.DecodeFrameRecord(v.files[frameFile(r.Leaf.Frame)])
		if err != nil {
			return fail(ReasonFrame, frameFile(r.Leaf.Frame), "%w", err)
		}
		// What ends a certificate is itself signed under it, and so is the rest of its frame.
		if _, end, ended := endings.Of(body.Dept, body.Cert, r.Index-min(r.Index, uint64(r.Leaf.Pos))); ended {
			return signedAfter(body.Dept, body.Cert, end)
		}
	}
	return v.checkLast(func(dept exchange.Dept, fingerprint gm.Digest) (uint64, bool) {
		_, end, ended := endings.Of(dept, fingerprint, v.head.Size)
		return end, ended
	})
}

func signedAfter(dept exchange.Dept, fingerprint gm.Digest, end uint64) error {
	return fail(ReasonCertificate, certFile(dept, hex.EncodeToString(fingerprint[:])),
		"the certificate was used after entry %d revoked or replaced it", end)
}

// checkLast holds what was signed behind the last leaf, the tree head and the manifest, to certificates that had not ended. Nor
// may it say that it was signed before there were these leaves: whoever has a key that is out of date could sign with it for ever.
func (v *verifier) checkLast(endOf func(exchange.Dept, gm.Digest) (end uint64, ended bool)) error {
	check := func(by CertificateFile, at time.Time) error {
		b, _ := hex.DecodeString(by.Fingerprint) // it was found by this
		if end, ended := endOf(by.Dept, gm.Digest(b)); ended {
			return signedAfter(by.Dept, gm.Digest(b), end)
		}
		if tooEarly(at, v.newest) {
			return fail(ReasonCertificate, certFile(by.Dept, by.Fingerprint),
				"the signature is dated %s, before the last entry (%s)", at.UTC(), v.newest)
		}
		return nil
	}
	for _, c := range v.head.Cosignatures {
		by, _, err := v.cosigner(fileCheckpoint, c)
		for _, one := range by {
			if err = check(one, c.Time); err == nil {
				break
			}
		}
		if err != nil {
			return err
		}
	}
	return check(CertificateFile{v.manifest.Exporter, v.manifest.Certificate}, v.manifest.Created)
}

// tooEarly reports whether nobody can have signed for a leaf at a time. Clocks differ; a department cosigns
// nothing of which the time is far from its own.
func tooEarly(signed, leaf time.Time) bool { return signed.Before(leaf.Add(-ledger.ClockBound)) }

// certStatus says what became of a certificate in a range, where no entry about it can be missing.
type certStatus struct {
	listed bool // by an entry of the range
	out    bool // the last entry about its department's certificates does not list it
	end    uint64
}

// certifies is an entry of a range about a department's certificates.
type certifies struct {
	dept exchange.Dept
	certified
}

// stand takes over what an entry of the range says of certificates.
func (w *walk) stand(now certifies) {
	for _, c := range w.certs {
		if c.Dept != now.dept {
			continue
		}
		b, _ := hex.DecodeString(c.Fingerprint) // checked with the manifest
		print := gm.Digest(b)
		switch s := w.certStatus[print]; {
		case now.prints[print]:
			w.certStatus[print] = certStatus{listed: true}
		case !s.out:
			w.certStatus[print] = certStatus{listed: s.listed, out: true, end: now.from}
		}
	}
}

// checkLastOfRange is checkLast. Nothing has ended for good where the range does not go up to the last leaf of the tree: an entry
// behind it could have set a certificate again. One that no entry lists may be newer than the tree.
func (w *walk) checkLastOfRange() error {
	w.newest = time.UnixMilli(w.time).UTC()
	return w.checkLast(func(_ exchange.Dept, fingerprint gm.Digest) (uint64, bool) {
		s := w.certStatus[fingerprint]
		return s.end, w.Next == w.head.Size && s.listed && s.out
	})
}
