package itemdraft

// copyOwner does nothing: on Windows a new file inherits the access list of its directory.
func copyOwner(_, _ string) error { return nil }
