package verify

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// Step is one thing that was checked.
type Step struct {
	Name   string `json:"name"` // trust | archive | manifest | membership | exporter | tree-head | entries | facts | list | report | complete | decisions | list-complete; of forks trust | fork | contradiction | cosignatures | conviction | complete
	Passed bool   `json:"passed"`
}

// Report is the outcome of Run. What stands beside Proven and Steps was read
// from the file and holds only when Proven. List also holds with ReasonIncomplete.
type Report struct {
	Proven bool   `json:"proven"`
	Reason Reason `json:"reason,omitempty"` // why not
	File   string `json:"file,omitempty"`   // the file of the archive concerned
	Detail string `json:"detail,omitempty"`
	Steps  []Step `json:"steps"`
	Evidence
	Fork    *ForkFinding `json:"fork,omitempty"`  // of a fork file, instead of Evidence
	Wrong   []Wrong      `json:"wrong,omitempty"` // the first decisions of a range that are not right, when they alone are not proven
	Members int          `json:"-"`               // the number of member departments, for Text

	// Certificate is set for a person's certificate, instead of Evidence. Its identifiers are not masked.
	Certificate *CertifiedRecord `json:"certificate,omitempty"`
	// Responses is set for a response certificate. Evidence then has the entries that prove it.
	Responses *ResponseCertificate `json:"responses,omitempty"`
	// Timestamp is the result of Date, if the caller has a stamp file. Proven does not depend on it.
	Timestamp *Dating `json:"timestamp,omitempty"`
}

// Run is Check of a file in memory.
func Run(file []byte, t Trust, evaluator Evaluator) (Report, error) {
	return Check(bytes.NewReader(file), int64(len(file)), t, Options{Evaluator: evaluator})
}

// Options are the choices of Check.
type Options struct {
	Evaluator Evaluator // makes the decisions again; nil makes none
	// Progress is told how many of a range's entries are checked, from time to time.
	Progress func(done, total uint64)
	// FullNumbers unmasks the subjects' identifiers. For a range it lists them, so memory grows with the range.
	FullNumbers bool
	// Now is when a certificate must be valid. Without it, none is proven.
	Now time.Time
	// Responses reads the messages in a response certificate. Without it, none is proven.
	Responses ResponseReader
}

// Check checks an evidence file, a printable statement, a certificate or a fork file of size bytes against t, every
// signature and hash with both engines. The error is nil when it is proven, a *Failure when it is not, and
// ErrNotZip when it is none of these. A range of the ledger is read
// piece by piece, so memory does not grow with it.
func Check(file io.ReaderAt, size int64, t Trust, o Options) (Report, error) {
	return check(gm.Emmansun(), gm.Tjfoc(), file, size, t, o)
}

func check(first, second gm.Engine, file io.ReaderAt, size int64, t Trust, o Options) (Report, error) {
	v := &verifier{engines: [2]gm.Engine{first, second}, trust: t, Options: o, used: map[string]bool{}, pasts: map[uint64]Past{}}
	steps := []step{
		{"trust", v.checkTrust},
		{"archive", func() error { return v.openFile(file, size) }},
		{"manifest", v.checkManifest},
		{"membership", v.checkMembership},
		{"exporter", v.checkExporter},
		{"tree-head", v.checkHead},
		{"entries", v.checkEntries},
		{"facts", v.checkFacts},
		{"list", v.checkStatements},
		{"report", v.checkReport},
		{"complete", v.checkComplete},
		{"decisions", v.reevaluateAll},
		{"list-complete", v.checkListComplete},
	}
	if b, err := forkIn(file, size); err != nil {
		return Report{}, err
	} else if b != nil {
		steps = v.forkSteps(b)
	} else if page, err := certificateIn(file, size); err != nil {
		return Report{}, err
	} else if isResponseCertificate(page) {
		steps = v.responseSteps(page, steps)
	} else if page != nil {
		steps = v.certificateSteps(page)
	}
	var r Report
	for _, s := range steps {
		if s.name == "membership" && !v.has(fileMembership) || strings.HasPrefix(s.name, "list") && !v.has(fileList) {
			continue
		}
		err := s.check()
		r.Steps = append(r.Steps, Step{s.name, err == nil})
		if err == nil {
			continue
		}
		if f, ok := errors.AsType[*Failure](err); ok {
			r.Reason, r.File = f.Reason, f.File
			if f.Err != nil {
				r.Detail = f.Err.Error()
			}
		}
		if r.Reason == ReasonIncomplete {
			r.List = v.list
		}
		if s.name == "decisions" && v.cache != nil {
			r.Wrong = v.cache.reevaluation.First
		}
		return r, err
	}
	r.Proven, r.Evidence, r.Fork, r.Members = true, v.evidence, v.fork.finding, len(v.owing())
	r.Certificate = v.certifiedRecord
	r.Responses = v.responses
	return r, nil
}

// step is one thing to be checked.
type step struct {
	name  string
	check func() error
}

// verifier holds what the steps found; each relies on those before it.
type verifier struct {
	Options
	archive
	engines  [2]gm.Engine
	trust    Trust
	pasts    map[uint64]Past // decisions whose facts are proven, by entry
	root     *cert.Root
	used     map[string]bool  // files that have a place in the proof
	frames   map[string]frame // those whose signatures are verified, by file
	manifest Manifest
	certs    map[string]CertificateFile // by fingerprint
	learned  map[CertificateFile]bool   // certificates that the membership history adds to the trust file
	approved bool                       // the membership history has shown that the head has a quorum
	members  map[exchange.Dept]bool     // at the head, if the membership history tells
	changes  []change                   // of that history
	list     *AccessList
	head     checkpoint.Note
	newest   time.Time // ledger time of the last leaf in the file
	evidence Evidence
	stretch  *Stretch // what a range has
	counted  tally
	cache    *factCache // and what became of its decisions
	fork     fork       // of a fork file
	page     []byte     // of a printable statement: the whole file
	embedded []byte     // and the evidence file in it

	certifiedRecord *CertifiedRecord     // of a certificate
	responses       *ResponseCertificate // of a response certificate
}

func (v *verifier) checkTrust() error {
	if err := v.trust.check(); err != nil {
		return fail(ReasonTrust, "", "%w", err)
	}
	return nil
}

// file returns a file that the proof needs.
func (v *verifier) file(name string) ([]byte, error) {
	b, ok := v.files[name]
	if !ok {
		return nil, fail(ReasonMissingFile, name, "the proof requires this file")
	}
	v.used[name] = true
	return b, nil
}

// sum hashes with both engines.
func (v *verifier) sum(parts ...[]byte) (gm.Digest, error) {
	a, b := v.engines[0].Sum(parts...), v.engines[1].Sum(parts...)
	if a != b {
		return gm.Digest{}, fail(ReasonSplit, "", "the two crypto engines compute different hashes")
	}
	return a, nil
}

// signed checks a signature with both engines.
func (v *verifier) signed(why Reason, file string, key gm.PublicKey, domain string, body []byte, sig gm.Signature) error {
	switch gm.VerifyBoth(v.engines[0], v.engines[1], key, gm.Preimage(domain, body), sig) {
	case gm.AgreeValid:
		return nil
	case gm.Split:
		return fail(ReasonSplit, file, "one engine accepts the signature, the other does not")
	}
	return fail(why, file, "invalid signature")
}

// key returns the key of dept's certificate with this fingerprint, which the
// trust file pins and which was valid at the time.
func (v *verifier) key(dept exchange.Dept, fingerprint string, at time.Time) (gm.PublicKey, error) {
	var none gm.PublicKey
	c, ok := v.certs[fingerprint]
	if !ok || c.Dept != dept {
		return none, fail(ReasonCertificate, "", "the file has no certificate %.16s of %s", fingerprint, dept)
	}
	name := certFile(c.Dept, c.Fingerprint)
	key, err := v.identified(name, dept, fingerprint, v.files[name], at)
	if err == nil {
		v.used[name] = true
	}
	return key, err
}

// identified returns the key in a certificate from anywhere, held to the trust file.
func (v *verifier) identified(name string, dept exchange.Dept, fingerprint string, der []byte, at time.Time) (gm.PublicKey, error) {
	if !v.trust.trusts(dept, fingerprint) && !v.learned[CertificateFile{dept, fingerprint}] {
		return gm.PublicKey{}, fail(ReasonMember, name, "the trust file does not list this certificate for %s", dept)
	}
	return v.certified(name, dept, der, at)
}

// certified returns the key in dept's signing certificate if it chains to the root and was valid at the time.
func (v *verifier) certified(name string, dept exchange.Dept, der []byte, at time.Time) (gm.PublicKey, error) {
	var none gm.PublicKey
	id, err := v.root.Verify(der, at)
	switch {
	case err != nil:
		return none, fail(ReasonCertificate, name, "%w", err)
	case id.Usage != cert.Signing:
		return none, fail(ReasonCertificate, name, "the certificate is for %s, not for signing", id.Usage)
	case id.Dept != string(dept):
		return none, fail(ReasonMember, name, "the certificate belongs to %s, not %s", id.Dept, dept)
	}
	return id.Key, nil
}

// checkManifest holds the files to the manifest.
func (v *verifier) checkManifest() error {
	raw, err := v.file(fileManifest)
	if err != nil {
		return err
	}
	m := &v.manifest
	if err := strictJSON(raw, m); err != nil {
		return fail(ReasonManifest, fileManifest, "%w", err)
	}
	switch {
	case m.Format != formatEvidence:
		return fail(ReasonFormat, fileManifest, "format %q: want %q", m.Format, formatEvidence)
	case m.Origin != v.trust.Origin:
		return fail(ReasonOrigin, fileManifest, "the file is from ledger %q, but the trust file is for %q", m.Origin,
			v.trust.Origin)
	case m.Created.Location() != time.UTC || m.Created.Nanosecond() != 0:
		return fail(ReasonManifest, fileManifest, "the creation time must be in UTC and in whole seconds")
	case m.Entries == nil || (len(m.Entries) == 0) != (m.Range != nil) || !ascending(m.Entries):
		return fail(ReasonManifest, fileManifest, "the entry list is missing or out of order")
	case !m.Partial.valid():
		return fail(ReasonManifest, fileManifest, "the statement of what is missing is malformed")
	case m.Range != nil && m.Range.First >= m.Range.Next:
		return fail(ReasonManifest, fileManifest, "the range is empty")
	case slices.ContainsFunc(m.Certificates, func(c CertificateFile) bool { return !validFingerprint(c.Fingerprint) || !c.Dept.Valid() }):
		return fail(ReasonManifest, fileManifest, "a certificate is malformed")
	}
	if err := m.checkDecisions(); err != nil {
		return err
	}
	if err := v.checkDigests(); err != nil {
		return err
	}
	v.certs = map[string]CertificateFile{}
	for _, c := range m.Certificates {
		if name := certFile(c.Dept, c.Fingerprint); m.Files[name] != c.Fingerprint {
			return fail(ReasonFileDigest, name, "the certificate's fingerprint does not match the manifest")
		}
		v.certs[c.Fingerprint] = c
	}
	return nil
}

func (v *verifier) parseRoot() (err error) {
	if v.root, err = cert.ParseRoot(v.trust.Root); err != nil {
		return fail(ReasonTrust, "", "root: %w", err)
	}
	return nil
}

// checkExporter holds the manifest to its exporter's signature.
func (v *verifier) checkExporter() error {
	if err := v.parseRoot(); err != nil {
		return err
	}
	sig, err := v.file(fileManifestSig)
	if err != nil {
		return err
	}
	if len(sig) != gm.SignatureSize {
		return fail(ReasonManifestSig, fileManifestSig, "%d bytes: want %d", len(sig), gm.SignatureSize)
	}
	key, err := v.key(v.manifest.Exporter, v.manifest.Certificate, v.manifest.Created)
	if err != nil {
		return err
	}
	return v.signed(ReasonManifestSig, fileManifestSig, key, DomainEvidence, v.files[fileManifest], gm.Signature(sig))
}

// checkDecisions holds the list of decisions to its form.
func (m *Manifest) checkDecisions() error {
	last := -1
	for _, d := range m.Decisions {
		at, known := slices.BinarySearch(m.Entries, d.Entry)
		if !known || at <= last || len(d.Facts) == 0 || !ascending(d.Facts) {
			return fail(ReasonManifest, fileManifest, "the decision list is out of order or does not match the entries")
		}
		last = at
	}
	return nil
}

func ascending(list []uint64) bool {
	for i := 1; i < len(list); i++ {
		if list[i] <= list[i-1] {
			return false
		}
	}
	return true
}

// checkDigests compares the files there with the files listed, both ways.
func (v *verifier) checkDigests() error {
	for _, name := range v.names() {
		if name == fileManifest || name == fileManifestSig {
			continue
		}
		want, listed := v.manifest.Files[name]
		if !listed {
			return fail(ReasonUnknownFile, name, "the file is not listed in the manifest")
		}
		have, err := v.sumOf(name)
		if err != nil {
			return err
		}
		if hex.EncodeToString(have[:]) != want {
			return fail(ReasonFileDigest, name, "SM3 digest mismatch")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(v.manifest.Files)) {
		if !v.has(name) {
			return fail(ReasonMissingFile, name, "the file is listed in the manifest but is not in the archive")
		}
	}
	return nil
}

// checkHead holds the tree head to a quorum. Every line must be a trusted
// department's valid cosignature: one that is not was put there by somebody.
func (v *verifier) checkHead() error {
	raw, err := v.file(fileCheckpoint)
	if err != nil {
		return err
	}
	return v.takeHead(raw)
}

func (v *verifier) parseHead(raw []byte) (err error) {
	if v.head, err = checkpoint.Parse(raw); err != nil {
		return fail(ReasonCheckpoint, fileCheckpoint, "%w", err)
	}
	if v.head.Origin != v.trust.Origin {
		return fail(ReasonOrigin, fileCheckpoint, "the checkpoint is from ledger %q", v.head.Origin)
	}
	return nil
}

func (v *verifier) takeHead(raw []byte) error {
	if err := v.parseHead(raw); err != nil {
		return err
	}
	n, err := v.cosigned(fileCheckpoint, v.head)
	if err != nil || v.approved {
		return err
	}
	for _, m := range v.trust.Joined {
		if slices.ContainsFunc(v.head.Cosignatures,
			func(c checkpoint.Cosignature) bool { return c.Name == string(m.Dept) }) {
			n--
		}
	}
	if v.trust.Quorum < 1 || n < v.trust.Quorum {
		return fail(ReasonQuorum, fileCheckpoint, "%d departments cosigned, %d are needed", n, v.trust.Quorum)
	}
	return nil
}

// cosigned holds every line of a note in the file to be the valid cosignature of a
// department of its own, and returns how many there are.
func (v *verifier) cosigned(file string, n checkpoint.Note) (int, error) {
	seen := map[string]bool{}
	for _, c := range n.Cosignatures {
		if seen[c.Name] {
			return 0, fail(ReasonCosignature, file, "%s cosigned twice", c.Name)
		}
		seen[c.Name] = true
		_, key, err := v.cosigner(file, c)
		if err != nil {
			return 0, err
		}
		err = v.signed(ReasonCosignature, file, key, checkpoint.Domain, checkpoint.Statement(c.Name, c.Time, n.Checkpoint), c.Sig)
		if err != nil {
			return 0, err
		}
	}
	return len(seen), nil
}

// cosigner finds which of the department's certificates a cosignature is by, and its key. A department may have
// several in the file, and several of one key, which was certified again: all that were valid vouch for it.
func (v *verifier) cosigner(file string, c checkpoint.Cosignature) (by []CertificateFile, key gm.PublicKey, err error) {
	for _, f := range v.manifest.Certificates {
		if string(f.Dept) != c.Name || f.Dept == exchange.Authority {
			continue
		}
		id, bad := cert.Inspect(v.files[certFile(f.Dept, f.Fingerprint)])
		if bad != nil || checkpoint.KeyHash(v.engines[0], c.Name, id.Key) != c.KeyHash {
			continue
		}
		if valid, bad := v.key(f.Dept, f.Fingerprint, c.Time); bad != nil {
			err = cmp.Or(err, bad)
		} else {
			by, key = append(by, f), valid
		}
	}
	if len(by) == 0 {
		return nil, key, cmp.Or(err, error(fail(ReasonCosignature, file,
			"no certificate of %q matches the cosignature's key", c.Name)))
	}
	return by, key, nil
}

func (v *verifier) checkEntries() error {
	if v.manifest.Range != nil {
		return v.checkRange()
	}
	for _, index := range v.manifest.Entries {
		if err := v.checkEntry(index); err != nil {
			return err
		}
	}
	return nil
}

func (v *verifier) checkEntry(index uint64) error {
	_, entry, err := v.checkLeaf(index)
	if err != nil {
		return err
	}
	return v.checkBody(index, entry)
}

// checkLeaf proves one leaf: that it is in the tree, and its entry its author's.
func (v *verifier) checkLeaf(index uint64) (leaf ledger.Leaf, entry ledger.Entry, err error) {
	name := leafFile(index)
	raw, err := v.file(name)
	if err != nil {
		return leaf, entry, err
	}
	if leaf, entry, err = ledger.DecodeLeaf(raw); err != nil {
		return leaf, entry, fail(ReasonLeaf, name, "%w", err)
	}
	if err := v.checkInclusion(index, raw); err != nil {
		return leaf, entry, err
	}
	return leaf, entry, v.checkFrame(leaf, entry)
}

// checkInclusion leads the leaf to the cosigned root, once with each engine.
func (v *verifier) checkInclusion(index uint64, leaf []byte) error {
	name := proofFile(index)
	raw, err := v.file(name)
	if err != nil {
		return err
	}
	var p proof
	if err := strictJSON(raw, &p); err != nil {
		return fail(ReasonInclusion, name, "%w", err)
	}
	if p.Index != index || p.Size != v.head.Size {
		return fail(ReasonInclusion, name, "the proof is for index %d at tree size %d, want %d at size %d", p.Index,
			p.Size, index, v.head.Size)
	}
	path, err := hashesIn(p.Path)
	if err != nil {
		return fail(ReasonInclusion, name, "path: %w", err)
	}
	for _, e := range v.engines {
		if err := merkle.VerifyInclusion(e, merkle.LeafHash(e, leaf), index, p.Size, path, v.head.Root); err != nil {
			return fail(ReasonInclusion, name, "%w", err)
		}
	}
	return nil
}

// checkBody compares a disclosed body, if there is one, with the entry's
// commitment.
func (v *verifier) checkBody(index uint64, entry ledger.Entry) error {
	name := bodyFile(index)
	raw, disclosed := v.files[name]
	if !disclosed {
		return nil
	}
	v.used[name] = true
	return v.committed(name, raw, entry)
}

func (v *verifier) committed(name string, body []byte, entry ledger.Entry) error {
	if entry.Access == nil {
		return fail(ReasonBody, name, "a detail is disclosed for an entry that is not an access")
	}
	for _, e := range v.engines {
		_, commitment, err := ledger.DecodeBody(e, body)
		if err != nil {
			return fail(ReasonBody, name, "%w", err)
		}
		if commitment != entry.Access.Body {
			return fail(ReasonBody, name, "the detail does not match the entry's commitment")
		}
	}
	return nil
}

// checkReport holds the readable report to what was proven: people read it
// without running this program.
func (v *verifier) checkReport() error {
	d, err := describe(v.files, v.manifest, v.head, v.stretch)
	if err != nil {
		return fail(ReasonReport, "", "%w", err)
	}
	for name, want := range map[string][]byte{fileReportText: d.text(), fileReportHTML: d.html()} {
		have, err := v.file(name)
		if err != nil {
			return err
		}
		if !bytes.Equal(have, want) {
			return fail(ReasonReport, name, "the report differs from the one generated from the entries")
		}
	}
	if err := v.checkPrintable(d); err != nil {
		return err
	}
	if v.evidence = d; v.FullNumbers {
		v.unmask()
	}
	if v.list == nil {
		v.evidence.Chains, err = v.chains()
	}
	return err
}

// checkComplete refuses files that nothing above needed.
func (v *verifier) checkComplete() error {
	for _, name := range v.names() {
		if !v.used[name] {
			return fail(ReasonUnknownFile, name, "the proof does not use this file")
		}
	}
	for _, c := range v.manifest.Certificates {
		if !v.used[certFile(c.Dept, c.Fingerprint)] {
			return fail(ReasonUnknownFile, certFile(c.Dept, c.Fingerprint), "no signature uses this certificate")
		}
	}
	return nil
}

// String names what was proven in one line.
func (r Report) String() string {
	if !r.Proven {
		return fmt.Sprintf("not proven: %s", r.Reason)
	}
	if r.Certificate != nil {
		return fmt.Sprintf("proven: a certificate of %s", r.Certificate.Holder)
	}
	if r.Fork != nil {
		return fmt.Sprintf("proven: %s signed two histories of %s", join(r.Fork.Convicted), r.Fork.Origin)
	}
	return fmt.Sprintf("proven: %d entries of %s at size %d", r.entryCount(), r.Origin, r.Size)
}

// sumOf hashes a file with both engines.
func (v *verifier) sumOf(name string) (gm.Digest, error) {
	parts, large := v.parts[name]
	if !large {
		return v.sum(v.files[name])
	}
	var sums [2]gm.Digest
	var errs [2]error
	var wait sync.WaitGroup
	for i, e := range v.engines {
		wait.Go(func() {
			h := e.NewHash()
			_, errs[i] = io.Copy(h, io.NewSectionReader(parts, 0, parts.Size()))
			sums[i] = gm.Digest(h.Sum(nil))
		})
	}
	wait.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		return sums[0], fail(ReasonContainer, name, "%w", err)
	}
	if sums[0] != sums[1] {
		return sums[0], fail(ReasonSplit, name, "the two crypto engines compute different hashes")
	}
	return sums[0], nil
}
