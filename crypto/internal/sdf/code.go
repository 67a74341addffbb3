package sdf

import (
	"fmt"
	"strings"
)

// A Code is a return value of an SDF function other than SDR_OK.
type Code uint32

const (
	codeBase        Code = 0x01000000
	codeCommFail         = codeBase + 3
	codeHardFail         = codeBase + 4
	codeOpenDevice       = codeBase + 5
	codeOpenSession      = codeBase + 6
)

// codeNames has the name and meaning of each code from codeBase+1 on.
const codeNames = `UNKNOWERR unknown error
NOTSUPPORT function not supported
COMMFAIL cannot communicate with the device
HARDFAIL the device does not respond
OPENDEVICE cannot open the device
OPENSESSION cannot open a session
PARDENY no access to the private key
KEYNOTEXIST no such key
ALGNOTSUPPORT algorithm not supported
ALGMODNOTSUPPORT algorithm mode not supported
PKOPERR public key operation failed
SKOPERR private key operation failed
SIGNERR signing failed
VERIFYERR verification failed
SYMOPERR symmetric operation failed
STEPERR calls out of order
FILESIZEERR file too large
FILENOEXIST no such file
FILEOFSERR invalid file offset
KEYTYPEERR wrong key type
KEYERR invalid key
ENCDATAERR invalid ciphertext
RANDERR random number generation failed
PRKRERR access to the private key denied
MACERR MAC operation failed
FILEEXISTS file exists
FILEWERR cannot write the file
NOBUFFER out of storage
INARGERR invalid input argument
OUTARGERR invalid output argument`

// Error returns the code's name, number and meaning.
func (c Code) Error() string {
	names := strings.Split(codeNames, "\n")
	if c <= codeBase || c > codeBase+Code(len(names)) {
		return fmt.Sprintf("error 0x%08X (see the vendor's manual)", uint32(c))
	}
	name, meaning, _ := strings.Cut(names[c-codeBase-1], " ")
	return fmt.Sprintf("SDR_%s 0x%08X (%s)", name, uint32(c), meaning)
}

// outage reports whether the code means that the device was not reached.
func (c Code) outage() bool {
	return c == codeCommFail || c == codeHardFail || c == codeOpenDevice || c == codeOpenSession
}
