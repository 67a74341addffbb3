//go:build compat

package compat

import (
	"context"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange/internal/admin"
)

var (
	pathLiteral   = regexp.MustCompile(`"(?:POST )?((?:/[a-z0-9_-]+)+)"`)
	portalPattern = regexp.MustCompile(`pattern: "([A-Z]+ /[^"]*)"`)
	pathOrMethod  = regexp.MustCompile(`(?m)^  (/\S+):$|^    (get|put|post|patch|delete):$`)
	pathParameter = regexp.MustCompile(`\{[^}]*\}`)
)

// findInSource returns the distinct values of a pattern's first group in a tree's Go files.
func (c *cluster) findInSource(pattern *regexp.Regexp, v tree) (found []string) {
	for _, name := range sources(c.t, v) {
		for _, m := range pattern.FindAllStringSubmatch(readFile(c.t, v.path(name)), -1) {
			found = append(found, m[1])
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// status sends a request without credentials or body to a route such as "GET /cases/{id}".
func (c *cluster) status(client *http.Client, base, route string) int {
	c.t.Helper()
	method, path, _ := strings.Cut(pathParameter.ReplaceAllString(route, "1"), " ")
	req, err := http.NewRequestWithContext(c.t.Context(), method, base+path, nil)
	check(c.t, err)
	resp, err := client.Do(req)
	check(c.t, err)
	defer resp.Body.Close()
	_, err = io.Copy(io.Discard, resp.Body)
	check(c.t, err)
	return resp.StatusCode
}

// recordRoutes finds the routes of dept's node while it runs the release. The returned function checks that the node
// still serves them.
func (c *cluster) recordRoutes(release tree, dept string) (requireServed func()) {
	paths := c.findInSource(pathLiteral, release)
	announced := announcedBreaks(c.t)
	socket := announced.drop(c.socketRoutes(dept, paths), wholeName)
	portal := announced.drop(c.portalRoutes(release, dept), func(entry string) string {
		route, _, _ := strings.Cut(entry, ": ")
		return route
	})
	return func() {
		requireKept(c.t, "socket route", socket, c.socketRoutes(dept, paths))
		requireKept(c.t, "portal route", portal, c.portalRoutes(release, dept))
		c.requireOperations(release, dept)
	}
}

// socketRoutes returns the paths that dept's admin socket serves. GET runs nothing: a known route responds with 405.
func (c *cluster) socketRoutes(dept string, paths []string) map[string]bool {
	client := &http.Client{Transport: &http.Transport{
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("unix", filepath.Join(c.dir, dept, "data", admin.SocketName))
		}}}
	defer client.CloseIdleConnections()
	if status := c.status(client, "http://node", "GET /no-such-route"); status != http.StatusNotFound {
		c.t.Fatalf("admin socket: an unknown route has status %d", status)
	}
	served := map[string]bool{}
	for _, path := range paths {
		if c.status(client, "http://node", "GET "+path) == http.StatusMethodNotAllowed {
			served[path] = true
		}
	}
	return served
}

// portalRoutes returns the release's JSON routes that dept's portal serves, with their status.
func (c *cluster) portalRoutes(release tree, dept string) map[string]bool {
	address := c.config(dept).Listen.Portal
	served := map[string]bool{}
	for _, route := range c.findInSource(portalPattern, release) {
		if status := c.status(c.httpClient(), "https://"+address+"/api/v1", route); status != http.StatusNotFound {
			served[route+": "+http.StatusText(status)] = true
		}
	}
	return served
}

// requireOperations checks that dept's node serves each operation in the release's contract.
func (c *cluster) requireOperations(release tree, dept string) {
	client, base := c.httpClient(), c.url(dept)
	serves := func(route string) bool {
		status := c.status(client, base, route)
		return status == http.StatusUnauthorized || status == http.StatusOK
	}
	if serves("GET /api/v1/no-such-route") || serves("PUT /api/v1/exchanges") {
		c.t.Fatal("API: unknown routes cannot be told from known ones")
	}
	released, served := map[string]bool{}, map[string]bool{}
	contract, path := readFile(c.t, release.path(contractFile)), ""
	for _, m := range pathOrMethod.FindAllStringSubmatch(contract, -1) {
		if m[1] != "" {
			path = m[1]
			continue
		}
		route := strings.ToUpper(m[2]) + " " + path
		released[route], served[route] = true, serves(route)
	}
	if want := strings.Count(contract, "operationId:"); len(released) != want {
		c.t.Fatalf("found %d of the %d operations of %s", len(released), want, release.version)
	}
	requireKept(c.t, "API route", announcedBreaks(c.t).drop(released, wholeName), served)
}
