package node

import (
	"context"
	"net/http"

	"xinqiao/exchange/api"
	"xinqiao/exchange/console"
	local "xinqiao/exchange/internal/records"
	"xinqiao/exchange/node/internal/host"
)

// oversight holds the components behind the security officers' work.
type oversight struct {
	records    *local.DB
	flags      flagging
	approvals  approving
	reviews    reviewing
	extensions []extension
}

// An extension is what a component adds to the node. Every field is optional.
type extension struct {
	subscriber host.Subscriber       // called after the index has the entry and its detail
	run        func(context.Context) // blocks until the node stops
	console    func(*console.Config)
	api        func(*api.Config)
	routes     func(*http.ServeMux) // on the HTTPS listener, outside the API and the console
}

// open assembles the components in the order of their dependencies. The node's broker is open by now.
func (o *oversight) open(n *Node) error {
	o.records = local.NewDB(records{n.host.Store}, n.host.ID.Keys)
	for _, open := range []func(*Node) (extension, error){o.flags.open, o.approvals.open, o.reviews.open} {
		e, err := open(n)
		if err != nil {
			return err
		}
		o.extensions = append(o.extensions, e)
	}
	return nil
}

func (o *oversight) apiConfig(c api.Config) api.Config {
	for _, e := range o.extensions {
		if e.api != nil {
			e.api(&c)
		}
	}
	return c
}

func (o *oversight) consoleConfig(c console.Config) console.Config {
	for _, e := range o.extensions {
		if e.console != nil {
			e.console(&c)
		}
	}
	return c
}

func (o *oversight) addRoutes(mux *http.ServeMux) {
	for _, e := range o.extensions {
		if e.routes != nil {
			e.routes(mux)
		}
	}
}
