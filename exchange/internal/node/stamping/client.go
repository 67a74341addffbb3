package stamping

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"xinqiao/crypto/rfc3161"
)

const (
	replyTimeout = 30 * time.Second
	// tolerance is how far a token's time may be from the node's clock, and the worst accuracy that it may state.
	tolerance = time.Minute
)

var (
	errUnreachable = errors.New("the time-stamping authority is unavailable")
	errClock       = errors.New("the token's time is not acceptable")
)

// Causes lists the causes of failed attempts, as the metrics name them.
func Causes() []string {
	return []string{"unreachable", "rejected", "invalid", "untrusted", "clock", "local"}
}

func causeOf(err error) string {
	switch {
	case errors.Is(err, errUnreachable):
		return "unreachable"
	case errors.Is(err, rfc3161.ErrRejected):
		return "rejected"
	case errors.Is(err, rfc3161.ErrInvalid):
		return "invalid"
	case errors.Is(err, rfc3161.ErrUnknown):
		return "untrusted"
	case errors.Is(err, errClock):
		return "clock"
	}
	return "local"
}

// A client is an Authority whose files have been read.
type client struct {
	*Authority
	roots  rfc3161.Roots
	secret string
	http   *http.Client
}

// stamp returns a token for data that is verified against the roots and the clock.
func (c *client) stamp(ctx context.Context, data []byte, clock func() time.Time) ([]byte, rfc3161.Verified, error) {
	request, err := rfc3161.NewRequest(c.hash(), data, c.Policy)
	if err != nil {
		return nil, rfc3161.Verified{}, err
	}
	sent := clock()
	reply, err := c.post(ctx, request.DER)
	if err != nil {
		return nil, rfc3161.Verified{}, err
	}
	token, err := request.Accept(reply)
	if err != nil {
		return nil, rfc3161.Verified{}, err
	}
	now := clock()
	verified, err := token.Verify(data, c.roots, now)
	if err != nil {
		return nil, rfc3161.Verified{}, err
	}
	if token.Time.Before(sent.Add(-tolerance)) || token.Time.After(now.Add(tolerance)) || token.Accuracy > tolerance {
		return nil, rfc3161.Verified{}, fmt.Errorf("%w: it is %s ± %v, this node has %s, and the tolerance is %v",
			errClock, token.Time.Format(time.RFC3339), token.Accuracy, now.UTC().Format(time.RFC3339), tolerance)
	}
	return token.DER, verified, nil
}

func (c *client) post(ctx context.Context, request []byte) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL, bytes.NewReader(request))
	if err != nil {
		return nil, unreachable(err)
	}
	req.Header.Set("Content-Type", rfc3161.RequestType)
	if c.User != "" {
		req.SetBasicAuth(c.User, c.secret)
	} else if c.TokenFile != "" {
		req.Header.Set("Authorization", "Bearer "+c.secret)
	}
	res, err := c.http.Do(req)
	if err != nil {
		return nil, unreachable(err)
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusInternalServerError {
		return nil, fmt.Errorf("%w: HTTP status %d", errUnreachable, res.StatusCode)
	}
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%w: HTTP status %d", rfc3161.ErrRejected, res.StatusCode)
	}
	reply, err := io.ReadAll(io.LimitReader(res.Body, rfc3161.MaxSize+1))
	if err != nil {
		return nil, unreachable(err)
	}
	if len(reply) > rfc3161.MaxSize {
		return nil, fmt.Errorf("%w: the reply is larger than %d KiB", rfc3161.ErrInvalid, rfc3161.MaxSize>>10)
	}
	return reply, nil
}

// unreachable leaves out the URL, which may have a token.
func unreachable(err error) error {
	if quoted, ok := errors.AsType[*url.Error](err); ok {
		err = quoted.Err
	}
	return fmt.Errorf("%w: %w", errUnreachable, err)
}
