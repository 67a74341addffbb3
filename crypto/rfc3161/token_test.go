package rfc3161_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/asn1"
	"errors"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/rfc3161"
	"xinqiao/crypto/rfc3161/tsatest"
)

func element(tag byte, parts ...[]byte) []byte {
	return must(asn1.Marshal(asn1.RawValue{Class: int(tag >> 6), Tag: int(tag & 0x1f), IsCompound: tag&0x20 != 0,
		Bytes: slices.Concat(parts...)}))
}

// info returns a TSTInfo for data, with optional fields.
func info(genTime string, optional ...[]byte) []byte {
	digest := sha256.Sum256([]byte(data))
	algorithm := element(0x30, must(asn1.Marshal(asn1.ObjectIdentifier{2, 16, 840, 1, 101, 3, 4, 2, 1})))
	policy := element(6, []byte{0x69}, bytes.Repeat([]byte{0x81}, 17), []byte{1}) // 2.25 and a UUID
	return element(0x30, []byte{2, 1, 1}, policy, element(0x30, algorithm, element(4, digest[:])), []byte{2, 1, 7},
		element(0x18, []byte(genTime)), slices.Concat(optional...))
}

func TestOptionalFields(t *testing.T) {
	t.Parallel()
	a := tsatest.New(tsatest.Config{Now: issued})
	const genTime = "20310506070809.120Z"
	accuracy := element(0x30, []byte{2, 1, 2}, []byte{0x80, 1, 3}, []byte{0x81, 1, 4})
	yes := []byte{1, 1, 0xff}
	name := element(0xa0, element(0x82, []byte("tsa.example")))
	extension := func(critical []byte) []byte {
		return element(0xa1, element(0x30, []byte{6, 1, 42}, critical, element(4)))
	}
	for i, c := range []struct {
		info  []byte
		later time.Duration
		err   error
	}{
		{info(genTime), 0, nil},
		{info("20310506150809.12+0800"), 0, nil},
		{info(genTime, accuracy, yes, []byte{2, 1, 9}, name, extension(nil)), 2003004 * time.Microsecond, nil},
		{info(genTime, element(0x30), []byte{1, 1, 0}, name), 0, nil},
		{info(genTime, name, extension(yes)), 0, rfc3161.ErrUnsupported},
		{info(genTime, extension(yes)), 0, rfc3161.ErrUnsupported},
		{info(genTime, element(0x30, []byte{2, 1, 0xff})), 0, rfc3161.ErrInvalid},
		{info(genTime, element(0x30, []byte{2, 5, 1, 0, 0, 0, 0})), 0, rfc3161.ErrInvalid},
		{info("20310506070809"), 0, rfc3161.ErrInvalid},
		{[]byte("a letter"), 0, rfc3161.ErrInvalid},
	} {
		got, err := verify(a.Sign(c.info), issued(), a.Root)
		if !errors.Is(err, c.err) || err == nil && got.NoLaterThan.Sub(issued()) != c.later {
			t.Errorf("case %d: %v, %v", i, got.NoLaterThan, err)
		}
	}
}

// streamed rewrites DER with indefinite lengths, and with each octet string in two pieces.
func streamed(der []byte) (ber []byte) {
	for len(der) > 0 {
		var value asn1.RawValue
		der = must(asn1.Unmarshal(der, &value))
		switch tag := value.FullBytes[0]; {
		case value.IsCompound:
			ber = slices.Concat(ber, []byte{tag, 0x80}, streamed(value.Bytes), []byte{0, 0})
		case tag == 4:
			ber = append(ber, element(0x24, element(4, value.Bytes[:1]), element(4, value.Bytes[1:]))...)
		default:
			ber = append(ber, value.FullBytes...)
		}
	}
	return ber
}

func TestReplies(t *testing.T) {
	t.Parallel()
	a := tsatest.New(tsatest.Config{Now: issued})
	request := must(rfc3161.NewRequest(rfc3161.SHA256, []byte(data), "1.2.3.9"))
	reply := a.Reply(request.DER)
	token := must(request.Accept(reply))
	if token.Policy != "1.2.3.9" || !bytes.Equal(must(request.Accept(streamed(reply))).DER, token.DER) {
		t.Errorf("policy %s, or the reply in BER gives another token", token.Policy)
	}
	_, err := request.Accept(tsatest.Rejection("余额不足\n"))
	wantError(t, err, rfc3161.ErrRejected, `status 2, badRequest, "余额不足\n"`)
	replyTo := func(h rfc3161.Hash, data string) []byte {
		return a.Reply(must(rfc3161.NewRequest(h, []byte(data), "1.2.3.9")).DER)
	}
	for _, c := range []struct {
		reply []byte
		want  string
	}{
		{replyTo(rfc3161.SHA256, data), "nonce"},
		{replyTo(rfc3161.SHA256, "other"), "other data"},
		{replyTo(rfc3161.SM3, data), "other data"},
		{a.Reply(bytes.Replace(request.DER, []byte{6, 3, 42, 3, 9}, []byte{6, 3, 42, 3, 8}, 1)), "policy is 1.2.3.8"},
		{element(0x30, element(0x30, []byte{2, 1, 0})), "no token"},
		{token.DER, "not a TimeStampResp"},
		{nil, "truncated"},
		{reply[:len(reply)-1], "truncated"},
		{[]byte("<html>Bad Gateway</html>"), "not ASN.1"},
		{bytes.Repeat([]byte{0x30, 0x80}, 30000), "not ASN.1"},
		{element(0x30, []byte{0x30, 2, 0x30, 2, 5, 0}), "not ASN.1"}, // an element overruns its parent
		{make([]byte, rfc3161.MaxSize+1), "64 KiB"},
	} {
		_, err := request.Accept(c.reply)
		wantError(t, err, rfc3161.ErrInvalid, c.want)
	}
	if _, err := rfc3161.NewRequest("md5", nil, ""); err == nil {
		t.Error("a request with MD5 was made")
	}
	if _, err := rfc3161.NewRequest(rfc3161.SM3, nil, "default"); err == nil {
		t.Error("a request with a malformed policy was made")
	}
}

func FuzzToken(f *testing.F) {
	request := must(rfc3161.NewRequest(rfc3161.SM3, []byte(data), ""))
	var files [][]byte
	for _, algorithm := range []tsatest.Algorithm{tsatest.ECDSA, tsatest.SM2, tsatest.RSA} {
		a := tsatest.New(tsatest.Config{Now: issued, Algorithm: algorithm, Accuracy: time.Second})
		files = append(files, a.Root)
		f.Add(a.Reply(request.DER))
		f.Add(a.Stamp(rfc3161.SHA256, []byte(data)))
		f.Add(streamed(a.Stamp(rfc3161.SM3, []byte(data))))
	}
	f.Add(tsatest.Rejection("no"))
	roots := must(rfc3161.ParseRoots(files...))
	f.Fuzz(func(t *testing.T, input []byte) {
		request.Accept(input)
		token, err := rfc3161.Parse(input)
		if err != nil {
			return
		}
		if again, err := rfc3161.Parse(token.DER); err != nil || !bytes.Equal(again.DER, token.DER) {
			t.Fatalf("the token changes when it is parsed again: %v", err)
		}
		got, err := token.Verify([]byte(data), roots, issued())
		if err == nil && got.NoLaterThan.Sub(issued()) != time.Second {
			t.Fatalf("a token for %v verifies", got.NoLaterThan)
		}
	})
}
