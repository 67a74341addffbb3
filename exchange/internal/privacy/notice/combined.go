package notice

import (
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// A combined notice stands for several accesses about one person in one case. Its record only lists the notices of
// those accesses, so that erasing them leaves no personal data in it.

// combineWithin is how long the notice of an access on a consent sheet waits for Combine before it is listed by itself.
const combineWithin = time.Minute

// Combine replaces the due notices of several exchanges with one notice. It skips those that were already combined,
// delivered or deferred. A single remaining notice becomes due as it is.
func (tr *Tracker) Combine(exchanges []ledger.ID) error {
	id := ledger.NewID()
	var combined notice
	var changes []records.Change
	for _, part := range exchanges {
		defer tr.Lock(part)()
		n, known, err := tr.notices.Get(part[:])
		if err != nil {
			return err
		}
		if !known || n.Delivery != nil || n.Deferral != nil || !n.Within.IsZero() {
			continue
		}
		n.Within = id
		change, err := tr.notices.Set(part[:], n)
		if err != nil {
			return err
		}
		combined.Parts, combined.At = append(combined.Parts, part), max(combined.At, n.At)
		changes = append(changes, change, tr.due.Unset(part[:]))
	}
	switch len(combined.Parts) {
	case 0:
		return nil
	case 1:
		return tr.member.DB.Commit(tr.dueAt(combined.Parts[0], combined.from())...)
	}
	return tr.notices.Put(id[:], combined, append(changes, tr.dueAt(id, combined.from())...)...)
}

// expand fills a combined notice in from those of its parts that have not ended with an erasure.
func (tr *Tracker) expand(n notice) (notice, error) {
	var parts []part
	for _, id := range n.Parts {
		p, err := tr.loadNotice(id)
		if exchange.Is(err, exchange.NotFound) {
			continue
		} else if err != nil {
			return n, err
		}
		parts = append(parts, part{id, p})
	}
	if len(parts) == 0 {
		return n, noNotice()
	}
	whole := parts[0].notice
	whole.At, whole.Deferral, whole.Deferred, whole.Delivery = n.At, n.Deferral, n.Deferred, n.Delivery
	whole.Within, whole.Parts, whole.parts = ledger.ID{}, n.Parts, parts
	for _, p := range parts { // an access on a statutory duty names no guardian, agent or relative
		if p.Relative != nil {
			whole.Relative = p.Relative
		}
		if p.Guardian != nil || p.Agent != nil {
			whole.Guardian, whole.Agent, whole.MinorsView = p.Guardian, p.Agent, p.MinorsView
			whole.Confirmed = p.Confirmed
		}
	}
	return whole, nil
}

type part struct {
	id ledger.ID
	notice
}

// stored is the reverse of expand.
func (n notice) stored() notice {
	if len(n.Parts) == 0 {
		return n
	}
	return notice{At: n.At, Deferral: n.Deferral, Deferred: n.Deferred, Delivery: n.Delivery, Parts: n.Parts}
}

// eraseCombined returns the changes that delete a combined notice when id is the last of its parts. If a record cannot
// be read, the combined notice stays; it holds no personal data.
func (tr *Tracker) eraseCombined(id ledger.ID) []records.Change {
	n, _, err := tr.notices.Get(id[:])
	if err != nil || n.Within.IsZero() {
		return nil
	}
	combined, _, err := tr.notices.Get(n.Within[:])
	if err != nil || slices.ContainsFunc(combined.Parts, func(other ledger.ID) bool {
		_, known, err := tr.notices.Get(other[:])
		return other != id && (known || err != nil)
	}) {
		return nil
	}
	return []records.Change{tr.notices.Unset(n.Within[:]), tr.due.Unset(n.Within[:])}
}

// describeParts gives a combined notice its texts and its list of exchanges.
func describeParts(out *exchange.OwedNotice, n notice, t *template, s Renderer) {
	form := &s.texts.cases
	write := func(p speaker) string {
		accesses := make([]string, len(n.parts))
		for i, part := range n.parts {
			accesses[i] = fill(p.form.Access, p.noticeValues(part.notice)...)
		}
		return fill(p.form.Notice, append(p.noticeValues(n), "accesses", strings.Join(accesses, "\n\n"))...)
	}
	out.Text, out.TextEN = write(s.caseSpeaker(t, lang.ZH)), write(s.caseSpeaker(t, lang.EN))
	out.Template = exchange.Template{Name: form.Name, Version: form.Version, Hash: form.hash}
	for _, p := range n.parts {
		out.Exchanges = append(out.Exchanges, p.id.String())
	}
}
