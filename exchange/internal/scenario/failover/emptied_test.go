//go:build long && linux

package failover

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/testkit/wait"
)

// emptiedVoter starts the observer without the volume that has its data, while p's voter is down. With the third voter
// it would be a majority.
func (s *suite) emptiedVoter(t *testing.T, p *pair) {
	s.awaitHealthy(t)
	voter := s.observer
	data, volume := filepath.Join(voter.dir, "data"), voter.dir+".volume"
	xinqiao := func(args ...string) (string, error) {
		args = append(args, "--config", voter.Config, "--lang", "en")
		out, err := exec.CommandContext(t.Context(), filepath.Join(s.bin, "xinqiao"), args...).CombinedOutput()
		return string(out), err
	}
	s.burst()
	voter.kill(t)
	check(t, os.Rename(data, volume))
	check(t, os.Mkdir(data, 0o700))
	for _, args := range [][]string{{"serve"}, {"join", "--offline"}, {"serve"}} {
		if out, err := xinqiao(args...); err == nil || !strings.Contains(out, "is the volume with the data directory") {
			t.Fatalf("%s with an empty directory: %v\n%s", args[0], err, out)
		}
	}
	check(t, s.exchangeOnce()) // only two voters have this access

	for _, h := range p.hosts {
		h.kill(t)
	}
	s.checkNoElection(t, func() {
		must(xinqiao("rejoin"))(t)
		voter.start(t)
		wait.Until(t, "doctor names recover", func() bool {
			out, _ := xinqiao("doctor") // it fails
			return strings.Contains(out, "xinqiao recover")
		})
	})

	voter.kill(t)
	check(t, os.RemoveAll(data))
	check(t, os.Rename(volume, data))
	for _, h := range p.hosts {
		h.start(t)
	}
	s.restoreObserver(t)
}
