//go:build e2e

package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/loopback"
)

var installSelf = sync.OnceValues(func() (string, error) {
	dir, err := binaries()
	if err != nil {
		return "", err
	}
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "fast", "xinqiao")
	return path, exec.Command("install", "-D", self, path).Run()
})

// fastProgram returns this test binary under the name xinqiao, as which it runs the commands. The only difference from
// the built program is that new keyrings get the lowest Argon2 cost.
func fastProgram(t *testing.T) string {
	t.Helper()
	path, err := installSelf()
	if err != nil {
		t.Fatalf("install the test binary: %v", err)
	}
	return path
}

// A foundedLedger holds the files of a ledger before its first start. Its genesis fixes the ports, so only one test at
// a time can run a copy.
type foundedLedger struct {
	dir   string
	ports *loopback.Ports // claimed until the process ends
}

var idleLedgers = make(chan foundedLedger, 64) // more than there are tests that need one

// copyFounded copies an idle ledger for the test, and founds one first if all are in use.
func copyFounded(t *testing.T, depts []exchange.Dept) (dir string) {
	t.Helper()
	var l foundedLedger
	select {
	case l = <-idleLedgers:
	default:
		l = newFoundedLedger(t, depts)
	}
	t.Cleanup(func() { idleLedgers <- l }) // after the nodes have stopped
	dir = t.TempDir()
	if out, err := exec.Command("cp", "-a", l.dir+"/.", dir).CombinedOutput(); err != nil {
		t.Fatalf("copy the ledger: %v: %s", err, out)
	}
	return dir
}

func newFoundedLedger(t *testing.T, depts []exchange.Dept) foundedLedger {
	t.Helper()
	dir, err := os.MkdirTemp(filepath.Dir(fastProgram(t)), "ledger") // TestMain removes it
	if err != nil {
		t.Fatal(err)
	}
	ports, err := loopback.Claim(3 * len(depts))
	if err != nil {
		t.Fatal(err)
	}
	used := 0
	h := &handmade{t: t, dir: dir, address: func() string { used++; return ports.Addrs[used-1] }}
	h.found(depts)
	return foundedLedger{dir, ports}
}
