package exchange

import "time"

// OwedNotice is what this department has to tell a person about an access that it was
// answered on (告知, PIPL Arts. 17, 18, 23 and 35): who got what about them, from whom,
// why, on which basis and for how long. It names fields and holds none of their values.
type OwedNotice struct {
	ID        string      // of the exchange
	State     NoticeState //
	Due       time.Time   // since when it is due or, of a deferred one and in an emergency, from when on
	Subject   Subject     // whom the access was about
	Guardian  *Subject    // who has to be told in a minor's place; nil: the subject
	Relative  *Subject    // who has to be told in the place of somebody who has died: it was for them
	Agent     *Subject    // who consented for the subject, and has to be told as well
	Holder    Dept        //
	Requester Dept        // this department
	Unit      Unit        // the part of it whose operator has asked
	Item      Item        //
	Views     []View      // what was asked for and, when Allowed, received
	Outcome   Outcome     // Allowed or NoRecord
	Purpose   Purpose     //
	Matter    Matter      //
	Case      Case        //
	Basis     string      // "consent", "statutory_duty", …
	At        time.Time   // when this department got the answer
	Retain    string      // how long it may keep it (ISO 8601 duration)
	Receipt   Receipt     // of the access
	Template  Template    // what Text and TextEN are made from
	Text      string      // ready to be sent, Chinese
	TextEN    string      //
	Deferral  *Deferral   // the latest, over or not
	Deferred  uint32      // how often
	Delivery  *Delivery   // of a delivered one
	// Exchanges lists the accesses of a notice that covers several in one case. The texts then cover all of them, the
	// other fields describe the first, and ID is the notice's own.
	Exchanges []string
	// Blocked says that the guardian, agent or relative is left out because of a block, and must not get the notice.
	Blocked bool
}

// NoticeState says what has become of a notice. The zero NoticeState is none.
type NoticeState string

// The states. A deferred notice is due again by itself when its date comes.
const (
	NoticeDue       NoticeState = "due"
	NoticeDeferred  NoticeState = "deferred"
	NoticeDelivered NoticeState = "delivered"
)

// Template names one version of the text of notices. A version is never changed.
type Template struct {
	Name    string `json:"name"`
	Version uint32 `json:"version"`
	Hash    string `json:"hash"` // SM3 of its file, hexadecimal
}

// Withholding is why a person is not told yet.
type Withholding string

// The reasons that the law accepts.
const (
	Confidentiality Withholding = "confidentiality" // PIPL Art. 18(1): a law demands secrecy
	ObstructsDuty   Withholding = "obstructs_duty"  // PIPL Art. 35: telling would obstruct a statutory duty
)

// Deferral withholds a notice until a date on which the reason is looked at again.
type Deferral struct {
	Reason     Withholding `json:"reason"`
	Until      time.Time   `json:"until"`
	Supervisor Operator    `json:"supervisor"` // who approved it
}

// A RequestDeferral is a Deferral that is part of the request, so that the holder knows of it too.
type RequestDeferral struct {
	Reason Withholding `json:"reason"`
	Until  time.Time   `json:"until"` // whole seconds
}

// Delivery is how a person was told.
type Delivery struct {
	Channel string    `json:"channel"` // a code of the department's own list, "sms"
	At      time.Time `json:"at"`
}
