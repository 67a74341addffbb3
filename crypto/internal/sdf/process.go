package sdf

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/internal/sdf/wire"
)

// exitGrace is the time a process gets to close its session.
const exitGrace = time.Second

var (
	errTimeout = errors.New("the call did not return")
	errCrashed = errors.New("the library ended its process")
)

// process is a running xinqiao-sdf. It is not safe for concurrent use.
type process struct {
	cmd                 *exec.Cmd
	requests, responses *os.File
	decoder             *json.Decoder
	timeout             time.Duration
	exited              chan struct{}
}

// start runs the program in the library's directory, where libraries look for their configuration.
func start(c Config) (*process, error) {
	if _, err := os.Stat(c.Library); err != nil {
		return nil, err
	}
	childIn, requests, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer childIn.Close()
	responses, childOut, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, requests.Close())
	}
	defer childOut.Close()
	cmd := exec.Command(c.Program)
	cmd.Dir, cmd.ExtraFiles = filepath.Dir(c.Library), []*os.File{childIn, childOut}
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "XINQIAO_") })
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c.Output, c.Output, exitGrace
	if err := cmd.Start(); err != nil {
		return nil, errors.Join(fmt.Errorf("start xinqiao-sdf, which needs Linux with glibc: %w", err),
			requests.Close(), responses.Close())
	}
	p := &process{cmd, requests, responses, json.NewDecoder(responses), c.Timeout, make(chan struct{})}
	go func() {
		_ = cmd.Wait() // call reports the state
		close(p.exited)
	}()
	return p, nil
}

// call runs one function. After errTimeout or errCrashed the process is dead.
func (p *process) call(q wire.Request) ([]byte, error) {
	var r wire.Response
	err := p.responses.SetReadDeadline(time.Now().Add(p.timeout))
	if err == nil {
		err = json.NewEncoder(p.requests).Encode(q)
	}
	if err == nil {
		err = p.decoder.Decode(&r)
	}
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		_ = p.cmd.Process.Kill()
		return nil, fmt.Errorf("%w within %v", errTimeout, p.timeout)
	case err != nil && p.wait():
		return nil, fmt.Errorf("%w (%v)", errCrashed, p.cmd.ProcessState)
	case err != nil:
		return nil, errCrashed
	case r.Failure != "":
		return nil, errors.New(r.Failure)
	case r.Code != 0:
		return nil, Code(r.Code)
	}
	return r.Output, nil
}

// wait reports whether the process ends by itself, and kills it otherwise. It does not wait for the kill, which a
// stuck kernel driver can delay for ever.
func (p *process) wait() bool {
	select {
	case <-p.exited:
		return true
	case <-time.After(exitGrace):
		_ = p.cmd.Process.Kill()
		return false
	}
}

func (p *process) stop() {
	_ = p.requests.Close()
	p.wait()
	_ = p.responses.Close()
}
