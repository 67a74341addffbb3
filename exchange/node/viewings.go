package node

import (
	"context"
	"net"
	"os/user"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// userKey leads to the user who has connected to the administrator's socket.
type userKey struct{}

// userOf names who has connected to the administrator's socket, as far as the operating system
// knows: who has logged in to the machine, and as whom they act now.
func userOf(c net.Conn) string {
	uid, login, ok := callerOf(c)
	if !ok {
		return ""
	}
	name := userName(uid)
	if login != "" && login != uid {
		name = userName(login) + " (" + name + ")"
	}
	return name
}

func userName(uid string) string {
	if u, err := user.LookupId(uid); err == nil {
		return u.Username
	}
	return "uid-" + uid
}

// view records that the node's administrator looks at what tells of people.
func (n *Node) view(ctx context.Context, action string, entries int, at map[string]string) error {
	who, _ := ctx.Value(userKey{}).(string)
	return n.broker.View(ctx, exchange.Viewing{Action: action, Entries: entries, Sight: exchange.ByUser, By: who, For: at}, "")
}

// viewing is what everybody sees of an entry that somebody has looked, nil for others.
func viewing(e ledger.Entry) *exchange.Viewing {
	if e.View == nil {
		return nil
	}
	return &exchange.Viewing{Action: e.View.Action, Entries: int(e.View.Rows)}
}

// reopenViewing has an entry of this department's found by who has looked and for what.
func (n *Node) reopenViewing(e ledger.Entry) {
	v, err := n.broker.Viewed(e.ID, exchange.Viewing{})
	if err != nil {
		n.host.Log.Warn("who has looked cannot be read", "entry", e.ID.String(), "err", err)
		return
	}
	n.index.Look(e.Author, e.ID.String(), v)
}

// known reports whether this node can tell what an entry is about, or who has looked.
func known(r exchange.LedgerRow) bool { return r.Open || r.Viewing != nil && r.Viewing.Sight != "" }

// viewed is the row of a viewing at this node, with who has looked at what.
func (n *Node) viewed(row exchange.LedgerRow) (exchange.LedgerRow, error) {
	id, err := ledger.ParseID(row.Entry)
	if err != nil {
		return row, err
	}
	v, err := n.broker.Viewed(id, *row.Viewing)
	row.Viewing = &v
	return row, err
}

// noLogin is the login of processes that no log-in has started, proc_pid_loginuid(5).
const noLogin = 1<<32 - 1

func loginID(text string) string {
	if id, err := strconv.ParseUint(text, 10, 32); err != nil || id == noLogin {
		return ""
	}
	return text
}
