package server

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
)

// requestedFile returns the exchange and the field in a file's URL, unless a case holds the response back.
func (s *server) requestedFile(r *http.Request) (id string, field exchange.Field, err error) {
	if id, err = pathID(r); err != nil {
		return "", "", err
	}
	field = exchange.Field(r.PathValue("field"))
	if _, _, ok := field.CutRow(); !ok {
		return "", "", invalid(exchange.CodeField, "", "the field name in the URL is malformed")
	}
	return id, field, s.checkResponse(r.Context(), id)
}

func (s *server) file(w http.ResponseWriter, r *http.Request, sys System) error {
	id, field, err := s.requestedFile(r)
	if err != nil {
		return err
	}
	if err := s.admitFile(r, sys); err != nil {
		return err
	}
	c, err := s.cfg.Files.Copy(r.Context(), sys.Name, id, field)
	if err != nil {
		return err
	}
	from, err := begins(r, c.Size())
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/zip")
	h.Set("Content-Disposition", `attachment; filename="`+string(field)+`.zip"`)
	h.Set("Content-Length", strconv.FormatInt(c.Size()-from, 10))
	h.Set("Accept-Ranges", "bytes")
	h.Set("ETag", `"`+c.Tag()+`"`)
	status := http.StatusOK
	if from > 0 {
		h.Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", from, c.Size()-1, c.Size()))
		status = http.StatusPartialContent
	}
	w.WriteHeader(status)
	if r.Method == http.MethodHead {
		return nil
	}
	if err := c.WriteFrom(r.Context(), patient{w, http.NewResponseController(w)}, from); err != nil {
		infoOf(r).err = err // too late for a problem: the length tells the caller that something is missing
	}
	return nil
}

func (s *server) upload(r call, f exchange.FileForm) (any, error) {
	if err := f.Check(s.cfg.PopulationOf(f.Subject)); err != nil {
		return nil, err
	}
	return s.cfg.Files.Upload(r.Context(), r.sys.Name, f)
}

// assembledWithin is what the last piece of the longest file may take on a slow disk.
const assembledWithin = 10 * time.Minute

func (s *server) piece(r call) (any, error) {
	n, err := strconv.Atoi(r.PathValue("number"))
	if err != nil || n < 0 {
		return nil, invalid(exchange.CodeField, "", "the chunk number in the URL is not a non-negative integer")
	}
	if r.Header.Get("Content-Type") != "application/octet-stream" || r.Header.Get("Content-Encoding") != "" {
		return nil, &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeContentType,
			Msg: "the body is not declared as plain application/octet-stream"}
	}
	raw, err := read(r.w, r.Request)
	if err != nil {
		return nil, err
	}
	// A writer without deadlines waits for ever.
	_ = http.NewResponseController(r.w).SetWriteDeadline(time.Now().Add(assembledWithin))
	return s.cfg.Files.Receive(r.Context(), r.sys.Name, r.id, n, raw)
}

// begins returns from which byte on the request wants a file. Another range than one to its end
// is answered with the whole, as any server may.
func begins(r *http.Request, size int64) (int64, error) {
	first, ok := strings.CutPrefix(r.Header.Get("Range"), "bytes=")
	first, open := strings.CutSuffix(first, "-")
	from, err := strconv.ParseInt(first, 10, 64)
	if !ok || !open || err != nil || from < 0 {
		return 0, nil
	}
	if from >= size {
		return 0, invalid(exchange.CodeField, "", "the range starts after the end of the file, which has %d bytes",
			size)
	}
	return from, nil
}

// stalledAfter ends a file that nobody takes.
const stalledAfter = time.Minute

// patient gives each write its own time instead of all of them one.
type patient struct {
	io.Writer
	control *http.ResponseController
}

func (p patient) Write(b []byte) (int, error) {
	_ = p.control.SetWriteDeadline(time.Now().Add(stalledAfter)) // a writer without deadlines waits for ever
	return p.Writer.Write(b)
}
