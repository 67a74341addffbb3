package web

import (
	"cmp"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"time"
)

const (
	maxForm  = 64 << 10 // without its files
	slowTime = 10 * time.Minute
)

// An upload is a multipart form that is being read.
type upload struct {
	body  io.LimitedReader
	parts *multipart.Reader
	file  *multipart.Part // the next one, or nil at the end
	texts int             // bytes so far
}

// AllowSlow extends the server's deadlines, for a large file or a long check.
func (r *Request) AllowSlow() {
	control := http.NewResponseController(r.Response)
	_ = control.SetReadDeadline(time.Now().Add(slowTime)) // or the server's own applies
	_ = control.SetWriteDeadline(time.Now().Add(slowTime))
}

// readForm fills in the request's form. It reads a multipart form up to the first file.
func (r *Request) readForm() (err error) {
	if !r.Posted() {
		if r.server.Signatures != nil {
			maps.Copy(r.Form.Values, r.server.Signatures.Unsent(r.Officer, r.URL.RequestURI()))
			r.Form.Filled = len(r.Form.Values) > 0
		}
		return nil
	}
	r.Form.Filled = true
	r.Form.posted = true
	r.upload.body = io.LimitedReader{R: r.Body, N: 4 * maxForm} // with the headers of the parts
	if media, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); media == "multipart/form-data" {
		r.upload.parts = multipart.NewReader(&r.upload.body, params["boundary"])
		return r.upload.next(r.Form.Values)
	}
	r.Body = http.MaxBytesReader(r.Response, r.Body, maxForm)
	if r.ParseForm() != nil {
		return Invalid("", "form.unreadable")
	}
	r.Form.Values = r.PostForm
	return nil
}

// next adds texts to values until it reaches a file or the end.
func (u *upload) next(values url.Values) (err error) {
	for err == nil && u.texts <= maxForm {
		u.file, err = u.parts.NextPart()
		if err == io.EOF || err == nil && u.file.FileName() != "" { // a wrapped EOF is a truncated body
			return nil
		}
		if err == nil {
			var text []byte
			text, err = io.ReadAll(io.LimitReader(u.file, maxForm))
			values.Add(u.file.FormName(), string(text))
			u.texts += len(u.file.FormName()) + len(text) + 1
		}
	}
	return Invalid("", "form.unreadable")
}

// Upload reads the rest of a form whose files have at most limit bytes together. It streams each file to receive, so
// that no personal data reaches the system's temporary directory.
func (r *Request) Upload(limit int64, receive func(*multipart.Part) error) (err error) {
	u := &r.upload
	u.body.N = limit + maxForm
	tooLarge := r.ContentLength > u.body.N
	r.AllowSlow()
	for u.file != nil && err == nil && !tooLarge {
		err = cmp.Or(receive(u.file), u.next(r.Form.Values))
	}
	if tooLarge || u.body.N == 0 {
		return Invalid("", "form.too-large", limit>>20)
	}
	return err
}
