package console

import "net/http"

// Emergencies is the review of emergency accesses.
type Emergencies interface{}

func (c *console) emergenciesArea() area { return area{} }

// emergencyStates returns the state of each emergency by its ID, as authority.Emergency.State names it.
func (c *console) emergencyStates(*http.Request) (map[string]string, error) { return nil, nil }
