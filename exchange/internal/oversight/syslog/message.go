package syslog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/policy/misuse"
)

// An event is all that leaves the node. No field may hold free text, or identify a citizen or a case.
type event struct {
	ID        string           `json:"id"`
	Time      time.Time        `json:"time"`
	Type      string           `json:"type"`
	Actor     string           `json:"actor"`
	Result    string           `json:"result"`
	Action    string           `json:"action,omitempty"`
	Address   string           `json:"address,omitempty"`
	Index     *uint64          `json:"index,omitempty"`
	Requester exchange.Dept    `json:"requester,omitempty"`
	Holder    exchange.Dept    `json:"holder,omitempty"`
	Item      exchange.Item    `json:"item,omitempty"`
	Purpose   exchange.Purpose `json:"purpose,omitempty"`
	Reasons   []exchange.Code  `json:"reasons,omitempty"`
	Count     int              `json:"count,omitempty"`
	Since     time.Time        `json:"since,omitzero"`
	Flag      string           `json:"flag,omitempty"`
	Rule      misuse.Rule      `json:"rule,omitempty"`
	Severity  string           `json:"severity,omitempty"`
}

// The framings of RFC 6587, section 3.4.
const byOctets, byLine = "octets", "line"

// The priorities of the facility "log audit" (RFC 5424, section 6.2.1).
const warning, info, debug = 13*8 + 4, 13*8 + 6, 13*8 + 7

var (
	longNumber = regexp.MustCompile(`\d{11}`) // as in a mobile or identity number
	notInName  = regexp.MustCompile(`[^!-~]`)
)

// appendTo appends the event as a framed RFC 5424 message. The fields are JSON, which escapes line ends; structured
// data would need a registered enterprise number.
func (e event) appendTo(frames []byte, self exchange.Dept, framing string) []byte {
	priority := info
	switch e.Result {
	case "denied", "refused", "failed", "missing", "raised":
		priority = warning
	case "sent":
		priority = debug
	}
	e.ID, e.Time, e.Actor = string(self)+"/"+e.ID, e.Time.UTC(), cmp.Or(e.Actor, string(self))
	if _, fault := audit.CleanText(e.Actor, 100); fault != "" || longNumber.MatchString(e.Actor) {
		e.Actor = "(withheld)"
	}
	body, _ := json.Marshal(e) // it has only texts, numbers and the node's own times
	message := fmt.Sprintf("<%d>1 %s %s xinqiao - %.32s - %s", priority, e.Time.Format("2006-01-02T15:04:05.000Z"),
		self, notInName.ReplaceAllString(e.Type, "-"), body)
	if framing == byLine {
		return fmt.Appendln(frames, message)
	}
	return fmt.Appendf(frames, "%d %s", len(message), message)
}
