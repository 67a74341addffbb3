//go:build !linux

package keyring

import (
	"errors"
	"net"
)

func checkPeer(net.Conn, int) error { return errors.New("the key agent needs Linux") }
