package node

// reviewing assembles review cases and the review of emergencies.
type reviewing struct{}

func (*reviewing) open(*Node) (extension, error) { return extension{}, nil }
