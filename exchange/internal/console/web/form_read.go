package web

import (
	"cmp"
	"encoding/hex"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	maxForm    = 512 << 10 // without its files
	maxSkipped = 1 << 30   // the most that is read of refused files, to reach the fields after them
	slowTime   = 10 * time.Minute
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

var errNotHeld = errors.New("the form has taken effect, or was changed")

// tokenPrefix ties a form to the officer who was shown it. Somebody else may log in at the browser while it is open.
func (r *Request) tokenPrefix() string {
	sum := r.Engine.Sum([]byte(r.owner))
	return hex.EncodeToString(sum[:8])
}

// readForm fills in the request's form, from its body or else from the page's draft.
func (r *Request) readForm() error {
	r.page = local(r.URL.RequestURI())
	if token := r.Query("_token"); token != "" && !r.Posted() { // after Hold
		r.page = local(r.Query("_page"))
		held := r.server.drafts.held(r.Officer, r.page, token)
		if held == nil {
			return errNotHeld
		}
		r.Form.Values = held
		r.Form.Filled = true
		r.Form.posted = true
		return nil
	}
	if !r.Posted() {
		r.server.drafts.restore(r.Officer, r.page, r.Form)
		return nil
	}
	r.Form.Filled = true
	r.Form.posted = true
	if err := r.readBody(); err != nil {
		return err
	}
	r.page = local(cmp.Or(r.Form.Get("_page"), r.page))
	if token := r.Form.Get("_token"); r.owner != "" && token != "" {
		if !strings.HasPrefix(token, r.tokenPrefix()) {
			r.Form.Reset()
			return Conflict("form.foreign")
		}
		r.token = token
	}
	r.Form.Del("_page")
	r.Form.Del("_token")
	return nil
}

// readBody reads a multipart form only up to its first file.
func (r *Request) readBody() error {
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
	u.file = nil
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
		err = Invalid("", "form.too-large", limit>>20)
	}
	r.skipFiles()
	return err
}

// skipFiles reads the fields that follow the files which nobody has taken.
func (r *Request) skipFiles() {
	if r.upload.file == nil || r.ContentLength > maxSkipped {
		return
	}
	r.AllowSlow()
	r.upload.body.N = maxSkipped
	for r.upload.file != nil {
		_ = r.upload.next(r.Form.Values) // the form then has the earlier fields only
	}
}
