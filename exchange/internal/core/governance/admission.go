package governance

import (
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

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
