package maintain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
	"xinqiao/policy/rule"
)

// Finding is what Doctor has found out about one thing.
type Finding struct {
	Check  string `json:"check"` // what was looked at, as the configuration calls it where it does
	State  string `json:"state"` // one of the states below
	Reason Reason `json:"reason,omitempty"`
	Value  string `json:"value,omitempty"` // what was measured, or the error
	// ValueKey is Value in translatable form, if it has one.
	ValueKey *exchange.Message `json:"-"`
	// ValueZH is Value in Chinese, if it comes from a catalogue of its own.
	ValueZH string `json:"-"`
	// Unpublished narrows ReasonBrokenUse to a grant whose item is not in the holder's catalogue.
	Unpublished bool `json:"-"`
}

// States of a Finding.
const (
	FindingOK   = "ok"
	FindingWarn = "warn"
	FindingFail = "fail"
	// FindingUnknown means that another member has not reported what the check needs.
	FindingUnknown = "unknown"
)

// Reason is why something is not well; what to do about it follows from it.
type Reason string

// The reasons. `xinqiao doctor` has words for each.
const (
	ReasonConfig       Reason = "config"
	ReasonGenesis      Reason = "genesis"
	ReasonSecretOpen   Reason = "secret-readable"
	ReasonKeyring      Reason = "keyring"
	ReasonKeyringMode  Reason = "keyring-permissions"
	ReasonPassphrase   Reason = "passphrase"
	ReasonAgent        Reason = "keyring-agent"
	ReasonCert         Reason = "certificate"
	ReasonCertForeign  Reason = "certificate-foreign"
	ReasonCertKey      Reason = "certificate-key"
	ReasonCertEnded    Reason = "certificate-ended"
	ReasonCertEnds     Reason = "certificate-ends"
	ReasonCRL          Reason = "crl"
	ReasonOwnFiles     Reason = "own-files"
	ReasonSource       Reason = "source"
	ReasonSourceSilent Reason = "source-silent"
	ReasonUnsigned     Reason = "rules-unsigned"
	ReasonRulesEnd     Reason = "rules-end"
	ReasonDataWrite    Reason = "data-write"
	ReasonHalfRestored Reason = "half-restored"
	ReasonForgotten    Reason = "forgotten"
	ReasonSpace        Reason = "space"
	ReasonSlowDisk     Reason = "slow-disk"
	ReasonFileSystem   Reason = "file-system"
	ReasonPortTaken    Reason = "port-taken"
	ReasonPort         Reason = "port"
	ReasonPortSilent   Reason = "port-silent"
	ReasonPeerSilent   Reason = "peer-silent"
	ReasonPeerRefuses  Reason = "peer-refuses"
	ReasonPeerForeign  Reason = "peer-foreign"
	ReasonNoMajority   Reason = "no-majority"
	ReasonClock        Reason = "clock"
	ReasonClockUnknown Reason = "clock-unknown"
	ReasonLedger       Reason = "ledger"
	ReasonRaftLog      Reason = "raft-log"
	ReasonLocked       Reason = "locked"
	ReasonNotReady     Reason = "not-ready"
	ReasonNotRunning   Reason = "not-running"
	ReasonCheckpoint   Reason = "checkpoint-old"
	ReasonIndexing     Reason = "indexing"

	ReasonSourceData      Reason = "source-data"
	ReasonSourceAgeing    Reason = "source-ageing"
	ReasonSourceStale     Reason = "source-stale"
	ReasonSourceUnscanned Reason = "source-unscanned"
	ReasonSourceByName    Reason = "source-by-name"
	ReasonSourceContract  Reason = "source-contract"
	ReasonSourceUnchecked Reason = "source-unchecked"
	ReasonAddress         Reason = "address"
	ReasonWebhookSilent   Reason = "webhook-silent"

	ReasonExpiry      Reason = "expiry"
	ReasonCertHost    Reason = "certificate-host"
	ReasonWithdrawn   Reason = "withdrawn"
	ReasonRejected    Reason = "rejected"
	ReasonNoWitnesses Reason = "no-cosigning-quorum"
	ReasonNoTolerance Reason = "no-tolerance"
)

// Reasons lists them.
func Reasons() []Reason {
	return []Reason{ReasonConfig, ReasonGenesis, ReasonSecretOpen, ReasonKeyring, ReasonKeyringMode, ReasonPassphrase, ReasonAgent, ReasonCert,
		ReasonCertForeign, ReasonCertKey, ReasonCertEnded, ReasonCertEnds, ReasonCRL, ReasonOwnFiles, ReasonSource, ReasonSourceSilent, ReasonUnsigned, ReasonRulesEnd, ReasonDataWrite,
		ReasonRestoreHold, ReasonRestoreAwaits, ReasonOutdated, ReasonUnpaired, ReasonStandby, ReasonConfigWrite,
		ReasonCatalogueRefused,
		ReasonBrokenUse, ReasonNearLimit, ReasonForwardedCert, ReasonDeleted, ReasonLogDropped,
		ReasonHalfRestored, ReasonForgotten, ReasonSpace, ReasonSlowDisk, ReasonFileSystem, ReasonPortTaken, ReasonPort, ReasonPortSilent, ReasonPeerSilent,
		ReasonPeerRefuses, ReasonPeerForeign, ReasonNoMajority, ReasonClock, ReasonClockUnknown, ReasonLedger, ReasonLocked, ReasonNotReady,
		ReasonNotRunning, ReasonCheckpoint, ReasonIndexing, ReasonSourceData, ReasonSourceStale, ReasonSourceUnscanned,
		ReasonSourceAgeing,
		ReasonSourceContract, ReasonSourceByName, ReasonSourceUnchecked,
		ReasonAddress, ReasonRaftLog, ReasonWebhookSilent, ReasonSick, ReasonRaftPort, ReasonDNS,
		ReasonExpiry, ReasonCertHost, ReasonWithdrawn, ReasonRejected, ReasonNoWitnesses, ReasonNoTolerance,
		ReasonEndpointItem, ReasonEndpointRule, ReasonEndpointGrant, ReasonEndpointStaff, ReasonEndpointScope,
		ReasonEndpointUnchecked, ReasonHolderDown, ReasonHolderStale, ReasonHolderUnknown,
		ReasonQuota, ReasonSuccession, ReasonMatterMoved, ReasonPredecessor, ReasonSignersReplaced,
		ReasonRegisterDown, ReasonBlockKey, ReasonBlockSubject, ReasonWithdrawalPending, ReasonTimestamps,
		ReasonUncorrected, ReasonRefusedRows,
		ReasonRenewalDamaged, ReasonRenewalUnconfirmed, ReasonRenewalUnanswered, ReasonRenewalTooOld,
		ReasonRenewalWaits, ReasonRenewalUnfinished,
		ReasonNoData, ReasonVotersWaiting,
		ReasonTooOld, ReasonUpgradeMode, ReasonUpgradeData, ReasonUpgradeStep, ReasonUpgradeUnchecked}
}

// When a look is not well.
const (
	certEndsSoon = 30 * 24 * time.Hour
	littleSpace  = 5 << 30
	slowSync     = 30 * time.Millisecond // a leader with such a disk hands over
	syncs        = 9
	clockOff     = 5 * time.Second // nobody cosigns for whom the ledger's time is further ahead
	clockDrifts  = time.Second
)

// doctor looks at one node and gathers what it finds.
type doctor struct {
	cfg   host.Config
	clock func() time.Time
	log   *slog.Logger
	found []Finding
	runs  bool // a node answers its administrator in the data directory

	starts     bool // the node is still starting, so its ports and its ledger must be left alone
	allowStart func()

	otherProgram bool             // the node runs another version than this program
	features     []ledger.Feature // that the node's ledger has enabled
	hasFeatures  bool             // features is known

	status    admin.ClusterStatus // of a running node
	diskHangs bool
	nodeHangs bool // it runs, but has not sent its status

	anchors *governance.Anchors // nil when the genesis does not hold
	keys    *keyring.Keyring    // nil when it does not open

	recorded  governance.Membership // the members in a stopped node's ledger
	witnesses []exchange.Dept       // and its witnesses
	issuers   [][]byte              // the CAs that a running node knows

	activePeers map[exchange.Dept]string // the active hosts' addresses in this node's ledger
}

// Doctor looks at everything that the node of a configuration file needs, whether it runs
// or not, and changes nothing. It goes on where it can: one thing that is not well does
// not hide another.
func Doctor(ctx context.Context, path string, o host.Options) []Finding {
	d := &doctor{clock: o.Clock, log: o.Log, activePeers: map[exchange.Dept]string{}}
	var err error
	if d.cfg, err = host.Load(path); err != nil {
		d.add("config", FindingFail, ReasonConfig, err.Error())
		return d.found
	}
	d.add("config", FindingOK, "", path)
	d.findNode(ctx)
	defer d.allowStart()
	if d.runs {
		d.fetchStatus(ctx)
	}
	d.genesis()
	agentHangs := d.agentHangs(ctx)
	if !agentHangs {
		d.keyring()
	}
	if d.keys != nil {
		defer d.keys.Close()
	}
	d.certificates()
	d.renewal()
	d.forwardedCertificates()
	d.ownFiles()
	d.referencedFiles()
	d.data()
	d.ports(ctx)
	d.runningHealth()
	if agentHangs || d.diskHangs { // the remaining checks would hang too, or blame other members
		d.uncheckedEndpoints()
		return d.found
	}
	d.others(ctx)
	if d.nodeHangs { // the remaining checks would wait for it
		d.uncheckedEndpoints()
		return d.found
	}
	d.sources(ctx)
	d.upgrade(ctx)
	d.webhooks(ctx)
	d.timestamps()
	d.restoreHolds(ctx)
	d.awaitedMembers(ctx)
	d.pendingWithdrawals(ctx)
	d.vault(ctx)
	d.withheld(ctx)
	d.signedSystems(ctx)
	d.published(ctx)
	d.memberChanges(ctx)
	d.unansweredBlocks(ctx)
	return d.found
}

// startWithin is how long doctor waits for a node that is starting.
const startWithin = 5 * time.Second

// findNode finds out whether the node runs. If it does not, it cannot start until allowStart is called.
func (d *doctor) findNode(ctx context.Context) {
	var locked bool
	d.allowStart, locked = host.LockStart(ctx, d.cfg, d.log, startWithin)
	d.runs = d.cfg.Runs()
	d.starts = !d.runs && !locked
	if d.runs {
		d.allowStart()
	}
}

// others looks at what only somebody with this node's identity can: the other members, and the
// ledger with them.
func (d *doctor) others(ctx context.Context) {
	id, err := host.LoadIdentity(d.cfg, d.clock(), d.log)
	if err != nil {
		d.allowStart()
		if !slices.ContainsFunc(d.found, func(f Finding) bool { return f.State == FindingFail }) { // or it was said
			d.add("config", FindingFail, ReasonConfig, err.Error())
		}
		return
	}
	defer id.Keys.Close()
	d.ledger(ctx, id) // first: it has the members' addresses
	d.allowStart()
	// Peers refuse a withdrawn or expired node, which says nothing about their health.
	if !slices.ContainsFunc(d.found, func(f Finding) bool {
		return f.Reason == ReasonWithdrawn || f.Reason == ReasonCertEnded && f.Check != "web.cert"
	}) {
		d.peers(ctx, id)
	}
}

func (d *doctor) add(check, state string, why Reason, value string) {
	d.found = append(d.found, Finding{Check: check, State: state, Reason: why, Value: value})
}

// addResult adds a failure when there is an error, and that all is well otherwise.
func (d *doctor) addResult(check string, err error, why Reason, value string) bool {
	if err != nil {
		d.add(check, FindingFail, why, err.Error())
		return false
	}
	d.add(check, FindingOK, "", value)
	return true
}

func (d *doctor) genesis() {
	raw, err := os.ReadFile(d.cfg.Genesis)
	if err == nil {
		d.anchors, err = openGenesis(raw, d.clock())
	}
	if d.addResult("genesis", err, ReasonGenesis, "") {
		d.found[len(d.found)-1].Value = d.anchors.Origin
	}
}

func (d *doctor) keyring() {
	for name, path := range map[string]string{"passphrase_file": d.cfg.PassphraseFile, "web.key": d.cfg.Web.Key} {
		if info, err := os.Stat(path); err == nil && info.Mode().Perm()&0o077 != 0 {
			d.add(name, FindingWarn, ReasonSecretOpen, fmt.Sprintf("%s %v", path, info.Mode().Perm()))
		}
	}
	var err error
	d.keys, err = host.OpenKeyring(d.cfg, gm.Emmansun())
	why := ReasonKeyring
	switch _, noFile := d.cfg.Passphrase(); {
	case errors.Is(err, keyring.ErrPermissions):
		why = ReasonKeyringMode
	case errors.Is(err, keyring.ErrUnavailable):
		why = ReasonAgent
	case errors.Is(err, keyring.ErrPassphrase), err != nil && noFile != nil:
		why = ReasonPassphrase
	}
	d.addResult("keyring", err, why, d.cfg.Keyring)
}

func (d *doctor) certificates() {
	for _, c := range []struct {
		name, path string
		usage      cert.Usage
	}{{"sign_cert", d.cfg.SignCert, cert.Signing}, {"enc_cert", d.cfg.EncCert, cert.Encryption}} {
		d.certificate(c.name, c.path, c.usage)
	}
	if web, err := host.ReadWebCertificate(d.cfg); err != nil {
		d.add("web.cert", FindingFail, ReasonCertKey, err.Error())
	} else if err := checkWebHost(d.cfg, web.Leaf); err != nil {
		d.add("web.cert", FindingFail, ReasonCertHost, err.Error())
	} else {
		d.until("web.cert", web.Leaf.NotAfter)
	}
	if d.anchors != nil {
		lists, err := host.OpenRevocations(d.cfg.CRL, d.anchors.RootDER, d.log, d.clock())
		if err == nil {
			err = lists.CheckNumbers(d.cfg)
		}
		if err != nil || d.cfg.CRL != "" {
			d.addResult("crl", err, ReasonCRL, d.cfg.CRL)
		}
	}
	if d.cfg.PersonCRL != "" {
		p, err := host.OpenPersonLists(d.cfg.PersonCRL, d.log, d.clock)
		if err == nil {
			err = p.Latest().Current(d.clock())
		}
		d.addResult("person_crl", err, ReasonCRL, d.cfg.PersonCRL)
	}
}

func (d *doctor) certificate(name, path string, usage cert.Usage) {
	file, err := os.ReadFile(path)
	var der []byte
	if err == nil {
		der, err = cert.DecodeChain(file)
	}
	var who cert.Identity
	if err == nil {
		who, err = cert.Inspect(der)
	}
	if err != nil {
		d.add(name, FindingFail, ReasonCert, err.Error())
		return
	}
	if d.anchors != nil {
		if _, err := d.anchors.ParsedRoot().Verify(der, d.clock()); err != nil && !errors.Is(err, cert.ErrExpired) {
			d.add(name, FindingFail, ReasonCertForeign, err.Error())
			return
		}
	}
	if who.Dept != string(d.cfg.Department) || who.Usage != usage {
		d.add(name, FindingFail, ReasonCertForeign, fmt.Sprintf("%s, %s", who.Dept, who.Usage))
		return
	}
	if d.keys != nil && !slices.Contains(slices.Concat(d.keys.SignKeys(), d.keys.EncKeys()), who.Key) {
		d.add(name, FindingFail, ReasonCertKey, path)
		return
	}
	if d.clock().Before(who.NotBefore) {
		d.add(name, FindingFail, ReasonClock, who.NotBefore.Local().Format(time.RFC3339))
		return
	}
	d.until(name, who.NotAfter)
}

// until judges when a certificate ends.
func (d *doctor) until(name string, end time.Time) {
	left, value := end.Sub(d.clock()), end.Local().Format(time.RFC3339)
	switch {
	case left < 0:
		d.add(name, FindingFail, ReasonCertEnded, value)
	case left < certEndsSoon:
		d.add(name, FindingWarn, ReasonCertEnds, value)
	default:
		d.add(name, FindingOK, "", value)
	}
}

// ownFiles reads what the department publishes: a node does not start without it.
func (d *doctor) ownFiles() {
	_, _, err := governance.ReadRules(d.cfg.Rules)
	if d.addResult("rules", err, ReasonOwnFiles, d.cfg.Rules) {
		d.signatures()
	}
	_, err = host.ReadAllItems(d.cfg)
	d.addResult("catalogue", err, ReasonOwnFiles, d.cfg.Catalogue)
}

// referencedFiles reads the other files without which a node does not start, and checks the operators' names.
func (d *doctor) referencedFiles() {
	if _, err := host.ReadNotices(gm.Emmansun(), d.cfg.Notices); err != nil {
		d.add("notices", FindingFail, ReasonConfig, err.Error())
	}
	if _, err := host.ReadSystems(d.cfg); err != nil {
		d.add("systems", FindingFail, ReasonConfig, err.Error())
	}
	for _, operator := range d.cfg.Operators {
		if operator.ID == exchange.PortalOperator {
			d.addMessage("operators", FindingWarn, ReasonConfig, exchange.Messagef(
				"rename the operator %s: that name is reserved for the citizen portal, so its requests are refused",
				operator.ID))
		}
	}
}

// signatures looks whether the rules are what two administrators have signed, and until
// when. Without restrictions and a roster nobody at the department can ask.
func (d *doctor) signatures() {
	different := host.UnsignedKinds(gm.Emmansun(), d.cfg)
	for _, kind := range governance.BundleKinds() {
		check := "signed " + string(kind)
		_, m, err := governance.ReadSigned(d.cfg.Rules, kind)
		left := time.Unix(m.NotAfter, 0).Sub(d.clock())
		switch value := time.Unix(m.NotAfter, 0).Local().Format(time.RFC3339); {
		case err != nil:
			d.add(check, FindingFail, ReasonUnsigned, err.Error())
		case m.Version == 0 && (kind == rule.KindRestrictions || kind == rule.KindRoster && len(d.cfg.Operators) > 0):
			d.add(check, FindingFail, ReasonUnsigned, d.cfg.Rules)
		case slices.Contains(different, kind):
			d.add(check, FindingWarn, ReasonUnsigned, d.cfg.Rules)
		case m.Version == 0: // a department that only asks
		case left < 0:
			d.add(check, FindingFail, ReasonRulesEnd, value)
		case left < governance.RenewalWindow:
			d.add(check, FindingWarn, ReasonRulesEnd, value)
		default:
			d.add(check, FindingOK, "", value)
		}
	}
}

// data looks at the data directory, or at where it is going to be.
func (d *doctor) data() {
	c := d.cfg
	if _, err := os.Stat(host.RestoringMarker(c)); err == nil {
		d.add("data", FindingFail, ReasonHalfRestored, c.Data)
		return
	}
	if b, err := os.ReadFile(host.ForgottenMarker(c)); err == nil && !d.runs {
		d.add("data", FindingFail, ReasonForgotten, string(b))
	}
	missing := d.missingData()
	if deleted := host.AbsentData(c); deleted != nil && d.runs {
		d.addMessage("data", FindingFail, ReasonDeleted, deleted)
	}
	dir := c.Data
	for _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) && dir != filepath.Dir(dir); _, err = os.Stat(dir) {
		dir = filepath.Dir(dir)
	}
	took, err := d.timeDisk(dir)
	if d.diskHangs {
		site := health.Site{Member: c.Department, Dirs: c.Data + ", " + c.Vault}
		d.addMessage("data", FindingFail, ReasonSick, health.Disk.Describe(site))
		if free, err := host.FreeSpace(c); err == nil {
			d.found = append(d.found, spaceFinding(free))
		}
		return
	}
	if err == nil && len(filepath.Join(c.Data, admin.SocketName)) > admin.MaxSocketPath {
		err = errors.New("the path is too long for a socket")
	}
	if err != nil || !missing {
		d.addResult("data", err, cmp.Or(StorageReason(err), ReasonDataWrite), c.Data)
	}
	if err != nil {
		return
	}
	d.found = append(d.found, syncFinding(took))
	disk, err := durable.StatDisk(dir)
	if err != nil {
		d.add("disk", FindingWarn, ReasonFileSystem, err.Error())
		return
	}
	d.found = append(d.found, spaceFinding(disk.Free), fileSystemFinding(disk.Type))
}

// syncTime is the median time of a small write with its fsync.
func syncTime(dir string) (median time.Duration, err error) {
	f, err := os.CreateTemp(dir, ".doctor-*")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	var took []time.Duration
	for range syncs {
		begun := time.Now() // a duration is measured, not a time told
		if _, err := f.Write(make([]byte, 4096)); err != nil {
			return 0, err
		}
		if err := f.Sync(); err != nil {
			return 0, err
		}
		took = append(took, time.Since(begun))
	}
	slices.Sort(took)
	return took[syncs/2], nil
}

func syncFinding(median time.Duration) Finding {
	f := Finding{Check: "fsync", State: FindingOK, Value: median.Round(10 * time.Microsecond).String()}
	if median > slowSync {
		f.State, f.Reason = FindingWarn, ReasonSlowDisk
	}
	return f
}

func spaceFinding(free uint64) Finding {
	f := Finding{Check: "space", State: FindingOK, Value: fmt.Sprintf("%.1f GiB", float64(free)/(1<<30))}
	switch {
	case free < host.MinFreeSpace:
		f.State, f.Reason = FindingFail, ReasonSpace
	case free < littleSpace:
		f.State, f.Reason = FindingWarn, ReasonSpace
	}
	return f
}

// fileSystemFinding knows the file systems, by statfs(2), on which an fsync promises nothing
// that outlives the machine, or a lock nothing to another.
func fileSystemFinding(magic int64) Finding {
	f := Finding{Check: "file system", State: FindingOK, Value: fmt.Sprintf("%#x", uint32(magic))}
	for _, known := range []struct {
		magic       int64
		name, state string
	}{{0xef53, "ext4", FindingOK}, {0x58465342, "xfs", FindingOK}, {0x9123683e, "btrfs", FindingOK}, {0x01021994, "tmpfs", FindingFail}, {0x858458f6, "ramfs", FindingFail}, {0x6969, "nfs", FindingFail}, {0x517b, "smb", FindingFail},
		{0xff534d42, "cifs", FindingFail}, {0xfe534d42, "smb2", FindingFail}, {0x65735546, "fuse", FindingWarn}, {0x794c7630, "overlayfs", FindingWarn}} {
		if uint32(known.magic) != uint32(magic) {
			continue
		}
		f.State, f.Value = known.state, known.name
		if known.state != FindingOK {
			f.Reason = ReasonFileSystem
		}
	}
	return f
}
