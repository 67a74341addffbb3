package demo

import (
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/service"
)

// register is a department's own system as an integrator would meet it: an HTTPS service
// with the population's marriage records. About one person it takes its time.
type register struct {
	server *http.Server
	token  string
	people *Population
	slow   exchange.Subject
}

// slowness is well below what a node waits for a source, and long enough to be noticed.
const slowness = 3 * time.Second

func (r *register) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if subtle.ConstantTimeCompare([]byte(req.Header.Get("Authorization")), []byte("Bearer "+r.token)) != 1 {
		http.Error(w, "the token is missing or wrong", http.StatusUnauthorized)
		return
	}
	id := strings.TrimPrefix(req.URL.Path, "/marriages/")
	if id == r.slow.ID {
		select {
		case <-time.After(slowness):
		case <-req.Context().Done():
			return
		}
	}
	answer := map[string]any{"code": "none"}
	for _, record := range r.people.Records(demodata.Minzheng) {
		if record.Subject.ID == id {
			values := map[string]string{"subject": id}
			for _, f := range record.Fields {
				values[string(f.Field)] = f.Value
			}
			answer = map[string]any{"code": "found", "record": values}
		}
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(answer) // the node that is gone needs none
}

// attach starts the register and has civil affairs' node ask it. The tax office's node is
// told of one that does not answer.
func (r *register) attach(n *Network) error {
	caKey, err := os.ReadFile(filepath.Join(n.Dir, "ca", "web-ca.key"))
	if err != nil {
		return err
	}
	certificate, key, err := cert.IssueWeb(n.WebCA, caKey, []string{"127.0.0.1"}, time.Now(), year)
	if err != nil {
		return err
	}
	crt, pem := filepath.Join(n.Dir, "register.pem"), filepath.Join(n.Dir, "register.key")
	if err := writeAll(map[string]file{crt: {certificate, 0o644}, pem: {key, 0o600}, filepath.Join(n.Dir, "register.token"): {[]byte(r.token), 0o600}}); err != nil {
		return err
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	r.server = &http.Server{Handler: r, ReadHeaderTimeout: 5 * time.Second, ErrorLog: log.New(io.Discard, "", 0)}
	go r.server.ServeTLS(l, crt, pem)
	if err := attachTo(n.Site(demodata.Minzheng), demodata.MarriageRecord,
		"https://"+l.Addr().String()+"/marriages"); err != nil {
		return err
	}
	return attachTo(n.Site(demodata.Shuiwu), demodata.IncomeCertificate, "https://127.0.0.1:1/nobody-listens")
}

// attachTo has a department's node ask a service of the register's kind for one item.
func attachTo(site Site, item exchange.Item, url string) error {
	q := service.Item{About: exchange.Person, Path: "/{subject}", Record: "/record", Subject: "/subject",
		Fields: map[exchange.Field]string{}}
	for _, c := range demodata.Catalogue(site.Dept) {
		for _, f := range c.Fields {
			if c.Item == item {
				q.Fields[f.Name] = "/" + string(f.Name)
			}
		}
	}
	if remarks, has := q.Fields["remarks"]; has { // those of a marriage never void its record
		never := source.ColumnContract{InForce: []source.Literal{"*"}, Confirmed: true}
		columns := map[string]source.ColumnContract{remarks: never}
		q.Options = &source.Options{Contract: &source.Contract{Columns: columns}}
	}
	sources := map[string]department.Config{"register": {Service: &service.Config{URL: url, CA: "../web-ca.pem",
		TokenFile: "../register.token",
		None:      map[string]string{"/code": "none"}, Found: map[string]string{"/code": "found"},
		Items: map[exchange.Item]service.Item{item: q}}}}
	return configure(site, func(cfg *host.Config) { cfg.Sources = sources })
}

// configure changes the configuration file of a node that has not started yet.
func configure(site Site, change func(*host.Config)) error {
	text, err := os.ReadFile(site.Config)
	if err != nil {
		return err
	}
	var cfg host.Config
	if err := yaml.Unmarshal(text, &cfg); err != nil {
		return err
	}
	change(&cfg)
	if text, err = yaml.Marshal(cfg); err != nil {
		return err
	}
	return os.WriteFile(site.Config, text, 0o600)
}

func (r *register) close() error {
	if r.server == nil {
		return nil
	}
	if err := r.server.Close(); err != nil && !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("stop the register: %w", err)
	}
	return nil
}
