package client_test

import (
	"context"
	"crypto/x509"
	"fmt"
	"log"
	"slices"
	"sync"
	"testing"

	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// An exampleHost runs the cluster that the examples share. They have no testing.T, so it stands in for one.
type exampleHost struct {
	testing.TB
	once     sync.Once
	cluster  *nodetest.Cluster
	cleanups []func()
}

var examples = &exampleHost{}

func TestMain(m *testing.M) {
	defer examples.stop()
	m.Run()
}

// housingNode returns the arguments of client.New for the demo's housing department.
func housingNode() (url string, roots *x509.CertPool, token string) {
	examples.once.Do(examples.start)
	roots = x509.NewCertPool()
	roots.AppendCertsFromPEM(examples.cluster.WebCA)
	site := examples.cluster.Site(demodata.Zhujian)
	return site.URL, roots, site.Token
}

// TestExampleCluster charges the cluster to the package's budget, which an example cannot do.
func TestExampleCluster(t *testing.T) {
	nodetest.CountStart(t)
}

func (h *exampleHost) start() {
	c := nodetest.NewTLS13(h)
	c.Start(h, c.All()...)
	c.Ready(h)
	c.PublishMatters(h, demodata.Zhujian)
	c.Sync(h, c.All()...)
	h.cluster = c
}

func (h *exampleHost) stop() {
	for _, cleanup := range slices.Backward(h.cleanups) {
		cleanup()
	}
}

func (h *exampleHost) Cleanup(f func())                { h.cleanups = append(h.cleanups, f) }
func (*exampleHost) Context() context.Context          { return context.Background() }
func (*exampleHost) Helper()                           {}
func (*exampleHost) Attr(string, string)               {}
func (*exampleHost) Failed() bool                      { return false }
func (*exampleHost) Logf(format string, args ...any)   { log.Printf(format, args...) }
func (*exampleHost) Error(args ...any)                 { panic(fmt.Sprint(args...)) }
func (*exampleHost) Fatal(args ...any)                 { panic(fmt.Sprint(args...)) }
func (*exampleHost) Errorf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
func (*exampleHost) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
