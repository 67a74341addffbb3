package assemble

import (
	"context"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/accesslist"
	"xinqiao/exchange/internal/citizen/complaint"
	"xinqiao/exchange/internal/citizen/disclosure"
	"xinqiao/exchange/internal/citizen/holdings"
	"xinqiao/exchange/internal/citizen/inquiry"
	"xinqiao/exchange/internal/citizen/owncorrection"
	"xinqiao/exchange/internal/citizen/portal"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/privacy/block"
	"xinqiao/ledger"
)

// Citizen is the services behind the citizen portal and the public site.
type Citizen struct {
	Part
	Network        citizen.Network
	OwnRecords     citizen.OwnRecords
	Representation citizen.Representation
	Corrections    citizen.Corrections
}

// NewCitizen wires the citizen domain. people has the revocation lists of personal certificates.
func NewCitizen(b Base, core Core, supply Supply, work Casework, o Oversight, people *host.PersonLists) Citizen {
	h, p := b.Host, b.Member
	members := func() []exchange.Dept { return slices.Collect(maps.Keys(h.Members())) }
	ready := func() error { return b.Service.Ready("node.Public") }

	network := inquiry.New(inquiry.Config{Member: p, Post: h.Peers.Citizen, Members: members, Revoked: people.Check,
		Record: b.Views.Record, Sync: b.Cluster.SyncWithLeader, Queue: h.Priority.NewQueue(inquiry.Interval),
		MayAct: b.Consents.MayAct, Shared: b.Query.SharedRecorder, Transport: h.OIDC()})
	predecessors := host.NewPredecessors(h)
	blocks := block.New(p, block.Config{Send: network.Send, Audit: b.Views.Record, Predecessor: predecessors.Keys})
	network.HandleMember(block.OpCheck, blocks.Answer)
	records, representation := newOwnRequests(b, network, members, blocks.Blocked)
	corrections := owncorrection.New(p, network, b.Corrections, b.Query.Subjects().About, b.Recovery)
	accesses := accesslist.New(accesslist.Config{Member: p, Network: network, Index: b.Query.Subjects(),
		Deliveries: b.Deliveries.About, Unsent: b.Deliveries.Unsent,
		Misused: o.Misused, Sync: b.Cluster.SyncWithLeader,
		Predecessor: predecessors.Keys})
	held := holdings.New(holdings.Config{Member: p, Network: network, Consents: b.Consents, Cases: work.Cases,
		Deposits: supply.Deposits, About: b.Query.Subjects().About})
	complaints := complaint.New(complaint.Config{Member: p, Journal: core.Events.Journal, Access: accesses.Find,
		Case: held.Case, Audit: b.Views.Record, AuditList: b.Views.RecordList,
		KeptUntil: h.Config.Retention.RecordsUntil,
		Row:       b.Query.Reader(exchange.ByOfficer).Peek, Send: network.Send})
	network.HandleMember(complaint.OpQuestion, complaints.Receive)
	if h.Config.Listen.Portal != "" {
		network.HandleMember(public.OpPortal, func(context.Context, exchange.Dept, []byte) ([]byte, error) {
			return []byte(host.PortalURL(h.Config)), nil
		})
	}

	register := disclosure.New(disclosure.Config{Member: p, Network: network, Ready: ready, Members: members})
	topics := disclosure.NewDesk(register)
	totals := public.NewDeclarer(p, work.Cases.Spared, complaints)
	site := query.Site{Ledger: h.Ledger, Ready: ready, Source: public.Source{Origin: h.Ledger.Origin(),
		Engine: h.ID.Engine, Leaves: h.Store.Leaves, Root: h.Ledger.Root, Matters: b.Publisher.Matters().InForce,
		Parts: h.Ledger.PartSource(), Text: register.RawText, Send: network.Send, Log: h.Log, Yield: h.Priority.Yield}}

	return Citizen{Network: network, OwnRecords: records, Representation: representation,
		Corrections: corrections, Part: Part{
			Owners: []lifecycle.Owner{blocks.Owner(), complaints.Owner(), register.Owner(), topics.Owner(),
				totals.Owner()},
			Jobs:  []Job{complaints.Run, register.Run, b.hourly("failed to declare totals", totals.Declare)},
			Early: []Early{{h.FetchPersonLists, "the revocation lists come from their issuers"}},
			Subscribers: []host.Subscriber{{Entry: register.Note,
				Keep: func(t ledger.VerifiedLeaf) bool { return disclosure.IsStatement(t.Entry) }}},
			Mount: func(f *Frontends) {
				f.Portal = portal.Config{Logins: network, Accesses: accesses, Records: held, Feedback: complaints,
					Statements: accesses, Topics: topics, Priority: h.Priority, OwnRecords: records,
					Corrections: corrections, Representation: representation}
				f.API.Feedback = complaints
				f.API.Blocks = blocks
				f.Console.Complaints, f.Console.Disclosures, f.Console.Topics = complaints, register, topics
				if h.Config.Listen.Portal != "" {
					f.Console.Inquiries, f.Console.PortalURL = network, host.PortalURL(h.Config)
				}
				mountVisits(f, p.Self, network.Visits)
				f.Peer.Citizen = network.Serve
				admin.ExportComplaints().Handle(f.Admin, NoInput(complaints.Sealed))
				admin.SubmitComplaintAnswer().Handle(f.Admin, anyCaller(complaints.Submit))
				admin.ListUnansweredBlocks().Handle(f.Admin, NoInput(blocks.Unanswered))
				admin.ListIncompleteBlocks().Handle(f.Admin, NoInput(blocks.WithoutSubject))
				admin.BuildSite().Handle(f.Admin, site.Build)
			},
			Metrics: func(s metrics.Scrape) {
				s.Gauge("person_crl_not_after_timestamp_seconds",
					"Earliest expiry of a CRL for personal certificates, Unix time; 0 without CRLs.",
					metrics.Unix(people.Latest().Ends()))
			},
		}}
}

// Misused reports which entries have the final verdict of misuse. A citizen learns nothing else of a review.
func (o Oversight) Misused(indices []uint64) (map[uint64]bool, error) {
	outcomes, err := o.Reviews.Outcomes(indices...)
	misused := map[uint64]bool{}
	for index, outcome := range outcomes {
		misused[index] = outcome.Verdict == exchange.VerdictMisuse
	}
	return misused, err
}
