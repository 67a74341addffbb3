// Package renew is a department's side of the renewal of its certificates: it makes the request, offers it to the
// other members, and installs the reply.
//
// An open renewal is one file beside the configuration, which the standby and the backups have too. It has the
// reply before anything changes, and is deleted once the ledger and the node have the new certificates. So whichever
// host starts can finish what was begun.
package renew

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/durable"
)

const (
	lockPoll   = 20 * time.Millisecond
	lockWithin = time.Minute
)

// stored is the content of host.RenewalFile.
type stored struct {
	RequestFile string `json:"request"`
	WebKey      string `json:"webKey,omitempty"` // private, PEM
	Confirmed   bool   `json:"confirmed"`        // a copy of the keyring has the new keys
	ReplyFile   string `json:"reply,omitempty"`  // it has been checked
}

// Pending is a renewal that has not finished.
type Pending struct {
	stored
	Request renewal.Request
	Reply   *renewal.Reply // nil until it has arrived
}

// Read returns the open renewal of a node, or nil.
func Read(c host.Config) (*Pending, error) {
	content, err := os.ReadFile(host.RenewalFile(c))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	p, err := parse(content)
	if err != nil {
		return nil, exchange.Errorf("%s is damaged (%w): delete it, and run xinqiao renew --request again",
			filepath.Base(host.RenewalFile(c)), err)
	}
	return p, nil
}

func parse(content []byte) (p *Pending, err error) {
	p = &Pending{}
	if err := json.Unmarshal(content, &p.stored); err != nil {
		return nil, err
	}
	if p.Request, err = renewal.ReadRequest([]byte(p.RequestFile)); err != nil || p.ReplyFile == "" {
		return p, err
	}
	reply, err := renewal.ReadReply([]byte(p.ReplyFile))
	p.Reply = &reply
	return p, err
}

// save must be called under the lock.
func (p *Pending) save(c host.Config) error {
	content, err := json.MarshalIndent(p.stored, "", "  ")
	if err != nil {
		return err
	}
	return durable.Replace(host.RenewalFile(c), 0o600, durable.Bytes(content), nil)
}

// lock keeps the node and the commands from changing a renewal at the same time.
func lock(ctx context.Context, c host.Config) (unlock func(), err error) {
	path := filepath.Join(filepath.Dir(host.RenewalFile(c)), ".renewal.lock")
	file, err := os.OpenFile(path, os.O_RDONLY|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	unlock = func() { _ = file.Close() } // nothing was written
	ctx, cancel := context.WithTimeout(ctx, lockWithin)
	defer cancel()
	for errors.Is(durable.TryLock(file), durable.ErrLocked) {
		if ctx.Err() != nil {
			unlock()
			return nil, exchange.Errorf("another process is working on this renewal: try again")
		}
		host.Sleep(ctx, lockPoll)
	}
	return unlock, nil
}

// change calls do with the open renewal, under the lock. Without one it returns ErrNoRequest, and creates no file.
func change(ctx context.Context, c host.Config, do func(*Pending) error) error {
	if _, err := os.Stat(host.RenewalFile(c)); errors.Is(err, fs.ErrNotExist) {
		return ErrNoRequest
	}
	unlock, err := lock(ctx, c)
	if err != nil {
		return err
	}
	defer unlock()
	p, err := Read(c)
	if err != nil {
		return err
	}
	if p == nil {
		return ErrNoRequest
	}
	return do(p)
}

// ErrNoRequest reports that no renewal is open.
var ErrNoRequest = errors.New("this department has no open request for new certificates")
