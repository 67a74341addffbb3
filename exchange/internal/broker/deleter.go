package broker

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
)

// deleter has the functions by which the broker's owners delete records after an erasure or a disposal.
type deleter struct{ *Broker }

func (b deleter) eraseDetail(a lifecycle.Access) error {
	b.member.Crash("erase-before-body")
	key := local.BodyKey(a.Entry.Author, a.Entry.ID)
	if err := b.retention.end([][]byte{key}, b.member.Bodies.Set(key, nil), b.tables.named.Unset(key)); err != nil {
		return err
	}
	if b.cfg.BodyErased != nil {
		b.cfg.BodyErased(a.Entry.Author, a.Entry.ID)
	}
	return nil
}

func (b deleter) erasePrepared(a lifecycle.Access) error {
	if a.Entry.Access.Holder != b.member.Self {
		return nil
	}
	return b.forgetPrepared(a.Entry.ID, a.Entry.Access, a.Request)
}

func (b deleter) eraseResponse(a lifecycle.Access) error {
	if a.Entry.Access.Holder == b.member.Self || !a.Committed { // nothing was answered
		return nil
	}
	return b.forgetAnswer(a.Entry.ID, a.Entry.Access, a.Request, true)
}

func (b deleter) eraseTasks(a lifecycle.Access) error {
	if a.Entry.Access.Holder == b.member.Self || !a.Committed {
		return nil
	}
	return b.forgetTasks(a.Entry.ID)
}

func (b deleter) disposeResponse(a lifecycle.Access) error {
	return b.forgetAnswer(a.Entry.ID, a.Entry.Access, a.Request, false)
}

// discardRestored deletes a response that a restore has brought back.
func (b deleter) discardRestored(key []byte) error {
	if err := b.discard(ofBody(key)); err != nil {
		return err
	}
	return b.retention.end([][]byte{key})
}
