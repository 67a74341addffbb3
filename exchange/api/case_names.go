package api

// CaseNames keeps a calling system from going around a case in which a party's name is not cleared.
type CaseNames interface {
	// CheckBasis refuses a request on a legal basis that such a case has for the party.
	CheckBasis(authority string) error
	// CheckResponse refuses a read of a response that such a case holds back.
	CheckResponse(id string) error
}

func (s *server) checkBasis(authority string) error {
	if s.cfg.CaseNames == nil {
		return nil
	}
	return s.cfg.CaseNames.CheckBasis(authority)
}

func (s *server) checkResponse(id string) error {
	if s.cfg.CaseNames == nil {
		return nil
	}
	return s.cfg.CaseNames.CheckResponse(id)
}
