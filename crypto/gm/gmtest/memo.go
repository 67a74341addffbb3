// Package gmtest lets the nodes of a test share the cost of verifying signatures.
package gmtest

import (
	"crypto/sha256"
	"sync"

	"xinqiao/crypto/gm"
)

// Memoize returns an engine that asks e about each signature once, and remembers the verdict. Its memory is unbounded,
// and nodes that share it are no longer independent: use it in tests only.
func Memoize(e gm.Engine) gm.Engine { return &memo{Engine: e, verdicts: map[signed]func() bool{}} }

type signed struct {
	key gm.PublicKey
	msg [sha256.Size]byte
	sig gm.Signature
}

type memo struct {
	gm.Engine
	mu       sync.Mutex
	verdicts map[signed]func() bool
}

func (m *memo) Verify(key gm.PublicKey, msg []byte, sig gm.Signature) bool {
	id := signed{key, sha256.Sum256(msg), sig}
	m.mu.Lock()
	verdict := m.verdicts[id]
	if verdict == nil {
		verdict = sync.OnceValue(func() bool { return m.Engine.Verify(key, msg, sig) })
		m.verdicts[id] = verdict
	}
	m.mu.Unlock()
	return verdict()
}
