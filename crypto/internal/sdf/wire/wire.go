// Package wire defines the messages between the key agent and xinqiao-sdf, the process that loads a vendor's SDF
// library. Each is one JSON value, and each request gets one response.
package wire

// The file descriptors in xinqiao-sdf. Libraries print to the standard ones.
const (
	RequestFD  = 3
	ResponseFD = 4
)

// The functions. All but Load are named as in the library.
const (
	Load               = "dlopen"
	OpenDevice         = "SDF_OpenDevice"
	OpenSession        = "SDF_OpenSession"
	GetDeviceInfo      = "SDF_GetDeviceInfo"
	ExportSignKey      = "SDF_ExportSignPublicKey_ECC"
	ExportEncKey       = "SDF_ExportEncPublicKey_ECC"
	GetAccessRight     = "SDF_GetPrivateKeyAccessRight"
	Sign               = "SDF_InternalSign_ECC"
	Decrypt            = "SDF_InternalDecrypt_ECC"
	ImportKey          = "SDF_ImportKeyWithISK_ECC"
	Encrypt            = "SDF_Encrypt"
	DestroyKey         = "SDF_DestroyKey"
	ReleaseAccessRight = "SDF_ReleasePrivateKeyAccessRight"
	CloseSession       = "SDF_CloseSession"
	CloseDevice        = "SDF_CloseDevice"
)

// BufferSize is the size of every buffer that the library gets. It exceeds all structures, also those that vendors
// have extended.
const BufferSize = 1024

// DefaultAlgorithm is the identifier SGD_SM2_3. Many vendors' headers define it as 0x00020400 instead.
const DefaultAlgorithm = 0x00020800

// The variants of Decrypt, which is not in the standard, named by the parameters between session and ciphertext.
const (
	IndexAlgorithm = "index-algorithm"
	AlgorithmIndex = "algorithm-index"
	IndexOnly      = "index"
	Absent         = "absent" // the library has no such function
)

// A Request calls one function.
type Request struct {
	Function  string
	Index     uint32 // of the key
	Input     []byte // the library's path, a PIN, a digest, an SM4 block or an ECCCipher
	Algorithm uint32 // for Decrypt; zero is DefaultAlgorithm
	Variant   string // of Decrypt; empty is IndexAlgorithm
}

// A Response is the result of one call.
type Response struct {
	Failure string // why the function could not be called
	Code    uint32 // its return value
	Output  []byte // the buffer with a structure, or the plaintext
}
