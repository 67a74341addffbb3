package overview

import (
	"cmp"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// The reasons why the data of an item is unknown, besides those why its holder is.
const (
	NotAsked Reason = "not-asked" // there is no running node of this release to ask the holder
	Unlisted Reason = "unlisted"  // the holder's report lacks the item
)

// Holdings is what some holders report about their items. The zero value knows nothing.
type Holdings map[exchange.Dept]Holding

// A Holding has the items in a holder's verified report, or the reason why there is no report.
type Holding struct {
	Items  []Item `json:"items,omitempty"`
	Reason Reason `json:"reason,omitempty"`
}

// Data is the state of one item's data at its holder.
type Data struct {
	State  ItemState `json:"state"`            // "unknown", with a Reason, or one of the constants
	Reason Reason    `json:"reason,omitempty"` // why it is unknown
	Time   time.Time `json:"time,omitzero"`    // as Item.DataTime
}

// Data returns the state of an item's data.
func (h Holdings) Data(holder exchange.Dept, name exchange.Item) Data {
	const unknown = ItemState(StateUnknown)
	holding, asked := h[holder]
	if !asked {
		return Data{State: unknown, Reason: NotAsked}
	}
	item := Report{Items: holding.Items}.Item(name)
	if item.State == ItemUnknown {
		return Data{State: unknown, Reason: cmp.Or(holding.Reason, Unlisted)}
	}
	return Data{State: item.State, Time: item.DataTime}
}

// Unknown reports whether the holder has not reported on the item.
func (d Data) Unknown() bool { return d.State == ItemUnknown || d.Reason != "" }

// Age says how old the data is. It is empty for data that is unknown or read live.
func (d Data) Age(now time.Time) lang.Text {
	if d.Time.IsZero() {
		return lang.Text{}
	}
	days := int(now.Sub(d.Time) / (24 * time.Hour))
	switch {
	case days < 1:
		return messages.Text("age.hours", day(d.Time))
	case days == 1:
		return messages.Text("age.day", day(d.Time))
	}
	return messages.Text("age.days", day(d.Time), days)
}

// Text returns the state with the age of the data, or with the reason why it is unknown.
func (d Data) Text(now time.Time) lang.Text {
	state, detail := d.State.Text(), d.Age(now)
	if d.Reason != "" {
		detail = d.Reason.Text()
	}
	if detail == (lang.Text{}) {
		return state
	}
	return lang.Text{ZH: messages.Format(lang.ZH, "state-with", state.ZH, detail.ZH),
		EN: messages.Format(lang.EN, "state-with", state.EN, detail.EN)}
}
