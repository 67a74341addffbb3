package channel

import (
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"hash"
	"slices"

	"github.com/tjfoc/gmsm/gmtls"

	"xinqiao/crypto/gm"
)

const (
	blockSize  = 16
	randomSize = 32
	maxPadding = 256 // with its length byte
	// fullRecord is the length of a record of maxPlaintext bytes, which has a whole block of padding.
	fullRecord = headerLen + blockSize + maxPlaintext + gm.HashSize + blockSize
)

// secrets collects from a handshake what its record keys derive from.
type secrets struct{ master, clientRandom, serverRandom []byte }

// Write takes the line that gmtls gives to a KeyLogWriter, which is its only way to hand out the master secret.
func (s *secrets) Write(line []byte) (int, error) {
	_, err := fmt.Sscanf(string(line), "CLIENT_RANDOM %x %x", &s.clientRandom, &s.master)
	return len(line), err
}

// noteServerHello takes the random from a well-formed ServerHello, where it follows type, length and version.
func (s *secrets) noteServerHello(message []byte) {
	s.serverRandom = slices.Clone(message[1+3+2:][:randomSize])
}

// ciphers expands the master secret (GB/T 38636 6.5.2) into the ciphers with which each side writes, and erases it.
func (s *secrets) ciphers() (client, server *recordCipher, err error) {
	if len(s.master) == 0 || len(s.clientRandom) != randomSize || len(s.serverRandom) != randomSize {
		return nil, nil, fmt.Errorf("%w: gmtls did not reveal the session's secrets", ErrProtocol)
	}
	prf := hmac.New(gm.Emmansun().NewHash, s.master)
	clear(s.master)
	sum := func(parts ...[]byte) []byte {
		prf.Reset()
		prf.Write(slices.Concat(parts...))
		return prf.Sum(nil)
	}
	seed := slices.Concat([]byte("key expansion"), s.serverRandom, s.clientRandom)
	var blocks [3][]byte // the client's MAC key, the server's, and both SM4 keys
	chain := seed
	for i := range blocks {
		chain = sum(chain)
		blocks[i] = sum(chain, seed)
	}
	client, err = newRecordCipher(blocks[0], blocks[2][:gm.SM4KeySize])
	if err != nil {
		return nil, nil, err
	}
	server, err = newRecordCipher(blocks[1], blocks[2][gm.SM4KeySize:])
	return client, server, err
}

// A recordCipher protects the records of one direction with HMAC-SM3 and then SM4-CBC (GB/T 38636 6.3.3.4).
type recordCipher struct {
	block    cipher.Block
	parallel cipher.BlockMode // the same cipher, for independent blocks
	mac      hash.Hash
	sequence uint64
	scratch  [gm.HashSize]byte
}

func newRecordCipher(macKey, key []byte) (*recordCipher, error) {
	block, err := gm.NewRecordBlock(key)
	if err != nil {
		return nil, err
	}
	mac := hmac.New(gm.Emmansun().NewHash, macKey)
	const sequence = 1 // Finished was record 0
	return &recordCipher{block: block, parallel: gm.NewParallelEncrypter(block), mac: mac, sequence: sequence}, nil
}

func appendHeader(b []byte, typ byte, length int) []byte {
	b = binary.BigEndian.AppendUint16(append(b, typ), gmtls.VersionGMSSL)
	return binary.BigEndian.AppendUint16(b, uint16(length))
}

// nextMAC returns the MAC of the next record. It is valid until the following call.
func (c *recordCipher) nextMAC(typ byte, content []byte) []byte {
	prefix := binary.BigEndian.AppendUint64(c.scratch[:0], c.sequence)
	c.sequence++
	c.mac.Reset()
	c.mac.Write(appendHeader(prefix, typ, len(content)))
	c.mac.Write(content)
	return c.mac.Sum(c.scratch[:0])
}

// seal appends a record of at most maxPlaintext bytes of content to b.
func (c *recordCipher) seal(b []byte, typ byte, content []byte) []byte {
	start := len(b) + headerLen
	b = c.appendPlain(b, typ, content)
	iv, plain := b[start:start+blockSize], b[start+blockSize:]
	cipher.NewCBCEncrypter(c.block, iv).CryptBlocks(plain, plain)
	return b
}

// appendPlain appends a record that is not encrypted yet: its header, IV, content, MAC and padding.
func (c *recordCipher) appendPlain(b []byte, typ byte, content []byte) []byte {
	padding := blockSize - (len(content)+gm.HashSize)%blockSize
	length := blockSize + len(content) + gm.HashSize + padding
	b = appendHeader(slices.Grow(b, headerLen+length), typ, length)
	iv := b[len(b) : len(b)+blockSize]
	rand.Read(iv)
	b = append(b[:len(b)+blockSize], content...)
	b = append(b, c.nextMAC(typ, content)...)
	for range padding {
		b = append(b, byte(padding-1))
	}
	return b
}

// sealFull returns the data records for content, whose length is a multiple of maxPlaintext. It overwrites buffer.
//
// CBC encrypts a record one block after the other, but SM4 is several times faster on many blocks at once. Each record
// has its own IV, so the blocks at the same position in all records are encrypted together.
func (c *recordCipher) sealFull(buffer, content []byte) []byte {
	count := len(content) / maxPlaintext
	records := slices.Grow(buffer[:0], count*fullRecord)
	for one := range slices.Chunk(content, maxPlaintext) {
		records = c.appendPlain(records, recordData, one)
	}
	blocks := make([]byte, count*blockSize) // the previous block of each record, at first its IV
	for i := range count {
		copy(blockAt(blocks, i*blockSize), records[i*fullRecord+headerLen:])
	}
	for at := headerLen + blockSize; at < fullRecord; at += blockSize {
		for i := range count {
			previous := blockAt(blocks, i*blockSize)
			subtle.XORBytes(previous, previous, blockAt(records, i*fullRecord+at))
		}
		c.parallel.CryptBlocks(blocks, blocks)
		for i := range count {
			copy(blockAt(records, i*fullRecord+at), blockAt(blocks, i*blockSize))
		}
	}
	return records
}

func blockAt(b []byte, at int) []byte { return b[at : at+blockSize] }

// open decrypts the payload of the next record in place. Wrong padding and a wrong MAC take the same steps and have the
// same result, so that neither tells anything about the plaintext.
func (c *recordCipher) open(typ byte, payload []byte) (content []byte, ok bool) {
	if len(payload)%blockSize != 0 || len(payload) <= blockSize+gm.HashSize {
		return nil, false
	}
	plain := payload[blockSize:]
	cipher.NewCBCDecrypter(c.block, payload[:blockSize]).CryptBlocks(plain, plain)
	padding, valid := paddingOf(plain[gm.HashSize:])
	end := len(plain) - padding - gm.HashSize
	valid &= subtle.ConstantTimeCompare(c.nextMAC(typ, plain[:end]), plain[end:end+gm.HashSize])
	c.mac.Write(plain[end+gm.HashSize:]) // the number of bytes hashed does not depend on the padding
	if valid != 1 || end > maxPlaintext {
		return nil, false
	}
	return plain[:end], true
}

// paddingOf returns the length of the padding that ends b, and 1 if it is valid. It does not branch on b's content.
func paddingOf(b []byte) (length, valid int) {
	last := b[len(b)-1]
	length = int(last) + 1
	valid = subtle.ConstantTimeLessOrEq(length, len(b))
	for i := range min(len(b), maxPadding) {
		outside := subtle.ConstantTimeLessOrEq(length, i)
		valid &= outside | subtle.ConstantTimeByteEq(b[len(b)-1-i], last)
	}
	return subtle.ConstantTimeSelect(valid, length, 1), valid
}
