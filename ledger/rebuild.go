package ledger

import (
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/checkpoint"
)

// ErrNotCosigned: leaves that were to be a ledger again are not those of the head that
// a quorum has cosigned.
var ErrNotCosigned = errors.New("not the ledger that a quorum has cosigned")

// rebuildStep is how many leaves a Rebuild writes at once: they are its memory.
const rebuildStep = 2048

// EachFrame calls fn for a range of stored leaves in order: all of it that one frame brought
// at a time. What is stored does not change, so leaves may be added meanwhile.
func EachFrame(from Leaves, first, next uint64, fn func(Carried) error) error {
	var at gm.Digest
	var all Carried
	err := from.Leaves(first, next, func(index uint64, b []byte) error {
		leaf, _, err := DecodeLeaf(b)
		if err != nil {
			return fmt.Errorf("leaf %d: %w", index, err)
		}
		if index == first || leaf.Frame != at {
			if index > first {
				if err := fn(all); err != nil {
					return err
				}
			}
			record, err := from.Frame(leaf.Frame)
			if err != nil {
				return fmt.Errorf("the frame of leaf %d: %w", index, err)
			}
			all, at = Carried{Record: record}, leaf.Frame
		}
		all.Leaves = append(all.Leaves, b)
		return nil
	})
	if err != nil || first == next {
		return err
	}
	return fn(all)
}

// A Rebuild makes a stored ledger again out of its leaves, in an empty Storage. A
// backup holds nothing else of it: every leaf is judged again, and tiles and state are
// what comes out. Authors' signatures are left to Scrub. It is for one goroutine.
type Rebuild struct {
	l      *Ledger
	head   checkpoint.Note // zero when there is none
	proven bool
}

// NewRebuild begins with the newest checkpoint, nil for none, and the frames about
// whose signatures the engines disagreed. Of cfg it uses neither Self's keys nor
// Verified.
func NewRebuild(cfg Config, note []byte, disputed []gm.Digest) (*Rebuild, error) {
	r := &Rebuild{l: newLedger(cfg)}
	// Who could cosign is judged as of then: certificates end, what they vouched for stays.
	r.l.cfg.Clock = func() time.Time { return time.UnixMilli(r.l.state.time) }
	if err := r.l.takeUp(); err != nil {
		return nil, err
	}
	if r.l.state.size > 0 {
		return nil, fmt.Errorf("%w: there are leaves already", ErrFormat)
	}
	for _, hash := range disputed {
		r.l.disputed[hash] = struct{}{}
	}
	if note == nil {
		return r, nil
	}
	var err error
	r.head, err = checkpoint.Parse(note)
	if err == nil && r.head.Origin != cfg.Origin {
		err = fmt.Errorf("%w: the checkpoint is from the ledger %q", ErrNotCosigned, r.head.Origin)
	}
	return r, err
}

// Add takes the next leaves that one frame brought. After an error the Storage
// holds the beginning of a ledger and is to be thrown away.
func (r *Rebuild) Add(c Carried) error {
	l := r.l
	record, _, err := DecodeFrameRecord(c.Record)
	if err != nil {
		return err
	}
	for _, b := range c.Leaves {
		n, err := l.state.restore(l.state.size, b, record)
		if err != nil {
			return err
		}
		l.place([]newLeaf{n})
		if l.state.size == r.head.Size {
			if err := r.prove(); err != nil {
				return err
			}
		}
	}
	if len(l.leaves) < rebuildStep {
		return nil
	}
	return r.flush()
}

// prove compares the tree with the cosigned head, and looks who has cosigned it.
func (r *Rebuild) prove() error {
	if root, err := r.l.tree.RootAt(r.head.Size); err != nil || root != r.head.Root {
		return errors.Join(fmt.Errorf("%w: another root at size %d", ErrNotCosigned, r.head.Size), err)
	}
	_, err := r.l.electorate().verify(r.head, r.l.cfg.Engine)
	r.proven = err == nil
	return nil
}

func (r *Rebuild) flush() error {
	l := r.l
	l.verified = l.state.size // it was, before it was stored the first time
	l.batches = append(l.batches, l.position())
	return l.flush()
}

// Finish writes what is left and the position, which has to be that of the leaves.
// proven says that they include a head that a quorum has cosigned.
func (r *Rebuild) Finish(at Position) (proven bool, err error) {
	r.l.applied = at.Applied
	if got := r.l.position(); got != at {
		return false, fmt.Errorf("%w: the leaves end elsewhere: at %+v instead of %+v", ErrFormat, got, at)
	}
	if err := r.flush(); err != nil {
		return false, err
	}
	if r.head.Size == 0 || r.head.Size > at.Leaves || r.proven {
		return r.proven, nil
	}
	// Some cosigned it after they had renewed their certificates in the leaves behind it.
	if err := r.prove(); err != nil || r.proven {
		return r.proven, err
	}
	return false, fmt.Errorf("%w: the signatures under the head of size %d are no quorum", ErrNotCosigned, r.head.Size)
}

// Manifest describes the finished ledger, encoded.
func (r *Rebuild) Manifest() ([]byte, error) { return r.l.Manifest() }
