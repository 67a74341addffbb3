package demo

import (
	"cmp"
	"context"
	"crypto/rand"
	"embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// Options choose how the demo runs.
type Options struct {
	Dir    string // kept when it is set; a temporary one is removed otherwise
	Exe    string // the xinqiao binary that the nodes run
	Engine string // "auto" or "tjfoc"
	Lang   string // "zh" or "en"
	Once   bool   // end after the story, with everything stopped
	Tour   bool   // show more scenes
	Out    io.Writer
}

// story is one run: every line it prints is taken from what the nodes answered.
type story struct {
	Options
	start   time.Time
	founded time.Time // zero without a synthetic history
	cluster *Cluster
	engine  gm.Engine
	allowed exchange.Answer
	denied  exchange.Answer
	request exchange.Question // under the wife's consent
	before  map[string]string // metrics before the kill
	after   map[string]string
	cleanup []func() error
	killed  exchange.Dept
}

// Run plays the demo. It returns an error as soon as anything is not as it
// promises, so it is the end-to-end test as well.
func Run(ctx context.Context, o Options) (err error) {
	s := &story{Options: o, start: time.Now()}
	defer func() { err = errors.Join(err, s.close()) }()
	var scenes []func(context.Context) error
	if o.Tour { // the history does not fit into the short demo's 15 seconds
		s.founded = monthStart(s.start, -2)
		scenes = append(scenes, s.makeHistory)
	}
	if err := s.bootstrap(); err != nil {
		return err
	}
	scenes = append(scenes, s.nodesUp, s.apply, s.allow, s.deny, s.withdraw, s.urgent, s.snoop)
	if o.Tour {
		scenes = append(scenes, s.tour()...)
	}
	for _, scene := range append(scenes, s.listAccesses, s.survive, s.prove) {
		err := s.play(ctx, scene)
		if ctx.Err() != nil {
			return errors.New("the demo was interrupted")
		}
		if err != nil {
			return fmt.Errorf("after %.1f s: %w", time.Since(s.start).Seconds(), err)
		}
	}
	if o.Once {
		return nil
	}
	return s.stayUp(ctx)
}

// bootstrap creates the network without starting a node. The caller must call close, even after an error.
func (s *story) bootstrap() (err error) {
	if s.engine, _, err = gm.ByName(s.Engine); err != nil {
		return err
	}
	if s.Dir == "" {
		if s.Dir, err = os.MkdirTemp("", "xinqiao-demo-"); err != nil {
			return err
		}
		s.cleanup = append(s.cleanup, func() error { return os.RemoveAll(s.Dir) })
	} else if err := emptyDir(s.Dir); err != nil {
		return err
	}
	network, err := Setup(s.Dir, s.Engine, cmp.Or(s.founded, s.start))
	if err != nil {
		return err
	}
	s.cleanup = append(s.cleanup, network.Close)
	if s.cluster, err = NewCluster(network, s.Exe); err != nil {
		return err
	}
	s.cluster.http.Timeout = maxStall / 4 // a busy machine can take seconds for a handshake
	return nil
}

// close stops the nodes, releases their ports and removes a temporary directory.
func (s *story) close() (err error) {
	if s.cluster != nil {
		s.cluster.Stop()
	}
	for _, step := range slices.Backward(s.cleanup) {
		err = errors.Join(err, step())
	}
	return err
}

// path returns the path of a file in the demo's directory.
func (s *story) path(name string) string { return filepath.Join(s.Dir, name) }

// emptyDir makes dir, or refuses one that has something in it: a demo must not
// write into what somebody keeps.
func emptyDir(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	names, err := os.ReadDir(dir)
	if err == nil && len(names) > 0 {
		err = fmt.Errorf("the directory %s is not empty: choose a new one", dir)
	}
	return err
}

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// print prints a line with the time since the start, in the language chosen.
func (s *story) print(english string, args ...any) {
	first, rest, _ := strings.Cut(s.text(english, args...)+"\n", "\n")
	fmt.Fprintf(s.Out, "[%5.1fs] %s\n%s", time.Since(s.start).Seconds(), first, indent(rest))
}

func (s *story) nodesUp(ctx context.Context) error {
	var all []exchange.Dept
	for _, site := range s.cluster.Sites {
		if err := s.cluster.Start(site.Dept); err != nil {
			return err
		}
		all = append(all, site.Dept)
	}
	if err := s.cluster.WaitReady(ctx, all...); err != nil {
		return err
	}
	leader, err := s.cluster.Leader(ctx)
	if err != nil {
		return err
	}
	voters, err := s.cluster.Metric(ctx, leader, `xinqiao_raft_peers{suffrage="voter"}`)
	if err != nil {
		return err
	}
	s.print("%d department nodes are ready, each in its own process; %s are Raft voters, and the leader is %s",
		len(all), voters, leader)
	if lang.Of(s.Lang) == lang.EN {
		fmt.Fprint(s.Out, indent("gongan = public security, minzheng = civil affairs, zhujian = housing,\n"+
			"renshe = social security, shuiwu = tax, weijian = health\n"))
	}
	items, err := s.cluster.Client(demodata.Zhujian).Catalogue(ctx, "")
	if err != nil {
		return err
	}
	s.print("%d catalogue items, %d materials issued, crypto engine %s",
		len(items), s.cluster.Issued, s.engine.Name())
	return nil
}

// ShownNotice is the notice that people are shown before they consent, as the program has it.
func ShownNotice() exchange.Notice {
	all, err := profile.Notices("cn", "consent")
	if err != nil {
		panic(err) // the files are compiled in
	}
	return exchange.Notice{Template: "consent", Version: uint32(len(all)), Hash: fmt.Sprintf("%x", gm.Emmansun().Sum(all[len(all)-1])), Lang: policy.LangZH}
}

// consentFor is the couple's consent: two fields, one case, at a window.
func consentFor(subject exchange.Subject, number exchange.Case, reads uint32) exchange.ConsentForm {
	covered := exchange.Covered{Provider: demodata.Minzheng, Subject: subject, Matter: StoryMatter, Case: number, Purposes: []exchange.Purpose{demodata.StoryPurpose},
		Views:    valuesOf(demodata.MarriageRecord, "marital_status", "spouse_name"),
		NotAfter: time.Now().Add(72 * time.Hour), MaxReads: reads}
	return exchange.ConsentForm{Covered: covered, Channel: "window", Officers: []exchange.Operator{operator, "op-0502"},
		Notice:   ShownNotice(),
		Evidence: NewScan()}
}

// NewScan returns the evidence of a sheet that has just been signed: the hash of a file that nobody has sent before.
func NewScan() []string {
	return []string{fmt.Sprintf("%x", gm.Emmansun().Sum([]byte(rand.Text())))}
}

func valuesOf(item exchange.Item, fields ...exchange.Field) (views []exchange.ItemView) {
	for _, f := range fields {
		views = append(views, exchange.ItemView{Item: item, View: exchange.View{Field: f, Mode: exchange.Value}})
	}
	return views
}

// requestUnder returns the request for everything that a legal basis for one item covers.
func requestUnder(c exchange.Covered, authority string) exchange.Question {
	q := exchange.Question{Holder: c.Provider, Item: c.Views[0].Item, Subject: c.Subject, Purpose: c.Purposes[0],
		Matter: c.Matter, Case: c.Case, Operator: operator, Authority: authority}
	for _, v := range c.Views {
		q.Views = append(q.Views, v.View)
	}
	return q
}

// register registers a consent at dept and returns the request that it covers.
func (s *story) register(ctx context.Context, dept exchange.Dept, f exchange.ConsentForm) (exchange.Question, error) {
	info, err := s.cluster.Client(dept).Register(ctx, client.NewKey(), f)
	return requestUnder(f.Covered, info.ID), err
}

// ask sends a request from dept. It fails unless the result is one of want: an exchange.Outcome, or an
// exchange.Code that lists all reasons of a denial, separated by spaces.
func (s *story) ask(ctx context.Context, dept exchange.Dept, q exchange.Question, want ...any) (exchange.Answer, error) {
	a, err := s.cluster.Client(dept).Ask(ctx, client.NewKey(), q)
	matches := func(w any) bool { return w == a.Outcome || w == exchange.Code(codesOf(a.Reasons)) }
	if err == nil && !slices.ContainsFunc(want, matches) {
		err = fmt.Errorf("request in case %s: got %s %v, want %v", q.Case, a.Outcome, a.Reasons, want)
	}
	return a, err
}

func (s *story) allow(ctx context.Context) error {
	form := consentFor(Wife(), StoryCase, 5)
	consent, err := s.cluster.Client(demodata.Zhujian).Register(ctx, client.NewKey(), form)
	if err != nil {
		return err
	}
	s.print("For case %s, housing registers a consent to read %d fields of a marriage record (ledger #%d)",
		StoryCase, len(form.Views), consent.Receipt.Index)
	s.request = requestUnder(form.Covered, consent.ID)
	if s.allowed, err = s.ask(ctx, demodata.Zhujian, s.request, exchange.Allowed); err != nil {
		return err
	}
	if len(s.allowed.Fields) != len(form.Views) {
		return fmt.Errorf("marriage record: got %d fields, want %d", len(s.allowed.Fields), len(form.Views))
	}
	cosigners, err := s.checkReceipt(ctx, demodata.Zhujian, s.allowed.Receipt)
	if err != nil {
		return err
	}
	s.print("Housing asks civil affairs: ALLOW, with only those fields: %s.\n"+
		"Receipt #%d verified, %d departments cosigned",
		s.gist(&s.allowed), s.allowed.Receipt.Index, cosigners)
	return nil
}

func (s *story) deny(ctx context.Context) (err error) {
	q := requestUnder(consentFor(Husband(), "ZJ-2026-0999", 1).Covered, "")
	if s.denied, err = s.ask(ctx, demodata.Zhujian, q, exchange.DenyNoAuthority+" "+exchange.DenyCase); err != nil {
		return err
	}
	_, _, remedy := policy.Explain(profile.Profile{}, exchange.DenyNoAuthority, s.Lang)
	s.print("Housing asks without a consent or an open case: DENY %s (ledger #%d)",
		codesOf(s.denied.Reasons), s.denied.Receipt.Index)
	fmt.Fprintln(s.Out, indent(s.text("Remedy: ")+remedy))
	return nil
}

// codesOf lists the codes of all reasons.
func codesOf(reasons []exchange.Reason) string {
	var codes []string
	for _, r := range reasons {
		codes = append(codes, string(r.Code))
	}
	return strings.Join(codes, " ")
}

// text returns a message in the language chosen.
func (s *story) text(english string, args ...any) string {
	return messages.Format(lang.Of(s.Lang), english, args...)
}

// pick chooses by language between two values that are no messages, such as the names of files.
func (s *story) pick(zh, en string) string { return lang.Text{ZH: zh, EN: en}.In(lang.Of(s.Lang)) }

// withdraw takes the consent back at another department's window than the one
// that registered it.
func (s *story) withdraw(ctx context.Context) error {
	info, err := s.cluster.Client(demodata.Minzheng).Withdraw(ctx, s.request.Authority, operator,
		"withdrawn_by_subject")
	if err != nil {
		return err
	}
	again, err := s.ask(ctx, demodata.Zhujian, s.request, exchange.DenyWithdrawn)
	if err != nil {
		return err
	}
	if again.Receipt.Index <= info.Receipt.Index {
		return fmt.Errorf("denial #%d precedes withdrawal #%d", again.Receipt.Index, info.Receipt.Index)
	}
	s.print("The applicant withdraws her consent at civil affairs (ledger #%d).\nHousing asks again: DENY %s (ledger #%d)",
		info.Receipt.Index, again.Reasons[0].Code, again.Receipt.Index)
	return nil
}

// checkReceipt verifies a receipt here, trusting no node: the leaf's hash, its
// path to the root, and a quorum of other departments' cosignatures.
func (s *story) checkReceipt(ctx context.Context, at exchange.Dept, r exchange.Receipt) (cosigners int, err error) {
	p, err := s.cluster.Client(at).Proof(ctx, r.Index)
	if err != nil {
		return 0, err
	}
	note, err := checkpoint.Parse([]byte(p.Checkpoint))
	if err != nil {
		return 0, err
	}
	keys := map[string]gm.PublicKey{}
	for _, site := range s.cluster.Sites {
		keys[string(site.Dept)] = site.Key
	}
	valid, err := checkpoint.Verify([]gm.Engine{gm.Emmansun(), gm.Tjfoc()}, note, keys, checkpoint.Quorum(len(keys)))
	if err != nil {
		return 0, err
	}
	path := make([]gm.Digest, len(p.Path))
	for i, h := range p.Path {
		if len(h) != gm.HashSize {
			return 0, errors.New("a hash of the proof has the wrong length")
		}
		path[i] = gm.Digest(h)
	}
	hash := merkle.LeafHash(s.engine, p.Leaf)
	if fmt.Sprintf("%x", hash) != r.LeafHash {
		return 0, errors.New("the receipt's leaf hash does not match the ledger")
	}
	return len(valid), merkle.VerifyInclusion(s.engine, hash, r.Index, p.Size, path, note.Root)
}

func indent(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString("         " + line)
	}
	return b.String()
}
