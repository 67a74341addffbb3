package verify

import (
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// fileList makes an evidence file a person's access list. It holds a listHead.
const fileList = "list.cbor"

func statementFile(dept exchange.Dept) string { return "statements/" + string(dept) + ".cbor" }

type listHead struct {
	Scope   ListScope       `cbor:"1,keyasint"`
	Members []exchange.Dept `cbor:"2,keyasint"` // that the exporter has asked
	Names   ListNames       `cbor:"3,keyasint,omitempty"`
}

// A ListSelection adds a person's access list to a Selection, which has the entries that Reconcile needs.
type ListSelection struct {
	Scope   ListScope
	Members []exchange.Dept
	Signed  map[exchange.Dept][]byte // the members' signed statements
	Names   ListNames                // optional; must include those of every statement
}

type signedStatement struct {
	Body []byte       `cbor:"1,keyasint"`
	Sig  gm.Signature `cbor:"2,keyasint"`
}

func decodeStatement(raw []byte) (signed signedStatement, s ListStatement, err error) {
	if err = canon.Unmarshal(raw, &signed); err == nil {
		err = canon.Unmarshal(signed.Body, &s)
	}
	return signed, s, err
}

func (x *export) addList(list *ListSelection) error {
	if list == nil {
		return nil
	}
	x.files[fileList] = canon.MustMarshal(listHead{list.Scope, list.Members, list.Names})
	for dept, raw := range list.Signed {
		_, s, err := decodeStatement(raw)
		if err != nil {
			return fmt.Errorf("the statement of %s: %w", dept, err)
		}
		at := slices.IndexFunc(x.sel.Certificates, func(c Certificate) bool {
			return x.engine.Sum(c.DER) == s.Certificate
		})
		if at < 0 {
			return fmt.Errorf("the certificate for the statement of %s is missing", dept)
		}
		x.take(x.sel.Certificates[at])
		x.files[statementFile(dept)] = raw
	}
	return nil
}

// listIn reconciles the list in an archive, without verifying it. also are members that owe a statement, whether or not
// the exporter has asked them.
func listIn(files map[string][]byte, m Manifest, also ...exchange.Dept) (*AccessList, error) {
	var head listHead
	if err := canon.Unmarshal(files[fileList], &head); err != nil {
		return nil, err
	}
	var statements []ListStatement
	for _, dept := range head.Members {
		if raw, ok := files[statementFile(dept)]; ok {
			_, s, err := decodeStatement(raw)
			if err != nil {
				return nil, fmt.Errorf("the statement of %s: %w", dept, err)
			}
			statements = append(statements, s)
		}
	}
	entries := map[uint64]ledger.Recorded{}
	for _, index := range m.Entries {
		leaf, entry, err := ledger.DecodeLeaf(files[leafFile(index)])
		if err != nil {
			return nil, err
		}
		entries[index] = ledger.Recorded{Index: index, Leaf: leaf, Entry: entry}
	}
	members := slices.Compact(slices.Sorted(slices.Values(slices.Concat(head.Members, also))))
	list, err := Reconcile(head.Scope, members, statements, entries)
	list.Names = head.Names
	return &list, err
}

// checkStatements verifies every member's signature. The entries are proven by now.
func (v *verifier) checkStatements() error {
	raw, err := v.file(fileList)
	if err != nil {
		return err
	}
	var head listHead
	if err := canon.Unmarshal(raw, &head); err != nil {
		return fail(ReasonList, fileList, "%w", err)
	}
	invalid := func(d exchange.Dept) bool { return !d.Valid() }
	if head.Scope.Origin != v.trust.Origin || head.Scope.Size > v.head.Size || v.manifest.Range != nil ||
		slices.ContainsFunc(head.Members, invalid) {
		return fail(ReasonList, fileList, "the list does not match the checkpoint, or names an invalid member")
	}
	for _, dept := range head.Members {
		name := statementFile(dept)
		raw, ok := v.files[name]
		if !ok {
			continue
		}
		v.used[name] = true
		signed, s, err := decodeStatement(raw)
		if err != nil || s.Dept != dept {
			return fail(ReasonList, name, "not a valid statement of %s", dept)
		}
		key, err := v.key(dept, hex.EncodeToString(s.Certificate[:]), time.UnixMilli(head.Scope.At))
		if err != nil {
			return err
		}
		if err := v.signed(ReasonList, name, key, DomainListStatement, signed.Body, signed.Sig); err != nil {
			return err
		}
		for code, stated := range s.Names {
			if listed, ok := head.Names[code]; !ok || listed != stated {
				return fail(ReasonList, name, "the list's names differ from those that %s signed", dept)
			}
		}
	}
	if v.list, err = listIn(v.files, v.manifest, v.owing()...); err != nil {
		return fail(ReasonList, fileList, "%w", err)
	}
	if v.FullNumbers {
		v.list.Subject = head.Scope.Subject
	}
	return nil
}

// owing returns the members at the tree head, by the membership history or else by the trust file. The exporter has no
// say in it.
func (v *verifier) owing() (members []exchange.Dept) {
	if v.members != nil {
		return slices.Collect(maps.Keys(v.members))
	}
	for _, m := range slices.Concat(v.trust.Members, v.trust.Joined) {
		members = append(members, m.Dept)
	}
	return members
}

// checkListComplete comes last, so that an incomplete list is known to be authentic and can be shown.
func (v *verifier) checkListComplete() error {
	v.evidence.List = v.list
	var faults []string
	if len(v.list.Silent) > 0 {
		faults = append(faults, "no statement from "+join(v.list.Silent))
	}
	if omitting := v.list.Omitting(); len(omitting) > 0 {
		faults = append(faults, "accesses left out by "+join(omitting))
	}
	if len(faults) > 0 {
		return &Failure{Reason: ReasonIncomplete, Err: errors.New(strings.Join(faults, "; "))}
	}
	return nil
}
