//go:build e2e

package e2etest

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

func TestNginxLogsNoQueryWhileTheNodeIsDown(t *testing.T) {
	dir := t.TempDir()
	run := func(program, args string) {
		cmd := exec.Command(program, strings.Fields(args)...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	run("openssl", "req -x509 -nodes -subj /CN=a -out cert -keyout key -newkey ec -pkeyopt ec_paramgen_curve:P-256")
	down, err := loopback.Claim(1)
	if err != nil {
		t.Fatal(err)
	}
	defer down.Close()
	web, portal := Nginx{Web: down.Addrs[0], Cert: "cert", Key: "key", WebCA: "cert", Dir: dir}.Start(t)
	for _, base := range []string{web, portal} {
		run("curl", "-k --noproxy * --referer /?code=canary "+base+"/console/login?code=canary")
	}
	var access []byte
	wait.Until(t, "both failures are logged", func() bool {
		access, _ = os.ReadFile(dir + "/xinqiao.log")
		return strings.Count(string(access), down.Addrs[0]+" 502") == 2
	})
	errorLog, err := os.ReadFile(dir + "/error.log")
	if logs := string(access) + string(errorLog); err != nil || strings.Contains(logs, "canary") {
		t.Errorf("%v: %s", err, logs)
	}
}
