package exchange

// Codes of malformed or unacceptable messages.
const (
	CodeInternal      Code = "XQ-INTERNAL"
	CodeJSON          Code = "XQ-REQ-JSON"            // not JSON, unknown or duplicate member
	CodeTooLarge      Code = "XQ-REQ-TOO-LARGE"       //
	CodeContentType   Code = "XQ-REQ-CONTENT-TYPE"    //
	CodeField         Code = "XQ-REQ-FIELD"           // a member is missing or malformed
	CodeSubject       Code = "XQ-REQ-SUBJECT"         // the subject's identifier
	CodeNoViews       Code = "XQ-REQ-NO-FIELDS"       // an empty field list would be an existence oracle
	CodeUnknownDept   Code = "XQ-REQ-UNKNOWN-DEPT"    //
	CodeUnknownItem   Code = "XQ-REQ-UNKNOWN-ITEM"    //
	CodeNotFound      Code = "XQ-REQ-NOT-FOUND"       //
	CodeMethod        Code = "XQ-REQ-METHOD"          //
	CodeIdempotency   Code = "XQ-REQ-IDEMPOTENCY-KEY" // missing, malformed
	CodeConflict      Code = "XQ-REQ-KEY-REUSED"      // same idempotency key, other content
	CodeNoticeDone    Code = "XQ-REQ-NOTICE-DONE"     // the notice was delivered already, in another way
	CodeAnswered      Code = "XQ-REQ-ANSWERED"        // the person has answered already, and otherwise
	CodeRefused       Code = "XQ-REQ-REFUSED"         // the person has said no a short while ago
	CodeLost          Code = "XQ-REQ-LOST"            // the legal basis was lost in a restore
	CodeMaybeLost     Code = "XQ-REQ-MAYBE-LOST"      // a restored node has revoked a deposit id that it does not know
	CodeCaseState     Code = "XQ-REQ-CASE-STATE"      // the case or step is not in a state that allows this
	CodeNoCertificate Code = "XQ-REQ-NO-CERTIFICATE"  // no response certificate can be made of this exchange or case
	CodeSheet         Code = "XQ-REQ-SHEET"           // the signed consent sheet is not the planned one
	CodeCursorExpired Code = "XQ-REQ-CURSOR-EXPIRED"  // the event journal no longer has everything behind the cursor
	CodeWebhook       Code = "XQ-REQ-WEBHOOK"         // a webhook did not accept a redelivery
	CodeDocument      Code = "XQ-REQ-DOCUMENT"        // the attachment cannot get a visible annotation
	CodeRate          Code = "XQ-REQ-RATE"            // one system sends too fast
	CodeDenials       Code = "XQ-REQ-DENIALS"         // one system's new duties wait because of its denials
	CodeCorrection    Code = "XQ-REQ-CORRECTION"      // the correction was filed or answered already, and otherwise
	CodeLicence       Code = "XQ-REQ-LICENCE"         // an identifier that is none, or a step that the licence's state does not allow
	CodeNoEndpoint    Code = "XQ-REQ-NO-ENDPOINT"     // the system has no such endpoint, or it is not in force
	CodeEndpoint      Code = "XQ-NODE-ENDPOINT"       // a recorded response does not fit the endpoint's template
	CodeCredentials   Code = "XQ-AUTH-CREDENTIALS"    // missing, unknown or expired
	CodeScope         Code = "XQ-AUTH-SCOPE"          // the system may not do this
	CodeSignature     Code = "XQ-MSG-SIGNATURE"       // forged, or not the certificate's key
	CodeAudience      Code = "XQ-MSG-AUDIENCE"        // addressed to another department
	CodeExpired       Code = "XQ-MSG-EXPIRED"         // expired, or from the future
	CodeReplay        Code = "XQ-MSG-REPLAY"          // a nonce seen before
	CodeSuite         Code = "XQ-MSG-SUITE"           // unknown suite: nothing is negotiated
	CodeEnvelope      Code = "XQ-MSG-ENVELOPE"        // a sealed message does not open or does not bind
	CodeBinding       Code = "XQ-MSG-BINDING"         // answer and ledger entry do not match
	CodeNoQuorum      Code = "XQ-LEDGER-NO-QUORUM"    // nothing can be recorded, so nothing is released
	CodeUnknownResult Code = "XQ-LEDGER-UNDETERMINED" // ask again with the same key
	CodeNotRecorded   Code = "XQ-LEDGER-NOT-RECORDED" // the peer's answer has no entry in this node's ledger
	CodeStale         Code = "XQ-LEDGER-STALE"        // the basis kept changing while deciding
	CodeLedgerBroken  Code = "XQ-LEDGER-INTEGRITY"    // verification failed: this node releases nothing
	CodeReleaseLate   Code = "XQ-LEDGER-RELEASE-LATE" // the release deadline has passed
	CodeRecords       Code = "XQ-LEDGER-RECORDS"      // this department has made as many consents and cases today as the ledger takes
	CodeViews         Code = "XQ-LEDGER-VIEWS"        // one system or person has looked at as much today as the ledger has room for
	CodeIndexing      Code = "XQ-LEDGER-INDEXING"     // the node has started and cannot search all of its entries yet
	CodeArchived      Code = "XQ-LEDGER-ARCHIVED"     // the entries lie in an archive that the node cannot read
	CodeErased        Code = "XQ-LEDGER-ERASED"       // the detail of the exchange was erased, and its answer with it
	CodeNotStamped    Code = "XQ-LEDGER-NOT-STAMPED"  // no time-stamp covers the entry yet
	CodeOutdated      Code = "XQ-LEDGER-OUTDATED"     // another change of the sharing authority was recorded first
	CodeNoStamps      Code = "XQ-LEDGER-NO-STAMPS"    // none covers it, and the node has no time-stamping authority
	CodePeerDown      Code = "XQ-PEER-UNREACHABLE"    //
	CodePeerFault     Code = "XQ-PEER-FAULT"          // the other department's node responded that it has failed
	CodeSource        Code = "XQ-SOURCE-UNAVAILABLE"  //
	CodeMaterial      Code = "XQ-MATERIAL-INVALID"    // a material does not verify
	CodeKeys          Code = "XQ-KEYS-UNAVAILABLE"    // whatever holds this node's keys does not answer
	CodeRestored      Code = "XQ-NODE-RESTORED"       // a restored node awaits the ledger or a confirmation
	CodeStandby       Code = "XQ-NODE-STANDBY"        // this host is not the department's active one
	CodeUpgrade       Code = "XQ-NODE-UPGRADE"        // the node is in upgrade mode: its ledger lacks a feature
	CodeBusy          Code = "XQ-NODE-BUSY"           // a queue is full
	CodeQuota         Code = "XQ-PEER-QUOTA"          // the holder has denied so much that it only counts now
)

// Codes of denial: each is one guard of the decision.
const (
	DenyNoRule       Code = "XQ-DENY-NO-RULE"      // the holder has no rule for this requester and item
	DenyPurpose      Code = "XQ-DENY-PURPOSE"      // the rule does not list the purpose
	DenyMatter       Code = "XQ-DENY-MATTER"       // the rule does not list the matter for this department
	DenyField        Code = "XQ-DENY-FIELD"        // a field is not permitted in the mode asked for
	DenyParam        Code = "XQ-DENY-PARAM"        // a parameter is outside the rule's bounds; the detail names it
	DenyBasis        Code = "XQ-DENY-BASIS"        // the rule does not accept this kind of basis
	DenyNoAuthority  Code = "XQ-DENY-NO-AUTHORITY" // no authority record (consent) for this person and case
	DenyWithdrawn    Code = "XQ-DENY-WITHDRAWN"    // it was withdrawn
	DenyAuthExpired  Code = "XQ-DENY-AUTH-EXPIRED" // outside its validity
	DenyAuthScope    Code = "XQ-DENY-AUTH-SCOPE"   // it does not cover the field, purpose, case or subject
	DenyExhausted    Code = "XQ-DENY-EXHAUSTED"    // its reads are used up
	DenyNoGrant      Code = "XQ-DENY-NO-GRANT"     // no share grant between the departments for the item
	DenyGrantScope   Code = "XQ-DENY-GRANT-SCOPE"  // the grant does not cover field or purpose
	DenyCase         Code = "XQ-DENY-CASE"         // the case is not open for this pair
	DenyRoster       Code = "XQ-DENY-ROSTER"       // the requester has no roster in force that two administrators have signed
	DenyOperator     Code = "XQ-DENY-OPERATOR"     // the operator is not on the roster in the role required
	DenySupervisor   Code = "XQ-DENY-SUPERVISOR"   // a minor's information, and nobody in charge has approved
	DenyUnsigned     Code = "XQ-DENY-UNSIGNED"     // those who ask have to sign and have not, or a signature does not hold
	DenyProbes       Code = "XQ-DENY-PROBES"       // too many guesses about one person's record
	DenyGuardian     Code = "XQ-DENY-GUARDIAN"     // the consent has to be the guardian's
	DenyUnconfirmed  Code = "XQ-DENY-UNCONFIRMED"  // the holder has not heard from the person that the consent is theirs
	DenySubjectKey   Code = "XQ-DENY-SUBJECT-KEY"  // the person's own signature under the consent does not hold
	DenyAssurance    Code = "XQ-DENY-ASSURANCE"    // the consent was given in a way that the rule does not accept
	DenyEmergency    Code = "XQ-DENY-EMERGENCY"    // an emergency of the requester was not reviewed in time, or was none
	DenyBaseline     Code = "XQ-DENY-BASELINE"     // the authority's baseline forbids it
	DenyRequester    Code = "XQ-DENY-REQUESTER"    // the requester's own restriction forbids it
	DenyMember       Code = "XQ-DENY-MEMBER"       // a party is not an active member, or its certificate is not
	DenyRuleExpired  Code = "XQ-DENY-RULE-EXPIRED" // the rule is outside its validity
	DenyBadMessage   Code = "XQ-DENY-BAD-MESSAGE"  // an authenticated department sent an unacceptable request
	DenyJudges       Code = "XQ-DENY-JUDGES"       // the two evaluators disagree, or one failed
	DenyMaterial     Code = "XQ-DENY-MATERIAL"     // the material is revoked or its status is unknown
	DenyIdentity     Code = "XQ-DENY-IDENTITY"     // another name or birth date, or an unclear record
	DenyUnknownItem  Code = "XQ-DENY-UNKNOWN-ITEM" // the holder's catalogue has no such item
	DenyUndetermined Code = "XQ-DENY-UNDETERMINED" // a fact needed for the decision could not be read
)

// Codes of a permitted request that the holder's data cannot answer. They are final until the holder fixes the data.
const (
	DenyQuarantined  Code = "XQ-DENY-DATA-QUARANTINED"  // a row with a damaged identifier could be the subject's
	DenyIncomplete   Code = "XQ-DENY-DATA-INCOMPLETE"   // a row that is not attributed may be the subject's
	DenyBadValue     Code = "XQ-DENY-DATA-VALUE"        // a requested field cannot be read; the detail names it
	DenyRows         Code = "XQ-DENY-DATA-ROWS"         // a list has too many rows (detail "max"), bytes ("size"), or a key twice ("key")
	DenyDocument     Code = "XQ-DENY-DATA-DOCUMENT"     // the holder cannot find people by this kind of document
	DenyIncomparable Code = "XQ-DENY-DATA-INCOMPARABLE" // a value cannot be compared; the detail names the field
)

// Codes of a denied match.
const (
	DenyRollUnlisted Code = "XQ-DENY-ROLL-UNLISTED" // the requester's restrictions do not list the item under rolls
	DenyRollSize     Code = "XQ-DENY-ROLL-SIZE"     // the roll has more people than the rule permits
	DenyRollNames    Code = "XQ-DENY-ROLL-NAMES"    // too many numbers that the holder knows come with another name
	DenyRollUnknown  Code = "XQ-DENY-ROLL-UNKNOWN"  // the holder has no complete roll under this admission
	DenyMatches      Code = "XQ-DENY-MATCHES"       // the rule's matches in 30 days are used up

	DenyProof        Code = "XQ-DENY-PROOF"        // a person's own request has no fresh proof that names it
	DenyRelationship Code = "XQ-DENY-RELATIONSHIP" // it is not confirmed that somebody may act for the subject
)
