package verify

import (
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// DomainEvidence separates signatures of manifests.
const DomainEvidence = "xinqiao/evidence/v1"

// Names of the files with one place in the archive.
const (
	fileManifest    = "manifest.json"
	fileManifestSig = "manifest.sig" // 64 bytes, over gm.Preimage(DomainEvidence, manifest.json)
	fileCheckpoint  = "checkpoint.txt"
	fileReportText  = "report.txt"
	fileReportHTML  = "report.html"
)

func leafFile(i uint64) string  { return "leaves/" + strconv.FormatUint(i, 10) + ".cbor" }
func proofFile(i uint64) string { return "proofs/" + strconv.FormatUint(i, 10) + ".json" }
func bodyFile(i uint64) string  { return "bodies/" + strconv.FormatUint(i, 10) + ".cbor" }
func frameFile(h gm.Digest) string {
	return "frames/" + hex.EncodeToString(h[:]) + ".cbor"
}
func certFile(dept exchange.Dept, fingerprint string) string {
	return "certs/" + string(dept) + "-" + fingerprint[:16] + ".der"
}

// Manifest lists what an evidence file holds. Its exporter answers for the
// selection; for the contents the ledger's proofs speak.
type Manifest struct {
	Format       string            `json:"format"`
	Origin       string            `json:"origin"`
	Created      time.Time         `json:"created"` // by the exporter's clock, whole seconds UTC
	Exporter     exchange.Dept     `json:"exporter"`
	Certificate  string            `json:"certificate"` // fingerprint of the one that manifest.sig verifies with
	Partial      Partial           `json:"partial,omitzero"`
	Entries      []uint64          `json:"entries"`             // ledger indices, ascending
	Range        *Range            `json:"range,omitempty"`     // or a stretch of the ledger, and no entries
	Decisions    []Decision        `json:"decisions,omitempty"` // those that can be made again, in order of entry
	Certificates []CertificateFile `json:"certificates"`
	Files        map[string]string `json:"files"` // SM3 of every other file but manifest.sig, hexadecimal
}

// CertificateFile names a certificate in the archive.
type CertificateFile struct {
	Dept        exchange.Dept `json:"dept"`
	Fingerprint string        `json:"fingerprint"`
}

// proof is the content of a proofs/ file.
type proof struct {
	Index uint64   `json:"index"`
	Size  uint64   `json:"size"`
	Path  []string `json:"path"` // hexadecimal, lowest first
}

// A Certificate is a department's signing certificate.
type Certificate struct {
	Dept exchange.Dept
	DER  []byte
	Key  gm.PublicKey
}

// valid reports whether the certificate says that it is valid at a time.
func (c Certificate) valid(at time.Time) bool {
	id, err := cert.Inspect(c.DER)
	return err == nil && !at.Before(id.NotBefore) && !at.After(id.NotAfter)
}

// Selection is what goes into an evidence file.
type Selection struct {
	Exporter exchange.Dept
	Created  time.Time
	// Proofs of the entries, all to the same tree head.
	Proofs []exchange.LedgerProof
	// Bodies discloses the bodies of some of the entries, by index.
	Bodies map[uint64][]byte
	// Facts are what the decisions about those entries rested on, proven to the same head. A
	// decision of which one is missing cannot be made again from the file.
	Facts []exchange.LedgerProof
	// Certificates of everyone who may have signed; those needed are taken. The
	// exporter's own is the first of its department.
	Certificates []Certificate
	// Membership is the history for that tree head (Membership.History), if there is one.
	Membership []byte
	// List, if set, makes the file a person's access list.
	List *ListSelection
	// Partial is what the exporter knows that it lacks.
	Partial Partial
}

// SameHead has all proofs lead to the newest tree head among them: others came while they were gathered. Under proves
// an entry to a tree of this size.
func (s *Selection) SameHead(under func(index, size uint64) (exchange.LedgerProof, error)) error {
	var newest exchange.LedgerProof
	for _, p := range slices.Concat(s.Proofs, s.Facts) {
		if p.Size > newest.Size {
			newest = p
		}
	}
	return s.ToHead(newest.Size, newest.Checkpoint, under)
}

// ToHead is like SameHead for a given checkpoint, which covers all entries.
func (s *Selection) ToHead(size uint64, note string,
	under func(index, size uint64) (exchange.LedgerProof, error)) error {
	for _, list := range [][]exchange.LedgerProof{s.Proofs, s.Facts} {
		for i, p := range list {
			if p.Size != size {
				var err error
				if p, err = under(p.Index, size); err != nil {
					return err
				}
			}
			p.Checkpoint = note
			list[i] = p
		}
	}
	return nil
}

// errSelection reports a selection of which no evidence file can be made.
var errSelection = errors.New("cannot export this selection as evidence")

// Export makes an evidence file, signed with the exporter's key behind s. It
// leaves out cosignatures that do not verify with the certificates given.
func Export(e gm.Engine, s ledger.Signer, sel Selection) ([]byte, error) {
	if len(sel.Proofs) == 0 {
		return nil, fmt.Errorf("%w: no entries are selected", errSelection)
	}
	x := &export{engine: e, sel: sel, files: map[string][]byte{}, certs: map[string]CertificateFile{}}
	newest, err := newestOf(sel)
	if err != nil {
		return nil, err
	}
	if err := x.addHead([]byte(sel.Proofs[0].Checkpoint), newest); err != nil {
		return nil, fmt.Errorf("%w: checkpoint: %w", errSelection, err)
	}
	for _, p := range sel.Proofs {
		if err := x.addEntry(p); err != nil {
			return nil, fmt.Errorf("%w: entry %d: %w", errSelection, p.Index, err)
		}
	}
	if err := errors.Join(x.addFacts(), x.addList(sel.List)); err != nil {
		return nil, fmt.Errorf("%w: %w", errSelection, err)
	}
	m := Manifest{Decisions: x.decisions, Files: map[string]string{}}
	for _, p := range sel.Proofs {
		m.Entries = append(m.Entries, p.Index)
	}
	slices.Sort(m.Entries)
	if err := x.sign(s, m, nil); err != nil {
		return nil, err
	}
	return WriteZip(x.files), nil
}

type export struct {
	engine gm.Engine
	sel    Selection
	files  map[string][]byte
	certs  map[string]CertificateFile // those taken, by fingerprint
	head   checkpoint.Note

	decisions []Decision
	signers   map[gm.Digest]bool // certificates of those taken, of a range
}

// newestOf returns the ledger time of the last of the selected leaves.
func newestOf(sel Selection) (newest time.Time, err error) {
	for _, p := range slices.Concat(sel.Proofs, sel.Facts) {
		leaf, _, err := ledger.DecodeLeaf(p.Leaf)
		if err != nil {
			return newest, fmt.Errorf("%w: entry %d: %w", errSelection, p.Index, err)
		}
		if leaf.At().After(newest) {
			newest = leaf.At()
		}
	}
	return newest, nil
}

// addHead keeps the cosignatures that hold, one for each department, over leaves of which the last has this time.
func (x *export) addHead(note []byte, newest time.Time) error {
	signed, err := checkpoint.Parse(note)
	if err != nil {
		return err
	}
	if tooEarly(x.sel.Created, newest) {
		return fmt.Errorf("the exporter's clock (%s) is behind the last entry (%s)", x.sel.Created.UTC(), newest)
	}
	x.head = checkpoint.Note{Checkpoint: signed.Checkpoint}
	taken := map[string]bool{}
	for _, c := range signed.Cosignatures {
		msg := gm.Preimage(checkpoint.Domain, checkpoint.Statement(c.Name, c.Time, signed.Checkpoint))
		for _, cert := range x.sel.Certificates {
			if string(cert.Dept) == c.Name && !taken[c.Name] && c.KeyHash == checkpoint.KeyHash(x.engine, c.Name, cert.Key) &&
				!tooEarly(c.Time, newest) && cert.valid(c.Time) && x.engine.Verify(cert.Key, msg, c.Sig) {
				taken[c.Name] = true
				x.head.Cosignatures = append(x.head.Cosignatures, c)
				x.take(cert)
			}
		}
	}
	x.files[fileCheckpoint] = x.head.Encode()
	if len(x.sel.Membership) > 0 {
		x.files[fileMembership] = x.sel.Membership
	}
	return nil
}

func (x *export) addEntry(p exchange.LedgerProof) error {
	leaf, _, err := ledger.DecodeLeaf(p.Leaf)
	if err != nil {
		return err
	}
	if p.Size != x.head.Size {
		return fmt.Errorf("the proof is for tree size %d, want %d", p.Size, x.head.Size)
	}
	if _, twice := x.files[leafFile(p.Index)]; twice {
		return errors.New("selected twice")
	}
	signer, err := x.signer(p.Frame)
	if err != nil {
		return err
	}
	x.take(signer)
	path := proof{Index: p.Index, Size: p.Size, Path: []string{}}
	for _, h := range p.Path {
		path.Path = append(path.Path, hex.EncodeToString(h))
	}
	if x.files[proofFile(p.Index)], err = indentJSON(path); err != nil {
		return err
	}
	x.files[leafFile(p.Index)], x.files[frameFile(leaf.Frame)] = p.Leaf, p.Frame
	if b, ok := x.sel.Bodies[p.Index]; ok {
		x.files[bodyFile(p.Index)] = b
	}
	return nil
}

// signer returns the certificate under which a frame was signed.
func (x *export) signer(frame []byte) (Certificate, error) {
	_, body, err := ledger.DecodeFrameRecord(frame)
	if err != nil {
		return Certificate{}, err
	}
	i := slices.IndexFunc(x.sel.Certificates, func(c Certificate) bool { return c.Dept == body.Dept && x.engine.Sum(c.DER) == body.Cert })
	if i < 0 {
		return Certificate{}, fmt.Errorf("the signing certificate of %s is missing", body.Dept)
	}
	return x.sel.Certificates[i], nil
}

// addFacts adds what the disclosed decisions rested on, and no other facts.
func (x *export) addFacts() error {
	var facts []ledger.Recorded
	proofs := map[uint64]exchange.LedgerProof{}
	for _, p := range slices.Concat(x.sel.Proofs, x.sel.Facts) {
		leaf, entry, err := ledger.DecodeLeaf(p.Leaf)
		if err != nil {
			return fmt.Errorf("entry %d: %w", p.Index, err)
		}
		if _, twice := proofs[p.Index]; twice || entry.Fact == nil {
			continue
		}
		if _, err := x.signer(p.Frame); err == nil { // what nobody could verify shows nothing
			facts = append(facts, ledger.Recorded{Index: p.Index, Leaf: leaf, Entry: entry})
			proofs[p.Index] = p
		}
	}
	for _, index := range slices.Sorted(maps.Keys(x.sel.Bodies)) {
		leaf, entry, err := ledger.DecodeLeaf(x.files[leafFile(index)])
		if err != nil || entry.Access == nil || leaf.Result != ledger.Committed {
			continue
		}
		body, _, err := ledger.DecodeBody(x.engine, x.sel.Bodies[index])
		if err != nil {
			continue
		}
		needed, err := dependencies(entry.Access, body, index, facts)
		if err != nil {
			continue
		}
		for _, fact := range needed {
			if _, there := x.files[leafFile(fact)]; there {
				continue
			}
			if err := x.addEntry(proofs[fact]); err != nil {
				return fmt.Errorf("entry %d: %w", fact, err)
			}
		}
		x.decisions = append(x.decisions, Decision{Entry: index, Facts: needed})
	}
	return nil
}

func (x *export) take(c Certificate) {
	f := CertificateFile{Dept: c.Dept, Fingerprint: Fingerprint(x.engine, c.DER)}
	x.certs[f.Fingerprint] = f
	x.files[certFile(f.Dept, f.Fingerprint)] = c.DER
}

// sign completes the manifest, writes the report, and puts both into the file.
func (x *export) sign(by ledger.Signer, m Manifest, stretch *Stretch) error {
	m.Format, m.Origin, m.Exporter, m.Created = formatEvidence, x.head.Origin, x.sel.Exporter, x.sel.Created.UTC().Truncate(time.Second)
	m.Partial = x.sel.Partial
	m.Partial.UnsearchedBefore = m.Partial.UnsearchedBefore.UTC().Truncate(time.Second)
	for _, c := range x.sel.Certificates {
		if c.Dept == x.sel.Exporter && m.Certificate == "" {
			m.Certificate = Fingerprint(x.engine, c.DER)
			x.take(c)
		}
	}
	if m.Certificate == "" {
		return fmt.Errorf("%w: the exporter's certificate is missing", errSelection)
	}
	for _, fingerprint := range slices.Sorted(maps.Keys(x.certs)) {
		m.Certificates = append(m.Certificates, x.certs[fingerprint])
	}
	readable, err := describe(x.files, m, x.head, stretch)
	if err != nil {
		return fmt.Errorf("%w: %w", errSelection, err)
	}
	x.files[fileReportText], x.files[fileReportHTML] = readable.text(), readable.html()
	for name, b := range x.files {
		m.Files[name] = Fingerprint(x.engine, b)
	}
	raw, err := indentJSON(m)
	if err == nil && len(raw) > maxJSON {
		err = fmt.Errorf("%w: too many entries for one file", errSelection)
	}
	if err != nil {
		return err
	}
	sig, err := by.Sign(DomainEvidence, raw)
	if err != nil {
		return fmt.Errorf("sign the evidence file: %w", err)
	}
	x.files[fileManifest], x.files[fileManifestSig] = raw, sig[:]
	return nil
}
