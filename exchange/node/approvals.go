package node

// approving assembles signing requests and approvals.
type approving struct{}

func (*approving) open(*Node) (extension, error) { return extension{}, nil }
