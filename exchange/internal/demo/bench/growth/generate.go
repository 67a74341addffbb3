package growth

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

const (
	// exchangeInterval gives 30 million exchanges in three years.
	exchangeInterval = 24 * time.Hour / 27_400
	// frameExchanges is the number of exchanges whose entries share frames.
	frameExchanges = 125
	// stepExchanges is the number of exchanges at one ledger time. Each step needs a clock entry.
	stepExchanges = 8 * frameExchanges
)

// A plan describes a history.
type plan struct {
	exchanges int
	replicas  []exchange.Dept // that get it; the holder is one
	// about returns the subject of the i-th exchange, and the epoch of its tags.
	about func(i int, at time.Time) (exchange.Subject, string)
}

// distinctSubjects gives every exchange a subject of its own.
func distinctSubjects(i int, at time.Time) (exchange.Subject, string) {
	return subjectOf(i), ledger.Epoch(at)
}

// generator appends copies of a real exchange.
type generator struct {
	*writer
	template template
	sealers  map[string]*envelope.Sealer // by epoch
}

// generate extends the ledger of a stopped network from one exchange to the planned number. It returns the number of
// entries, and probes for the oldest and the newest generated exchange.
func generate(ctx context.Context, n *network, p plan, progress func(string, ...any)) (
	entries uint64, probes []probe, err error) {
	w, exchanges := &writer{}, p.exchanges
	defer func() { err = errors.Join(err, w.close()) }()
	if err := w.open(n, p.replicas); err != nil {
		return 0, nil, err
	}
	g := &generator{writer: w, sealers: map[string]*envelope.Sealer{},
		template: template{about: p.about, engine: w.engine, holder: w.keys[holder], requester: w.keys[requester]}}
	if err := g.template.load(w.stores.Store, w.engine.Sum(w.anchors.Certs[holder].Enc)); err != nil {
		return 0, nil, err
	}
	probes = []probe{{g.template.body.Subject, g.template.index}}
	at := n.now()
	for next, reported := 1, 0; next < exchanges; {
		end := min(next+stepExchanges, exchanges)
		at = at.Add(max(time.Duration(end-next)*exchangeInterval, 2*time.Minute)) // a clock entry needs a minute
		if err := w.witness(ctx, at, at); err != nil {
			return 0, nil, err
		}
		for ; next < end; next = min(next+frameExchanges, end) {
			count := min(frameExchanges, end-next)
			first, err := g.append(ctx, at, next, count)
			if err != nil {
				return 0, nil, err
			}
			if next == 1 {
				probes[0] = probe{subjectOf(next), first}
			}
			probes = append(probes[:1], probe{subjectOf(next + count - 1), first + uint64(count) - 1})
		}
		if next-reported >= max(exchanges/10, 10_000) {
			reported = next
			progress("%d exchanges generated", next)
		}
	}
	// Two nodes are too few to witness the time, so the last clock entry covers both starts.
	if err := w.witness(ctx, at, time.Now().Add(2*startTimeout)); err != nil {
		return 0, nil, err
	}
	return w.ledger.Size(), probes, w.finish(ctx)
}

// append adds count exchanges, starting with number from, and returns the ledger index of the first access.
func (g *generator) append(ctx context.Context, at time.Time, from, count int) (uint64, error) {
	sealer, err := g.sealer(at)
	if err != nil {
		return 0, err
	}
	var facts, accesses, acks [][]byte
	var details []store.Record
	size := g.ledger.Size()
	for i := range count {
		c, err := g.template.copy(from+i, at, size+uint64(len(facts)), sealer)
		if err != nil {
			return 0, err
		}
		facts, accesses = append(facts, c.caseFact, c.consent), append(accesses, c.access)
		acks, details = append(acks, c.ack), append(details, c.detail)
	}
	for _, party := range []exchange.Dept{holder, requester} {
		if s := g.stores.all[party]; s != nil {
			if err := s.Update(details); err != nil {
				return 0, fmt.Errorf("store the details: %w", err)
			}
		}
	}
	err = g.apply(ctx, at, frame{requester, facts}, frame{holder, accesses}, frame{requester, acks})
	return size + uint64(len(facts)), err
}

// sealer returns the sealer of details for the epoch of a time.
func (g *generator) sealer(at time.Time) (*envelope.Sealer, error) {
	epoch := ledger.Epoch(at)
	if s := g.sealers[epoch]; s != nil {
		return s, nil
	}
	var to []envelope.Recipient
	certs := g.anchors.Certs
	for _, der := range [][]byte{certs[holder].Enc, g.anchors.AuthorityEncDER, certs[requester].Enc} {
		_, key, err := g.identify(der, at)
		if err != nil {
			return nil, err
		}
		to = append(to, envelope.Recipient{ID: g.engine.Sum(der), Key: key})
	}
	s, err := envelope.NewSealer(g.engine, rand.Reader, to...)
	g.sealers[epoch] = s
	return s, err
}
