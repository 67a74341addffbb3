package exchange

// Missing names the members whose accesses a result may lack. A restored node fetches the details of the accesses that
// are newer than its backup from their other parties, and these members have not returned theirs.
type Missing struct {
	Awaited []Dept `json:"awaited,omitempty"` // the node keeps asking them
	Removed []Dept `json:"removed,omitempty"` // no longer members, so the node has stopped asking
}

// IsZero reports whether no member is missing.
func (m Missing) IsZero() bool { return len(m.Awaited)+len(m.Removed) == 0 }
