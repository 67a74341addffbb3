//go:build js

// Command signer is the program in the signer page. It exports a [signer.Session].
package main

import (
	"syscall/js"

	"xinqiao/exchange/internal/oversight/offline/wasm/bridge"
	"xinqiao/exchange/internal/oversight/signer"
)

func main() {
	var session *signer.Session
	bridge.Serve(map[string]bridge.Func{
		"unlock": func(args []js.Value) (_ any, err error) {
			session, err = signer.Unlock(bridge.Bytes(args[0]), []byte(args[1].String()), args[2].String())
			return session, err
		},
		"create": func(args []js.Value) (any, error) { return signer.CreateKey(args[0].String(), args[1].String()) },
		"logIn":  func(args []js.Value) (any, error) { return session.LogIn([]byte(args[0].String())) },
		"poll": func(args []js.Value) (any, error) {
			return session.Poll([]byte(args[0].String()), args[1].Bool())
		},
		"receive": func(args []js.Value) (any, error) { return session.Receive([]byte(args[0].String())) },
		"answer": func(args []js.Value) (any, error) {
			return session.Answer([]byte(args[0].String()), args[1].Int(), args[2].Bool())
		},
	})
}
