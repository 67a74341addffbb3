package api

import (
	"time"

	"xinqiao/exchange"
)

// NoticePage is a page of the notices that are due.
type NoticePage struct {
	Notices []OwedNotice `json:"notices"`
	Next    string       `json:"next,omitempty"`
}

// OwedNotice is exchange.OwedNotice in JSON.
type OwedNotice struct {
	ID        string               `json:"id"`
	State     exchange.NoticeState `json:"state"`
	Due       time.Time            `json:"due"`
	Subject   exchange.Subject     `json:"subject"`
	Guardian  *exchange.Subject    `json:"guardian,omitempty"`
	Agent     *exchange.Subject    `json:"agent,omitempty"`
	Relative  *exchange.Subject    `json:"relative,omitempty"`
	Blocked   bool                 `json:"blocked,omitempty"`
	Holder    exchange.Dept        `json:"holder"`
	Requester exchange.Dept        `json:"requester"`
	Unit      exchange.Unit        `json:"unit,omitempty"`
	Item      exchange.Item        `json:"item"`
	Fields    []exchange.View      `json:"fields"`
	Outcome   exchange.Outcome     `json:"outcome"`
	Purpose   exchange.Purpose     `json:"purpose"`
	Matter    exchange.Matter      `json:"matter"`
	Case      exchange.Case        `json:"case"`
	Basis     string               `json:"basis"`
	At        time.Time            `json:"at"`
	Retain    string               `json:"retain,omitempty"`
	Receipt   *Receipt             `json:"receipt"`
	Template  exchange.Template    `json:"template"`
	Text      string               `json:"text"`
	TextEN    string               `json:"textEn"`
	Deferral  *exchange.Deferral   `json:"deferral,omitempty"`
	Deferred  uint32               `json:"deferred,omitempty"`
	Delivery  *exchange.Delivery   `json:"delivery,omitempty"`
	Exchanges []string             `json:"exchanges,omitempty"`
}
