package client

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// File writes to w the annotated copy of a file that a field of an answer names, from a byte
// on, and returns how many bytes it wrote: a ZIP archive. A connection that breaks off is taken
// up again; whoever stops in between goes on with from. What was withdrawn meanwhile is not
// given any more.
func (c *Client) File(ctx context.Context, id string, field exchange.Field, from int64, w io.Writer) (n int64, err error) {
	return c.download(ctx, filePath(id, field), from, true, w)
}

// ReadableFile is like File, but the archive also contains the PDF or OFD document with a visible annotation. Use it
// for a copy that a person will read. It cannot resume: after an error, discard what was written. If the error's code
// is [exchange.CodeDocument], File still returns the original.
func (c *Client) ReadableFile(ctx context.Context, id string, field exchange.Field, w io.Writer) (n int64, err error) {
	return c.download(ctx, filePath(id, field)+"/readable", 0, false, w)
}

func filePath(id string, field exchange.Field) string {
	return "/api/v1/exchanges/" + url.PathEscape(id) + "/files/" + url.PathEscape(string(field))
}

// download retries a transfer that has begun only if the route resumes.
func (c *Client) download(ctx context.Context, path string, from int64, resumes bool, w io.Writer) (n int64,
	err error) {
	if c.err != nil {
		return 0, c.err
	}
	in := call{method: http.MethodGet, path: path}
	for backoff := firstWait; ; backoff = min(2*backoff, c.maxWait) {
		var got int64
		a := c.onHost(ctx, func(ctx context.Context, base string) (a attempt) {
			got, a = c.rest(ctx, base, in, from+n, w)
			return a
		})
		if n += got; got > 0 {
			backoff = firstWait
		}
		if a.err == nil || !a.again || !c.retry || n > 0 && !resumes {
			return n, a.failure(nil)
		}
		if err := c.wait(ctx, max(a.after, backoff)); err != nil {
			return n, a.failure(err)
		}
	}
}

// rest makes one attempt at the rest of a file.
func (c *Client) rest(ctx context.Context, base string, in call, from int64, w io.Writer) (n int64, a attempt) {
	req, err := http.NewRequestWithContext(ctx, in.method, base+in.path, nil)
	if err != nil {
		return 0, attempt{err: &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "client",
			Msg: "cannot build the request", Err: err}}
	}
	req.Header.Set("Accept-Language", c.lang)
	if from > 0 {
		req.Header.Set("Range", fmt.Sprintf("bytes=%d-", from))
	}
	if refused := c.credentials(req, nil); refused != nil {
		return 0, attempt{err: refused}
	}
	res, err := c.http.Do(req)
	if err != nil {
		return 0, unreached(ctx, in, err)
	}
	defer res.Body.Close()
	a.status, a.after = res.StatusCode, retryAfter(res)
	media, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type"))
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusPartialContent {
		body, err := io.ReadAll(io.LimitReader(res.Body, maxProblem))
		if err != nil {
			return 0, unreached(ctx, in, err)
		}
		a.refuse(in, body, media == "application/problem+json")
		return 0, a
	}
	if media != "application/zip" || from > 0 && res.Header.Get("Content-Range") != fmt.Sprintf("bytes %d-%d/%d", from, from+res.ContentLength-1, from+res.ContentLength) {
		a.err = unreadable(errors.New("the node returned the wrong range of the file"))
		return 0, a
	}
	to := &noting{w: w}
	n, err = io.Copy(to, res.Body)
	if to.err != nil {
		a.err = &exchange.Error{Kind: exchange.Internal, Code: exchange.CodeInternal, Op: "client",
			Msg: "the file cannot be written", Hint: "resume the download", Err: to.err}
		return n, a
	}
	if err != nil {
		return n, unreached(ctx, in, err)
	}
	return n, a
}

// noting tells a failure to write from one to read.
type noting struct {
	w   io.Writer
	err error
}

func (n *noting) Write(b []byte) (int, error) {
	done, err := n.w.Write(b)
	n.err = err
	return done, err
}

// SendFile gives the node the file of a licence that is about to be issued, and returns what the
// licence says in the field that has it. It goes on where an earlier call for the same file
// stopped, and has one piece in memory at a time.
func (c *Client) SendFile(ctx context.Context, s exchange.Subject, item exchange.Item, file io.ReaderAt, size int64) (value string, err error) {
	hash := gm.Emmansun().NewHash()
	if _, err := io.Copy(hash, io.NewSectionReader(file, 0, size)); err != nil {
		return "", fmt.Errorf("read the file: %w", err)
	}
	f := exchange.FileForm{Subject: s, Item: item, Hash: hex.EncodeToString(hash.Sum(nil)), Size: size}
	var u exchange.Upload
	if err := c.get(ctx, call{method: http.MethodPost, path: "/api/v1/files", body: f, writes: true}, &u); err != nil {
		return "", err
	}
	buf := make([]byte, min(size, exchange.PieceSize))
	for u.Value == "" {
		n := min(u.Received, f.Pieces()-1) // the last once more, if the file came whole and was not taken yet
		piece := buf[:f.Length(n)]
		if _, err := file.ReadAt(piece, int64(n)*exchange.PieceSize); err != nil && !errors.Is(err, io.EOF) {
			return "", fmt.Errorf("read the file: %w", err)
		}
		before := u.Received
		if err := c.get(ctx, call{method: http.MethodPut, path: fmt.Sprintf("/api/v1/files/%s/pieces/%d", url.PathEscape(u.ID), n), piece: piece, writes: true}, &u); err != nil {
			return "", err
		}
		if u.Value == "" && u.Received <= before {
			return "", unreadable(errors.New("the upload makes no progress"))
		}
	}
	return u.Value, nil
}
