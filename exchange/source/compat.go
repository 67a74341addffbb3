package source

import "xinqiao/exchange/internal/supply/lookup"

// ErrDamaged reports a stored record that is not what was put there: changed, moved to another name, sealed by another
// keyring or, with a Manifest, rolled back or deleted.
var ErrDamaged = lookup.ErrDamaged
