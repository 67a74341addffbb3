package node_test

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/demo"
)

// TestNetwork runs each scenario on its own cluster.
func TestNetwork(t *testing.T) {
	t.Parallel()
	// Starting a cluster costs more than most scenarios. The three voters and one replica are a cosigning quorum.
	quorum := []exchange.Dept{demo.Gongan, demo.Minzheng, demo.Zhujian, demo.Weijian}
	all := append([]exchange.Dept{demo.Renshe, demo.Shuiwu}, quorum...)
	for _, scenario := range []struct {
		name  string
		run   func(*testing.T, *network)
		nodes []exchange.Dept
	}{
		{"two fields and no more", twoFieldsAndNoMore, all},
		{"no record is an answer", noRecordIsAnAnswer, quorum},
		{"compared and not shown", comparedAndNotShown, quorum},
		{"denials", denials, all},
		{"minors", minors, quorum},
		{"notices", notices, quorum},
		{"confirmed by the person", confirmedByThePerson, quorum},
		{"signed by the person", signedByThePerson, quorum},
		{"corrections", corrections, all},
		{"database out of reach", databaseOutOfReach, all},
		{"service of the department", serviceOfTheDepartment, all},
		{"withdrawn at either side", withdrawnAtEitherSide, quorum},
		{"reads are exact", readsAreExact, quorum},
		{"reads of a case are exact", readsOfACaseAreExact, all},
		{"one key, one entry", oneKeyOneEntry, quorum},
		{"withdrawal races with reads", withdrawalRacesWithReads, quorum},
		{"strange requests", strangeRequests, all},
		{"replays", replays, all},
		{"forged frames", forgedFrames, all},
		{"forged heads", forgedHeads, all},
		{"bad input", badInput, quorum},
		{"smuggled requests", smuggledRequests, quorum},
		{"metrics", metricsAsDocumented, quorum},
		{"prometheus", scrapedByPrometheus, all},
		{"ledger pages", ledgerPages, quorum},
		{"who looked", whoLooked, quorum},
		{"signed requests", signedRequests, quorum},
		{"chunked bodies", chunkedBodies, quorum},
		{"behind nginx", behindNginx, quorum},
		{"curl and openssl", curlAndOpenSSL, quorum},
		{"a module of one's own", ownModule, all},
		{"proven receipts", provenReceipts, all},
		{"signed questions", signedQuestions, quorum},
		{"erased for good", erasedForGood, all},
		{"disclosed to the authority", disclosesWhatItCan, all},
		{"units", units, quorum},
		{"rosters", rosters, quorum},
		{"catalogue and rules while they are used", activations, quorum},
		{"published and read", publishedAndRead, all},
		{"licences", licences, all},
		{"exported as a range", exportsRanges, quorum},
		{"past decisions", pastDecisions, all},
		{"every operation attacked", everyOperationAttacked, quorum},
	} {
		t.Run(scenario.name, func(t *testing.T) {
			t.Parallel()
			n := found(t)
			giveKeys(t, n)
			giveUnits(t, n)
			n.Configure = fetchedLists(t, n, ownSystems(t))
			n.Start(t, scenario.nodes...)
			n.Ready(t)
			scenario.run(t, n)
		})
	}
}
