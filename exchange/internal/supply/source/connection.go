package source

import (
	"crypto/x509"
	"errors"
	"os"
	"time"
)

// The time that a lookup may take, waiting included.
const (
	DefaultWithin = 5 * time.Second
	MaxWithin     = 10 * time.Second
)

// IdleTimeout ends connections that nobody uses.
const IdleTimeout = time.Minute

// IdleConnections returns how many unused connections a source keeps for its items.
func IdleConnections(items []*Mapping) int { return max(RunningLookups(items), defaultRunning) }

// ReadRoots reads the CA certificates that a server's own must lead to.
func ReadRoots(file string) (*x509.CertPool, error) {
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
