package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/crypto/gm"
	ledgerbench "xinqiao/ledger/bench"
)

// eachPrice is how long one operation is measured.
const eachPrice = 250 * time.Millisecond

// measurePrices returns the microseconds of CPU that each operation of
// xinqiao_crypto_operations_total, and each byte of xinqiao_crypto_bytes_total, costs
// alone while all cores do the same.
func measurePrices(cores int) (map[string]float64, error) {
	key, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	first, second := gm.Emmansun(), gm.Tjfoc()
	msg := make([]byte, 512)
	sig, err := first.Sign(key, msg)
	if err != nil {
		return nil, err
	}
	wrapped, err := first.Encrypt(key.Public(), msg[:32])
	if err != nil {
		return nil, err
	}
	aead, err := first.NewAEAD(msg[:gm.SM4KeySize])
	if err != nil {
		return nil, err
	}
	const long = 64 << 10
	small, large, nonce := msg[:64], make([]byte, long), msg[:gm.NonceSize]
	verify := func(e gm.Engine) func() error {
		return func() error {
			if !e.Verify(key.Public(), msg, sig) {
				return fmt.Errorf("%s does not verify what was signed", e.Name())
			}
			return nil
		}
	}
	prices := map[string]float64{}
	for name, do := range map[string]func() error{
		"sign":         func() error { _, err := first.Sign(key, msg); return err },
		"verify":       verify(first),
		"verify_again": verify(second),
		"encrypt":      func() error { _, err := first.Encrypt(key.Public(), msg[:32]); return err },
		"decrypt":      func() error { _, err := first.Decrypt(key, wrapped); return err },
		"hash":         func() error { first.Sum(small); return nil },
		"seal":         func() error { aead.Seal(nil, nonce, small, nil); return nil },
		"hash_bytes":   func() error { first.Sum(large); return nil },
		"seal_bytes":   func() error { aead.Seal(nil, nonce, large, nil); return nil },
	} {
		p, err := ledgerbench.Price(cores, eachPrice, do)
		if err != nil {
			return nil, fmt.Errorf("price of %s: %w", name, err)
		}
		prices[name] = float64(p.Nanoseconds()) / 1e3
	}
	for _, name := range []string{"hash", "seal"} {
		// What a call costs beyond its bytes.
		prices[name+"_bytes"] /= long
		prices[name] = max(0, prices[name]-float64(len(small))*prices[name+"_bytes"])
	}
	prices["channel_bytes"], err = channelPrice(cores)
	return prices, err
}

// channelPrice is what a byte costs at one end of a channel between nodes.
func channelPrice(cores int) (micros float64, err error) {
	here, there, err := channels()
	if err != nil {
		return 0, fmt.Errorf("open a channel: %w", err)
	}
	done := make(chan error, 1)
	go func() { _, err := io.Copy(io.Discard, there); done <- err }()
	record := make([]byte, 8<<10)
	p, err := ledgerbench.Price(1, eachPrice, func() error { _, err := here.Write(record); return err })
	err = errors.Join(err, here.Close(), <-done, there.Close())
	return float64(p.Nanoseconds()) / 1e3 / float64(len(record)) / 2, err
}

// channels returns both ends of a channel of the protocol that nodes use by default.
func channels() (here, there net.Conn, err error) {
	now := time.Now()
	engine := gm.Emmansun()
	root, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	ca, der, err := cert.NewCA("bench", gm.NewSigner(engine, root), now, time.Hour)
	if err != nil {
		return nil, nil, err
	}
	end := func(dept string) (*channel.Endpoint, error) {
		sign, err1 := gm.GenerateKey(rand.Reader)
		enc, err2 := gm.GenerateKey(rand.Reader)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		signCert, err1 := ca.Issue(cert.Request{Dept: dept, Usage: cert.Signing, Key: sign.Public(), Lifetime: time.Hour}, now)
		encCert, err2 := ca.Issue(cert.Request{Dept: dept, Usage: cert.Encryption, Key: enc.Public(), Lifetime: time.Hour}, now)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		return channel.New(channel.Config{Root: der, Admit: func(cert.Identity) error { return nil }, Credentials: channel.Credentials{
			SignCert: signCert, EncCert: encCert, Signer: gm.NewSigner(engine, sign), Decrypter: gm.NewDecrypter(engine, enc),
			Sign: func(domain string, body []byte) (gm.Signature, error) {
				return engine.Sign(sign, gm.Preimage(domain, body))
			}}})
	}
	server, err1 := end("minzheng")
	client, err2 := end("zhujian")
	if err := errors.Join(err1, err2); err != nil {
		return nil, nil, err
	}
	l, err := server.Listen("127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	defer l.Close()
	if here, err = client.Dial(context.Background(), l.Addr().String(), "minzheng"); err != nil {
		return nil, nil, err
	}
	there, err = l.Accept()
	return here, there, err
}
