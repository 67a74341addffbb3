package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/rfc3161"
	"xinqiao/crypto/rfc3161/tsatest"
	"xinqiao/ledger/timestamp"
	"xinqiao/ledger/verify"
)

// authority returns an authority whose clock stands in 2020, and whose certificates expire in a given year.
func authority(name string, algorithm tsatest.Algorithm, expires int) *tsatest.Authority {
	return tsatest.New(tsatest.Config{Name: name, Algorithm: algorithm, Accuracy: time.Second,
		Now:      func() time.Time { return time.Date(2020, 3, 4, 5, 6, 7, 1e6, time.UTC) },
		NotAfter: time.Date(expires, 1, 1, 0, 0, 0, 0, time.UTC)})
}

// stampOf returns a stamp file in which the first authority stamps the evidence's checkpoint, and a second renews.
func stampOf(evidence []byte, authorities ...*tsatest.Authority) (*timestamp.File, error) {
	position, err := verify.ReadPosition(bytes.NewReader(evidence), int64(len(evidence)))
	if err != nil {
		return nil, err
	}
	var records []timestamp.Record
	history := timestamp.History{Engine: gm.Emmansun(),
		Read: func(number uint64) (timestamp.Record, error) { return records[number], nil }}
	file := &timestamp.File{Checkpoint: position.Checkpoint}
	for _, a := range authorities {
		statement, err := history.Next(position.Checkpoint)
		if err != nil {
			return nil, err
		}
		token := a.Stamp(rfc3161.SHA256, statement.Encode())
		record, err := history.Record(statement, token, rfc3161.Verified{})
		if err != nil {
			return nil, err
		}
		records = append(records, record)
		history.Count++
		file.Stamps = append(file.Stamps, timestamp.Stamp{Statement: statement, Token: token})
	}
	return file, nil
}

// stamp is the script command "stamp EVIDENCE OUT AUTHORITY...". It also writes each root to AUTHORITY.pem.
func stamp(ts *testscript.TestScript, _ bool, args []string) {
	known := ts.Value("authorities").(map[string]*tsatest.Authority)
	var authorities []*tsatest.Authority
	for _, name := range args[2:] {
		authorities = append(authorities, known[name])
		ts.Check(os.WriteFile(ts.MkAbs(name+".pem"), known[name].Root, 0o600))
	}
	file, err := stampOf([]byte(ts.ReadFile(args[0])), authorities...)
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), file.Encode(), 0o600))
	token := file.Stamps[0].Token
	token[len(token)-1] ^= 1
	ts.Check(os.WriteFile(ts.MkAbs("changed-"+args[1]), file.Encode(), 0o600))
}

func TestStamps(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Files: []string{filepath.Join("testdata", "stamp.txtar")},
		Setup: func(e *testscript.Env) error {
			samples(t, e.WorkDir)
			e.Values["authorities"] = map[string]*tsatest.Authority{
				"current": authority("示例时间戳", tsatest.SM2, 9000),
				"expired": authority("Old TSA\nPROVEN", tsatest.ECDSA, 2021),
			}
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "flip": flip, "stamp": stamp},
	})
}
