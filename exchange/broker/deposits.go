package broker

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/licence"
)

// Licences returns the department's register of licences, in which deposits are kept too.
func (b *Broker) Licences() *licence.Registry { return b.licences }

// File describes the file in the copy.
func (c *Copy) File() exchange.Part { return c.file }
