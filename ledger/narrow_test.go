package ledger

import ()

// narrower reports whether an authority lasts no longer and has no more reads than it had.
func narrower(old, c *FactChange) bool {
	return c.Type == FactAuthority && old.Action == Set && c.NotBefore == old.NotBefore &&
		(old.NotAfter == 0 || c.NotAfter != 0 && c.NotAfter <= old.NotAfter) && (old.MaxReads == 0 || c.MaxReads != 0 && c.MaxReads <= old.MaxReads)
}
