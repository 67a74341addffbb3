// Package heirtest gives a test cluster a matter in which a relative applies for a dead person's record.
package heirtest

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// File is the name of the housing department's definition, which Definition replaces.
const File = "public-rental-housing.yaml"

// definition needs the household records of an applicant and of a tenant who has died.
const definition = `matter: 000725001000
lead: zhujian
purpose: housing-eligibility
title: {zh: 公租房承租人变更, en: Succession to a tenancy}
parties:
  - {role: applicant, title: {zh: 申请人, en: Applicant}}
  - {role: tenant, title: {zh: 原承租人, en: Late tenant}}
needs:
  - {id: household, title: {zh: 户籍, en: Household}, parties: [applicant], type: household-register, origin: exchange,
     holder: gongan, item: population/household-record, views: {name: value}, basis: consent}
  - {id: record, title: {zh: 生前户籍, en: Last household}, parties: [tenant], type: household-register, origin: exchange,
     holder: gongan, item: population/household-record, views: {name: value}, basis: deceased}
`

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Publish adds the basis deceased to the baseline in a file and to the police's rule, and publishes Definition.
func Publish(t *testing.T, c *nodetest.Cluster, baseline string) {
	ctx := t.Context()
	police := c.Admin(t, demodata.Gongan)
	widened := func(path string) []byte {
		return bytes.Replace(must(os.ReadFile(path)), []byte("[consent,"), []byte("[consent, deceased,"), 1)
	}
	passphrase := must(os.ReadFile(filepath.Join(c.Dir, "authority", "passphrase")))
	keys := must(keyring.Open(filepath.Join(c.Dir, "authority", "keys.xq"), passphrase, gm.Emmansun()))
	defer keys.Close()
	snapshot := must(admin.Snapshot().Call(ctx, police, admin.SnapshotQuery{}))
	order := must(snapshot.Order(gm.Emmansun(), keys, c.Now(), must(snapshot.NewBaseline(widened(baseline)))))
	must(admin.SubmitOrder().Call(ctx, police, order))

	rule := filepath.Join(c.Config(t, demodata.Gongan).Rules, "population-household-record.yaml")
	must(0, os.WriteFile(rule, widened(rule), 0o600))
	snapshot = must(admin.Snapshot().Call(ctx, police, admin.SnapshotQuery{Rules: true}))
	must(0, c.Site(demodata.Gongan).SignRules(snapshot, c.Now()))
	must(admin.PublishRules().Call(ctx, police, admin.None{}))
	c.Sync(t, c.Running()...)
	c.WriteMatter(t, demodata.Zhujian, File, definition)
	c.PublishMatters(t, demodata.Zhujian)
}
