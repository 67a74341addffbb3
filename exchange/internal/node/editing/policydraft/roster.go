package policydraft

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/staff"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// names caches the operators' names and ties for one version of the configuration file.
type names struct {
	file os.FileInfo
	of   map[exchange.Operator]string
	ties staff.Declared
}

// Name returns an operator's name in the configuration file, or "".
func (e *Editor) Name(id exchange.Operator) string { return e.current().of[id] }

// Named returns the operators who have a name, in order.
func (e *Editor) Named(name string) (found []exchange.Operator) {
	for id, own := range e.current().of {
		if same, _ := normalize.Equal("text", own, name); same {
			found = append(found, id)
		}
	}
	slices.Sort(found)
	return found
}

// Ties returns what the configuration file declares about the operators.
func (e *Editor) Ties() staff.Declared { return e.current().ties }

// current keeps the last valid version of a file that cannot be read, which the roster page reports.
func (e *Editor) current() *names {
	path, last := host.ConfigFile(e.Host.Config), e.names.Load()
	info, err := os.Stat(path)
	if last != nil && (err != nil ||
		last.file != nil && last.file.ModTime().Equal(info.ModTime()) && last.file.Size() == info.Size()) {
		return last
	}
	n := &names{file: info, of: map[exchange.Operator]string{}}
	cfg, err := e.Host.Operators.Load(path)
	if err != nil {
		cfg = e.Host.Config
	}
	for _, o := range cfg.Operators {
		n.of[o.ID] = cmp.Or(n.of[o.ID], o.Name)
	}
	if n.ties, _ = host.DeclaredTies(cfg.Operators); err != nil && last != nil { // Load has checked them
		e.Host.Log.Warn("the configuration file is invalid; keeping the operators' names and tags", "err", err)
		n.of, n.ties = last.of, last.ties
	}
	e.names.Store(n)
	return n
}

// Roster returns the operators on the ledger and in the configuration file.
func (e *Editor) Roster(ctx context.Context) (d approval.RosterDraft, err error) {
	snapshot, err := e.Publisher.RuleSnapshot(ctx)
	if err != nil {
		return d, err
	}
	path := host.ConfigFile(e.Host.Config)
	file, cfg, operators, err := e.readOperators(path)
	d.Listed = operators
	if err == nil {
		d.Staff, err = governance.ReadStaff(e.Host.ID.Engine, e.Host.Config.Rules, snapshot)
	}
	if err != nil {
		return d, fmt.Errorf("%w: %w", approval.ErrBroken, err)
	}
	ties, _ := host.DeclaredTies(cfg.Operators) // ParseConfig has checked them
	listed, _ := json.Marshal(cfg.Operators)    // they are texts
	d.Ties = ties.Of
	for _, a := range snapshot.Member(cfg.Department).Administrators {
		if a.SignsAt(e.Host.Clock()) {
			d.Administrators = append(d.Administrators, a.ID)
		}
	}
	if d.Revision = e.revision(listed); snapshot.Rules.Bundles[rule.KindRoster].Content == nil {
		d.Serving = nil // the roster has expired
	}
	d.Reinstate = func(id exchange.Operator) (approval.Change, error) {
		return e.propose(ctx,
			approval.Edit{Kind: rule.KindRoster, People: d.Listed, Reinstate: []exchange.Operator{id}}, nil)
	}
	d.Propose = func(p approval.Person) (approval.Change, error) {
		people := slices.DeleteFunc(slices.Clone(d.Listed), func(o authority.Operator) bool { return o.ID == p.ID })
		for _, role := range p.Roles {
			people = append(people, authority.Operator{ID: p.ID, Role: role, Unit: p.Unit, Key: p.Key})
		}
		for _, s := range cfg.Systems {
			if s.Unit != "" &&
				!slices.ContainsFunc(people, func(o authority.Operator) bool { return o.Unit == s.Unit }) {
				return approval.Change{}, approval.ErrUnitInUse
			}
		}
		files, err := rewriteOperator(path, file, d.Listed, p)
		if err != nil {
			return approval.Change{}, fmt.Errorf("%w: %w", approval.ErrBroken, err)
		}
		edit := approval.Edit{Kind: rule.KindRoster, People: people, Names: map[exchange.Operator]string{p.ID: p.Name},
			Before: approval.Staff{p.ID: {Name: e.Name(p.ID), Ties: ties.Of[p.ID]}}}
		return e.propose(ctx, edit, files)
	}
	var book governance.RuleBook
	err = book.LoadBaseline(cfg.Department, snapshot)
	d.Roles = book.Vocabulary.Roles
	return d, err
}

// readOperators opens the configuration file for an edit.
func (e *Editor) readOperators(
	path string,
) (file fileedit.File, cfg host.Config, listed []authority.Operator, err error) {
	file, err = fileedit.Edit(path, func(text []byte) (_ []byte, err error) {
		cfg, listed, err = e.Host.Operators.Read(path, text)
		return text, err
	})
	return file, cfg, listed, err
}

// rewriteOperator replaces a person's entries in the configuration, whose operators are listed. A new key gets a file.
func rewriteOperator(path string, config fileedit.File, listed []authority.Operator, p approval.Person) (
	files []fileedit.File, err error) {
	var written host.Config // with its paths as they were typed
	if err := strictyaml.Decode(config.Old, &written); err != nil {
		return nil, err
	}
	var key string
	if i := slices.IndexFunc(listed, func(o authority.Operator) bool { return o.Key == p.Key }); i >= 0 {
		key = written.Operators[i].Key
	} else if !p.Key.IsZero() {
		key = fmt.Sprintf("operators/%.16s.pem", cert.KeyFingerprint(p.Key))
		file := fileedit.File{Path: filepath.Join(filepath.Dir(path), key), Content: gm.MarshalPublicPEM(p.Key)}
		file.Old, _ = os.ReadFile(file.Path) // a removed operator's key stays there
		files = append(files, file)
	}
	var entries []fileedit.Mapping
	for i, role := range p.Roles {
		o := host.Operator{ID: p.ID, Name: p.Name, Role: role, Unit: p.Unit, Key: key}
		if i == 0 {
			o.Administrator = p.Administrator
			o.Self = p.Self
			o.Relatives = &p.Relatives
		}
		entries = append(entries, operatorEntry(o))
	}
	config.Content, err = fileedit.EditList(config.Old, "operators",
		func(e fileedit.Entry) bool { return listed[e.Index].ID == p.ID }, entries...)
	if err != nil || slices.Equal(config.Content, config.Old) {
		return nil, err
	}
	_, err = host.ParseConfig(path, config.Content)
	return append(files, config), err
}
