package verify

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// fileFork is what a failure calls a fork file.
const fileFork = "fork"

// ForkFinding is what a fork file proves.
type ForkFinding struct {
	Origin    string          `json:"origin"`
	Convicted []exchange.Dept `json:"convicted"` // who signed both heads, of which at most one can be true
	First     SignedHead      `json:"first"`
	Second    SignedHead      `json:"second"`
}

// SignedHead is one side of a fork.
type SignedHead struct {
	Size      uint64          `json:"size"`
	Root      string          `json:"root"`
	Cosigners []exchange.Dept `json:"cosigners"`
	Cosigned  time.Time       `json:"cosigned"` // the latest of the cosignatures' times
}

// looksLikeFork tells a fork file from a zip and from other JSON; one flipped byte
// does not make it something else.
func looksLikeFork(b []byte) bool {
	return bytes.Contains(b, []byte(ledger.FormatFork)) || bytes.Contains(b, []byte(`"convicts": `))
}

// forkIn returns a file that is to be read as a fork file, or nil. Longer ones are none; what is
// returned of them says so.
func forkIn(file io.ReaderAt, size int64) ([]byte, error) {
	if zip, err := looksLikeZip(file, size); zip || err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.NewSectionReader(file, 0, min(size, ledger.MaxFork+1)))
	if err != nil || !looksLikeFork(b) {
		return nil, err
	}
	return b, nil
}

// forkSteps are those of Check for a fork file.
func (v *verifier) forkSteps(file []byte) []step {
	return []step{
		{"trust", v.checkTrust},
		{"fork", func() error { return v.readFork(file) }},
		{"contradiction", v.checkContradiction},
		{"cosignatures", v.checkForkSigners},
		{"conviction", v.checkConviction},
		{"complete", v.checkComplete},
	}
}

// fork is a fork file and its heads.
type fork struct {
	ledger.Fork
	heads   [2]checkpoint.Note
	finding *ForkFinding
}

// readFork takes the file apart.
func (v *verifier) readFork(b []byte) (err error) {
	if v.fork.Fork, v.fork.heads[0], v.fork.heads[1], err = ledger.ParseFork(b); err != nil {
		return fail(ReasonFork, fileFork, "%w", err)
	}
	if v.fork.Origin != v.trust.Origin {
		return fail(ReasonOrigin, fileFork, "the file is from ledger %q, but the trust file is for %q", v.fork.Origin,
			v.trust.Origin)
	}
	for i, der := range v.fork.Certificates[min(1, len(v.fork.Certificates)):] {
		if bytes.Compare(v.fork.Certificates[i], der) >= 0 {
			return fail(ReasonFork, fileFork, "the certificates are out of order or duplicated")
		}
	}
	return v.takeCertificates(fileFork, v.fork.Certificates)
}

// takeCertificates puts those that a file holds where key finds them.
func (v *verifier) takeCertificates(file string, list [][]byte) error {
	if err := v.parseRoot(); err != nil {
		return err
	}
	v.files, v.certs = map[string][]byte{}, map[string]CertificateFile{}
	for _, der := range list {
		id, err := cert.Inspect(der)
		dept := exchange.Dept(id.Dept)
		if err != nil || !dept.Valid() {
			return fail(ReasonCertificate, file, "a certificate is malformed: %w", err)
		}
		print, err := v.sum(der)
		if err != nil {
			return err
		}
		f := CertificateFile{Dept: dept, Fingerprint: hex.EncodeToString(print[:])}
		v.files[certFile(f.Dept, f.Fingerprint)], v.certs[f.Fingerprint] = der, f
		v.manifest.Certificates = append(v.manifest.Certificates, f)
	}
	return nil
}

// checkContradiction holds that the two heads cannot both be true.
func (v *verifier) checkContradiction() error {
	for _, e := range v.engines {
		err := v.fork.Contradicts(e, v.fork.heads[0].Checkpoint, v.fork.heads[1].Checkpoint)
		if errors.Is(err, ledger.ErrNoFork) {
			return fail(ReasonContradiction, fileFork, "%w", err)
		}
		if err != nil {
			return fail(ReasonFork, fileFork, "%w", err)
		}
	}
	return nil
}

// checkForkSigners holds every cosignature to be a trusted department's.
func (v *verifier) checkForkSigners() error {
	for _, head := range v.fork.heads {
		if _, err := v.cosigned(fileFork, head); err != nil {
			return err
		}
	}
	v.fork.finding = &ForkFinding{Origin: v.fork.Origin, First: signedHead(v.fork.heads[0]),
		Second: signedHead(v.fork.heads[1])}
	return nil
}

func signedHead(n checkpoint.Note) SignedHead {
	h := SignedHead{Size: n.Size, Root: hex.EncodeToString(n.Root[:])}
	for _, c := range n.Cosignatures {
		h.Cosigners = append(h.Cosigners, exchange.Dept(c.Name))
		if c.Time.After(h.Cosigned) {
			h.Cosigned = c.Time
		}
	}
	slices.Sort(h.Cosigners)
	return h
}

// checkConviction finds who signed both, and that the file names just them.
func (v *verifier) checkConviction() error {
	both := ledger.Convicted(v.fork.heads[0], v.fork.heads[1])
	if !slices.Equal(both, v.fork.Convicts) {
		return fail(ReasonFork, fileFork, "the accused departments differ from the signers of both checkpoints")
	}
	if len(both) == 0 {
		f := v.fork.finding
		return fail(ReasonNobody, fileFork, "one checkpoint is signed by %s, the conflicting one by %s",
			join(f.First.Cosigners), join(f.Second.Cosigners))
	}
	v.fork.finding.Convicted = both
	return nil
}
