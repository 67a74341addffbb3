package correction

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

const (
	// deliverEvery bounds how long another department waits for a word about a value.
	deliverEvery = time.Second
	// inFlight is how long after a correction an answer may still arrive that was made
	// before it: a request lives five minutes, and so does the release of its answer.
	inFlight = 15 * time.Minute
	// voidEvery is how often this department looks for corrections about which it has heard
	// nothing. So long after a start it has heard what others could not say before.
	voidEvery = time.Hour
	// voidBefore is how long before it would be late it expects a detail no more.
	voidBefore = 24 * time.Hour
)

// messageContext binds a sealed word to who speaks and who hears.
func messageContext(from, to exchange.Dept) []byte {
	return gm.Preimage(domainCorrection, []byte(string(from)+"\x00"+string(to)))
}

// DeliverLoop says to other departments what this one has to say about values, until ctx
// ends. What is not heard is said again.
func (s *Service) DeliverLoop(ctx context.Context) {
	s.unsent.Every(ctx, s.member.Log, deliverEvery, "failed to deliver correction messages", s.DeliverPending)
}

// VoidLoop answers corrections whose detail never comes, until ctx ends: nobody can look into
// them, and a department that only asks on the ledger would make this one late.
func (s *Service) VoidLoop(ctx context.Context) {
	jobs.Every(ctx, s.member.Log, voidEvery, "failed to void corrections without a detail", s.VoidIncomplete)
}

// VoidIncomplete voids the requests that are nearly overdue and whose detail has not arrived.
func (s *Service) VoidIncomplete(ctx context.Context) error {
	list, err := s.unanswered(ctx)
	errs := []error{err}
	for _, stands := range list {
		if stands.Holder != s.member.Self || stands.State != exchange.CorrectionAsked || s.member.Clock().Add(voidBefore).Before(stands.Due) {
			continue
		}
		id, err := ledger.ParseID(stands.ID)
		var c correction
		if err == nil {
			c, _, err = s.corrections.Get(id[:])
		}
		if err == nil && c.Filed == nil {
			_, err = s.Rule(ctx, "node", stands.ID, exchange.CorrectionRuling{State: exchange.CorrectionVoid})
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// DeliverPending goes through the corrections in another order each time: with whatever one
// department fails at, the others behind it get their turn.
func (s *Service) DeliverPending(ctx context.Context) error {
	away := map[exchange.Dept]bool{}
	return s.unsent.RunOnce(ctx, func(ctx context.Context, job jobs.Job[struct{}]) error {
		if err := s.reclaim(ctx, ledger.ID(job.Key), away); err != nil {
			return err
		}
		return s.deliverPending(ctx, ledger.ID(job.Key), away)
	})
}

// deliverPending does what is left to do about one correction. Who asked for it and who else has the
// value are told each for itself: none can keep the others from hearing.
func (s *Service) deliverPending(ctx context.Context, id ledger.ID, away map[exchange.Dept]bool) error {
	if err := s.enter(ctx, id); err != nil { // the node may have stopped in between
		return err
	}
	c, _, err := s.corrections.Get(id[:])
	if err != nil {
		return err
	}
	if to, w := c.pendingMessage(s.member.Self); w != nil && s.send(ctx, to, *w, away) {
		if err := s.note(id, func(c *correction) { c.Heard = true }); err != nil {
			return err
		}
	}
	if c.spreads(s.member.Self) {
		if err := s.notifyOthers(ctx, id, c, away); err != nil {
			return err
		}
	}
	return s.rest(id)
}

// note notes what was heard, unless the correction was erased meanwhile.
func (s *Service) note(id ledger.ID, heard func(c *correction)) error {
	defer s.member.DB.Lock(correctionLock(id))()
	c, known, err := s.corrections.Get(id[:])
	if err != nil || !known {
		return err
	}
	heard(&c)
	return s.corrections.Put(id[:], c)
}

// rest looks no more at a correction about which nothing is left to be said.
func (s *Service) rest(id ledger.ID) error {
	defer s.member.DB.Lock(correctionLock(id))()
	c, known, err := s.corrections.Get(id[:])
	if err != nil || known && !c.settled(s.member.Self) {
		return err
	}
	if c.Own && c.Holder != s.member.Self {
		return s.dropCorrection(id, c)
	}
	return s.member.DB.Commit(s.unsent.Done(id[:]))
}

// send says w to another department and reports whether it need not be said again: it was
// heard, or refused for good. Whatever else goes wrong is that department's matter alone: it
// is put into away, and has its next turn when the others have had theirs.
func (s *Service) send(ctx context.Context, to exchange.Dept, w Message, away map[exchange.Dept]bool) (heard bool) {
	if away[to] {
		return false
	}
	sealed, err := s.Seal(ctx, to, w)
	if err == nil {
		err = s.peer.SendCorrection(ctx, to, sealed)
		heard = err == nil || exchange.Is(err, exchange.Invalid) || exchange.Is(err, exchange.Expired)
	}
	away[to] = !heard
	if err != nil && !local.IsTransient(err) {
		s.member.Log.Warn("failed to deliver a correction message", "to", string(to), "again", !heard, "err", err)
	}
	return heard
}

// Seal signs w and seals it to another department.
func (s *Service) Seal(ctx context.Context, to exchange.Dept, w Message) ([]byte, error) {
	r, err := s.member.ActiveRecipient(ctx, "broker.Correct", to)
	if err != nil {
		return nil, err
	}
	_, key, err := s.member.Signer("broker.Correct")
	if err != nil {
		return nil, err
	}
	msg, err := local.Sign(key, domainCorrection, w)
	if err != nil {
		return nil, err
	}
	return envelope.Seal(s.member.Engine, rand.Reader, messageContext(s.member.Self, to), msg, r)
}

// notifyOthers tells every department whose answers rested on a value that was corrected
// since, of its own answer alone. None learns of another, nor what the value is now.
func (s *Service) notifyOthers(ctx context.Context, id ledger.ID, c correction, away map[exchange.Dept]bool) error {
	now, last := s.member.Clock().UnixMilli(), c.Ruled.At+inFlight.Milliseconds()
	missing, err := s.recovery.Missing(ctx)
	if err != nil {
		return err
	}
	if c.Searched == 0 || c.Searched < last && now >= last || !slices.Equal(c.Awaited, missing.Awaited) {
		list, err := s.restedOn(ctx, c)
		if err != nil {
			return err
		}
		err = s.note(id, func(c *correction) {
			c.Searched = now
			c.Others = list
			c.Awaited = missing.Awaited
			c.Removed = missing.Removed
		})
		if err != nil {
			return err
		}
		c.Others = list
	}
	for _, i := range jobs.RandomOrder(len(c.Others)) {
		o := c.Others[i]
		if o.Heard || !s.send(ctx, o.Requester, Message{Suite: gm.Suite, Salt: local.Nonce(), Entry: o.Entry, Field: c.Ruled.Field, State: exchange.CorrectionDone,
			At: c.Ruled.At}, away) {
			continue
		}
		if err := s.note(id, func(c *correction) { c.Others[i].Heard = true }); err != nil {
			return err
		}
		c.Others[i].Heard = true
	}
	return s.publish(ctx, c.Others) // for those that the ruling had not found yet
}

// restedOn lists the answers that this department gave about the same subject and field
// before it corrected the value, but for the one in which it was found wrong: those that are
// known already, and others behind them.
func (s *Service) restedOn(ctx context.Context, c correction) ([]rested, error) {
	upTo := c.Filed.Entry
	if len(c.Fact) > 0 { // an adopted ruling has none
		fact, err := ledger.DecodeEntry(c.Fact)
		if err != nil {
			return nil, err
		}
		upTo = fact.ID
	}
	_, entry, err := s.member.Access(c.Holder, c.Filed.Entry)
	if err != nil {
		return nil, err
	}
	body, gap, err := s.member.BodyOf(entry)
	if err != nil || gap != "" {
		return c.Others, err
	}
	answers, err := s.answers(body.Subject, body.Item, upTo)
	if err != nil {
		return nil, err
	}
	item, err := s.member.Item(ctx, s.member.Self, body.Item)
	if err != nil {
		return nil, err
	}
	list := slices.Clone(c.Others)
	for _, id := range answers {
		if id == c.Filed.Entry || slices.ContainsFunc(list, func(o rested) bool { return o.Entry == id }) {
			continue
		}
		to, at, err := s.gave(id, c.Filed.Field, item.Rows != nil)
		if err != nil {
			return nil, err
		}
		if to != "" && at < c.Ruled.At {
			list = append(list, rested{Entry: id, Requester: to})
		}
	}
	return list, nil
}

// gave returns to whom this department has answered about the field, and when it opened its
// source; nobody when it did not. A department that only carried a person's own request has kept no value.
func (s *Service) gave(id ledger.ID, field exchange.Field, isList bool) (to exchange.Dept, at int64, err error) {
	leaf, e, err := s.member.Access(s.member.Self, id)
	if err != nil || leaf.Result != ledger.Committed {
		return "", 0, err
	}
	body, gap, err := s.member.BodyOf(e)
	if err != nil || gap != "" || !Disputable(e.Access, body, field, isList) || OwnRequest(body) != nil {
		return "", 0, err
	}
	return e.Access.Requester, e.Origin, nil
}

// formed reports whether the word says what its speaker may say, and no more. own is whether it is about a
// person's own request.
func (w *Message) formed(own bool) bool {
	if own {
		return w.Suite == gm.Suite && w.State == exchange.CorrectionAsked && w.Evidence == nil && w.Reason == "" &&
			len(w.Value) <= exchange.MaxCorrected && len(w.Wish) <= MaxOwnWish
	}
	if w.State == exchange.CorrectionAsked {
		f := exchange.CorrectionForm{Exchange: w.ID.String(), Field: w.Field, Value: w.Value, Evidence: w.Evidence, Wish: w.Wish}
		return w.Suite == gm.Suite && f.Check() == nil && w.Reason == ""
	}
	r := exchange.CorrectionRuling{State: w.State, Reason: w.Reason}
	return w.Suite == gm.Suite && r.Check() == nil && w.Value == "" && w.Evidence == nil && w.Wish == ""
}

// Receive takes another department's word about a value that one of the two gave the other.
// An error of kind Invalid or Expired means that it need not be said again.
func (s *Service) Receive(ctx context.Context, from exchange.Dept, sealed []byte) error {
	refuse := func(msg string, err error) error {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeBinding, Op: "broker.Hear", Msg: msg, Err: err}
	}
	msg, err := s.member.Unseal(messageContext(from, s.member.Self), sealed)
	if err != nil {
		return refuse("cannot decrypt the correction message", err)
	}
	who, err := s.member.Member(ctx, from)
	if err != nil {
		return local.LedgerError("broker.Hear", err)
	}
	var w Message
	if _, err := s.member.VerifyMessage(who, from, domainCorrection, msg, &w, s.member.Clock()); err != nil {
		return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Op: "broker.Hear",
			Msg: "the signature is invalid", Err: err}
	}
	if w.asksForRequest() {
		return s.resend(from, w.ID)
	}
	c := correction{Holder: from, Requester: s.member.Self}
	if w.State == exchange.CorrectionAsked {
		c = correction{Holder: s.member.Self, Requester: from}
	}
	if err := s.member.RefuseErased("broker.Hear", c.Holder, w.Entry); err != nil {
		return err
	}
	_, e, err := s.member.Access(c.Holder, w.Entry)
	if err != nil || e.Access.Requester != c.Requester {
		return refuse("there is no such exchange between the two departments", err)
	}
	body, gap, err := s.member.BodyOf(e)
	if gap == local.GapAbsent { // a restored node may yet get it
		if err := s.recovery.CheckReturned(ctx, from); err != nil {
			return err
		}
		body, gap, err = s.member.BodyOf(e)
	}
	if err != nil {
		return err
	}
	if gap != "" || !Disputable(e.Access, body, w.Field, true) || OwnRequest(body).AsksRelationship() {
		return refuse("the response has no such field", nil)
	}
	c.Own = filedBy(body) != ""
	if !w.formed(c.Own) {
		return refuse("the correction message is malformed", nil)
	}
	if c.Own {
		return s.takeOwn(ctx, c, w, body)
	}
	if w.ID.IsZero() && w.State == exchange.CorrectionDone {
		err = s.receiveNotification(ctx, c, w, body)
	} else {
		err = s.receiveMessage(ctx, c, w, body)
	}
	if err != nil || w.State != exchange.CorrectionDone {
		return err
	}
	return s.markCorrected(ctx, body)
}

// receiveNotification keeps that the holder has corrected a value that this department got. However
// often it says so, there is one record.
func (s *Service) receiveNotification(ctx context.Context, between correction, w Message, body ledger.Body) error {
	id, err := s.correctionID(ctx, between.Holder, w.Entry, w.Field)
	if err != nil {
		return err
	}
	events, err := s.eventsOf(id, w, body)
	if err != nil {
		return err
	}
	return s.changeCorrection(id, func(c *correction) error {
		c.Holder, c.Requester, c.Told = between.Holder, between.Requester, &w
		return nil
	}, events...)
}

// receiveMessage keeps a request or an answer to which the ledger commits.
func (s *Service) receiveMessage(ctx context.Context, between correction, w Message, body ledger.Body) error {
	stands, err := s.correctionBetween(ctx, w.ID.String())
	if err != nil {
		return err
	}
	if stands.Holder != between.Holder || stands.Requester != between.Requester || w.State.Rules() && !stands.State.Rules() {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNotRecorded, Op: "broker.Hear",
			Msg: "this node's ledger does not have the entry yet", Hint: "retry shortly"}
	}
	commitment, err := s.commitMessage(w)
	if err != nil {
		return err
	}
	want := stands.Detail
	if w.State.Rules() {
		want = stands.Ruling
	}
	if commitment != want {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeBinding, Op: "broker.Hear",
			Msg: "the correction message does not match its ledger entry"}
	}
	events, err := s.eventsOf(w.ID, w, body)
	if err != nil {
		return err
	}
	if !w.State.Rules() {
		between.Wrong = s.snapshot(ctx, body, w)
	}
	err = s.changeCorrection(w.ID, func(c *correction) error {
		c.Holder, c.Requester = between.Holder, between.Requester
		if w.State.Rules() {
			c.Ruled = &w
		} else if c.Ruled == nil { // a detail that comes after the answer changes nothing
			c.Wrong = cmp.Or(c.Wrong, between.Wrong)
			c.Filed = &w
			c.Own = between.Own
			c.IndexKey = between.IndexKey
			if stands.State == exchange.CorrectionDone { // this holder was restored since its ruling
				c.adoptRuling(stands.Correction)
			}
		}
		return nil
	}, events...)
	if err != nil {
		return err
	}
	return s.reopen(w.ID)
}
