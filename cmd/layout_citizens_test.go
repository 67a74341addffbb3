package cmd

// inquiryImports covers logins and the list of a person's accesses.
func inquiryImports() map[string][]string {
	return map[string][]string{
		"exchange/internal/citizen": {"exchange", "exchange/lang", "policy"},
		"exchange/internal/citizen/accesslist": {"crypto/canon", "exchange", "exchange/grounds", "exchange/internal/citizen",
			"exchange/internal/core/glossary", "exchange/internal/citizen/inquiry", "exchange/internal/core/party", "ledger",
			"exchange/normalize", "ledger/verify", "policy/authority"},
		"exchange/internal/core/glossary": {"exchange", "exchange/internal/core/party", "exchange/lang", "policy"},
		"exchange/internal/citizen/inquiry": {"crypto/canon", "crypto/cert", "crypto/envelope", "crypto/gm", "exchange",
			"exchange/grounds", "exchange/internal/citizen", "exchange/internal/core/party", "exchange/normalize", "ledger",
			"policy"},
	}
}

// portalImports covers the portal's pages.
func portalImports() map[string][]string {
	return map[string][]string{
		"exchange/internal/citizen/portal": {"crypto/cert", "crypto/gm", "exchange", "exchange/internal/citizen",
			"exchange/internal/core/webui", "exchange/lang", "exchange/normalize", "policy"},
		"exchange/internal/core/webui": {"exchange/lang"},
	}
}

// feedbackImports covers a person's records, complaints and ratings.
func feedbackImports() map[string][]string {
	return map[string][]string{
		"exchange/internal/citizen/complaint": {"crypto/canon", "crypto/envelope", "crypto/gm", "exchange",
			"exchange/internal/core/audit", "exchange/internal/citizen", "exchange/internal/core/event",
			"exchange/internal/core/jobs", "exchange/internal/core/party", "exchange/internal/core/records", "ledger",
			"policy/calendar", "policy/profile"},
		"exchange/internal/citizen/holdings": {"exchange", "exchange/cases", "exchange/internal/casework",
			"exchange/internal/citizen", "exchange/internal/privacy/consent", "exchange/internal/supply/deposit",
			"exchange/internal/core/glossary", "exchange/internal/core/party", "exchange/lang", "ledger", "policy",
			"policy/authority"},
	}
}

// publicImports covers the disclosure register and the public site.
func publicImports() map[string][]string {
	return map[string][]string{
		"cmd/xinqiao/internal/sitedir": {"ledger/durable"},
		"exchange/internal/citizen/disclosure": {"crypto/canon", "crypto/gm", "exchange", "exchange/internal/citizen",
			"exchange/internal/core/jobs", "exchange/internal/core/party", "exchange/internal/core/records", "exchange/lang", "ledger",
			"policy/calendar"},
		"exchange/internal/citizen/public": {"crypto/canon", "crypto/gm", "exchange", "exchange/grounds",
			"exchange/internal/citizen", "exchange/internal/citizen/disclosure", "exchange/internal/core/party",
			"exchange/internal/core/records", "exchange/lang", "ledger", "policy", "policy/authority", "policy/calendar",
			"policy/matter"},
	}
}

// addPublicUsers extends the lists of the packages that use the register and the public site.
func addPublicUsers(all map[string][]string) {
	for user, imports := range map[string][]string{
		"cmd/xinqiao":                  {"cmd/xinqiao/internal/sitedir"},
		"exchange/console":             {"exchange/internal/citizen", "exchange/internal/citizen/disclosure"},
		"exchange/node":                {"exchange/internal/citizen/disclosure", "exchange/internal/citizen/public"},
		"exchange/node/internal/query": {"exchange/internal/citizen/public"},
	} {
		all[user] = append(all[user], imports...)
	}
}
