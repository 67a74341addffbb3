package ledger

import (
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// This file reads the earlier versions of a membership. Its methods read leaves, so do not call them inside Read.

// A Membership is one version of a member fact. That of a withdrawal is empty.
type Membership struct {
	Member
	Time time.Time
}

// Memberships returns the versions of a member fact, newest first. The list ends with the version that was in force at
// since, or else with the department's admission, or with the withdrawal before its readmission.
func (l *Ledger) Memberships(f *Fact, since time.Time) (list []Membership, err error) {
	version := f.Version
	if !f.Active {
		version = f.Since
	}
	for version > 0 {
		leaf, e, _, err := l.read(version - 1)
		if err != nil {
			return nil, fmt.Errorf("read version %d of the membership of %s: %w", version, f.Key, err)
		}
		m := Membership{Time: leaf.At()}
		if e.Fact.Action == Set {
			if m.Member, err = DecodeMember(e.Fact.Content); err != nil {
				return nil, err
			}
		}
		list = append(list, m)
		if !m.Time.After(since) {
			break
		}
		version = e.Fact.Replaces
	}
	return list, nil
}

// Administrators returns those whom a member fact lists, followed by those who were retired from its list.
func (l *Ledger) Administrators(f *Fact) ([]exchange.Administrator, error) {
	m, err := DecodeMember(f.Content)
	if err != nil || m.RetiredHash == "" {
		return m.Administrators, err
	}
	history, err := l.Memberships(f, time.Time{})
	var all []exchange.Administrator
	seen := map[string]bool{}
	for _, version := range history {
		for _, a := range version.Administrators {
			if !seen[a.Key] {
				seen[a.Key] = true
				all = append(all, a)
			}
		}
	}
	return all, err
}

// MemberFor returns the member fact by which to verify a document that was published at a time, and may be out of
// force by now. Once administrators have been retired, it lists those of that time, each with the end date of today.
func (l *Ledger) MemberFor(f *Fact, published time.Time) (*Fact, error) {
	if f == nil {
		return nil, nil
	}
	m, err := DecodeMember(f.Content)
	if err != nil || m.RetiredHash == "" {
		return f, err
	}
	history, err := l.Memberships(f, published)
	if err != nil {
		return nil, err
	}
	m.Administrators = history[len(history)-1].Administrators
	for _, version := range slices.Backward(history) {
		for _, a := range version.Administrators {
			same := func(then exchange.Administrator) bool { return then.Key == a.Key }
			if i := slices.IndexFunc(m.Administrators, same); i >= 0 {
				m.Administrators[i] = a
			}
		}
	}
	then := *f
	then.Content = canon.MustMarshal(m)
	return &then, nil
}
