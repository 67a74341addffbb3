package peer

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
)

// freezer holds back everything that is sent to a node while it is frozen.
type freezer struct {
	mu     sync.Mutex
	thawed chan struct{} // nil unless frozen
}

func (f *freezer) freeze() (thaw func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.thawed = make(chan struct{})
	return sync.OnceFunc(func() { close(f.thawed) })
}

type freezingConn struct {
	net.Conn
	*freezer
}

func (c freezingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.mu.Lock()
	thawed := c.thawed
	c.mu.Unlock()
	if thawed != nil {
		<-thawed
	}
	return n, err
}

type freezingListener struct {
	net.Listener
	*freezer
}

func (l freezingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return freezingConn{conn, l.freezer}, err
}

// slowHolder takes as many seconds as the request has bytes.
type slowHolder struct{}

func (slowHolder) Answer(_ context.Context, _ exchange.Dept, request []byte) ([]byte, error) {
	<-time.After(time.Duration(len(request)) * time.Second)
	return nil, nil
}

func TestSilentHolderFailsCallsAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		network, node := newPipes(), &freezer{}
		server := NewServer(ServerConfig{Asked: slowHolder{},
			PeerOf: func(net.Conn) (exchange.Dept, bool) { return "zhujian", true }})
		go server.Serve(freezingListener{network, node})
		defer server.Shutdown(context.Background())
		c := NewClient(ClientConfig{Self: "zhujian", Dial: network.dial,
			Address: func(exchange.Dept) (string, bool) { return "pipe", true }})
		defer c.Close()
		ask := func(seconds int) (time.Duration, error) {
			start := time.Now()
			_, err := c.Ask(t.Context(), "minzheng", make([]byte, seconds))
			return time.Since(start), err
		}
		askInBackground := func(seconds int) chan error {
			result := make(chan error, 1)
			go func() {
				_, err := ask(seconds)
				result <- err
			}()
			<-time.After(6 * time.Second)
			return result
		}

		slow := askInBackground(15)
		if _, err := ask(0); errors.Join(err, <-slow) != nil {
			t.Fatalf("a holder that is only slow is taken for silent: %v", err)
		}

		thaw := node.freeze()
		defer thaw()
		first := askInBackground(0)
		for range 3 {
			took, err := ask(0)
			if took != 0 || !errors.Is(err, errSilent) || exchange.AsError(err).Code != exchange.CodePeerDown {
				t.Fatalf("a call to the frozen holder takes %v: %v", took, err)
			}
			<-time.After(4 * time.Second)
		}
		if got := c.Silent(); !slices.Equal(got, []exchange.Dept{"minzheng"}) {
			t.Errorf("silent are %v", got)
		}

		thaw()
		synctest.Wait()
		if _, err := ask(0); err != nil || len(c.Silent()) > 0 {
			t.Errorf("after the holder has resumed: %v", err)
		}
		if err := <-first; err != nil {
			t.Errorf("the call that was waiting is lost: %v", err)
		}
	})
}
