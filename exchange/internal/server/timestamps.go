package server

import (
	"context"
	"net/http"
	"strconv"

	"xinqiao/exchange"
)

// Timestamps makes stamp files, as section 12 of ledger/FORMAT.md specifies them.
type Timestamps interface {
	// Timestamp returns the file for an entry of the checkpoint of a size.
	Timestamp(ctx context.Context, size, entry uint64) ([]byte, error)
}

// A stamp file has only hashes, sizes and times, and goes with files that need different scopes.
func timestampRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Timestamps != nil }
	return optional("time-stamps are not available", available, []route{
		{"GET", "/api/v1/timestamp", anyScope, true, (*server).timestamp},
	})
}

func (s *server) timestamp(w http.ResponseWriter, r *http.Request, _ System) error {
	q, err := query(r, "", "size", "entry")
	if err != nil {
		return err
	}
	size, err := parseIndex(q.Get("size"))
	if err != nil {
		return invalid(exchange.CodeField, "/size", "size is not the number of entries in a checkpoint")
	}
	entry, err := parseIndex(q.Get("entry"))
	if err != nil {
		return invalid(exchange.CodeField, "/entry", "entry is not the index of an entry")
	}
	file, err := s.cfg.Timestamps.Timestamp(r.Context(), size, entry)
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Content-Disposition", `attachment; filename="evidence.stamp"`)
	h.Set("Content-Length", strconv.Itoa(len(file)))
	w.WriteHeader(http.StatusOK)
	w.Write(file) // a caller that has gone cannot be told
	return nil
}
