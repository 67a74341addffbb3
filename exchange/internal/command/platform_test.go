package command

import (
	"strings"
	"testing"
)

func TestNodeCommandsNeedLinux(t *testing.T) {
	t.Parallel()
	root := newRoot()
	for name, refused := range map[string]bool{
		"serve": true, "keyring serve": true, "bench ledger": true, "ledger repair": true,
		"keyring show": false, "ledger search": false, "login": false, "policy sign": false, "sm hash": false,
	} {
		cmd, _, err := root.Find(strings.Fields(name))
		if err != nil || cmd.CommandPath() != "xinqiao "+name {
			t.Fatalf("no command %q: %v", name, err)
		}
		if err := checkPlatform(cmd, "windows"); (err != nil) != refused {
			t.Errorf("%s on Windows: %v", name, err)
		}
		if err := checkPlatform(cmd, "linux"); err != nil {
			t.Errorf("%s on Linux: %v", name, err)
		}
	}
}
