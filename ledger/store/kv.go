package store

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/bbolt"

	"xinqiao/ledger"
)

// The kinds of record that a node keeps beside its ledger. The set is closed;
// the names are in the file and are never changed.
const (
	KindOutbox         = "outbox"         // sealed answers, written before their entry is appended
	KindBody           = "body"           // sealed bodies of entries
	KindBodyKey        = "bodykey"        // their content keys, where the encryption key is in a device
	KindRequest        = "request"        // signed requests as received
	KindAnswer         = "answer"         // answers as received
	KindAuthority      = "authority"      // what lies behind authority records
	KindIdempotency    = "idempotency"    // keys of department systems and what they led to
	KindAck            = "ack"            // acknowledgements not yet appended
	KindSession        = "session"        // officers' sessions
	KindDenials        = "denials"        // denials by requester and time, until they are summed up
	KindNotice         = "notice"         // what persons have to be told
	KindDue            = "due"            // when, while they have not been
	KindUse            = "use"            // what answers have used up of limits
	KindInquiry        = "inquiry"        // what persons have to be asked
	KindCorrection     = "correction"     // what departments say to each other about wrong values
	KindOwnCorrection  = "owncorrection"  // which of them people have asked for, by subject
	KindRetained       = "retained"       // until when answers may be kept, while they are
	KindDisposed       = "disposed"       // whose disposal is still to be certified
	KindUnsaid         = "unsaid"         // which corrections something is left to be said about
	KindLicence        = "licence"        // the register of electronic licences
	KindLicenceName    = "licencename"    // which line of it an identifier leads to
	KindUnsettled      = "unsettled"      // lines of it that are not everywhere yet
	KindHeld           = "held"           // which answers have shown a licence
	KindTask           = "task"           // questions that are answered later
	KindTaskDue        = "taskdue"        // when they are asked next
	KindNamed          = "named"          // which files answers name
	KindFile           = "file"           // when files of licences go
	KindUpload         = "upload"         // files that systems are sending
	KindUploaded       = "uploaded"       // and have sent
	KindStaffLink      = "stafflink"      // which administrators are also operators
	KindEnd            = "end"            // when licences end
	KindAskedFor       = "askedfor"       // when one that lapses was last asked for
	KindViewing        = "viewing"        // who has looked at the ledger, and at what
	KindFlag           = "flag"           // misuse flags
	KindFlagCursor     = "flagcursor"     // how much of the ledger was checked for them
	KindWatch          = "watch"          // the watch list
	KindReview         = "review"         // review cases
	KindReviewNotice   = "reviewnotice"   // verdicts and suspensions that requesters have sent
	KindAdminLog       = "adminlog"       // logins and administrators' acts
	KindAdminSpool     = "adminspool"     // those on a passive host, until the active one has them; not replicated
	KindSyslog         = "syslog"         // how far audit events have reached the collector
	KindStatement      = "statement"      // statements that administrators have signed
	KindEvent          = "event"          // the event journal
	KindEventCursor    = "eventcursor"    // how far the journal's producers and subscribers have come
	KindDeadLetter     = "deadletter"     // events that a webhook target did not accept
	KindStanding       = "standing"       // standing requests to be told that a record has changed
	KindDeposit        = "deposit"        // materials that people have handed in for reuse
	KindCase           = "case"           // applications and the state of their materials
	KindCaseIndex      = "caseindex"      // which case an answer or a legal basis belongs to
	KindCaseDue        = "casedue"        // when the node next works on a case
	KindJoint          = "joint"          // referrals and progress of joint cases
	KindJointDue       = "jointdue"       // messages about joint cases that are still to be delivered
	KindComplaint      = "complaint"      // complaints and ratings, at the service centre
	KindComplaintIndex = "complaintindex" // which of them a person or case has, and which are open
	KindComplaintDue   = "complaintdue"   // complaints whose statements are not on the ledger yet
	KindSatisfaction   = "satisfaction"   // monthly counts of ratings
	KindDisclosure     = "disclosure"     // published texts of the disclosure register
	KindDraft          = "draft"          // its drafts
	KindTopic          = "topic"          // topic requests and feedback, at the service centre
	KindTopicIndex     = "topicindex"     // which of them a person has, and which are open
	KindDeclared       = "declared"       // up to which month the totals are declared
	KindDelivery       = "delivery"       // tables that were delivered or received
	KindDeliveryIndex  = "deliveryindex"  // whose rows each contained
	KindDeliveryLast   = "deliverylast"   // the last delivery of each item to each recipient
	KindTimer          = "timer"          // when records need attention, in time order
	KindOverdue        = "overdue"        // responses that this department should have disposed of
	KindUncertified    = "uncertified"    // responses whose disposal another department should have certified
	KindInquiryLate    = "inquirylate"    // follow-up checks that are past their deadline
	KindRecall         = "recall"         // who received how many of the responses in each recall
	KindRestore        = "restore"        // the last restore, what it has turned off, and what others need after theirs
	KindStandby        = "standby"        // how far the records are replicated between the department's hosts
	KindMatch          = "match"          // this department's matches
	KindMatchDue       = "matchdue"       // when the node next works on them
	KindAdmission      = "admission"      // other departments' matches that it has admitted
	KindMatchFile      = "matchfile"      // the rolls and results of both, in chunks
	KindBlock          = "block"          // whom this register's blocks name
	KindVault          = "vault"          // the newest version of each record in the vault
	KindTimestamp      = "timestamp"      // an outside authority's time-stamps of checkpoints
	KindSigned         = "signed"         // answers as their holders signed them
	KindDisputed       = "disputed"       // fields that were reported as corrected, and have not changed
	KindUndisputed     = "undisputed"     // corrections that withhold nothing any more
	KindRefusedRow     = "refusedrow"     // rows that a licence import has not issued
)

// Kinds lists them.
func Kinds() []string { return slices.Clone(kinds) }

var kinds = []string{KindOutbox, KindBody, KindRequest, KindAnswer, KindAuthority, KindIdempotency, KindAck,
	KindSession,
	KindDenials, KindNotice, KindDue, KindUse, KindInquiry, KindCorrection, KindUnsaid, KindRetained, KindDisposed,
	KindLicence, KindLicenceName, KindUnsettled, KindHeld, KindNamed, KindTask, KindTaskDue,
	KindFile, KindUpload, KindUploaded, KindEnd, KindAskedFor, KindViewing, KindOwnCorrection,
	KindFlag, KindFlagCursor, KindWatch, KindReview, KindReviewNotice,
	KindStaffLink, KindStatement, KindAdminLog, KindAdminSpool, KindSyslog,
	KindEvent, KindEventCursor, KindDeadLetter, KindStanding, KindDeposit,
	KindCase, KindCaseIndex, KindCaseDue, KindJoint, KindJointDue,
	KindComplaint, KindComplaintIndex, KindComplaintDue, KindSatisfaction,
	KindDisclosure, KindDraft, KindTopic, KindTopicIndex, KindDeclared,
	KindDelivery, KindDeliveryIndex, KindDeliveryLast, KindBodyKey,
	KindTimer, KindOverdue, KindUncertified, KindInquiryLate, KindRecall, KindRestore, KindStandby,
	KindMatch, KindMatchDue, KindAdmission, KindMatchFile, KindBlock, KindVault, KindTimestamp,
	KindSigned, KindDisputed, KindUndisputed, KindRefusedRow}

// Limits of a record, in bytes.
const (
	maxKey   = 1024
	maxValue = 8 << 20
)

// A Record is one change of one key: its new value, or its deletion.
type Record struct {
	Kind   string
	Key    []byte
	Value  []byte // may be empty
	Delete bool   // then there is no Value
}

func bucketOf(kind string) string { return "kv-" + kind }

// buckets lists all buckets but meta.
func buckets() []string {
	out := []string{bucketLeaf, bucketFrame, bucketMark, bucketTile, bucketShard}
	for _, t := range ledger.Tables() {
		out = append(out, tableOf(t))
	}
	return append(out, kvBuckets()...)
}

// Put stores value under key; it is on disk when Put returns nil. After any
// error but ErrRecord it may or may not be, and the store fails from then on.
func (s *Store) Put(kind string, key, value []byte) error {
	return s.Update([]Record{{Kind: kind, Key: key, Value: value}})
}

// Delete removes key, which need not be there; it is gone when Delete returns.
func (s *Store) Delete(kind string, key []byte) error {
	return s.Update([]Record{{Kind: kind, Key: key, Delete: true}})
}

// Update makes several changes in one durable transaction, in their order: all
// of them or none.
func (s *Store) Update(records []Record) error {
	if err := CheckRecords(records); err != nil {
		return err
	}
	return s.do(&write{apply: func(tx *bbolt.Tx) error {
		for _, r := range records {
			if err := r.apply(tx); err != nil {
				return fmt.Errorf("write %s: %w", r.Kind, err)
			}
		}
		return nil
	}})
}

// CheckRecords returns ErrRecord if Update would refuse the records.
func CheckRecords(records []Record) error {
	for _, r := range records {
		if err := r.check(); err != nil {
			return err
		}
	}
	return nil
}

func (r Record) apply(tx *bbolt.Tx) error {
	if r.Kind == KindBody {
		return applyBody(tx, r)
	}
	return r.applyWhole(tx)
}

func (r Record) applyWhole(tx *bbolt.Tx) error {
	if r.Delete {
		return remove(tx, bucketOf(r.Kind), r.Key)
	}
	return putCounted(tx, bucketOf(r.Kind), r.Key, r.Value)
}

func (r Record) check() error {
	switch {
	case !slices.Contains(kinds, r.Kind):
		return fmt.Errorf("%w: unknown kind %q", ErrRecord, r.Kind)
	case len(r.Key) == 0 || len(r.Key) > maxKey:
		return fmt.Errorf("%w: %s: key of %d bytes: want 1 to %d", ErrRecord, r.Kind, len(r.Key), maxKey)
	case len(r.Value) > maxValue:
		return fmt.Errorf("%w: %s: value of %d bytes is over the limit of %d", ErrRecord, r.Kind, len(r.Value), maxValue)
	case r.Delete && len(r.Value) > 0:
		return fmt.Errorf("%w: %s: a deletion with a value", ErrRecord, r.Kind)
	}
	return nil
}

// Get returns the value under key and whether there is one. The caller owns the
// value.
func (s *Store) Get(kind string, key []byte) (value []byte, found bool, err error) {
	if err := (Record{Kind: kind, Key: key, Delete: true}).check(); err != nil {
		return nil, false, err
	}
	value, err = s.get(bucketOf(kind), key)
	if errors.Is(err, ledger.ErrNotFound) {
		return nil, false, nil
	}
	return value, err == nil, err
}

// Count returns the number of records of a kind without reading them.
func (s *Store) Count(kind string) (int, error) {
	if !slices.Contains(kinds, kind) {
		return 0, fmt.Errorf("%w: unknown kind %q", ErrRecord, kind)
	}
	var n uint64
	err := s.view(func(tx *bbolt.Tx) (err error) {
		n, err = readCount(tx, bucketOf(kind))
		return err
	})
	return int(n), err
}

// Limits of what Each reads in one transaction. It starts small, because many callers stop at the first record.
const (
	eachFirst   = 2
	eachRecords = 256
	eachBytes   = 1 << 20
)

// Each calls fn for the records of a kind in the order of their keys, until fn
// returns an error, which it returns. It reads in parts and holds nothing while
// fn runs: fn may write to the store, and what is written meanwhile may or may
// not be seen. fn owns its arguments.
func (s *Store) Each(kind string, fn func(key, value []byte) error) error {
	return s.EachFrom(kind, nil, fn)
}

// EachFrom is Each for the records whose key is not below from.
func (s *Store) EachFrom(kind string, from []byte, fn func(key, value []byte) error) error {
	if !slices.Contains(kinds, kind) {
		return fmt.Errorf("%w: unknown kind %q", ErrRecord, kind)
	}
	return s.eachFrom(bucketOf(kind), from, fn)
}

func (s *Store) each(bucket string, fn func(key, value []byte) error) error {
	return s.eachFrom(bucket, nil, fn)
}

func (s *Store) eachFrom(bucket string, from []byte, fn func(key, value []byte) error) error {
	for limit := eachFirst; ; limit = min(4*limit, eachRecords) {
		part, more, err := s.part(bucket, from, limit)
		if err != nil {
			return err
		}
		for _, r := range part {
			if err := fn(r.Key, r.Value); err != nil {
				return err
			}
		}
		if !more {
			return s.Err()
		}
		from = append(bytes.Clone(part[len(part)-1].Key), 0) // the least key above the last
	}
}

// part reads records from key from on, up to the limits, and whether there are more.
func (s *Store) part(bucket string, from []byte, limit int) (part []Record, more bool, err error) {
	err = s.view(func(tx *bbolt.Tx) error {
		if s.lacks(tx, bucket) {
			return nil
		}
		size := 0
		c := in(tx, bucket).Cursor()
		for k, v := c.Seek(from); k != nil; k, v = c.Next() {
			if len(part) == limit || size > eachBytes {
				more = true
				return nil
			}
			value, err := openWhole(tx, bucket, k, v)
			if err != nil {
				return err
			}
			part = append(part, Record{Key: bytes.Clone(k), Value: value})
			size += len(value)
		}
		return nil
	})
	return part, more, err
}
