// Package broker conducts an exchange: one department, the requester, obtains data from another, the holder.
//
// Start with [Broker.Ask] in ask.go, which runs at the requester, and [Broker.Answer] in answer.go, which runs at the
// holder. Each step that they call has its own file, ask_STEP.go or answer_STEP.go, and its number in
// exchange/DESIGN.md. Together the steps guarantee that no data is released or decrypted before its access is recorded.
//
// # Messages
//
// The calling system's Question becomes a signed request. The holder's decision and source give a result, which it
// signs as a response and stores as prepared. The reply carries that response back. The requester keeps its verified
// content as a storedAnswer, and returns an Answer. The outcome of a denial is exchange.Refused.
//
// # Terms
//
//   - The calling system is the requester's own software, and the operator is the officer who uses it. A matter is a
//     kind of government service, and a case is one application for it.
//   - An item is a kind of data in the holder's catalogue, named class/name. Its subject is a person or organisation.
//   - A material is one subject's record, signed by the holder so that single fields can be disclosed and verified.
//     A licence is a material that was issued in advance and can be revoked.
//   - A view is a field with a mode of disclosure: its value, a masked value, or only the result of a comparison.
//   - A fact is a versioned value on the ledger, such as a department's rules or a consent's status. The basis of a
//     decision has one slot for each fact, with the version used. Package grounds reads them.
//   - An entry records one access, without personal data: it identifies the subject by tags, keyed hashes that change
//     with each epoch (month). Its Origin is the author's time; elsewhere, Origin is the ledger's name.
//   - The detail ("body") of an entry names the subject, fields and operator. The ledger has only its hash. It is
//     sealed (encrypted) for the two parties and the sharing authority, which governs the members.
//   - In a request, Authority is the legal basis, such as a consent.
//   - The gate is the ledger's last check before a release, and a ledger.Receipt is the token that it demands. A
//     ledger.Gate says whether it also demands cosignatures. The exchange.Receipt in an Answer only tells the calling
//     system where the entry is.
//
// The other files handle what follows an exchange: attachments, acknowledgements, retention and erasure. Consents,
// notices and licences are packages under exchange/internal. They return their record changes to the broker, which
// commits them in one transaction with its own. The broker knows nothing of HTTP, Raft or disk formats.
package broker
