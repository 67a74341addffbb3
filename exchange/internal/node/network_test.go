package node_test

import (
	"testing"

	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
)

// A scenario runs on a shared cluster of six nodes. It uses its own case numbers, leaves every node running, and must
// also pass alone.
type scenario struct {
	name string
	run  func(*testing.T, *network)
}

// play starts the cluster and runs the scenarios one after another.
func (n *network) play(t *testing.T, scenarios []scenario, configure ...func(*host.Config)) {
	giveKeys(t, n)
	giveUnits(t, n)
	configure = append(configure, fetchedLists(t, n, ownSystems(t, &n.Log)))
	n.Configure = func(c *host.Config) {
		for _, change := range configure {
			change(c)
		}
	}
	n.Start(t, n.All()...)
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			n.Ready(t)
			s.run(t, n)
		})
	}
}

// TestNetwork runs the scenarios that change no rules, rosters or nodes.
func TestNetwork(t *testing.T) {
	t.Parallel()
	foundGMTLS(t).play(t, []scenario{
		{"two fields and no more", twoFieldsAndNoMore},
		{"no record is an answer", noRecordIsAnAnswer},
		{"compared and not shown", comparedAndNotShown},
		{"response certificates", responseCertificates},
		{"denials", denials},
		{"minors", minors},
		{"notices", notices},
		{"confirmed by the person", confirmedByThePerson},
		{"signed by the person", signedByThePerson},
		{"corrections", corrections},
		{"database out of reach", databaseOutOfReach},
		{"overview", overviewOfAll},
		{"service of the department", serviceOfTheDepartment},
		{"traced to the source", tracedToTheSource},
		{"traced while the source is down", tracedWhileTheSourceIsDown},
		{"the holder checks the trace", holderChecksTheTrace},
		{"withdrawn at either side", withdrawnAtEitherSide},
		{"reads are exact", readsAreExact},
		{"reads of a case are exact", readsOfACaseAreExact},
		{"one key, one entry", oneKeyOneEntry},
		{"withdrawal races with reads", withdrawalRacesWithReads},
		{"strange requests", strangeRequests},
		{"replays", replays},
		{"forged frames", forgedFrames},
		{"forged heads", forgedHeads},
		{"bad input", badInput},
		{"smuggled requests", smuggledRequests},
		{"metrics", metricsAsDocumented},
		{"record kinds", func(t *testing.T, n *network) { node.CheckRecordKinds(t, n.Nodes[demodata.Zhujian]) }},
		{"ledger pages", ledgerPages},
		{"who looked", whoLooked},
		{"signed requests", signedRequests},
		{"chunked bodies", chunkedBodies},
		{"proven receipts", provenReceipts},
		{"signed questions", signedQuestions},
	})
}

// TestAdministration runs the scenarios that restart nodes or publish new rules, rosters and catalogues.
func TestAdministration(t *testing.T) {
	t.Parallel()
	found(t).play(t, []scenario{
		{"erased for good", erasedForGood},
		{"disclosed to the authority", disclosesWhatItCan},
		{"units", units},
		{"rosters", rosters},
		{"catalogue and rules while they are used", activations},
		{"an older catalogue", olderCatalogue},
		{"older webhooks and proxies", olderSettings},
		{"older servers", olderServers},
		{"older rules and operators", olderSignedFiles},
		{"published and read", publishedAndRead},
		{"licences", licences},
		{"exported as a range", exportsRanges},
		{"past decisions", pastDecisions},
		{"every operation attacked", everyOperationAttacked},
		{"deadlines of shares", watchedShares},
		{"flood of share steps", floodOfShareSteps},
		{"broken link to the leader", brokenLeaderLink},
	})
}
