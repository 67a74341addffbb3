package detect

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
)

const (
	// MaxMute is the longest that a mute may last.
	MaxMute = 90 * 24 * time.Hour
	// MaxText is the length of a mute's reason or a watch list note, in characters.
	MaxText = 500
	// keptMutes is how many of a flag's mutes stay on record.
	keptMutes = 50
)

// Mute silences an open flag until a time. Meanwhile the flag also takes its actor's further findings under the same
// rules. Afterwards it is open again.
func (d *Detector) Mute(_ context.Context, officer, id, reason string, until time.Time) error {
	const op = "mute a flag"
	return d.change(op, id, func(f *flag, now time.Time) error {
		reason, err := cleanText(op, "/reason", reason)
		switch {
		case f.Actor.Dept == d.cfg.Self && d.cfg.Staff.Is(officer, f.people()...):
			return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Op: op,
				Msg: "the flag is about you", Hint: "ask another officer to handle it"}
		case f.state(now) != exchange.FlagOpen:
			return conflict(op, f, now)
		case err != nil:
			return err
		case !until.After(now) || until.Sub(now) > MaxMute:
			return invalid(op, "/until", "the expiry is not within the next 90 days", "choose another expiry")
		}
		m := mute{By: officer, At: now.UnixMilli(), Until: until.UnixMilli(), Reason: reason}
		f.Mutes = append(f.Mutes[max(0, len(f.Mutes)-keptMutes+1):], m)
		return nil
	})
}

// Unmute ends a flag's mute now.
func (d *Detector) Unmute(_ context.Context, officer, id string) error {
	const op = "unmute a flag"
	return d.change(op, id, func(f *flag, now time.Time) error {
		if f.state(now) != exchange.FlagMuted {
			return conflict(op, f, now)
		}
		last := &f.Mutes[len(f.Mutes)-1]
		last.Until, last.LiftedBy = now.UnixMilli(), officer
		return nil
	})
}

// SetReview marks a flag as in review by a case, or as closed by it. The flag stops growing, and its rows count
// towards no further flag. Repeating a call changes nothing.
func (d *Detector) SetReview(_ context.Context, id, reviewID string, closed bool) error {
	const op = "review a flag"
	return d.change(op, id, func(f *flag, now time.Time) error {
		switch {
		case reviewID == "":
			return invalid(op, "/review", "the review is missing", "name the review")
		case f.Review != "" && f.Review != reviewID:
			return conflict(op, f, now)
		}
		f.Review, f.Closed = reviewID, closed || f.Closed && f.Review != "" // a review reopens a confirmed batch
		return nil
	})
}

// change edits a copy of a flag, and adopts the copy once it is stored.
func (d *Detector) change(op, id string, edit func(f *flag, now time.Time) error) error {
	if err := d.lock(); err != nil {
		return err
	}
	defer d.mu.Unlock()
	f, err := d.find(op, id)
	if err != nil {
		return err
	}
	edited, now := *f, d.cfg.Clock()
	edited.Mutes = slices.Clone(f.Mutes)
	if err := edit(&edited, now); err != nil {
		return err
	}
	if edited.Review == f.Review && edited.Closed == f.Closed && slices.Equal(edited.Mutes, f.Mutes) {
		return nil
	}
	edited.Updated = now.UnixMilli()
	if err := d.tables.flags.Put(f.ID[:], edited); err != nil {
		return fmt.Errorf("store flag %s: %w", id, err)
	}
	if f.Review != edited.Review {
		d.forgetHandled(&edited)
	}
	*f = edited
	return nil
}

// forgetHandled stops the reviewed and the confirmed rows of flags from counting as evidence. The caller holds mu.
func (d *Detector) forgetHandled(flags ...*flag) {
	rows := map[uint64]bool{}
	for _, f := range flags {
		for _, row := range f.Rows {
			if f.Review != "" || f.confirmed(row.Row) {
				rows[row.Row] = true
			}
		}
	}
	if len(rows) > 0 {
		d.engine.Forget(rows)
	}
}

func conflict(op string, f *flag, now time.Time) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: op,
		Msg: "the flag's state is " + string(f.state(now)), Hint: "read the flag again: somebody may have handled it"}
}

func cleanText(op, pointer, text string) (string, error) {
	text, fault := audit.CleanText(text, MaxText)
	if fault != "" {
		return "", invalid(op, pointer,
			"the text is empty or too long, or has control characters or an identity number",
			fmt.Sprintf("write 1 to %d characters of plain text", MaxText))
	}
	return text, nil
}
