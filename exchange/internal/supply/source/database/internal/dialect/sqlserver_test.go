package dialect

import (
	"bytes"
	"database/sql"
	"database/sql/driver"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"testing"

	mssql "github.com/microsoft/go-mssqldb"
	ora "github.com/sijms/go-ora/v2"
)

// The adapter asserts these interfaces at run time, where only a real server would show a failure.
var (
	_ interface {
		driverConn
		driver.ExecerContext
		driver.QueryerContext
	} = (*ora.Connection)(nil)
	_ interface {
		driver.RowsColumnTypeDatabaseTypeName
		driver.RowsColumnTypeLength
	} = (*ora.DataSet)(nil)
	_ driver.RowsColumnTypeDatabaseTypeName = (*mssql.Rows)(nil)
)

// readTDS returns the type and body of a message that fits one packet.
func readTDS(c net.Conn) (kind byte, body []byte, err error) {
	var head [8]byte
	if _, err := io.ReadFull(c, head[:]); err != nil {
		return 0, nil, err
	}
	body = make([]byte, int(binary.BigEndian.Uint16(head[2:]))-len(head))
	_, err = io.ReadFull(c, body)
	return head[0], body, err
}

// TestSQLServerQuery runs the real driver against a scripted TDS server, which returns one row.
func TestSQLServerQuery(t *testing.T) {
	t.Parallel()
	chinese := []byte{0x04, 0x08, 0xd0, 0, 0} // the collation Chinese_PRC_CI_AS
	columns := []struct {
		info, value []byte
		want        string
	}{
		{append([]byte{0xaf, 6, 0}, chinese...), []byte("\x06\x00\xb2\xe2\xd2\xbb  "), "测一"}, // CHAR(6) in GBK
		{[]byte{0x6e, 8}, []byte{8, 0, 0, 0, 0, 0x18, 0xa8, 0x0d, 0}, "89.5000"},             // MONEY
		{[]byte{0x68, 1}, []byte{1, 1}, "1"},                                                 // BIT
		{[]byte{0x68, 1}, []byte{0}, "<nil>"},
		{[]byte{0x24, 16}, []byte("\x10\xff\x19\x96\x6f\x86\x8b\x11\xd0\xb4\x2d\x00\xc0\x4f\xc9\x64\xff"),
			"6F9619FF-8B86-D011-B42D-00C04FC964FF"},
		{[]byte{0x6f, 4}, []byte{4, 1, 0, 30, 0}, "1900-01-02 00:30:00 +0000 UTC"}, // SMALLDATETIME
	}
	metadata, row := []byte{0x81, byte(len(columns)), 0}, []byte{0xd1}
	for i, c := range columns {
		metadata = slices.Concat(metadata, make([]byte, 6), c.info, []byte{1, 'a' + byte(i), 0})
		row = append(row, c.value...)
	}
	done := append([]byte{0xfd}, make([]byte, 12)...)
	requests := make(chan []byte, 8) // those after the login
	db := listen(t, "sqlserver", nil, func(c net.Conn) {
		for kind, body, err := readTDS(c); err == nil; kind, body, err = readTDS(c) {
			switch kind {
			case 0x12:
				_ = writeTDS(c, 4, []byte{1, 0, 6, 0, 1, 0xff, 2})
			case 0x10:
				_ = writeTDS(c, 4, slices.Concat([]byte{0xad, 10, 0, 1, 0x74, 0, 0, 4, 0, 16, 0, 0, 0}, done))
			case 0x03:
				requests <- body
				_ = writeTDS(c, 4, slices.Concat(metadata, row, done))
			case 0x06: // an attention, by which the driver may cancel a call when the test ends; it has no body
				_ = writeTDS(c, 4, append([]byte{0xfd, 0x20}, make([]byte, 11)...))
			default:
				// A transaction request: note its type, and respond with an ID.
				requests <- body[binary.LittleEndian.Uint32(body):][:1]
				_ = writeTDS(c, 4, slices.Concat([]byte{0xe3, 11, 0, 8, 8, 1, 0, 0, 0, 0, 0, 0, 0, 0}, done))
			}
		}
	})
	tx, err := db.BeginTx(t.Context(), &sql.TxOptions{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	v := make([]any, len(columns))
	err = tx.QueryRow("SELECT * FROM t WHERE id = @p1", "99010219900101001X").Scan(&v[0], &v[1], &v[2], &v[3], &v[4],
		&v[5])
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range columns {
		if b, ok := v[i].([]byte); ok {
			v[i] = string(b)
		}
		if got := fmt.Sprint(v[i]); got != c.want {
			t.Errorf("column %d is %q, want %q", i, got, c.want)
		}
	}
	if err := tx.Rollback(); err != nil {
		t.Fatal(err)
	}
	const begin, rollback = 5, 8
	first, query, last := <-requests, <-requests, <-requests
	if first[0] != begin || last[0] != rollback || !bytes.HasSuffix(query, []byte("99010219900101001X")) { // not UTF-16
		t.Errorf("requests %x, %q, %x", first, query, last)
	}
}
