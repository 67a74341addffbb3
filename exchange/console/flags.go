package console

// Flags is the node's misuse detection.
type Flags interface{}

func (c *console) flagsArea() area { return area{} }
