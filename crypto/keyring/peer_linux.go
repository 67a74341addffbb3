package keyring

import (
	"fmt"
	"net"
	"syscall"
)

// checkPeer asks the kernel who is at the other end: unix(7), SO_PEERCRED.
func checkPeer(c net.Conn, uid int) error {
	raw, ok := c.(syscall.Conn)
	if !ok {
		return errPeer
	}
	conn, err := raw.SyscallConn()
	if err != nil {
		return err
	}
	var cred *syscall.Ucred
	var credErr error
	if err := conn.Control(func(fd uintptr) {
		cred, credErr = syscall.GetsockoptUcred(int(fd), syscall.SOL_SOCKET, syscall.SO_PEERCRED)
	}); err != nil {
		return err
	}
	if credErr != nil {
		return credErr
	}
	if int(cred.Uid) != uid {
		return fmt.Errorf("%w: uid %d", errPeer, cred.Uid)
	}
	return nil
}
