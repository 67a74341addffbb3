package gm

import esm2 "github.com/emmansun/gmsm/sm2"

// MessageDigest returns SM3(ZA ‖ msg) under DefaultUID (GB/T 32918.2), which is the input of a device that signs.
func MessageDigest(key PublicKey, msg []byte) (Digest, error) {
	if key.IsZero() {
		return Digest{}, ErrKey
	}
	digest, err := esm2.CalculateSM2Hash(key.emmansun(), msg, []byte(DefaultUID))
	if err != nil {
		return Digest{}, err
	}
	return Digest(digest), nil
}
