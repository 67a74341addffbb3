package console

// Reviews is the node's review cases.
type Reviews interface{}

func (c *console) reviewsArea() area { return area{} }
