package verify

import (
	"encoding/hex"
	"errors"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/rfc3161"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/timestamp"
)

// A StampReason says why a stamp file gives no date.
type StampReason string

// The reasons for which a stamp cannot be checked.
const (
	StampNoEntries   StampReason = "stamp-no-entries"
	StampFormat      StampReason = "stamp-format"
	StampUntrusted   StampReason = "stamp-untrusted"
	StampExpired     StampReason = "stamp-expired"
	StampUnsupported StampReason = "stamp-unsupported"
)

// The reasons for which a stamp is invalid.
const (
	StampOtherEvidence StampReason = "stamp-other-evidence"
	StampInvalid       StampReason = "stamp-invalid"
)

// A Dating is what a stamp file shows about the entries of a proven file. It says nothing about the time of the export.
type Dating struct {
	Verdict string      `json:"verdict"` // valid | invalid | unknown
	Reason  StampReason `json:"reason,omitempty"`
	Detail  string      `json:"detail,omitempty"`

	// The other fields are set only if the verdict is valid.
	NoLaterThan time.Time `json:"noLaterThan,omitzero"`  // rounded up to a second
	NewestEntry *uint64   `json:"newestEntry,omitempty"` // this entry and all before it are dated
	Authority   string    `json:"authority,omitempty"`
	Renewals    int       `json:"renewals,omitempty"`
	Expires     time.Time `json:"expires,omitzero"` // of the stamp file
}

// Valid reports whether d has a date. d may be nil.
func (d *Dating) Valid() bool { return d != nil && d.Verdict == timestamp.Valid.String() }

// Date checks a stamp file for the entries that r proves, at the time now and with both engines.
func (r Report) Date(stampFile []byte, roots rfc3161.Roots, now time.Time) *Dating {
	position, ok := r.position()
	if !ok {
		return &Dating{Verdict: timestamp.Unknown.String(), Reason: StampNoEntries}
	}
	file, err := timestamp.Parse(stampFile)
	if err != nil {
		return &Dating{Verdict: timestamp.Unknown.String(), Reason: StampFormat, Detail: err.Error()}
	}
	var result timestamp.Result
	for _, engine := range []gm.Engine{gm.Emmansun(), gm.Tjfoc()} {
		result = file.Verify(engine, position.Checkpoint, position.Newest, roots, now)
		if result.Verdict != timestamp.Valid {
			return &Dating{Verdict: result.Verdict.String(), Reason: stampReason(result), Detail: result.Reason.Error()}
		}
	}
	return &Dating{
		Verdict:     result.Verdict.String(),
		NoLaterThan: result.NoLaterThan.Add(time.Second - 1).Truncate(time.Second).UTC(),
		NewestEntry: &position.Newest,
		Authority:   result.Authority,
		Renewals:    result.Renewals,
		Expires:     result.Expires.UTC(),
	}
}

// position is ReadPosition for what was proven.
func (r Report) position() (Position, bool) {
	root, err := hex.DecodeString(r.Root)
	if !r.Proven || r.entryCount() == 0 || err != nil || len(root) != gm.HashSize {
		return Position{}, false
	}
	head := checkpoint.Checkpoint{Origin: r.Origin, Size: r.Size, Root: gm.Digest(root)}
	if r.Range != nil {
		return Position{head, r.Range.Next - 1}, true
	}
	return Position{head, r.Entries[len(r.Entries)-1].Index}, true
}

func stampReason(r timestamp.Result) StampReason {
	switch {
	case errors.Is(r.Reason, timestamp.ErrOtherEvidence), errors.Is(r.Reason, timestamp.ErrNewerEntry):
		return StampOtherEvidence
	case r.Verdict == timestamp.Invalid:
		return StampInvalid
	case errors.Is(r.Reason, rfc3161.ErrUntrusted): // before ErrExpired: the root of a renewal would help
		return StampUntrusted
	case errors.Is(r.Reason, rfc3161.ErrExpired):
		return StampExpired
	}
	return StampUnsupported
}
