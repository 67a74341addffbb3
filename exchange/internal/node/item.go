package node

import "xinqiao/exchange/internal/node/editing/itemdraft"

type (
	// ItemDraft describes an item to add to a node's files; its Add method drafts and writes it.
	ItemDraft = itemdraft.Request
	// DraftedItem describes what ItemDraft.Add has written.
	DraftedItem = itemdraft.Result
	// ItemInputError lists the answers that an ItemDraft lacks.
	ItemInputError = itemdraft.InputError
)
