package console

// Approvals is the share requests and the rule and roster changes that wait for a decision.
type Approvals interface{}

func (c *console) approvalsArea() area { return area{} }
