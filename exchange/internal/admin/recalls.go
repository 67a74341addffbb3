package admin

import "xinqiao/exchange"

// RecallQuery names a page of a recall's exchanges.
type RecallQuery struct {
	ID     string `json:"id"`
	Cursor string `json:"cursor,omitempty"`
}

// PublishRecall puts a signed recall on the ledger.
func PublishRecall() Operation[[]byte, exchange.Recall] {
	return withoutTimeout(declare[exchange.Recall]("/recalls/publish", SocketUser, jsonBody[[]byte](maxBody)))
}

// ListRecalls lists the recalls that the department has made or is affected by.
func ListRecalls() Operation[None, exchange.RecallList] {
	return declare[exchange.RecallList]("/recalls", SocketUser, noInput())
}

// ShowRecall returns one of them, with a page of its exchanges.
func ShowRecall() Operation[RecallQuery, exchange.RecallDetail] {
	return declare[exchange.RecallDetail]("/recall", SocketUser, jsonBody[RecallQuery](maxBody))
}

// ConfirmRecall confirms that the department has re-examined the responses of the recall with an ID.
func ConfirmRecall() Operation[string, exchange.Recall] {
	return declare[exchange.Recall]("/recalls/confirm", SocketUser, param[string]("id"))
}
