package client

import (
	"context"
	"encoding/json"
	"time"

	"xinqiao/exchange"
)

// InJSON is the body in which a question is sent.
func InJSON(q exchange.Question) ([]byte, error) { return json.Marshal(fromQuestion(q)) }

// SetWait replaces the wait between attempts.
func (c *Client) SetWait(wait func(context.Context, time.Duration) error) { c.wait = wait }

// SetClock replaces the clock of a client that signs.
func (c *Client) SetClock(now func() time.Time) { c.sign.now = now }

// WithStandbyWithin is WithStandby with another limit for a host's silence.
func (c *Client) WithStandbyWithin(baseURL string, silence time.Duration) *Client {
	return c.withStandby(baseURL, silence)
}
