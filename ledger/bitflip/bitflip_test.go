//go:build long

// Package bitflip flips bits in a node's store and looks whether anybody notices.
//
// bbolt notices none of them by itself. A flip counts when the store's records are
// others afterwards, or cannot be read: each such flip has to be found, and its
// finding has to name what it is in. Files are opened in child processes, because
// a damaged one may end the process that maps it.
package bitflip

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/ledger/bench"
	"xinqiao/ledger/store"
)

var (
	flips = flag.Int("bitflip.flips", 40, "how many bits are flipped, one at a time")
	seed  = flag.Uint64("bitflip.seed", uint64(time.Now().UnixNano()), "repeats a choice of bits")
)

// childVariable names a file of jobs: this process is to look at stores.
const childVariable = "XINQIAO_BITFLIP"

// job is what a child gets.
type job struct {
	Path  string // of the intact store
	Trust bench.Trust
	Bits  []int64 // each to be flipped in a copy of its own; they go on from file to file
}

// found is a child's line about one bit.
type found struct {
	Bit  int64
	Sum  uint64 // of a store that was found sound
	What string // what was found, "" for nothing
}

func TestMain(m *testing.M) {
	if args := strings.Split(os.Getenv(readVariable), "\n"); len(args) == 3 {
		if err := store.Read(args[0], args[1], args[2] == "back", os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	if path := os.Getenv(childVariable); path != "" {
		if err := child(path); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	flag.Parse()
	os.Exit(m.Run())
}

// child flips bits of copies and says what it found, a line for each.
func child(path string) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var j job
	if err := json.Unmarshal(b, &j); err != nil {
		return err
	}
	whole, err := files(j.Path)
	if err != nil {
		return err
	}
	out := json.NewEncoder(os.Stdout)
	for _, bit := range j.Bits {
		f, copied := found{Bit: bit}, fmt.Sprintf("%s-%d.db", path, bit) // nothing is left of the last one
		for _, file := range whole {
			bad := bytes.Clone(file.bytes)
			if bit >= 0 && bit/8 < int64(len(bad)) {
				bad[bit/8] ^= 1 << (bit % 8)
			}
			if bit -= int64(len(bad)) * 8; bit < 0 {
				bit = -1 // it was here, or nowhere
			}
			if err := os.WriteFile(copied+file.suffix, bad, 0o600); err != nil {
				return err
			}
		}
		var wrong error
		if f.Sum, wrong = bench.Check(context.Background(), copied, j.Trust); wrong != nil {
			f.What = wrong.Error()
		}
		if err := out.Encode(f); err != nil {
			return err
		}
		for _, file := range whole {
			if err := os.Remove(copied + file.suffix); err != nil {
				return err
			}
		}
	}
	return nil
}

// file is one of a store's: the database, or a shard beside it.
type file struct {
	suffix string // of its name
	bytes  []byte
}

func files(path string) (list []file, err error) {
	names, err := filepath.Glob(path + "*") // in order
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		list = append(list, file{strings.TrimPrefix(name, path), b})
	}
	return list, nil
}

// look has a child look at bits. One that ends early has met a bit that ends
// processes: that is found as well, and another goes on behind it.
func look(t *testing.T, j job) (list []found) {
	t.Helper()
	for len(j.Bits) > 0 {
		path := filepath.Join(t.TempDir(), "job")
		b, err := json.Marshal(j)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		exe, err := os.Executable()
		if err != nil {
			t.Fatal(err)
		}
		cmd := exec.CommandContext(t.Context(), exe)
		cmd.Env = append(os.Environ(), childVariable+"="+path)
		var stderr bytes.Buffer
		cmd.Stderr = &stderr
		stdout, ended := cmd.Output()
		done := 0
		for lines := bufio.NewScanner(bytes.NewReader(stdout)); lines.Scan(); done++ {
			var f found
			if err := json.Unmarshal(lines.Bytes(), &f); err != nil {
				t.Fatalf("%q: %v", lines.Text(), err)
			}
			list = append(list, f)
		}
		if done == len(j.Bits) {
			return list
		}
		if ended == nil {
			t.Fatalf("the child ends with %v after %d of %d: %s", ended, done, len(j.Bits), stderr.String())
		}
		if done > 0 { // bbolt goes on checking a file that it could not open: an earlier bit may have done it
			j.Bits = j.Bits[done:]
			continue
		}
		first, _, _ := strings.Cut(stderr.String(), "\n")
		list = append(list, found{Bit: j.Bits[0], What: "the process ended: " + first})
		j.Bits = j.Bits[1:]
	}
	return list
}

// TestBitflip flips bits all over a store of some hundred entries with tiles, bodies and
// checkpoints, half of them in its one shard.
func TestBitflip(t *testing.T) {
	path := filepath.Join(t.TempDir(), "whole.db")
	trust, err := bench.Fill(t.Context(), path, 300)
	if err != nil {
		t.Fatal(err)
	}
	addRecords(t, path)
	active := trim(t, path)
	whole, err := files(path)
	if err != nil || len(whole) != 2 {
		t.Fatalf("%d files, %v; want the database and a shard", len(whole), err)
	}
	sound := look(t, job{path, trust, []int64{-1}})[0]
	if sound.What != "" {
		t.Fatalf("untouched: %s", sound.What)
	}
	random := rand.New(rand.NewPCG(*seed, 1))
	var bits []int64
	for i := range *flips {
		from, n := int64(0), active
		if i%2 == 1 {
			from, n = active, int64(len(whole[1].bytes))
		}
		bits = append(bits, from*8+random.Int64N(n*8))
	}
	touched, silent, ended, sealed := 0, 0, 0, 0
	for len(bits) > 0 {
		n := min(50, len(bits))
		for _, f := range look(t, job{path, trust, bits[:n]}) {
			if f.Bit >= active*8 {
				sealed++
				if !strings.Contains(f.What, "shard 0") {
					t.Errorf("bit %d of the shard: %q does not name it; repeat with -bitflip.seed %d", f.Bit-active*8, f.What, *seed)
				}
			}
			switch {
			case f.What == "" && f.Sum == sound.Sum:
				silent++ // a free page, or room in one
				continue
			case f.What == "":
				t.Errorf("bit %d changed a record and nobody noticed; repeat with -bitflip.seed %d", f.Bit, *seed)
			case strings.HasPrefix(f.What, "the process ended"):
				ended++
			}
			touched++
		}
		bits = bits[n:]
	}
	t.Logf("%d bits flipped: %d touched what is stored, all found or listed above (%d in a shard; %d ended the process that opened the file); %d touched nothing", *flips, touched, sealed, ended, silent)
	if touched < *flips/5 {
		t.Errorf("only %d of %d flips touched what is stored: the test shows little", touched, *flips)
	}
}

// addRecords puts records beside the ledger, and seals what may be sealed.
func addRecords(t *testing.T, path string) {
	t.Helper()
	s, err := store.Open(path, store.Options{ShardLeaves: 256})
	if err != nil {
		t.Fatal(err)
	}
	for i := range 100 {
		if err := s.Put(store.KindBody, fmt.Appendf(nil, "body %d", i), bytes.Repeat([]byte{byte(i)}, 500)); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(s.Seal(t.Context()), s.Close()); err != nil {
		t.Fatal(err)
	}
}

// trim cuts off the room that bbolt keeps at the end of a file, where a flip would hit
// nothing, and returns the length of what is left.
func trim(t *testing.T, path string) int64 {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const page = 4096
	size := (len(bytes.TrimRight(b, "\x00")) + page - 1) / page * page
	if err := os.Truncate(path, int64(size)); err != nil {
		t.Fatal(err)
	}
	return int64(size)
}
