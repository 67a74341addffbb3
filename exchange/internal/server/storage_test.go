package server_test

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

func TestOwnStorageFailureIsRetryable(t *testing.T) {
	t.Parallel()
	failed := errors.New("the secret store failed")
	halted := &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Msg: "halted"}
	full := &fs.PathError{Op: "write", Path: "/secret", Err: syscall.ENOSPC}
	for _, c := range []struct {
		name         string
		err, storage error
		want         int
	}{
		{"the database has failed", failed, failed, 503},
		{"the ledger has halted for it", halted, failed, 503},
		{"a file does not fit", fmt.Errorf("keep: %w", full), nil, 503},
		{"only the text is left", errors.New(full.Error()), nil, 503},
		{"the disk is read-only", syscall.EROFS, nil, 503},
		{"the ledger does not verify", halted, nil, 500},
		{"a bug", errors.New("bug"), nil, 500},
		{"the request is wrong anyway", &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField}, failed, 400},
	} {
		r := newRig(t, func(cfg *server.Config) { cfg.StorageErr = func() error { return c.storage } })
		r.answer = exchange.Answer{}
		r.err = c.err
		for _, call := range [][3]string{{"POST", "/api/v1/exchanges", question}, {"GET", "/api/v1/catalogue", ""}} {
			w := r.call(t, call[0], call[1], call[2])
			p := problemOf(t, w)
			retry := c.want == http.StatusServiceUnavailable
			if w.Code != c.want || p.Retryable != retry || retry != (w.Header().Get("Retry-After") != "") ||
				retry != (p.Code == exchange.CodeUnknownResult) || strings.Contains(w.Body.String(), "secret") {
				t.Errorf("%s, %s: %d %s", c.name, call[1], w.Code, w.Body)
			}
		}
	}
}
