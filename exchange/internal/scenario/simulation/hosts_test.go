//go:build long && !race

package simulation

func hostActions() []action { return nil }
