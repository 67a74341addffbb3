package vault

import (
	"encoding/hex"
	"errors"
	"io/fs"
	"os"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/vaultdir"
)

func (v *Vault) itemName(item exchange.Item) (string, error) {
	tag, err := v.keys.LocalTag(purpose, canon.MustMarshal(location{Format: 2, Item: item}))
	return v.dir.Path(hex.EncodeToString(tag[:]) + vaultdir.ItemSuffix), err
}

// Stored reports whether the vault has ever had a record of the item.
// Deposits count as stored from the start: that a person has handed in nothing proves nothing about them.
func (v *Vault) Stored(item exchange.Item) (bool, error) {
	if item.Class() == exchange.DepositClass {
		return true, nil
	}
	name, err := v.itemName(item)
	if err != nil {
		return false, err
	}
	_, err = os.Stat(name)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// note remembers that there is a record of the item. It comes after the record: whoever is
// stopped between them gives no answer, instead of a wrong one.
func (v *Vault) note(item exchange.Item) error {
	name, err := v.itemName(item)
	if err != nil {
		return err
	}
	if _, err := os.Stat(name); err == nil {
		return nil
	}
	return v.dir.Replace(name, nil)
}
