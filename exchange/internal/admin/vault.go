package admin

import "time"

// A VaultReport is the result of the last check of the vault against the node's records.
type VaultReport struct {
	Checked  time.Time   `json:"checked,omitzero"` // when it began; zero until a check has ended
	Records  int         `json:"records"`
	Files    VaultFaults `json:"files"`           // rolled back, damaged or deleted, by path in the vault
	Licences VaultFaults `json:"licences"`        // and deposits that cannot be served whole, by id
	Error    string      `json:"error,omitempty"` // why the check ended early
}

// VaultFaults counts faults, and names the first of them.
type VaultFaults struct {
	Count int      `json:"count"`
	Names []string `json:"names,omitempty"`
}

// Faulty reports whether the check has found a fault, or has failed.
func (r VaultReport) Faulty() bool { return r.Files.Count > 0 || r.Licences.Count > 0 || r.Error != "" }

// CheckVault checks a small vault now. Of a large one it returns the last result, and checks again if that has faults.
func CheckVault() Operation[None, VaultReport] {
	return declare[VaultReport]("/vault/check", SocketUser, noInput())
}

// RepairVault rebuilds what the node's records suffice for, and returns the licences and deposits that stay lost.
func RepairVault() Operation[None, VaultFaults] {
	return withoutTimeout(declare[VaultFaults]("/vault/repair", SocketUser, noInput()))
}
