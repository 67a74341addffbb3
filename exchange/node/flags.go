package node

// flagging assembles misuse detection.
type flagging struct{}

func (*flagging) open(*Node) (extension, error) { return extension{}, nil }
