package console

import (
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"time"

	"xinqiao/exchange"
)

const (
	maxForm       = 64 << 10
	uploadTimeout = 10 * time.Minute
)

func form(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, maxForm)
	if err := r.ParseForm(); err != nil {
		return unreadableForm(err)
	}
	return nil
}

func unreadableForm(err error) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "the form cannot be read", Err: err}
}

// upload reads a multipart form whose files have at most limit bytes together. It puts the texts in r.PostForm and
// streams each chosen file to receive, so that no personal data reaches the system's temporary directory.
func (c *console) upload(w http.ResponseWriter, r *http.Request, limit int64,
	receive func(*multipart.Part) error) error {
	tooLarge := c.refuse(r, "form.too-large", limit>>20)
	if r.PostForm = (url.Values{}); r.ContentLength > limit+maxForm {
		return tooLarge
	}
	control, deadline := http.NewResponseController(w), time.Now().Add(uploadTimeout)
	_, _ = control.SetReadDeadline(deadline), control.SetWriteDeadline(deadline) // or the server's own apply
	r.Body = http.MaxBytesReader(w, r.Body, limit+maxForm)
	err := readParts(r, receive)
	if _, over := errors.AsType[*http.MaxBytesError](err); over {
		return tooLarge
	}
	return err
}

func readParts(r *http.Request, receive func(*multipart.Part) error) error {
	parts, err := r.MultipartReader()
	if err != nil {
		return unreadableForm(err)
	}
	for left := maxForm; left > 0; {
		part, err := parts.NextPart()
		switch {
		case err == io.EOF: // a wrapped EOF is a truncated body
			return nil
		case err != nil:
			return unreadableForm(err)
		case part.FileName() != "":
			err = receive(part)
		default:
			var text []byte
			text, err = io.ReadAll(io.LimitReader(part, maxForm))
			r.PostForm.Add(part.FormName(), string(text))
			left -= len(part.FormName()) + len(text) + 1
		}
		if err != nil {
			return err
		}
	}
	return unreadableForm(errors.New("its texts are too long"))
}

// refuse returns an error that formPage and the signature page show to the officer.
func (c *console) refuse(r *http.Request, key string, args ...any) error {
	return textError(c.text(r, key, args...))
}

// formPage renders a page whose fields hold values. A textError in refused appears in the template "alert". Any other
// error is returned.
func (c *console) formPage(w http.ResponseWriter, r *http.Request, name string, view any, values url.Values,
	refused error) error {
	v, status := visitOf(r), http.StatusOK
	if text, ok := errors.AsType[textError](refused); ok {
		v.alert, status = c.text(r, string(text)), http.StatusBadRequest
	} else if refused != nil {
		return refused
	}
	v.form = values
	return c.page(w, r, status, name, view)
}
