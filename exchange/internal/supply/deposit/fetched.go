package deposit

import (
	"fmt"

	"xinqiao/exchange"
)

// NoteFetched remembers, by a keyed hash, that another department has released a file to this one.
func (k *Keeper) NoteFetched(file exchange.Part) error {
	key, err := k.taggedKey(fetchedKey, file.Hash)
	if err != nil {
		return err
	}
	change, err := k.table.Set(key, k.cfg.Member.Clock().AddDate(exchange.MaxDepositYears, 0, 0), record{})
	if err != nil {
		return err
	}
	return k.cfg.DB.Commit(change)
}

// refuseFetched refuses a file that came through the exchange. As a deposit it would escape its holder's rules, and
// outlast a revocation.
func (k *Keeper) refuseFetched(fields []exchange.LicenceField) error {
	for i, f := range fields {
		file, ok := exchange.ParsePart(f.Value)
		if !ok {
			continue
		}
		key, err := k.taggedKey(fetchedKey, file.Hash)
		if err != nil {
			return err
		}
		if _, fetched, err := k.table.Get(key); err != nil {
			return err
		} else if fetched {
			return invalid(fmt.Sprint("/fields/", i),
				"this department has fetched the file from another, and may not pass it on",
				"deposit only what the person has handed in; others ask the department that holds this file")
		}
	}
	return nil
}
