package keyring

import (
	"testing"
)

func FuzzDeviceFile(f *testing.F) {
	f.Add([]byte(`[{"library":"/l","index":1,"pin_file":"/p","sign_public_key":"BA==","enc_public_key":"BA=="}]`))
	f.Fuzz(func(t *testing.T, file []byte) {
		list, err := parseBindings(file)
		if err == nil && (len(list) == 0 || list[0].keys.Sign.IsZero()) {
			t.Errorf("accepted %q", file)
		}
	})
}
