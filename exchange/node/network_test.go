package node_test

import "testing"

// TestNetwork runs what can share one network of six nodes, all at once.
func TestNetwork(t *testing.T) {
	n := found(t)
	giveKeys(t, n)
	giveUnits(t, n)
	n.change = fetchedLists(t, n, ownSystems(t))
	n.start(t, n.all()...)
	n.ready(t)
	t.Run("erased for good", func(t *testing.T) { erasedForGood(t, n) })
	t.Run("disclosed to the authority", func(t *testing.T) { disclosesWhatItCan(t, n) })
	t.Run("units", func(t *testing.T) { units(t, n) })
	t.Run("at once", func(t *testing.T) {
		for _, c := range []struct {
			name string
			run  func(*testing.T, *network)
		}{
			{"two fields and no more", twoFieldsAndNoMore},
			{"no record is an answer", noRecordIsAnAnswer},
			{"compared and not shown", comparedAndNotShown},
			{"denials", denials},
			{"minors", minors},
			{"notices", notices},
			{"confirmed by the person", confirmedByThePerson},
			{"signed by the person", signedByThePerson},
			{"corrections", corrections},
			{"database out of reach", databaseOutOfReach},
			{"service of the department", serviceOfTheDepartment},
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
			{"prometheus", scrapedByPrometheus},
			{"ledger pages", ledgerPages},
			{"who looked", whoLooked},
			{"signed requests", signedRequests},
			{"chunked bodies", chunkedBodies},
			{"behind nginx", behindNginx},
			{"curl and openssl", curlAndOpenSSL},
			{"a module of one's own", ownModule},
			{"proven receipts", provenReceipts},
			{"signed questions", signedQuestions},
		} {
			t.Run(c.name, func(t *testing.T) {
				t.Parallel()
				c.run(t, n)
			})
		}
	})
	// One after the other: these change what the others' answers rest on, which would then be decided twice,
	// or not be given again.
	t.Run("rosters", func(t *testing.T) { rosters(t, n) })
	t.Run("catalogue and rules while they are used", func(t *testing.T) { activations(t, n) })
	t.Run("published and read", func(t *testing.T) { publishedAndRead(t, n) })
	t.Run("licences", func(t *testing.T) { licences(t, n) })
	t.Run("exported as a range", func(t *testing.T) { exportsRanges(t, n) })
	t.Run("past decisions", func(t *testing.T) { pastDecisions(t, n) })
	t.Run("every operation attacked", func(t *testing.T) { everyOperationAttacked(t, n) })
}
