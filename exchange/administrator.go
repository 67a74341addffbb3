package exchange

import (
	"errors"
	"fmt"
	"regexp"
	"time"
)

// AdminRole is what one of a department's administrators answers for. Who runs the
// machines, who decides about data and who reads the logs are different people (三员分立,
// GB/T 22239).
type AdminRole string

// The roles.
const (
	OwnerAdmin    AdminRole = "owner"    // 业务负责人: decides who may see which data
	SecurityAdmin AdminRole = "security" // 安全管理员: signs that decision as the second
	SystemAdmin   AdminRole = "system"   // 系统管理员: runs the node
	AuditAdmin    AdminRole = "audit"    // 审计管理员: reads the ledger
)

// MaxAdministrators bounds a department's list: those in office, and those who have left but are not retired from it
// yet.
const MaxAdministrators = 100

// Administrator is one of the people who administer a department's part of the exchange.
type Administrator struct {
	// ID names the place in the department, never the person: everybody reads it.
	ID   string    `json:"id" yaml:"id" cbor:"1,keyasint"`
	Role AdminRole `json:"role" yaml:"role" cbor:"2,keyasint"`
	// Key is the person's SM2 public key: the uncompressed point, hexadecimal.
	Key string `json:"key" yaml:"key" cbor:"3,keyasint"`
	// Until is from when on the key's signatures do not count any more, Unix seconds; 0
	// is for those who are still there.
	Until int64 `json:"until,omitempty" yaml:"until,omitempty" cbor:"4,keyasint,omitempty"`
}

// SignsAt reports whether the administrator's signature counts under what was made
// public at t.
func (a Administrator) SignsAt(t time.Time) bool { return a.Until == 0 || t.Unix() < a.Until }

// ErrAdministrators reports a list of administrators by which nothing can be signed.
var ErrAdministrators = errors.New("unacceptable administrators")

var (
	adminID  = regexp.MustCompile(`^[a-z][a-z0-9-]{0,31}$`)
	adminKey = regexp.MustCompile(`^04[0-9a-f]{128}$`)
)

// Check refuses an administrator without name, role or key.
func (a Administrator) Check() error {
	switch {
	case !adminID.MatchString(a.ID) || !adminKey.MatchString(a.Key) || a.Until < 0:
		return fmt.Errorf("%w: %q: want an id of a-z, 0-9 and -, and a key of 130 hexadecimal digits that begins with 04", ErrAdministrators, a.ID)
	case a.Role != OwnerAdmin && a.Role != SecurityAdmin && a.Role != SystemAdmin && a.Role != AuditAdmin:
		return fmt.Errorf("%w: %s: the role is not owner, security, system or audit", ErrAdministrators, a.ID)
	}
	return nil
}

// CheckAdministrators refuses a list in which a key or a name stands twice, so that
// nobody holds two roles, or that has no owner or no security administrator at t.
func CheckAdministrators(list []Administrator, t time.Time) error {
	seen, present := map[string]bool{}, map[AdminRole]bool{}
	for _, a := range list {
		if err := a.Check(); err != nil {
			return err
		}
		if seen[a.ID] || seen[a.Key] {
			return fmt.Errorf("%w: %s or its key appears twice", ErrAdministrators, a.ID)
		}
		seen[a.ID], seen[a.Key] = true, true
		present[a.Role] = present[a.Role] || a.SignsAt(t)
	}
	if len(list) > MaxAdministrators || !present[OwnerAdmin] || !present[SecurityAdmin] {
		return fmt.Errorf("%w: want an owner and a security administrator, and at most %d in all", ErrAdministrators, MaxAdministrators)
	}
	return nil
}

// KeepAdministrators refuses a list in which somebody of the one before is missing, or
// has another role or key: what they have signed would not hold any more. Nor does a key
// that has ended come back, or last longer.
func KeepAdministrators(before, next []Administrator) error {
	have := map[string]Administrator{}
	for _, a := range next {
		have[a.ID] = a
	}
	for _, a := range before {
		b := have[a.ID]
		if b.Key != a.Key || b.Role != a.Role {
			return fmt.Errorf("%w: %s must stay listed with the same role and key; set until when someone leaves",
				ErrAdministrators, a.ID)
		}
		if a.Until != 0 && (b.Until == 0 || b.Until > a.Until) {
			return fmt.Errorf("%w: the key of %s has expired and cannot be extended: use a new key and ID",
				ErrAdministrators, a.ID)
		}
	}
	return nil
}
