//go:build linux

// Command xinqiao-sdf loads a vendor's SDF library (GM/T 0018) and calls it for xinqiao, which starts it. As a separate
// process it can be killed when the library hangs, and it never sees the keyring's master keys.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"xinqiao/crypto/internal/sdf/wire"
)

func main() {
	var pipe unix.Stat_t
	if unix.Fstat(wire.RequestFD, &pipe) != nil || pipe.Mode&unix.S_IFMT != unix.S_IFIFO {
		fmt.Fprintln(os.Stderr, "xinqiao-sdf is started by xinqiao; see: xinqiao manual operate/devices")
		os.Exit(2)
	}
	runtime.LockOSThread()                           // some libraries tie a session to its thread
	_ = unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) // keeps the PIN out of core dumps
	unix.CloseOnExec(wire.RequestFD)
	unix.CloseOnExec(wire.ResponseFD)
	requests := json.NewDecoder(os.NewFile(wire.RequestFD, "requests"))
	responses := json.NewEncoder(os.NewFile(wire.ResponseFD, "responses"))

	var l library
	defer l.close()
	for {
		var request wire.Request
		if requests.Decode(&request) != nil {
			return
		}
		response, err := l.call(request)
		if err != nil {
			response.Failure = err.Error()
		}
		if responses.Encode(response) != nil {
			return
		}
	}
}
