package node

import (
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/inherit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
)

// A Predecessor is a withdrawn department whose keyring a node keeps.
type Predecessor = host.Predecessor

// Reasons of the findings about successions and about members' signers.
const (
	ReasonSuccession      = maintain.ReasonSuccession
	ReasonMatterMoved     = maintain.ReasonMatterMoved
	ReasonPredecessor     = maintain.ReasonPredecessor
	ReasonSignersReplaced = maintain.ReasonSignersReplaced
)

// Reasons of the findings about registers of relationships, and their successors.
const (
	ReasonRegisterDown = maintain.ReasonRegisterDown
	ReasonBlockKey     = maintain.ReasonBlockKey
	ReasonBlockSubject = maintain.ReasonBlockSubject
)

// DraftInheritance writes the drafts that successions call for at a department, and returns their paths. s must have
// the estates. The share requests go into the directory requests.
func DraftInheritance(c Config, s governance.Standing, requests string, now time.Time) ([]string, error) {
	return inherit.Draft(c, s, requests, now)
}

// OpenDepartmentKeys opens c's keyring, so that it signs with the key of a department's certificate (DER).
func OpenDepartmentKeys(c Config, signCert []byte) (*keyring.Keyring, error) {
	return host.OpenCertified(c, gm.Emmansun(), signCert)
}

// ReasonWithdrawalPending means that a withdrawal or closing of a joint case has long been pending at a department.
const ReasonWithdrawalPending = maintain.ReasonWithdrawalPending
