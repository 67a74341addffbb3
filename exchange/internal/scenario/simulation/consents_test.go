//go:build long && !race

package simulation

type consentState struct{}

func consentActions() []action { return nil }

func officerActions() []action { return nil }

func (s *simulation) setUpConsents() {}
