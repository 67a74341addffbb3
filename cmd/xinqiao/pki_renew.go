package main

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
)

func newPKIRenew() *cobra.Command {
	var f issueFlags
	var early bool
	cmd := newCommand(&cobra.Command{
		Use:   "renew --ca DIR --dept D (--csr FILE --csr FILE | --keyring FILE) --out DIR",
		Short: "Renew a department's certificates",
		Long: `Issue certificates that are valid from now, for the same or new keys. The old certificates remain
valid until they expire. Host names are kept unless --host is given. Renewal in the first half of
the validity period requires --early.`,
		Example: "  xinqiao pki renew --ca issuing --dept minzheng --csr sign.csr --csr enc.csr --out minzheng",
		RunE:    func(cmd *cobra.Command, _ []string) error { return pkiError(f.renew(cmd, early, timeNow(cmd))) },
	}, f.define)
	cmd.Flags().BoolVar(&early, "early", false, "allow renewal in the first half of the validity period")
	return cmd
}

func (f *issueFlags) renew(cmd *cobra.Command, early bool, now time.Time) error {
	if err := f.check(cmd); err != nil {
		return err
	}
	o, keys, err := f.open(cmd, now)
	if err != nil {
		return err
	}
	defer o.Close()
	current := o.Registry.Current(f.dept, now)
	if len(current) == 0 {
		return &hintError{fmt.Errorf("this CA has no valid certificates of %s to renew", f.dept),
			"issue new ones with xinqiao pki issue"}
	}
	if last := current[0]; !early && last.Until.Sub(now) > last.Until.Sub(last.From)/2 {
		return exitError{exitDenied,
			&hintError{fmt.Errorf("certificate %s of %s is valid until %s: more than half of its validity remains",
				last.Serial, f.dept, localTime(last.Until)),
				"use --early to renew anyway"}}
	}
	if len(f.hosts) == 0 {
		f.hosts = current[0].Hosts
	}
	if err := f.issue(cmd, o, keys, now); err != nil {
		return err
	}
	f.tellOverlap(cmd, current)
	return wrote(cmd, filepath.Join(f.out, pkiSign), filepath.Join(f.out, pkiEnc))
}

// tellOverlap says how long the old certificates hold and what has to happen by then.
func (f *issueFlags) tellOverlap(cmd *cobra.Command, old []cert.Entry) {
	notef(cmd, "renewed: %s and %s in %s are valid from now\n", pkiSign, pkiEnc, f.out)
	end := old[0].Until
	for _, e := range old {
		if e.Until.Before(end) {
			end = e.Until
		}
		notef(cmd, "old %s certificate %s is valid until %s\n", e.Usage, e.Serial, localTime(e.Until))
	}
	notef(cmd, "before %s:\n"+
		"  1. %s replaces the old files and runs `xinqiao renew --config FILE`; no restart is needed\n"+
		"  2. if a key was lost or replaced, revoke it: xinqiao pki revoke --ca %s --serial S --reason superseded\n",
		localTime(end), f.dept, f.ca)
}
