package host

import (
	"context"
	"errors"
	"os"
	"slices"
	"testing"
)

func TestCloseReleasesEverythingOnceInReverse(t *testing.T) {
	t.Parallel()
	var closed []string
	h := New(Config{}, Options{})
	for _, name := range []string{"keyring", "store"} {
		h.OnClose(name, func(context.Context) error { closed = append(closed, name); return os.ErrClosed })
	}
	if err := h.Close(t.Context()); !errors.Is(err, os.ErrClosed) {
		t.Errorf("first Close: %v", err)
	}
	if err := h.Close(t.Context()); err != nil || !slices.Equal(closed, []string{"store", "keyring"}) {
		t.Errorf("second Close: %v; closed %q", err, closed)
	}
}
