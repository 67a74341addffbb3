package broker

import "xinqiao/exchange/internal/records"

// Store keeps records by kind and key.
type Store = records.Store

// Change is one key's new value, or its deletion.
type Change = records.Change
