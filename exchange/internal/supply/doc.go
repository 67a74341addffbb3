// Package supply is the domain of the data that a department provides.
//
// It owns electronic licences (licence), deposited materials (deposit), delivered tables (delivery, tablefile),
// matches (match, roll), subscriptions to changes (watch), the record of loads (loads), the versions of the vault's
// records (manifest), and what sources share with the node (lookup, vaultdir).
//
// It may import these domains: core. assemble.NewSupply wires it into a node.
package supply
