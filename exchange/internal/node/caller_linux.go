package node

import (
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
)

// callerOf returns under which user id the process at the other end of a local socket runs, and
// who has logged in to start it, "" if nobody did or it is not known.
func callerOf(c net.Conn) (uid, login string, ok bool) {
	local, ok := c.(*net.UnixConn)
	if !ok {
		return "", "", false
	}
	raw, err := local.SyscallConn()
	if err != nil {
		return "", "", false
	}
	var peer *syscall.Ucred
	if failed := raw.Control(func(fd uintptr) {
		peer, err = syscall.GetsockoptUcred(int(fd), syscall.SOL_SOCKET, syscall.SO_PEERCRED)
	}); failed != nil || err != nil {
		return "", "", false
	}
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/loginuid", peer.Pid)) // not everywhere
	return fmt.Sprint(peer.Uid), loginID(strings.TrimSpace(string(text))), true
}
