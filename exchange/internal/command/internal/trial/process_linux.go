package trial

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"syscall"
)

// startDetached starts cmd in its own session, so that it outlives the terminal. The process inherits a lock on its
// log, and holds it until it exits.
func startDetached(cmd *exec.Cmd, log *os.File) error {
	_ = syscall.Flock(int(log.Fd()), syscall.LOCK_SH) // without locks, the socket alone shows that it runs
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return cmd.Start()
}

func locked(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	return errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

// stopProcess terminates the process that listens on a Unix socket, and waits for it. Unlike a PID file, the socket
// cannot name an unrelated process after a reboot.
func stopProcess(ctx context.Context, socket string) error {
	pid, err := listenerPID(socket)
	if err != nil {
		return err
	}
	if err := syscall.Kill(pid, syscall.SIGTERM); err != nil {
		return err
	}
	return poll(ctx, stopWithin, func(context.Context) error {
		// In a container without an init process, an orphan remains a zombie.
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		if err != nil || bytes.Contains(status, []byte("State:\tZ")) && bytes.Contains(status,
			[]byte("Threads:\t1\n")) {
			return nil
		}
		return fmt.Errorf("process %d is still running", pid)
	})
}

func listenerPID(socket string) (int, error) {
	conn, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: socket})
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	raw, err := conn.SyscallConn()
	if err != nil {
		return 0, err
	}
	var peer *syscall.Ucred
	failed := raw.Control(func(fd uintptr) {
		peer, err = syscall.GetsockoptUcred(int(fd), syscall.SOL_SOCKET, syscall.SO_PEERCRED)
	})
	if err := errors.Join(failed, err); err != nil {
		return 0, err
	}
	if peer.Pid <= 0 {
		return 0, errors.New("the node runs in another container")
	}
	return int(peer.Pid), nil
}
