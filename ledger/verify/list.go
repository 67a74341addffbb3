package verify

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// DomainListStatement separates the signatures of list statements.
const DomainListStatement = "xinqiao/list-statement/v1"

// A ListScope says whose accesses a list covers, and up to which entry.
type ListScope struct {
	Origin  string    `cbor:"1,keyasint"`
	Subject string    `cbor:"2,keyasint"` // the person's exchange.Subject.Key
	Size    uint64    `cbor:"3,keyasint"` // entries from this index on are not covered
	At      int64     `cbor:"4,keyasint"` // Unix ms; accesses deferred beyond it are not covered
	Nonce   gm.Digest `cbor:"5,keyasint"`
}

// Since returns the start of the period: the month of At, three years earlier.
func (s ListScope) Since() time.Time {
	at := time.UnixMilli(s.At).UTC()
	return time.Date(at.Year()-3, at.Month(), 1, 0, 0, 0, 0, time.UTC)
}

// Epochs returns the months of the period, and the next one, which a clock that is ahead may have reached.
func (s ListScope) Epochs() []string {
	epochs := make([]string, 3*12+2)
	for i := range epochs {
		epochs[i] = ledger.Epoch(s.Since().AddDate(0, i, 0))
	}
	return epochs
}

// Covers reports whether an entry is an access that took effect within the scope, whomever it was about.
func (s ListScope) Covers(r ledger.Recorded) bool {
	return r.Entry.Access != nil && r.Leaf.Result == ledger.Committed && r.Index < s.Size &&
		r.Entry.Access.Epoch >= ledger.Epoch(s.Since())
}

// A ListStatement is what one member signs about a person, even if it knows nothing of them.
type ListStatement struct {
	Scope       ListScope     `cbor:"1,keyasint"`
	Dept        exchange.Dept `cbor:"2,keyasint"`
	Certificate gm.Digest     `cbor:"3,keyasint"` // fingerprint of the one that it is signed under
	// Tags are the person's holder tags: for each of Scope.Epochs, that of answers and that of denials.
	Tags      []ledger.Tag    `cbor:"4,keyasint"`
	Accesses  []StatedAccess  `cbor:"5,keyasint,omitempty"` // as holder and as requester
	Inquiries []StatedInquiry `cbor:"6,keyasint,omitempty"`
	Names     ListNames       `cbor:"7,keyasint,omitempty"` // of the codes in Accesses
	Former    []StatedFormer  `cbor:"8,keyasint,omitempty"` // in order of name
	Acts      []StatedAct     `cbor:"9,keyasint,omitempty"`
}

// A StatedAccess names an entry. Detail is nil if the member does not have it.
type StatedAccess struct {
	Index  uint64        `cbor:"1,keyasint"`
	Detail *StatedDetail `cbor:"2,keyasint,omitempty"`
	Misuse bool          `cbor:"3,keyasint,omitempty"` // the final verdict of a review at this member
	// Unsent is set by the requester of a match until the holder has acknowledged the whole roll.
	Unsent bool `cbor:"4,keyasint,omitempty"`
}

// A StatedDetail is the part of an access's detail that the person sees.
type StatedDetail struct {
	Item    exchange.Item    `json:"item" cbor:"1,keyasint"`
	Views   []exchange.View  `json:"fields" cbor:"2,keyasint"`
	Purpose exchange.Purpose `json:"purpose" cbor:"3,keyasint"`
	Matter  exchange.Matter  `json:"matter" cbor:"4,keyasint"`
	Case    exchange.Case    `json:"case" cbor:"5,keyasint"`
	Basis   string           `json:"basis,omitempty" cbor:"6,keyasint,omitempty"`
	// Area is set if the person's row was part of a table that was delivered for this area.
	Area string   `json:"area,omitempty" cbor:"7,keyasint,omitempty"`
	Laws []string `json:"laws,omitempty" cbor:"8,keyasint,omitempty"` // that a statutory duty cites
	// Roll is the number of people in a match that included the person. Hit marks its result, which the person is in
	// only if they were found, or could not be ruled out.
	Roll uint32 `json:"roll,omitempty" cbor:"9,keyasint,omitempty"`
	Hit  bool   `json:"hit,omitempty" cbor:"10,keyasint,omitempty"`
	// Actor is who consented or asked in the person's place, masked. Check marks a request that only asked if they may.
	Actor string `json:"actor,omitempty" cbor:"11,keyasint,omitempty"`
	Check bool   `json:"check,omitempty" cbor:"12,keyasint,omitempty"`
}

// A StatedInquiry is a login with which the service centre asked about the person.
type StatedInquiry struct {
	Login  string `json:"login" cbor:"1,keyasint"`
	At     int64  `json:"unixMs" cbor:"2,keyasint"`
	Method string `json:"method" cbor:"3,keyasint"`
}

// A ListTag is one of a holder's tags of the person.
type ListTag struct {
	Holder exchange.Dept
	Epoch  string
	Tag    ledger.Tag
}

// HolderTags returns the statement's tags with their months, including those of its predecessors. It fails unless each
// of these holders has two for each month.
func (s ListStatement) HolderTags() (tags []ListTag, err error) {
	epochs := s.Scope.Epochs()
	for _, holder := range append([]StatedFormer{{Dept: s.Dept, Tags: s.Tags}}, s.Former...) {
		if holder.Dept != s.Dept && holder.Tags == nil {
			continue
		}
		if len(holder.Tags) != 2*len(epochs) || slices.Contains(holder.Tags, ledger.Tag{}) {
			return nil, fmt.Errorf("the statement of %s lacks tags", s.Dept)
		}
		for i, tag := range holder.Tags {
			tags = append(tags, ListTag{holder.Dept, epochs[i/2], tag})
		}
	}
	return tags, nil
}

// An AccessList is what the members' statements and the ledger say together about one person.
type AccessList struct {
	Subject   string          `json:"subject"` // masked, except with Options.FullNumbers
	Since     time.Time       `json:"since"`
	Until     time.Time       `json:"until"`
	Accesses  []ListedAccess  `json:"accesses"`  // newest first
	Inquiries []StatedInquiry `json:"inquiries"` // newest first
	Stated    []exchange.Dept `json:"stated"`    // members that gave a statement
	Silent    []exchange.Dept `json:"silent"`    // members that gave none
	Omissions []Omission      `json:"omissions"`
	Names     ListNames       `json:"names,omitempty"` // set if the list was read from a file that has them
	Former    []FormerMember  `json:"former,omitempty"`
	Acts      []StatedAct     `json:"acts,omitempty"` // newest first
}

// A ListedAccess is one access about the person.
type ListedAccess struct {
	Index     uint64           `json:"index"`
	Time      time.Time        `json:"time"`
	Requester exchange.Dept    `json:"requester"`
	Holder    exchange.Dept    `json:"holder"`
	Outcome   exchange.Outcome `json:"outcome"`
	Erased    bool             `json:"erased"`
	Detail    *StatedDetail    `json:"detail,omitempty"`   // the holder's, or else the requester's
	MisuseBy  exchange.Dept    `json:"misuseBy,omitempty"` // a party whose review judged it misuse
}

// An Omission is an access that a party's statement lacks, though the ledger or the other party shows it.
type Omission struct {
	Dept  exchange.Dept `json:"department"`
	Index uint64        `json:"index"`
}

// Omitting returns the members with an omission.
func (l AccessList) Omitting() []exchange.Dept {
	depts := []exchange.Dept{}
	for _, o := range l.Omissions {
		depts = append(depts, o.Dept)
	}
	slices.Sort(depts)
	return slices.Compact(depts)
}

// Reconcile compares the statements with each other and with the ledger. members are those that owe a statement.
// entries must hold every stated entry within the scope, every entry to which one with a stated tag links back, and
// the erasures of those. The caller has verified statements and entries.
func Reconcile(
	scope ListScope, members []exchange.Dept, statements []ListStatement, entries map[uint64]ledger.Recorded,
) (AccessList, error) {
	c, err := collect(scope, statements, entries)
	if err != nil {
		return AccessList{}, err
	}
	list := AccessList{Subject: masked(scope.Subject), Since: scope.Since(), Until: time.UnixMilli(scope.At).UTC(),
		Accesses: []ListedAccess{}, Inquiries: mergeInquiries(statements), Omissions: []Omission{},
		Stated: append([]exchange.Dept{}, slices.Sorted(maps.Keys(c.stated))...), Silent: []exchange.Dept{}}
	list.Acts = mergeActs(statements)
	if list.Former, err = formerMembers(statements); err != nil {
		return AccessList{}, err
	}
	for _, dept := range slices.Sorted(slices.Values(members)) {
		if c.stated[dept] == nil {
			list.Silent = append(list.Silent, dept)
		}
	}
	for _, index := range slices.Backward(slices.Sorted(maps.Keys(entries))) {
		r := entries[index]
		a := r.Entry.Access
		if a == nil {
			continue
		}
		tagged := c.tags[ListTag{a.Holder, a.Epoch, a.HolderTag}]
		if _, linked := entries[r.Leaf.Back-1]; tagged && r.Leaf.Back > 0 && !linked {
			return list, fmt.Errorf("entry %d, to which entry %d links back, is missing", r.Leaf.Back-1, index)
		}
		if scope.Covers(r) {
			c.add(&list, r, tagged)
		}
	}
	return list, nil
}

type accessName struct {
	holder exchange.Dept
	id     ledger.ID
}

// claims indexes the statements.
type claims struct {
	stated map[exchange.Dept]map[uint64]StatedAccess
	tags   map[ListTag]bool
	erased map[accessName]bool
}

func collect(scope ListScope, statements []ListStatement, entries map[uint64]ledger.Recorded) (claims, error) {
	c := claims{map[exchange.Dept]map[uint64]StatedAccess{}, map[ListTag]bool{}, map[accessName]bool{}}
	for _, s := range statements {
		if s.Scope != scope || c.stated[s.Dept] != nil {
			return c, fmt.Errorf("the statement of %s belongs to another list, or appears twice", s.Dept)
		}
		tags, err := s.HolderTags()
		if err != nil {
			return c, err
		}
		for _, tag := range tags {
			c.tags[tag] = true
		}
		c.stated[s.Dept] = map[uint64]StatedAccess{}
		for _, a := range s.Accesses {
			if _, ok := entries[a.Index]; !ok {
				return c, fmt.Errorf("entry %d, listed in the statement of %s, is missing", a.Index, s.Dept)
			}
			c.stated[s.Dept][a.Index] = a
		}
	}
	for _, r := range entries {
		if x := r.Entry.Erase; x != nil && r.Leaf.Result == ledger.Committed {
			c.erased[accessName{x.Holder, x.Entry}] = true
		}
	}
	return c, nil
}

// add lists an access if it has one of the person's tags or a party states it, and notes the parties that omit it.
func (c claims) add(list *AccessList, r ledger.Recorded, tagged bool) {
	a := r.Entry.Access
	holder, byHolder := c.stated[a.Holder][r.Index]
	requester, byRequester := c.stated[a.Requester][r.Index]
	if !tagged && !byHolder && !byRequester {
		return
	}
	erased := c.erased[accessName{a.Holder, r.Entry.ID}]
	// A requester learns who is in a table, or in a match's result, only if it downloads the file.
	delivered := holder.Detail != nil && (holder.Detail.Area != "" || holder.Detail.Hit)
	// A holder learns who is on a roll only once all of it has arrived.
	unsent := requester.Unsent && requester.Detail != nil && requester.Detail.Roll > 0
	var misuseBy exchange.Dept
	if requester.Misuse {
		misuseBy = a.Requester
	} else if holder.Misuse {
		misuseBy = a.Holder
	}
	detail := cmp.Or(holder.Detail, requester.Detail)
	if erased {
		detail = nil
	}
	list.Accesses = append(list.Accesses, ListedAccess{Index: r.Index, Time: r.Leaf.At(), Requester: a.Requester,
		Holder: a.Holder, Outcome: a.Outcome, Erased: erased, Detail: detail, MisuseBy: misuseBy})
	// After an erasure only the holder's tag leads to the entry.
	if !byHolder && c.stated[a.Holder] != nil && (tagged || !erased && !unsent) {
		list.Omissions = append(list.Omissions, Omission{a.Holder, r.Index})
	}
	if !byRequester && c.stated[a.Requester] != nil && !erased && !delivered {
		list.Omissions = append(list.Omissions, Omission{a.Requester, r.Index})
	}
}

// mergeInquiries lists each login that any member has recorded, once.
func mergeInquiries(statements []ListStatement) []StatedInquiry {
	all := []StatedInquiry{}
	seen := map[string]bool{}
	for _, s := range statements {
		for _, q := range s.Inquiries {
			if !seen[q.Login] {
				seen[q.Login], all = true, append(all, q)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b StatedInquiry) int {
		return time.UnixMilli(b.At).Compare(time.UnixMilli(a.At))
	})
	return all
}
