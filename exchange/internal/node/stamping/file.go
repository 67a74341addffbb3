package stamping

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/timestamp"
)

const op = "node.Timestamp"

// Timestamp returns the stamp file for an entry of the checkpoint of a size.
func (s *Stamper) Timestamp(_ context.Context, size, entry uint64) ([]byte, error) {
	if entry >= size {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op,
			Msg: fmt.Sprintf("a checkpoint of %d entries does not have entry %d", size, entry)}
	}
	if own := s.cfg.Ledger.Size(); size > own {
		return nil, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: op,
			Msg:  fmt.Sprintf("the checkpoint has %d entries, and this node's ledger only %d", size, own),
			Hint: "check that the evidence is from this ledger, and that the node has caught up"}
	}
	history, err := s.stamps.history()
	if err != nil {
		return nil, err
	}
	file, err := history.File(s.cfg.Ledger, size, entry)
	if errors.Is(err, timestamp.ErrNotStamped) {
		return nil, s.notStamped(entry)
	}
	if err != nil {
		return nil, err
	}
	return file.Encode(), nil
}

func (s *Stamper) notStamped(entry uint64) error {
	if s.cfg.Authority == nil {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNoStamps, Op: op,
			Msg:  fmt.Sprintf("entry %d has no time-stamp, and this node has no time-stamping authority", entry),
			Hint: "ask the node's operator to set timestamps in node.yaml"}
	}
	due := s.due(s.cfg.Ledger.Size(), s.cfg.Clock()).In(exchange.Zone()).Format(time.RFC3339)
	e := &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotStamped, Op: op,
		Msg:  fmt.Sprintf("entry %d has no time-stamp yet; the next one is due at %s", entry, due),
		Hint: "try again after that time"}
	if s.Status().Error != "" {
		e.Msg += ", but the last attempt failed"
		e.Hint = "ask the node's operator to run xinqiao doctor"
	}
	return e
}
