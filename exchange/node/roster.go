package node

import (
	"context"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// openRoster makes those the department's staff who are on its signed roster.
func (n *Node) openRoster() error {
	tickets, err := governance.SignedTickets(n.host.ID.Engine, n.host.Config.Rules)
	if err == nil {
		n.staff.Store(&tickets)
	}
	return err
}

// tickets are of the people who may be named in a question.
func (n *Node) tickets() []authority.Ticket {
	if t := n.staff.Load(); t != nil {
		return *t
	}
	return nil
}

// PublishRoster puts the roster in force that two administrators have signed, while
// exchanges go on. Once it returns, no node answers a question of anybody who is off it, nor
// takes a signature by a key that was replaced; those who stay are not disturbed.
func (n *Node) PublishRoster(ctx context.Context) ([]admin.Published, error) {
	if _, err := governance.SignedTickets(n.host.ID.Engine, n.host.Config.Rules); err != nil {
		return nil, err
	}
	if err := n.suspendAgain(ctx); err != nil {
		return nil, err
	}
	list, err := n.publishBundles(ctx, rule.KindRoster)
	if err != nil {
		return nil, err
	}
	return list, n.openRoster()
}
