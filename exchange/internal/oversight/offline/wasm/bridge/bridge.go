//go:build js

// Package bridge exports a WebAssembly program's functions to the worker script of an offline page.
package bridge

import (
	"encoding/json"
	"syscall/js"
)

// Func is a function that the page can call. Its result reaches the page as JSON. An error's text must be the key of
// one of the page's messages.
type Func func(args []js.Value) (any, error)

// Serve sets the global object "program" to the functions, and never returns.
func Serve(funcs map[string]Func) {
	program := map[string]any{}
	for name, f := range funcs {
		program[name] = js.FuncOf(func(_ js.Value, args []js.Value) any {
			result, err := f(args)
			if err != nil {
				return map[string]any{"problem": err.Error()}
			}
			encoded, err := json.Marshal(result)
			if err != nil {
				return map[string]any{"problem": "internal"}
			}
			return map[string]any{"result": string(encoded)}
		})
	}
	js.Global().Set("program", program)
	select {}
}

// Bytes copies a Uint8Array.
func Bytes(array js.Value) []byte {
	b := make([]byte, array.Length())
	js.CopyBytesToGo(b, array)
	return b
}
