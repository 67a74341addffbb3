package verify

import (
	"cmp"

	"xinqiao/ledger"
)

// An EntrySubject is the unmasked subject of an entry in a range.
type EntrySubject struct {
	Index   uint64 `json:"index"`
	Subject string `json:"subject"`
}

// fullSubject returns the kind and the identifier of the subject of a body that has been checked.
func (v *verifier) fullSubject(body []byte) string {
	b, _, _ := ledger.DecodeBody(v.engines[0], body) // verifier.committed has decoded it
	return cmp.Or(string(b.Subject.Document), string(b.Subject.Kind)) + " " + b.Subject.ID
}

// unmask puts the full identifiers into the result, after the file's masked reports have been compared.
func (v *verifier) unmask() {
	for _, f := range v.evidence.Entries {
		if f.Detail != nil {
			f.Detail.Subject = v.fullSubject(v.files[bodyFile(f.Index)])
		}
	}
	if v.stretch != nil {
		v.stretch.Subjects = v.counted.subjects
	}
}
