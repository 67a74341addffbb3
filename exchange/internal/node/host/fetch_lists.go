package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"time"

	"xinqiao/crypto/cert"
)

const (
	listsEvery   = time.Hour
	refetchAfter = 5 * time.Minute // when one could not be fetched
	listWithin   = time.Minute
	maxList      = 64 << 20 // of a CA with a million revoked certificates
)

// FetchPersonLists keeps the revocation lists of people's CAs current. While one cannot be fetched, or is
// not what its CA has signed, the one before stays. It ends by itself, and then nothing is given on
// what was signed with a key of that CA's.
func (h *Host) FetchPersonLists(ctx context.Context) {
	if len(h.Config.PersonCRLFrom) == 0 {
		return
	}
	c := listClient()
	defer c.CloseIdleConnections()
	for ctx.Err() == nil {
		wait := listsEvery
		for _, from := range h.Config.PersonCRLFrom {
			if err := fetchList(ctx, c, h.Config.PersonCRL, from, h.Clock()); err != nil && ctx.Err() == nil {
				wait = refetchAfter
				h.Log.Warn("failed to refresh a CRL for personal certificates; "+
					"the previous one applies until it expires", "url", from.URL, "err", err)
			}
		}
		Sleep(ctx, wait)
	}
}

// listClient goes where the configuration says and nowhere else: over http, whoever is on the way
// could otherwise have the node ask for anything in its own network.
func listClient() *http.Client {
	return &http.Client{Timeout: listWithin, Transport: &http.Transport{Proxy: http.ProxyFromEnvironment},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// fetchList puts the list of a source into the file, if it is newer than what is there.
func fetchList(ctx context.Context, c *http.Client, path string, from ListSource, now time.Time) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, from.URL, nil)
	if err != nil {
		return err
	}
	resp, err := c.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: url must point directly to the CRL", resp.Status)
	}
	list, err := io.ReadAll(io.LimitReader(resp.Body, maxList+1))
	if err == nil && len(list) > maxList {
		err = fmt.Errorf("it is longer than %d MiB", maxList>>20)
	}
	if err != nil {
		return err
	}
	ca, err := os.ReadFile(from.CA)
	if err != nil {
		return err
	}
	file, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	next, err := cert.RenewPersonLists(file, list, ca, now)
	if err != nil || string(next) == string(file) {
		return err
	}
	return PlaceFile(path, next)
}
