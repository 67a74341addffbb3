package governance

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/ledger"
)

// ReadApplicant reads the admission.yaml and the administrator list with which a department asks to join a ledger. The
// result has no certificates and no vote.
func ReadApplicant(origin string, admission, administrators []byte, now time.Time) (Admission, error) {
	var m charterMember
	if err := strictyaml.Decode(admission, &m); err != nil {
		return Admission{}, fmt.Errorf("admission.yaml: %w", err)
	}
	if !m.Department.Valid() || m.Department == exchange.Authority {
		return Admission{}, fmt.Errorf("admission.yaml: %q is not a department ID", m.Department)
	}
	for _, text := range []string{m.Name, m.NameEN, m.USCC} {
		if strings.TrimSpace(text) == "" || strings.ContainsFunc(text, unicode.IsControl) {
			return Admission{}, errors.New("admission.yaml: name, name_en and uscc must each be one line of text")
		}
	}
	list, err := (SnapshotMember{}).Appoint(gm.Emmansun(), origin, administrators, now)
	if err != nil {
		return Admission{}, fmt.Errorf("administrators.yaml: %w", err)
	}
	return Admission{Dept: m.Department, Member: ledger.Member{Name: m.Name, NameEN: m.NameEN, USCC: m.USCC,
		Raft: m.Raft, Peer: m.Peer, Administrators: list}}, nil
}

// WithAdmission returns the snapshot with the department that order admits, and the proof of its admission.
func (s Snapshot) WithAdmission(a Admission, order []byte) (Snapshot, error) {
	var frame ledger.Frame
	if err := canon.Unmarshal(order, &frame); err != nil {
		return s, fmt.Errorf("%w: %w", ErrOrder, err)
	}
	s.Signed = slices.Concat(s.Signed, frame.Signed(gm.Emmansun()))
	s.Members = append(slices.Clone(s.Members),
		SnapshotMember{Department: a.Dept, Member: a.Member, Active: true, CertActive: true, Vote: Absent})
	return s, nil
}
