package client_test

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	nodehost "xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/supply/source/department"
)

// An exampleHost runs the cluster that the examples and a few tests share. Examples have no testing.T, so it stands in
// for one.
type exampleHost struct {
	testing.TB
	once     sync.Once
	cluster  *nodetest.Cluster
	cleanups []func()

	webhook atomic.Pointer[http.HandlerFunc] // receives the housing system's events, unless it is nil
}

var examples = &exampleHost{}

func TestMain(m *testing.M) {
	defer examples.stop()
	m.Run()
}

// exampleCluster returns the cluster, which the first call starts.
func exampleCluster() *nodetest.Cluster {
	examples.once.Do(examples.start)
	return examples.cluster
}

func (h *exampleHost) start() {
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if handle := h.webhook.Load(); handle != nil {
			(*handle)(w, r)
		}
	}))
	h.Cleanup(receiver.Close) // after the nodes have stopped

	c := nodetest.NewTLS13(h)
	housing := c.NodeDir(demodata.Zhujian)
	for _, name := range []string{"housing", "op-0417", "op-0601"} {
		key := must(gm.GenerateKey(rand.Reader))
		writeFile(filepath.Join(housing, name+".key"), gm.MarshalPrivatePEM(key))
		writeFile(filepath.Join(housing, name+".pem"), gm.MarshalPublicPEM(key.Public()))
	}
	secret := "whsec_" + base64.StdEncoding.EncodeToString([]byte(client.NewKey()))
	writeFile(filepath.Join(housing, "webhook.secret"), []byte(secret))
	deaths := writeRegisterOfDeaths(c)
	c.Configure = func(cfg *nodehost.Config) {
		switch cfg.Department {
		case demodata.Zhujian:
			configureHousing(cfg, housing, receiver.URL)
		case demodata.Minzheng:
			cfg.Sources = map[string]department.Config{"deaths": {Tables: deaths}}
		}
	}
	cfg := c.Config(h, demodata.Zhujian)
	check(c.Site(demodata.Zhujian).SignRoster(cfg.Operators, must(governance.GenesisSnapshot(cfg.Genesis)), c.Now()))

	c.Start(h, c.All()...)
	c.Ready(h)
	c.PublishMatters(h, demodata.Zhujian)
	h.cluster = c
}

// configureHousing gives the system and its officers their keys, which are in dir.
func configureHousing(cfg *nodehost.Config, dir, webhookURL string) {
	system := &cfg.Systems[0]
	system.Name = "housing"
	system.Key = filepath.Join(dir, "housing.pem")
	system.Webhook = &webhook.Config{URL: webhookURL, SecretFile: filepath.Join(dir, "webhook.secret")}
	system.Endpoints = housingEndpoints()
	for i, o := range cfg.Operators {
		if o.ID == "op-0417" || o.ID == "op-0601" {
			cfg.Operators[i].Key = filepath.Join(dir, string(o.ID)+".pem")
		}
	}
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

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func writeFile(path string, content []byte) { check(os.WriteFile(path, content, 0o600)) }
