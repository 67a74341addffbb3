package server

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"syscall"

	"xinqiao/exchange"
)

// blameStorage makes an error retryable if the node's own storage is its cause. The request is sound, and succeeds once
// the disk is repaired or the standby has taken over. A part of it may have been stored, so the outcome is open.
func (s *server) blameStorage(e *exchange.Error) *exchange.Error {
	if status(e) != http.StatusInternalServerError {
		return e
	}
	if !isDiskError(e) && (s.cfg.StorageErr == nil || s.cfg.StorageErr() == nil) {
		return e
	}
	return &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeUnknownResult, Op: e.Op, Err: e,
		Msg:  "this node's storage is full, has failed or is being closed; nothing was released",
		Hint: "retry with the same idempotency key; if this persists, tell the node's operator"}
}

// isDiskError recognises a failed write of a file, which leaves the node's database working.
func isDiskError(err error) bool {
	causes := []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT, syscall.EIO, syscall.EROFS}
	return slices.ContainsFunc(causes, func(errno syscall.Errno) bool {
		// bbolt and Raft keep only the text of some errors.
		return errors.Is(err, errno) || strings.HasSuffix(err.Error(), ": "+errno.Error())
	})
}
