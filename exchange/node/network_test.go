package node_test

import "testing"

// TestNetwork runs each scenario on its own cluster.
func TestNetwork(t *testing.T) {
	t.Parallel()
	for name, scenario := range map[string]func(*testing.T, *network){
		"two fields and no more":      twoFieldsAndNoMore,
		"no record is an answer":      noRecordIsAnAnswer,
		"compared and not shown":      comparedAndNotShown,
		"denials":                     denials,
		"minors":                      minors,
		"notices":                     notices,
		"confirmed by the person":     confirmedByThePerson,
		"signed by the person":        signedByThePerson,
		"corrections":                 corrections,
		"database out of reach":       databaseOutOfReach,
		"service of the department":   serviceOfTheDepartment,
		"withdrawn at either side":    withdrawnAtEitherSide,
		"reads are exact":             readsAreExact,
		"reads of a case are exact":   readsOfACaseAreExact,
		"one key, one entry":          oneKeyOneEntry,
		"withdrawal races with reads": withdrawalRacesWithReads,
		"strange requests":            strangeRequests,
		"replays":                     replays,
		"forged frames":               forgedFrames,
		"forged heads":                forgedHeads,
		"bad input":                   badInput,
		"smuggled requests":           smuggledRequests,
		"metrics":                     metricsAsDocumented,
		"prometheus":                  scrapedByPrometheus,
		"ledger pages":                ledgerPages,
		"who looked":                  whoLooked,
		"signed requests":             signedRequests,
		"chunked bodies":              chunkedBodies,
		"behind nginx":                behindNginx,
		"curl and openssl":            curlAndOpenSSL,
		"a module of one's own":       ownModule,
		"proven receipts":             provenReceipts,
		"signed questions":            signedQuestions,
		"erased for good":             erasedForGood,
		"disclosed to the authority":  disclosesWhatItCan,
		"units":                       units,
		"rosters":                     rosters,
		"catalogue and rules while they are used": activations,
		"published and read":                      publishedAndRead,
		"licences":                                licences,
		"exported as a range":                     exportsRanges,
		"past decisions":                          pastDecisions,
		"every operation attacked":                everyOperationAttacked,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := found(t)
			giveKeys(t, n)
			giveUnits(t, n)
			n.Configure = fetchedLists(t, n, ownSystems(t))
			n.Start(t, n.All()...)
			n.Ready(t)
			scenario(t, n)
		})
	}
}
