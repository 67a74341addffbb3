package demo

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/supply/source/vault"
)

// issuers is how many materials are issued, or stored, at a time.
const issuers = 2

// Issue certifies all that dept holds with s, whose signing certificate has the
// fingerprint cert, and puts it into the vault. It returns how many materials it
// issued; on an error some may be in the vault.
func Issue(
	e gm.Engine, s material.Signer, cert gm.Digest, v *vault.Vault, dept exchange.Dept, p *Population, now time.Time,
) (int, error) {
	records := p.Records(dept)
	issued := make([]vault.Record, len(records))
	errs := make([]error, len(records))
	inParallel(len(records), func(i int) {
		issued[i].Subject = records[i].Subject
		issued[i].Material, errs[i] = certify(e, s, cert, dept, records[i], now)
	})
	if err := cmp.Or(errs...); err != nil {
		return 0, fmt.Errorf("issue the materials of %s: %w", dept, err)
	}
	if err := v.PutAll(issued, issuers); err != nil {
		return 0, fmt.Errorf("issue the materials of %s: %w", dept, err)
	}
	if err := issueLists(v, dept, p, now); err != nil {
		return 0, fmt.Errorf("store the lists of %s: %w", dept, err)
	}
	return len(issued), nil
}

// inParallel calls do for every index below n, from as many goroutines as there are issuers.
func inParallel(n int, do func(i int)) {
	var wg sync.WaitGroup
	for worker := range issuers {
		wg.Go(func() {
			for i := worker; i < n; i += issuers {
				do(i)
			}
		})
	}
	wg.Wait()
}

func certify(e gm.Engine, s material.Signer, cert gm.Digest, dept exchange.Dept, r Record, now time.Time) (material.Material, error) {
	return material.Issue(e, s, rand.Reader, material.Draft{Item: r.Item, Schema: demodata.Schema, Subject: r.Subject,
		Issuer: dept, Cert: cert,
		IssuedAt: now, Fields: r.Fields})
}
