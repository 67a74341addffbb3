package assemble

// Overview is the survey of all members.
type Overview struct {
	Part
}

// NewOverview wires this node's report about itself, and the survey of the others.
// (A: change its arguments and their call in node/domains.go and node/web.go as you need, and delete this line.)
func NewOverview(Base) Overview {
	return Overview{Part: Part{Mount: func(*Frontends) {}}}
}
