package broker

import (
	"cmp"
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// send calls the holder's node, which runs steps 3 to 8. Nothing in its reply can be trusted yet.
func (x *outgoing) send(ctx context.Context) (reply, error) {
	place, err := x.admit(ctx)
	if err != nil {
		return reply{}, err
	}
	defer place.Release()
	x.member.Crash("requester-before-send")
	raw, err := x.call(x.denialShares.Mark(ctx, x.system, x.question.Holder, x.member.Clock()))
	if err != nil {
		x.noteQuota(err)
		return reply{}, x.holderError(err)
	}
	x.member.Crash("requester-after-reply")
	got, err := decodeReply(raw)
	if got.Denial != nil {
		x.denialShares.Recorded(x.system, x.question.Holder, x.member.Clock())
	}
	return got, err
}

// holderError converts a failed call to the holder into an error for the calling system.
func (x *outgoing) holderError(err error) error {
	if exchange.Is(err, exchange.Unavailable) { // a holder with an expired certificate looks like one that is down
		err = cmp.Or(x.member.Ledger.CheckSigner(x.question.Holder), err)
	}
	if exchange.Is(err, exchange.Denied) || exchange.Is(err, exchange.NotFound) { // these count only with an entry
		return invalidReply(exchange.CodeNotRecorded, "the holder claims an outcome that it has not recorded", err)
	}
	return err
}

func decodeReply(raw []byte) (r reply, _ error) {
	if err := canon.Unmarshal(raw, &r); err != nil {
		return r, invalidReply(exchange.CodeEnvelope, "the holder's reply is malformed", err)
	}
	return r, nil
}

// invalidReply reports a reply that an honest holder would not send.
func invalidReply(code exchange.Code, msg string, err error) error {
	return &exchange.Error{Kind: exchange.Forged, Code: code, Op: opAsk, Msg: msg,
		Hint: "the response was discarded; notify the operators of this node and the holder's", Err: err}
}
