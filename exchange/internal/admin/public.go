package admin

import "time"

// BuildSite downloads the public site as a tar archive, for a checkpoint's number of entries, or for the newest if
// that is zero.
func BuildSite() Download[uint64, Site] {
	return download(declare[Site]("/public", SocketUser, param[uint64]("checkpoint")))
}

// Site describes a build of the public site.
type Site struct {
	Checkpoint uint64    `json:"checkpoint"` // the number of entries
	Root       string    `json:"root"`       // of their Merkle tree
	Time       time.Time `json:"time"`       // of the last entry
	Files      int       `json:"files"`
}
