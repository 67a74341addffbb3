package node

import (
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/casework/definition"
)

// defining assembles the look-up of matter definitions.
type defining struct{ *definition.Registry }

func (d *defining) open(n *Node) (extension, error) {
	d.Registry = n.publisher.Matters()
	return extension{api: func(c *api.Config) { c.Matters = d.Registry }}, nil
}
