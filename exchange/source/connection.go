package source

import (
	"crypto/x509"
	"errors"
	"os"
	"time"
)

// The time that a lookup may take, waiting included.
const (
	defaultWithin = 5 * time.Second
	maxWithin     = 10 * time.Second
)

// idleWithin ends connections that nobody uses.
const idleWithin = time.Minute

// idleConnections returns how many unused connections a source keeps for its items.
func idleConnections(items []*mapping) int { return max(running(items), defaultRunning) }

// readRoots reads the CA certificates that a server's own must lead to.
func readRoots(file string) (*x509.CertPool, error) {
	pem, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, errors.New("the CA's file holds no certificate")
	}
	return pool, nil
}
