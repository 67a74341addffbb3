//go:build long && !race

package simulation

type jointState struct{}

func jointActions() []action { return nil }

func sharingActions() []action { return nil }
