package channel

import (
	"bytes"
	"crypto/cipher"
	"errors"
	"io"
	"net"
	"slices"
	"testing"
)

func withTjfocRecords(c *Config) { c.TjfocRecords = true }

func connected(t *testing.T, client, server func(*Config)) (dialed, accepted *Conn) {
	t.Helper()
	a := newAuthority(t)
	l, err := a.endpoint(t, "minzheng", server).Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	dialed, err = a.endpoint(t, "zhujian", client).Dial(t.Context(), l.Addr().String(), "minzheng")
	if err != nil {
		t.Fatal(err)
	}
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		dialed.Close()
		conn.Close()
	})
	return dialed, conn.(*Conn)
}

func TestRecordsInteroperateWithGmtls(t *testing.T) {
	t.Parallel()
	sizes := []int{maxPlaintext - 1, maxPlaintext, maxPlaintext + 1, 100_000,
		(2*maxParallel+minParallel)*maxPlaintext + 1}
	for records := minParallel; records <= maxParallel; records++ { // each number that is encrypted at once
		sizes = append(sizes, records*maxPlaintext)
	}
	for size := 1; size < 300; size++ { // every padding, and each number of blocks that SM4 decrypts at once
		sizes = append(sizes, size)
	}
	for name, ends := range map[string][2]func(*Config){
		"gmtls dials": {withTjfocRecords, nil}, "gmtls listens": {nil, withTjfocRecords},
	} {
		client, server := connected(t, ends[0], ends[1])
		echoed := make(chan error, 1)
		go func() {
			_, err := io.Copy(server, server)
			echoed <- err
		}()
		for _, size := range sizes {
			sent := make([]byte, size)
			for i := range sent {
				sent[i] = byte(i*size + i/251)
			}
			go client.Write(sent)
			got := make([]byte, size)
			if _, err := io.ReadFull(client, got); err != nil || !bytes.Equal(got, sent) {
				t.Fatalf("%s: %d bytes come back changed: %v", name, size, err)
			}
		}
		client.Write(nil) // waits for the last Write to return
		if err := errors.Join(client.Close(), <-echoed); err != nil {
			t.Errorf("%s: no clean close: %v", name, err)
		}
	}
}

func testCipher(t testing.TB) *recordCipher {
	c, err := newRecordCipher(bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 16))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// readRecords returns what a channel delivers of the bytes from the network, and how it ends.
func readRecords(t testing.TB, wire []byte) ([]byte, error) {
	here, there := net.Pipe()
	there.Close()
	g := &guard{attempt: &attempt{Conn: here}}
	g.in.Write(wire)
	conn := &recordConn{Conn: here, guard: g, in: testCipher(t), out: testCipher(t)}
	data, err := io.ReadAll(conn)
	if n, again := conn.Read(make([]byte, 1)); n > 0 || again == nil {
		t.Errorf("the channel continues after %v", err)
	}
	return data, err
}

// paddedRecord returns a first record with a valid MAC and the given padding.
func paddedRecord(t testing.TB, content, padding []byte) []byte {
	c := testCipher(t)
	iv := make([]byte, 16)
	plain := slices.Concat(content, c.nextMAC(recordData, content), padding)
	cipher.NewCBCEncrypter(c.block, iv).CryptBlocks(plain, plain)
	return slices.Concat(appendHeader(nil, recordData, len(iv)+len(plain)), iv, plain)
}

func TestBadRecordsEndTheChannel(t *testing.T) {
	t.Parallel()
	c := testCipher(t)
	first := c.seal(nil, recordData, []byte("one"))
	second := c.seal(nil, recordData, []byte("two"))
	closing := c.seal(nil, recordAlert, []byte{alertWarning, alertCloseNotify})
	var empty []byte
	c = testCipher(t)
	for range maxEmptyRecords + 1 {
		empty = c.seal(empty, recordData, nil)
	}
	block := []byte("sixteen bytes..!")
	longest := bytes.Repeat([]byte{255}, maxPadding)
	for name, tc := range map[string]struct {
		wire []byte
		data string
		err  error
	}{
		"whole":             {slices.Concat(first, second, closing), "onetwo", nil},
		"cut":               {slices.Concat(first, second), "onetwo", io.ErrUnexpectedEOF},
		"cut after warning": {testCipher(t).seal(nil, recordAlert, []byte{alertWarning, 90}), "", io.ErrUnexpectedEOF},
		"fatal alert":       {testCipher(t).seal(nil, recordAlert, []byte{alertFatal, 80}), "", ErrRefused},
		"replayed":          {slices.Concat(first, first, second), "one", ErrProtocol},
		"reordered":         {slices.Concat(second, first), "", ErrProtocol},
		"dropped":           {slices.Concat(first, closing), "one", ErrProtocol},
		"only empty":        {empty, "", ErrProtocol},
		"oversized":         {testCipher(t).seal(nil, recordData, make([]byte, maxPlaintext+1)), "", ErrProtocol},
		"longest padding":   {paddedRecord(t, block, longest), string(block), io.ErrUnexpectedEOF},
		"uneven padding":    {paddedRecord(t, block, append([]byte{0}, longest[1:]...)), "", ErrProtocol},
		"padding too long":  {paddedRecord(t, block[1:], []byte{200}), "", ErrProtocol},
	} {
		if data, err := readRecords(t, tc.wire); string(data) != tc.data || !errors.Is(err, tc.err) {
			t.Errorf("%s: got %q, %v; want %q, %v", name, data, err, tc.data, tc.err)
		}
	}
	for bit := range 8 * len(first) {
		wire := slices.Concat(first, second, closing)
		wire[bit/8] ^= 1 << (bit % 8)
		if data, err := readRecords(t, wire); len(data) > 0 || err == nil {
			t.Errorf("with bit %d flipped: %q, %v", bit, data, err)
		}
	}
}

func FuzzRecords(f *testing.F) {
	const content = "sixteen bytes..!"
	f.Add(paddedRecord(f, []byte(content), bytes.Repeat([]byte{15}, 16)))
	f.Add(append(appendHeader(nil, recordAlert, 48), make([]byte, 48)...))
	f.Fuzz(func(t *testing.T, wire []byte) {
		if data, err := readRecords(t, wire); err == nil || len(data) > 0 && string(data) != content {
			t.Errorf("got %q, %v, which the peer never sent", data, err)
		}
	})
}
