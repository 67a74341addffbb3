package timestamp

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/rfc3161"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// A Verdict says whether a stamp file dates an entry.
type Verdict int

// The verdicts. Only Valid comes with a date.
const (
	Unknown Verdict = iota // the stamp may be genuine, but cannot be checked
	Valid
	Invalid // the file was changed, or was made for other evidence
)

// String returns "unknown", "valid" or "invalid".
func (v Verdict) String() string {
	switch v {
	case Valid:
		return "valid"
	case Invalid:
		return "invalid"
	}
	return "unknown"
}

// Reasons for Invalid that a person can cause by taking the wrong file.
var (
	ErrOtherEvidence = errors.New("the stamp file was made for another checkpoint")
	ErrNewerEntry    = errors.New("the evidence has an entry that is newer than the stamp")
)

// A Result is the outcome of Verify.
type Result struct {
	Verdict Verdict
	Reason  error // why the verdict is not Valid; it may wrap an error of package rfc3161

	// The other fields are set only if the verdict is Valid.
	NoLaterThan time.Time // the entry and all before it existed at this time
	Authority   string    // who says so
	Renewals    int       // how many later stamps the verdict depends on
	Expires     time.Time // after this, the evidence needs a new stamp file
}

// Verify checks that the file dates an entry, at the time now. The caller must have verified that head is the
// checkpoint of its evidence, and entry is the index of the newest entry that the evidence proves.
func (f *File) Verify(e gm.Engine, head checkpoint.Checkpoint, entry uint64, roots rfc3161.Roots,
	now time.Time) Result {
	if f.Checkpoint != head {
		return Result{Verdict: Invalid, Reason: ErrOtherEvidence}
	}
	if err := f.checkProofs(e); err != nil {
		return Result{Verdict: Invalid, Reason: err}
	}
	if entry >= min(head.Size, f.Stamps[0].Statement.Checkpoint.Size) {
		return Result{Verdict: Invalid, Reason: ErrNewerEntry}
	}
	var later Result
	for i, s := range slices.Backward(f.Stamps) {
		later = s.verify(roots, now, later)
		if later.Reason != nil {
			later.Reason = fmt.Errorf("stamp %d of %d: %w", i+1, len(f.Stamps), later.Reason)
		}
		if later.Verdict == Invalid {
			break
		}
	}
	return later
}

// verify checks a stamp whose certificate is valid now, or was valid at the time of its renewal.
func (s Stamp) verify(roots rfc3161.Roots, now time.Time, renewal Result) Result {
	token, err := rfc3161.Parse(s.Token)
	if err != nil {
		return failed(err)
	}
	data := s.Statement.Encode()
	v, err := token.Verify(data, roots, now)
	result := Result{Verdict: Valid, Expires: v.Expires}
	if errors.Is(err, rfc3161.ErrExpired) && renewal.Reason != nil {
		return failed(fmt.Errorf("%w; its renewal does not help: %w", err, renewal.Reason))
	}
	if renewal.Verdict == Valid && (err == nil || errors.Is(err, rfc3161.ErrExpired)) {
		if then, thenErr := token.Verify(data, roots, renewal.NoLaterThan); thenErr == nil {
			if err != nil {
				result.Renewals = renewal.Renewals + 1
			}
			if renewal.Expires.After(result.Expires) {
				result.Expires = renewal.Expires
			}
			v = then
			err = nil
		}
	}
	if err != nil {
		return failed(err)
	}
	result.NoLaterThan = v.NoLaterThan
	result.Authority = v.Authority
	return result
}

func failed(err error) Result {
	if errors.Is(err, rfc3161.ErrInvalid) {
		return Result{Verdict: Invalid, Reason: err}
	}
	return Result{Verdict: Unknown, Reason: err}
}

// checkProofs checks everything but the tokens.
func (f *File) checkProofs(e gm.Engine) error {
	if len(f.Stamps) == 0 {
		return errors.New("the file has no stamp")
	}
	for _, s := range f.Stamps {
		if s.Statement.Checkpoint.Origin != f.Checkpoint.Origin {
			return errors.New("a stamp is for another ledger")
		}
	}
	older := f.Checkpoint
	newer := f.Stamps[0].Statement.Checkpoint
	if newer.Size < older.Size {
		older = newer
		newer = f.Checkpoint
	}
	err := merkle.VerifyConsistency(e, older.Size, newer.Size, f.Stamps[0].Proof, older.Root, newer.Root)
	if err != nil {
		return fmt.Errorf("the stamped checkpoint is not consistent with that of the evidence: %w", err)
	}
	for i, renewal := range f.Stamps[1:] {
		previous := f.Stamps[i]
		leaf := leafHash(e, previous.Statement.Encode(), previous.Token)
		covers := renewal.Statement
		err := merkle.VerifyInclusion(e, leaf, previous.Statement.Number, covers.Number, renewal.Proof, covers.Earlier)
		if err != nil {
			return fmt.Errorf("stamp %d does not cover the stamp before it: %w", i+2, err)
		}
	}
	return nil
}
