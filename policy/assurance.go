package policy

// Assurance says who vouches that the subject gave an authority, and how. It is what the
// requester's record claims, but for C1, which the holder verifies (Authority.OwnKey): what else
// it has to know for itself, its rule has confirmed (Rule.Confirm).
type Assurance string

// The levels of assurance.
const (
	C1        Assurance = "C1" // the subject's own key (Electronic Signature Law Art. 13)
	C2        Assurance = "C2" // authenticated by the government identity platform, witnessed by the department
	C3        Assurance = "C3" // at a window, on paper, before two officers
	C4        Assurance = "C4" // a guardian as in C1 to C3, with evidence of guardianship
	C5        Assurance = "C5" // an agent as in C1 to C3, by a written mandate (Civil Code Arts. 161 to 169)
	C6        Assurance = "C6" // an organisation's representative as in C1 to C3, with evidence of its seal
	Statutory Assurance = "S"  // no signature of the subject: a statutory duty
	Relative  Assurance = "D"  // nor here: the subject has died, and a near relative has proven that and their kinship
	Declared  Assurance = "E"  // nor here: two officers have declared an emergency
	Requested Assurance = "R"  // the person asks, with a proof that the holder verifies
	Ordered   Assurance = "O"  // two officers of a court have signed its order, which the holder verifies
)

// Consents lists the levels that a rule may ask of a consent.
func Consents() []Assurance { return []Assurance{C1, C2, C3, C4, C5, C6} }
