package disclosure

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

const (
	opFetch      = "disclosure-text"
	copyEvery    = 30 * time.Second
	publishAwait = 20 * time.Second
)

// ErrNoText means that a text was taken down, or that its department answers without it and no other member has it.
var ErrNoText = errors.New("the published text is not available")

// Config connects the register to its node. Every field is required.
type Config struct {
	Member  *local.Member
	Network citizen.Network
	Members func() []exchange.Dept
	// Ready fails while the node may lack a recent publication or takedown.
	Ready func() error
}

// A Register publishes this department's items and keeps a copy of every member's. It is safe for concurrent use.
type Register struct {
	cfg     Config
	member  *local.Member
	scanner *Scanner
	texts   records.Table[[]byte] // by textKey
	drafts  records.Table[Draft]  // by item ID

	writing sync.Mutex // serialises changes of drafts, publications and takedowns

	mu      sync.Mutex
	index   Index
	changed chan struct{} // closed and replaced when index changes
}

// New returns a Register, declares its tables and registers its operation with the network.
func New(cfg Config) *Register {
	db := cfg.Member.DB
	r := &Register{cfg: cfg, member: cfg.Member, scanner: NewScanner(), index: Index{}, changed: make(chan struct{}),
		texts:  records.NewTable[[]byte](db, "disclosure", records.UntilDone, records.Kept),
		drafts: records.NewTable[Draft](db, "draft", records.UntilDone, records.Kept)}
	cfg.Network.HandleMember(opFetch, r.serveText)
	return r
}

// Note is the ledger subscriber. It needs the entries of IsStatement again after every start.
func (r *Register) Note(t ledger.VerifiedLeaf) {
	if !IsStatement(t.Entry) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.index.Apply(t) {
		close(r.changed)
		r.changed = make(chan struct{})
	}
}

func (r *Register) lookUp(id string) (item Item, changed <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.index[id], r.changed
}

// Item returns a published item of any department.
func (r *Register) Item(id string) (Item, error) {
	if err := r.cfg.Ready(); err != nil {
		return Item{}, err
	}
	item, _ := r.lookUp(id)
	if item.ID == "" {
		return item, notFound()
	}
	return item, nil
}

// Items lists every department's items, the most recently published first.
func (r *Register) Items() ([]Item, error) {
	if err := r.cfg.Ready(); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.index.Sorted(), nil
}

func textKey(id string, hash gm.Digest) []byte { return append([]byte(id), hash[:]...) }

func idOfText(key []byte) string { return string(key[:max(0, len(key)-gm.HashSize)]) }

// Text returns a version of an item. It fetches the text if this node has no copy yet.
func (r *Register) Text(ctx context.Context, item Item, v Version) (Text, error) {
	raw, err := r.RawText(ctx, item, v)
	if err != nil {
		return Text{}, err
	}
	return ParseText(raw)
}

// Title returns an item's current title, or "" if this node has no copy of the text. It fetches nothing.
func (r *Register) Title(item Item) (string, error) {
	t, _, err := r.localText(item)
	return t.Title, err
}

func (r *Register) localText(item Item) (t Text, found bool, err error) {
	raw, found, err := r.texts.Get(textKey(item.ID, item.Latest().Hash))
	if err != nil || !found || !item.Live() {
		return t, false, err
	}
	t, err = ParseText(raw)
	return t, true, err
}

// RawText is Text for the bytes whose hash the ledger has. A takedown applies even if item is older than it.
func (r *Register) RawText(ctx context.Context, item Item, v Version) ([]byte, error) {
	if current, _ := r.lookUp(item.ID); !current.Live() || !item.Live() {
		return nil, ErrNoText
	}
	key := textKey(item.ID, v.Hash)
	raw, found, err := r.texts.Get(key)
	if err != nil || found {
		return raw, err
	}
	if raw, err = r.fetch(ctx, item, v); err != nil {
		return nil, err
	}
	r.writing.Lock()
	defer r.writing.Unlock()
	if current, _ := r.lookUp(item.ID); !current.Live() {
		return nil, ErrNoText
	}
	return raw, r.texts.Put(key, raw)
}

// fetch asks the item's department for a text, and then the other members.
func (r *Register) fetch(ctx context.Context, item Item, v Version) ([]byte, error) {
	members := r.cfg.Members()
	slices.Sort(members)
	if i := slices.Index(members, item.Department); i > 0 {
		members[0], members[i] = members[i], members[0]
	}
	failure := ErrNoText
	for _, dept := range members {
		if dept == r.member.Self {
			continue
		}
		raw, err := r.cfg.Network.Send(ctx, dept, opFetch, textKey(item.ID, v.Hash))
		if err != nil && dept == item.Department && !exchange.Is(err, exchange.NotFound) {
			failure = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Op: "disclosure.Fetch",
				Msg:  fmt.Sprintf("cannot fetch version %d of the register item %s from %s", v.Number, item.ID, dept),
				Hint: "retry when that department's node is running", Err: err}
		}
		if err != nil || r.member.Engine.Sum(raw) != v.Hash {
			continue
		}
		if _, err := ParseText(raw); err != nil {
			return nil, ErrNoText
		}
		return raw, nil
	}
	return nil, failure
}

func (r *Register) serveText(_ context.Context, _ exchange.Dept, key []byte) ([]byte, error) {
	if err := r.cfg.Ready(); err != nil {
		return nil, err
	}
	if item, _ := r.lookUp(idOfText(key)); !item.Live() || !exchange.ValidID(idOfText(key)) {
		return nil, notFound()
	}
	raw, found, err := r.texts.Get(key)
	if err == nil && !found {
		err = notFound()
	}
	return raw, err
}

// publish stores the next version of an item and records its hash. The caller holds r.writing.
func (r *Register) publish(ctx context.Context, kind string, t Text) error {
	t.Department, t.Salt = r.member.Self, rand.Text()
	var raw bytes.Buffer
	encoder := json.NewEncoder(&raw)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(t); err != nil {
		return err
	}
	hash := r.member.Engine.Sum(raw.Bytes())
	if err := r.texts.Put(textKey(t.ID, hash), raw.Bytes()); err != nil {
		return err
	}
	item, err := r.record(ctx, kind, t, hash, func(i Item) bool { return len(i.Versions) >= t.Version || !i.Live() })
	if err == nil && (!item.Live() || item.Versions[t.Version-1].Hash != hash) { // an earlier attempt was first
		return errors.Join(Refusal{Cause: Changed}, r.texts.Delete(textKey(t.ID, hash)))
	}
	return err
}

// record appends a statement about t, and waits until the item in the index is done.
func (r *Register) record(ctx context.Context, kind string, t Text, hash gm.Digest,
	done func(Item) bool) (Item, error) {
	const op = "disclosure.Publish"
	ctx, cancel := context.WithTimeout(ctx, publishAwait)
	defer cancel()
	itemID, err := ledger.ParseID(t.ID)
	if err != nil {
		return Item{}, err
	}
	id := ledger.NewID()
	content := canon.MustMarshal(statement{ID: itemID, Version: t.Version, Until: t.Until})
	err = r.member.Append(ctx, op, ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement, ID: id,
		Author: r.member.Self, Origin: r.member.Clock().UnixMilli(),
		Statement: &ledger.Statement{Type: kind, Commitment: hash, Content: content}})
	for err == nil {
		item, changed := r.lookUp(t.ID)
		if done(item) {
			return item, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			err = local.LedgerError(op, ctx.Err())
		}
	}
	return Item{}, err
}

// beginWrite locks r.writing, unless the node cannot publish now.
func (r *Register) beginWrite() (unlock func(), err error) {
	if err := r.cfg.Ready(); err != nil {
		return nil, err
	}
	r.writing.Lock()
	return r.writing.Unlock, nil
}

// TakeDown has every member delete all versions of one of this department's items. The hashes stay on the ledger.
func (r *Register) TakeDown(ctx context.Context, officer, id string) error {
	unlock, err := r.beginWrite()
	if err != nil {
		return err
	}
	defer unlock()
	item, _ := r.lookUp(id)
	if item.Department != r.member.Self {
		return notFound()
	}
	if item.Live() {
		_, err := r.record(ctx, typeTakedown, Text{ID: id}, item.Latest().Hash, func(i Item) bool { return !i.Live() })
		if err != nil {
			return err
		}
		r.member.Log.Info("register item taken down", "id", id, "officer", officer)
	}
	return errors.Join(r.drafts.Delete([]byte(id)), r.deleteTakenDown())
}

// deleteTakenDown deletes the texts of the items that were taken down. The caller holds r.writing.
func (r *Register) deleteTakenDown() error {
	keys, err := r.texts.Keys()
	var changes []records.Change
	for _, key := range keys {
		if item, _ := r.lookUp(idOfText(key)); !item.Live() {
			changes = append(changes, r.texts.Unset(key))
		}
	}
	if err != nil || len(changes) == 0 {
		return err
	}
	return r.member.DB.Commit(changes...)
}

// Run copies new texts and deletes those that were taken down, until ctx ends.
func (r *Register) Run(ctx context.Context) {
	for ctx.Err() == nil {
		_, changed := r.lookUp("")
		var retry <-chan time.Time
		if err := r.replicate(ctx); err != nil {
			r.member.Log.Debug("failed to update the copies of the disclosure register", "err", err)
			retry = jobs.Tick(copyEvery)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-retry:
		}
	}
}

// replicate deletes first, so that an unreachable member does not delay a takedown.
func (r *Register) replicate(ctx context.Context) error {
	r.writing.Lock()
	err := r.deleteTakenDown()
	r.writing.Unlock()
	keys, keysErr := r.texts.Keys()
	if err = errors.Join(err, keysErr); err != nil {
		return err
	}
	r.mu.Lock()
	items := r.index.Sorted()
	r.mu.Unlock()
	failed := map[exchange.Dept]bool{}
	for _, item := range items {
		for _, v := range item.Versions {
			_, have := slices.BinarySearchFunc(keys, textKey(item.ID, v.Hash), bytes.Compare)
			if have || !item.Live() || failed[item.Department] {
				continue
			}
			if _, fetchErr := r.RawText(ctx, item, v); fetchErr != nil {
				err, failed[item.Department] = fetchErr, !errors.Is(fetchErr, ErrNoText)
			}
		}
	}
	return err
}
