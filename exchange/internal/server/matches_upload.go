package server

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"reflect"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/matches"
)

// Limits of the request that carries a roll.
const (
	maxRollBody = matches.MaxFile + 2*maxBody // with the form and the parts' headers
	maxRolls    = 2                           // at once: a signed request is held in memory until it is verified
	rollWithin  = 10 * time.Minute
)

func carriesRoll(r *http.Request) bool {
	return r.Pattern == matchesPath && r.Method == http.MethodPost
}

func rollTooLarge() error {
	return &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeTooLarge, Pointer: "/file",
		Msg:  fmt.Sprintf("the roll's file is larger than %d MiB", matches.MaxFile>>20),
		Hint: "keep only the columns with the number and the name, or split the roll"}
}

// admitUpload bounds the requests with long bodies.
func (s *server) admitUpload(r *http.Request, sys System) error {
	switch {
	case r.Pattern == pieces:
		return s.admitFile(r, sys)
	case !carriesRoll(r):
		return nil
	case r.ContentLength > maxRollBody:
		return rollTooLarge()
	}
	return s.admitFile(r, sys, s.rolls)
}

// awaitRoll extends the server's deadlines. Only a caller whose credentials are valid may get that time.
func awaitRoll(w http.ResponseWriter) {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(rollWithin)) // a writer without deadlines needs none extended
	_ = control.SetWriteDeadline(time.Now().Add(rollWithin + time.Minute))
}

// prepareMatch streams the parts. ParseMultipartForm would put the roll in a temporary file.
func (s *server) prepareMatch(r call) (any, error) {
	awaitRoll(r.w)
	r.Body = http.MaxBytesReader(r.w, r.Body, maxRollBody)
	defer io.Copy(io.Discard, r.Body) // many clients read no response until they have sent everything
	key, err := idempotencyKey(r.Request)
	if err != nil {
		return nil, err
	}
	parts, err := r.MultipartReader()
	if err != nil || r.Header.Get("Content-Encoding") != "" {
		return nil, &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeContentType,
			Msg: "Content-Type must be multipart/form-data, without a content encoding"}
	}
	form, err := s.matchForm(parts)
	if err != nil {
		return nil, err
	}
	part, err := parts.NextPart()
	if err != nil || part.FormName() != "file" {
		return nil, badParts()
	}
	file := &lastPart{parts: parts, part: part}
	m, err := s.cfg.Matches.Prepare(r.Context(), matchCaller(r.sys), key, form, file)
	if file.err != io.EOF {
		err = cmp.Or(file.err, err)
	}
	return created{matchesPath + "/" + m.ID, s.toMatch(r, m)}, err
}

func badParts() error {
	return bad("", "the body must have exactly two complete parts: form, then file")
}

func (s *server) matchForm(parts *multipart.Reader) (form matches.Form, err error) {
	part, err := parts.NextPart()
	if err != nil || part.FormName() != "form" {
		return form, badParts()
	}
	raw, err := io.ReadAll(io.LimitReader(part, maxBody+1))
	if err != nil || len(raw) > maxBody {
		return form, bad("", "the part form is incomplete, or larger than %d bytes", maxBody)
	}
	if err := Decode(raw, &form); err != nil {
		return form, err
	}
	canonicalize(reflect.ValueOf(&form).Elem(), s.cfg.Population)
	return form, nil
}

// lastPart reports the end of a file only at the end of the body. The people in a second file, or in the rest of a
// truncated one, would otherwise seem to have been checked.
type lastPart struct {
	parts *multipart.Reader
	part  *multipart.Part
	err   error
}

func (p *lastPart) Read(b []byte) (int, error) {
	if p.err != nil {
		return 0, p.err
	}
	n, err := p.part.Read(b)
	if err == nil {
		return n, nil
	}
	if err == io.EOF {
		_, err = p.parts.NextPart()
	}
	switch {
	case err == io.EOF: // a wrapped one means that the closing boundary is missing
		p.err = io.EOF
	case errors.As(err, new(*http.MaxBytesError)):
		p.err = rollTooLarge()
	default:
		p.err = badParts()
	}
	return n, p.err
}
