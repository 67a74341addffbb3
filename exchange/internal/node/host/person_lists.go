package host

import (
	"log/slog"
	"os"
	"sync"
	"time"

	"xinqiao/crypto/cert"
)

// PersonLists are the revocation lists of the CAs that certify people's own keys. Their file is read
// again when it changes. One that cannot be read leaves those before it, which are soon too old
// to say anything.
type PersonLists struct {
	path  string
	log   *slog.Logger
	clock func() time.Time

	mu    sync.Mutex
	seen  os.FileInfo       // mu protects these
	lists *cert.PersonLists //
}

// OpenPersonLists reads the lists of a file, which must be good. Without a path there
// are no lists, and no consent counts that somebody has signed with their own key.
func OpenPersonLists(path string, log *slog.Logger, clock func() time.Time) (*PersonLists, error) {
	p := &PersonLists{path: path, log: log, clock: clock, lists: &cert.PersonLists{}}
	if path == "" {
		return p, nil
	}
	return p, p.read()
}

func (p *PersonLists) read() error {
	info, err := os.Stat(p.path)
	if err != nil || sameFile(info, p.seen) {
		return err
	}
	p.seen = info
	file, err := os.ReadFile(p.path)
	if err != nil {
		return err
	}
	lists, err := cert.ReadPersonLists(file)
	if err == nil {
		p.lists = lists
	}
	return err
}

// Check holds a chain against the lists; see broker.Config.
func (p *PersonLists) Check(chain []byte, relied time.Time) error {
	return p.Latest().Check(chain, relied, p.clock())
}

// Latest returns the lists as the file has them.
func (p *PersonLists) Latest() *cert.PersonLists {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.path != "" {
		if err := p.read(); err != nil {
			p.log.Warn("failed to read the CRLs for personal certificates; the previous ones still apply", "err", err)
		}
	}
	return p.lists
}
