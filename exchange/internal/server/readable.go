package server

import (
	"context"
	"net/http"
	"slices"
	"strconv"

	"xinqiao/exchange"
)

// ReadableCopies makes annotated copies that also contain the document with a visible annotation.
type ReadableCopies interface {
	// ReadableCopy returns the ZIP archive for the file that a field of a response to system names.
	ReadableCopy(ctx context.Context, system, id string, field exchange.Field) ([]byte, error)
}

// maxReadable bounds the readable copies that are being made or sent, since each is held in memory.
const maxReadable = 4

func (s *server) readableFile(w http.ResponseWriter, r *http.Request, sys System) error {
	if s.cfg.ReadableCopies == nil {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "this node makes no readable copies"}
	}
	id, field, err := s.requestedFile(r)
	if err != nil {
		return err
	}
	if err := s.admitFile(r, sys, s.readable); err != nil {
		return err
	}
	archive, err := s.cfg.ReadableCopies.ReadableCopy(r.Context(), sys.Name, id, field)
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/zip")
	h.Set("Content-Disposition", `attachment; filename="`+string(field)+`.zip"`)
	h.Set("Content-Length", strconv.Itoa(len(archive)))
	h.Set("Accept-Ranges", "none") // each archive has a new signature
	writeSlowly(w, r, archive)
	return nil
}

// writeSlowly sends a file from memory, and gives each chunk its own deadline. It leaves a failure to the log.
func writeSlowly(w http.ResponseWriter, r *http.Request, file []byte) {
	for chunk := range slices.Chunk(file, exchange.PieceSize) {
		if _, err := (patient{w, http.NewResponseController(w)}).Write(chunk); err != nil {
			infoOf(r).err = err
			return
		}
	}
}
