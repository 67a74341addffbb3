package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/testkit/wait"
)

// binaries builds both commands once for all end-to-end tests. They are not
// built with the race detector: six such processes would starve each other.
var binaries = sync.OnceValues(func() (dir string, err error) {
	dir = binariesDir()
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return "", err
	}
	build := exec.Command("go", "build", "-tags=testhooks", "-o", dir, "xinqiao/cmd/xinqiao", "xinqiao/cmd/xqverify")
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOEXPERIMENT=") // as shipped, also in the race run
	out, err := build.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, out)
	}
	return dir, err
})

func binariesDir() string {
	return filepath.Join(os.TempDir(), fmt.Sprint("xinqiao-bin-", os.Getpid()))
}

func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "xinqiao" { // see fastProgram
		os.Exit(Run(context.WithValue(context.Background(), keystore.CostKey{}, lowestCost), os.Args[1:]))
	}
	for _, name := range []string{"XINQIAO_CONFIG", "XINQIAO_LANG", "LC_ALL", "LC_MESSAGES", "LANG"} {
		_ = os.Unsetenv(name) // the developer's settings; the name is valid
	}
	code := m.Run()
	_ = os.RemoveAll(binariesDir()) // a temporary directory, and none where no test has needed them
	os.Exit(code)
}

func bin(t *testing.T, name string) string {
	t.Helper()
	dir, err := binaries()
	if err != nil {
		t.Fatalf("build the binaries: %v", err)
	}
	return filepath.Join(dir, name)
}

// verified runs xqverify and returns its exit code.
func verified(t *testing.T, file, trust string) (int, string) {
	t.Helper()
	return exits(t, "xqverify", file, "--trust", trust)
}

// exits runs one of the binaries and returns its exit code.
func exits(t *testing.T, name string, args ...string) (int, string) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), bin(t, name), args...).CombinedOutput()
	exit := (*exec.ExitError)(nil)
	if errors.As(err, &exit) {
		return exit.ExitCode(), string(out)
	}
	if err != nil {
		t.Fatal(err)
	}
	return 0, string(out)
}

// awaitExit is cmd.Wait for a process that must end by itself. On timeout it kills the process and fails the test,
// which goes on and can print the process's log.
func awaitExit(t *testing.T, cmd *exec.Cmd) error {
	t.Helper()
	overdue := time.AfterFunc(wait.Timeout, func() { _ = cmd.Process.Kill() }) // it may have just ended
	err := cmd.Wait()
	if !overdue.Stop() {
		t.Errorf("timed out waiting until this process ends: %s", cmd)
	}
	return err
}
