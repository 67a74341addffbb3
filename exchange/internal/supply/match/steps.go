package match

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/supply/roll"
	"xinqiao/exchange/matches"
	"xinqiao/policy"
)

// admit asks the holder to accept the roll. The request has only the roll's commitment.
func (s *Service) admit(ctx context.Context, r *record) error {
	q := r.question()
	q.Signatures = r.Signatures
	a, err := s.cfg.Exchange.Ask(ctx, r.System, r.requestKey("admission"), q)
	switch {
	case err != nil && strings.HasPrefix(exchange.AsError(err).Pointer, "/signatures"),
		slices.Equal(policy.Codes(a.Reasons), []exchange.Code{exchange.DenyUnsigned}):
		return ErrSignAgain
	case err != nil:
		return err
	}
	r.Admission = accessOf(a)
	if err := denialOf(a); err != nil {
		return err
	}
	r.State = matches.Sending
	return nil
}

func accessOf(a exchange.Answer) *matches.Access {
	return &matches.Access{Exchange: a.ID, Entry: a.Receipt.Entry, Index: a.Receipt.Index}
}

// sendChunk sends the next chunk of the roll. Everybody on it finds the admission before the first one leaves.
func (s *Service) sendChunk(ctx context.Context, r *record) error {
	if r.ChunksSent == 0 {
		if err := s.indexRoll(ctx, r); err != nil {
			return err
		}
	}
	msg, err := s.sealChunk(ctx, r)
	if err != nil {
		return err
	}
	s.member.Crash("match-before-chunk")
	if err := s.cfg.Gate.MaySend(ctx, r.System, r.Admission.Exchange); err != nil { // last, just before it leaves
		return err
	}
	reply, err := s.cfg.Send(ctx, r.Form.Holder, msg)
	if err != nil {
		return err
	}
	s.member.Crash("match-after-chunk")
	var received int // after a restore of either node it is not the next number
	if canon.Unmarshal(reply, &received) != nil || received < 0 || received > r.Chunks || received == r.ChunksSent {
		return forged("it does not acknowledge the chunk")
	}
	if received == r.Chunks {
		if err := s.cfg.Index.MarkSent(r.Form.Holder, entryOf(r.Admission)); err != nil {
			return err
		}
		r.State = matches.Matching
	}
	r.ChunksSent = received
	return nil
}

func (s *Service) indexRoll(ctx context.Context, r *record) error {
	if err := s.cfg.Gate.MaySend(ctx, r.System, r.Admission.Exchange); err != nil {
		return err
	}
	data, err := s.files.read(r.folder().roll(), r.RollSize)
	if err != nil {
		return err
	}
	return s.cfg.Index.IndexRoll(r.Form.Holder, entryOf(r.Admission), roll.File(data).People(pauser(ctx, s.cfg.Yield)))
}

func (s *Service) sealChunk(ctx context.Context, r *record) ([]byte, error) {
	data, err := s.files.chunk(r.folder().roll(), r.ChunksSent)
	if err != nil {
		return nil, err
	}
	holder, err := s.member.ActiveRecipient(ctx, "match.send", r.Form.Holder)
	if err != nil {
		return nil, err
	}
	c := chunk{Admission: entryOf(r.Admission), Size: uint32(r.RollSize), Number: uint32(r.ChunksSent)}
	if c.Sealed, err = envelope.Seal(s.member.Engine, rand.Reader, c.sealContext(), data, holder); err != nil {
		return nil, err
	}
	return canon.Marshal(c)
}

// fetchResult asks for the result, which the holder decides again, and keeps its hits.
func (s *Service) fetchResult(ctx context.Context, r *record) error {
	q := r.question()
	q.Admission = r.Admission.Entry
	a, err := s.cfg.Exchange.Ask(ctx, r.System, r.requestKey("result"), q)
	if err != nil {
		return err
	}
	r.Result = accessOf(a)
	if err := denialOf(a); err != nil {
		return err
	}
	s.member.Crash("match-before-download")
	table, err := s.cfg.Gate.Download(ctx, r.System, a.ID)
	if hasCode(err, exchange.CodeReleaseLate) { // after a long outage, another access releases the same file
		r.Attempt++
		return nil
	} else if err != nil {
		return err
	}
	counts, err := s.keepHits(ctx, r, table)
	if err != nil {
		return err
	}
	counts.AsOf = a.AsOf
	r.Counts = &counts
	r.HitsUntil = earlier(local.AddPeriod(a.Receipt.Time, a.Retain), r.Form.NotAfter).Truncate(time.Second)
	r.State = matches.Done
	s.member.Crash("match-before-done")
	return nil
}

// keepHits checks a result against the roll, and stores its people with their names and lines.
func (s *Service) keepHits(ctx context.Context, r *record, table []byte) (counts matches.Counts, _ error) {
	data, errRoll := s.files.read(r.folder().roll(), r.RollSize)
	lines, errLines := s.files.read(r.folder().lines(), 4*r.People)
	if err := cmp.Or(errRoll, errLines); err != nil {
		return counts, err
	}
	var hits []hit
	if err := readHits(table, roll.File(data).People(pauser(ctx, s.cfg.Yield)), func(position int, h hit) {
		h.Line = binary.BigEndian.Uint32(lines[4*position:])
		hits = append(hits, h)
		if h.Found {
			counts.Found++
		}
	}); err != nil {
		return counts, forged("the result does not fit the roll: " + err.Error())
	}
	counts.Unsure = len(hits) - counts.Found
	counts.Absent = r.People - len(hits) // the broker has compared both with the signed counts
	slices.SortFunc(hits, func(a, b hit) int { return cmp.Compare(a.Line, b.Line) })
	return counts, s.writePages(ctx, r, 0, hits)
}
