package normalize

import "fmt"

const idFormat = "%d %q %q %t %d %d %d"

// GobEncode implements gob.GobEncoder, so that a cached ID keeps what CouldBe needs. The format is not stable.
func (id ID) GobEncode() ([]byte, error) {
	r := id.rounded
	return fmt.Appendf(nil, idFormat, id.State, id.Key, id.Cause, id.masked, r.length, r.low, r.high), nil
}

// GobDecode implements gob.GobDecoder.
func (id *ID) GobDecode(b []byte) error {
	r := &id.rounded
	_, err := fmt.Sscanf(string(b), idFormat, &id.State, &id.Key, &id.Cause, &id.masked, &r.length, &r.low, &r.high)
	return err
}
