package admin

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
)

// A HoldingsQuery names the holders to ask about their items.
type HoldingsQuery struct {
	Holders []exchange.Dept `json:"holders"`
	// Wait gives a slow holder two seconds. Otherwise its recent report is used.
	Wait bool `json:"wait,omitempty"`
}

// Holdings returns what holders report about the data of their items.
func Holdings() Operation[HoldingsQuery, overview.Holdings] {
	return declare[overview.Holdings]("/holdings", SocketUser, jsonBody[HoldingsQuery](maxBody))
}
