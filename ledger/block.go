package ledger

import (
	"fmt"
	"reflect"

	"xinqiao/exchange"
)

// maxBlock bounds the content of a FactBlock or a FactBlockKey, in bytes.
const maxBlock = 2 << 10

// checkBlock checks a FactBlock. It replaces nothing, so the first one under a key stays for good. It needs no quota,
// because it stays on disk: a protection order must never wait for room.
func (c *FactChange) checkBlock() error {
	bare := FactChange{Type: FactBlock, Key: c.Key, Action: Set, Content: c.Content, Commitment: c.Commitment}
	if !reflect.DeepEqual(*c, bare) || !exchange.ValidID(c.Key) || len(c.Content) > maxBlock {
		return fmt.Errorf("%w: fact: a block is set, and has only a tag, short content and a commitment", ErrFormat)
	}
	return nil
}
