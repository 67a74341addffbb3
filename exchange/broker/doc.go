// Package broker conducts an exchange: one department, the requester, obtains data from another, the holder.
//
// Start with [Broker.Ask] in ask.go, which runs at the requester, and [Broker.Answer] in answer.go, which runs at the
// holder. Each step that they call has its own file, ask_STEP.go or answer_STEP.go, and its number in
// exchange/DESIGN.md. Together the steps guarantee that no data is released or decrypted before its access is recorded.
//
// # Terms
//
//   - The calling system is the requester's own software, and the operator is the officer who uses it.
//   - An item is a kind of data in the holder's catalogue. The subject is the person or organisation that it is about.
//   - A material is one subject's record, signed by the holder so that single fields can be disclosed and verified.
//     A licence is a material that was issued in advance and can be revoked.
//   - A view is a field with a mode of disclosure: its value, a masked value, or only the result of a comparison.
//   - A fact is a versioned value on the ledger, such as a department's rules or the status of a consent. The basis of
//     a decision lists the versions that it used. Package grounds reads them.
//   - An entry records one access on the ledger, without personal data. It contains the hash of the detail (also "body"),
//     which names the subject, fields and operator, and is encrypted for the two parties and the sharing authority.
//   - The sharing authority governs the members. In a request, Authority is the legal basis, such as a consent.
//   - To seal is to encrypt and authenticate.
//
// The other files handle what follows an exchange: attachments, acknowledgements, retention and erasure. Consents,
// notices and licences are packages under exchange/internal. They return their record changes to the broker, which
// commits them in one transaction with its own. The broker knows nothing of HTTP, Raft or disk formats.
package broker
