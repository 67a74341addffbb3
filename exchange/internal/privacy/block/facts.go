package block

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"sort"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

const (
	purpose   = "block" // of tags and sealed content
	allBlocks = "all"   // the list that has every block
)

// detail is the sealed content of a block's fact. It does not name the two people.
type detail struct {
	Form     gm.Digest            `cbor:"1,keyasint"` // a tag of the whole form
	Reason   exchange.BlockReason `cbor:"2,keyasint"`
	Document string               `cbor:"3,keyasint"`
	Officer  exchange.Operator    `cbor:"4,keyasint"`
}

// lifting is the sealed content of the fact that ends a block.
type lifting struct {
	Document string            `cbor:"1,keyasint"`
	Officers authority.Signers `cbor:"2,keyasint"`
}

// facts reads one register's blocks with its keys.
type facts struct {
	member   *local.Member
	register exchange.Dept
	keys     local.Keys
}

// keyName identifies the master key, so that another keyring fails instead of finding no block.
func (f facts) keyName() (gm.Digest, error) { return f.keys.LocalTag(purpose, nil) }

// pair names the list of the blocks between two identifiers, however they are spelt.
func (f facts) pair(subject, actor exchange.Subject) string {
	return "pair\x00" + f.identifier(subject) + "\x00" + f.identifier(actor)
}

func (f facts) identifier(s exchange.Subject) string {
	return normalize.Subject(s, f.member.Population).Key()
}

func linkName(list string, n int) string { return fmt.Sprintf("link\x00%d\x00%s", n, list) }

func liftingName(id string) string { return "lifting\x00" + id }

// find returns the key that stands for a name, and its fact or nil.
func (f facts) find(ctx context.Context, name string) (string, *ledger.Fact, error) {
	tag, err := f.keys.LocalTag(purpose, []byte(name))
	if err != nil {
		return "", nil, err
	}
	key := hex.EncodeToString(tag[:len(ledger.ID{})])
	fact, err := f.member.Fact(ctx, ledger.FactBlock, key)
	return key, fact, local.LedgerError(op, err)
}

// block returns the fact of one of the register's blocks, or nil.
func (f facts) block(ctx context.Context, id string) (*ledger.Fact, error) {
	fact, err := f.member.Fact(ctx, ledger.FactBlock, id)
	if fact == nil || fact.Author != f.register || fact.Commitment == (gm.Digest{}) || isLink(fact) {
		return nil, local.LedgerError(op, err)
	}
	return fact, err
}

func isLink(fact *ledger.Fact) bool { return exchange.ValidID(string(fact.Content)) }

// each calls fn with the blocks of a list and their positions, until it returns false. A link counts only if it has
// its block's commitment: the others are left from attempts that did not finish.
func (f facts) each(ctx context.Context, list string, from int, fn func(int, *ledger.Fact) (bool, error)) error {
	for n := from; ; n++ {
		_, link, err := f.find(ctx, linkName(list, n))
		if link == nil || err != nil {
			return err
		}
		block, err := f.block(ctx, string(link.Content))
		if err != nil {
			return err
		}
		if block == nil || block.Commitment != link.Commitment || link.Author != f.register {
			continue
		}
		if more, err := fn(n, block); !more || err != nil {
			return err
		}
	}
}

// nextLink returns the key of the first free position in a list. Lists have no gaps.
func (f facts) nextLink(ctx context.Context, list string) (string, error) {
	var failure error
	free := func(n int) bool {
		_, link, err := f.find(ctx, linkName(list, n))
		failure = errors.Join(failure, err)
		return link == nil
	}
	bound := 1
	for !free(bound) {
		bound *= 2
	}
	key, _, err := f.find(ctx, linkName(list, sort.Search(bound, free)))
	return key, errors.Join(failure, err)
}

// link adds a block to lists, in their order.
func (f facts) link(ctx context.Context, id string, commitment gm.Digest, lists []string) error {
	var links []ledger.FactChange
	for i, list := range lists {
		if slices.Contains(lists[:i], list) {
			continue
		}
		key, err := f.nextLink(ctx, list)
		if err != nil {
			return err
		}
		links = append(links,
			ledger.FactChange{Type: ledger.FactBlock, Key: key, Content: []byte(id), Commitment: commitment})
	}
	for frame := range slices.Chunk(links, linksInFrame) {
		if err := f.set(ctx, frame...); err != nil {
			return err
		}
	}
	return nil
}

// linksInFrame is the limit of ledger.AppendAll.
const linksInFrame = 4

func anyBlock(*ledger.Fact) bool { return true }

// inForce returns the id of a wanted block in a list that has not been lifted, or "".
func (f facts) inForce(ctx context.Context, list string, wanted func(*ledger.Fact) bool) (id string, err error) {
	err = f.each(ctx, list, 0, func(_ int, block *ledger.Fact) (bool, error) {
		_, lifted, err := f.find(ctx, liftingName(block.Key))
		if lifted == nil && wanted(block) {
			id = block.Key
		}
		return id == "", err
	})
	return id, err
}

// appendSealed sets a fact whose content only the register's keys open.
func (f facts) appendSealed(ctx context.Context, key string, commitment gm.Digest, content any) error {
	sealed, err := f.keys.SealLocal(purpose, []byte(key), canon.MustMarshal(content))
	if err != nil {
		return err
	}
	return f.set(ctx, ledger.FactChange{Type: ledger.FactBlock, Key: key, Content: sealed, Commitment: commitment})
}

func (f facts) open(fact *ledger.Fact, content any) error {
	plain, err := f.keys.OpenLocal(purpose, []byte(fact.Key), fact.Content)
	if err != nil {
		return err
	}
	return canon.Unmarshal(plain, content)
}

// set sets facts in one frame.
func (f facts) set(ctx context.Context, changes ...ledger.FactChange) error {
	var entries []ledger.Entry
	for _, c := range changes {
		c.Action = ledger.Set
		entries = append(entries, f.member.FactEntry(c))
	}
	return f.member.Append(ctx, op, entries...)
}
