package server

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
)

// keepable sends what a system may keep, since it is about nobody: with an entity tag, and as 304 to who
// has it already (RFC 9110 sections 8.8.3 and 13.1.2).
func (s *server) keepable(w http.ResponseWriter, r *http.Request, media string, content []byte) error {
	sum := s.cfg.Engine.Sum(content)
	tag := fmt.Sprintf(`"%x"`, sum[:16])
	w.Header().Set("ETag", tag)
	w.Header().Set("Cache-Control", "private, no-cache")
	for has := range strings.SplitSeq(strings.Join(r.Header.Values("If-None-Match"), ","), ",") {
		// A gateway that compresses makes tags weak.
		if has = strings.TrimSpace(has); has == "*" || strings.TrimPrefix(has, "W/") == tag {
			w.WriteHeader(http.StatusNotModified)
			return nil
		}
	}
	w.Header().Set("Content-Type", media)
	w.WriteHeader(http.StatusOK)
	w.Write(content) // a caller that has gone cannot be told
	return nil
}

// keepableJSON is keepable for v as JSON.
func (s *server) keepableJSON(w http.ResponseWriter, r *http.Request, v any) error {
	raw, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode the response: %w", err)
	}
	return s.keepable(w, r, "application/json", raw)
}
