package cmd

// inquiryImports covers logins and the list of a person's accesses.
func inquiryImports() map[string][]string {
	return map[string][]string{
		"exchange/internal/citizen": {"exchange", "exchange/lang", "policy"},
		"exchange/internal/inquiry": {"crypto/canon", "crypto/cert", "crypto/envelope", "crypto/gm", "exchange",
			"exchange/grounds", "exchange/internal/citizen", "exchange/internal/party", "exchange/normalize", "ledger",
			"policy"},
	}
}

// portalImports covers the portal's pages.
func portalImports() map[string][]string {
	return map[string][]string{}
}

// feedbackImports covers a person's records, complaints and ratings.
func feedbackImports() map[string][]string {
	return map[string][]string{}
}

// publicImports covers the disclosure register and the public site.
func publicImports() map[string][]string {
	return map[string][]string{}
}
