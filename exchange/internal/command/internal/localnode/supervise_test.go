package localnode

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/node/host"
)

func TestObstacles(t *testing.T) {
	t.Parallel()
	listen := func(ip string, cause error) error {
		failed := &net.OpError{Op: "listen", Addr: &net.TCPAddr{IP: net.ParseIP(ip), Port: 8443}, Err: cause}
		return fmt.Errorf("start web: listen.web: %w", failed)
	}
	unassigned := os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	for name, c := range map[string]struct {
		err         error
		waits, gone bool
	}{
		"an address that is missing":   {listen("192.0.2.5", unassigned), true, false},
		"an address that has appeared": {listen("127.0.0.1", unassigned), true, true},
		"a name that resolves now":     {listen("", &net.DNSError{Name: "localhost"}), true, true},
		"a port in use":                {listen("127.0.0.1", syscall.EADDRINUSE), false, false},
		"a call to another host":       {&net.OpError{Op: "dial", Err: unassigned}, false, false},
		"keys":                         {fmt.Errorf("start identity: %w", keyring.ErrUnavailable), true, true},
		"a full disk":                  {fmt.Errorf("write: %v", syscall.ENOSPC), true, false},
		"anything else":                {errors.New("invalid rules"), false, false},
	} {
		found := anyObstacle(host.Config{}, c.err)
		if (found != nil) != c.waits || found != nil && found.gone() != c.gone {
			t.Errorf("%s: %+v", name, found)
		}
	}
}

func TestDiskObstacle(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		atFailure, free uint64
		after           time.Duration
		gone            bool
	}{
		{0, 0, time.Hour, false},
		{0, minRoom - 1, time.Hour, false},
		{0, minRoom, 0, true},
		{50 << 20, 50 << 20, time.Second, false},
		{50 << 20, 100 << 20, time.Second, true},
		{1 << 30, 1 << 30, retryDiskAfter, true}, // a quota, or no inodes
	} {
		free := c.atFailure
		var now time.Time
		found := diskObstacle(func() (uint64, error) { return free, nil }, func() time.Time { return now })
		free = c.free
		now = now.Add(c.after)
		if found.gone() != c.gone {
			t.Errorf("%+v", c)
		}
	}
}
