package host

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// reopenAfter is the pause after a keyring has failed to open. Trying a passphrase is slow on purpose.
const reopenAfter = time.Minute

// A Predecessor is a withdrawn department whose keyring this one keeps, to compute its tags for access lists.
type Predecessor struct {
	// Keyring and PassphraseFile are like those of the node itself.
	Keyring        string `yaml:"keyring"`
	PassphraseFile string `yaml:"passphrase_file,omitempty"`
}

// Open opens the keyring, and refuses it unless it has the key of the predecessor's last signing certificate (DER).
// Another keyring would give wrong tags, and access lists would claim to be complete.
func (p Predecessor) Open(engine gm.Engine, signCert []byte) (*keyring.Keyring, error) {
	return OpenCertified(Config{Keyring: p.Keyring, PassphraseFile: p.PassphraseFile}, engine, signCert)
}

// Predecessors opens the configured keyrings when they are first needed. It is safe for concurrent use.
type Predecessors struct {
	host *Host

	mu     sync.Mutex
	opened map[exchange.Dept]*keyring.Keyring
	failed map[exchange.Dept]time.Time
}

// NewPredecessors returns the keyrings of h's predecessors, which close with h.
func NewPredecessors(h *Host) *Predecessors {
	p := &Predecessors{host: h, opened: map[exchange.Dept]*keyring.Keyring{}, failed: map[exchange.Dept]time.Time{}}
	h.OnClose("predecessors' keyrings", func(context.Context) (err error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		for _, keys := range p.opened {
			err = errors.Join(err, keys.Close())
		}
		return err
	})
	return p
}

// Keys returns a predecessor's keys, or nil if none are configured.
func (p *Predecessors) Keys(ctx context.Context, dept exchange.Dept) (local.Keys, error) {
	configured, ok := p.host.Config.Predecessors[dept]
	if !ok {
		return nil, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if keys := p.opened[dept]; keys != nil {
		return keys, nil
	}
	if time.Since(p.failed[dept]) < reopenAfter {
		return nil, errors.New("the keyring did not open: run xinqiao doctor")
	}
	var certs ledger.Certs
	if err := p.host.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if f := v.Fact(ledger.FactCert, string(dept)); f != nil {
			certs, err = ledger.DecodeCerts(f.Content)
		}
		return err
	}); err != nil {
		return nil, err
	}
	keys, err := configured.Open(p.host.ID.Engine, certs.Sign)
	if err != nil {
		p.failed[dept] = time.Now()
		return nil, fmt.Errorf("open the keyring: %w", err)
	}
	p.opened[dept] = keys
	return keys, nil
}
