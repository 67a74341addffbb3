package renew

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/renewal"
)

// askWithin is how long Requests waits for the other members.
const askWithin = 2 * time.Second

// A message brings a reply. Without one, it asks for the request.
type message struct {
	Reply []byte `cbor:"1,keyasint,omitempty"`
}

type response struct {
	Request []byte          `cbor:"1,keyasint,omitempty"`
	Outcome renewal.Outcome `cbor:"2,keyasint,omitempty"`
}

// A Courier carries requests from the members to the sharing authority, and replies back. Neither side trusts it.
type Courier struct{ Installer }

// Answer is peer.ServerConfig.Renewal.
func (c Courier) Answer(ctx context.Context, _ exchange.Dept, body []byte) ([]byte, error) {
	var m message
	if err := canon.Unmarshal(body, &m); err != nil {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "malformed message",
			Err: err}
	}
	resp, err := c.answer(ctx, m)
	if err != nil {
		return nil, err
	}
	return canon.Marshal(resp)
}

func (c Courier) answer(ctx context.Context, m message) (resp response, err error) {
	if len(m.Reply) == 0 {
		resp.Request, err = c.Offer()
	} else {
		resp.Outcome, err = c.Install(ctx, m.Reply)
	}
	return resp, err
}

func (c Courier) call(ctx context.Context, dept exchange.Dept, m message) (resp response, err error) {
	if dept == c.Host.Config.Department {
		return c.answer(ctx, m)
	}
	body, err := c.Host.Peers.Renewal(ctx, dept, canon.MustMarshal(m))
	if err != nil {
		return resp, err
	}
	return resp, canon.Unmarshal(body, &resp)
}

// Requests returns the members' confirmed requests, which are well formed but not verified. silent are the members that
// have not answered in time, or not with a request of their own.
func (c Courier) Requests(ctx context.Context) (requests [][]byte, silent []exchange.Dept) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	members := slices.Sorted(maps.Keys(c.Host.Members()))
	offered := make([][]byte, len(members))
	answered := make([]bool, len(members))
	var asking sync.WaitGroup
	for i, dept := range members {
		asking.Go(func() { offered[i], answered[i] = c.ask(ctx, dept) })
	}
	asking.Wait()
	for i, dept := range members {
		if !answered[i] {
			silent = append(silent, dept)
		} else if len(offered[i]) > 0 {
			requests = append(requests, offered[i])
		}
	}
	return requests, silent
}

func (c Courier) ask(ctx context.Context, dept exchange.Dept) (request []byte, answered bool) {
	resp, err := c.call(ctx, dept, message{})
	if err != nil || len(resp.Request) == 0 {
		return nil, err == nil
	}
	r, err := renewal.ReadRequest(resp.Request)
	return resp.Request, err == nil && r.Dept == dept
}

// Deliver takes a reply to its department. That can be repeated after any error.
func (c Courier) Deliver(ctx context.Context, reply []byte) (renewal.Outcome, error) {
	r, err := renewal.ReadReply(reply)
	if err != nil {
		return "", refusal(err)
	}
	if _, member := c.Host.Members()[r.Dept]; !member {
		return "", refusal(exchange.Errorf("the reply is for %s, which is not a member", r.Dept))
	}
	resp, err := c.call(ctx, r.Dept, message{Reply: reply})
	if err != nil {
		return "", err
	}
	switch resp.Outcome {
	case renewal.Installed, renewal.AlreadyInstalled, renewal.WaitingForStandby:
		return resp.Outcome, nil
	}
	return "", &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodePeerDown, Peer: r.Dept,
		Msg: "the department's node has not said what it did with the reply", Hint: "run xinqiao doctor on its host"}
}
