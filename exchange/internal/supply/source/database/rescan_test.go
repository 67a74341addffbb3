package database

import (
	"testing"
	"testing/synctest"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
)

func TestStartDoesNotWaitForALongScan(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := &query{}
		q.Scan, q.status.running = "SELECT", make(chan struct{}) // it never ends
		db := &finder{queries: map[exchange.Item]*query{"item": q}}
		if err := db.Refresh(t.Context(), "item", false); err != nil {
			t.Error(err)
		}
	})
}

func TestOnlyARoutineScanPauses(t *testing.T) {
	t.Parallel()
	var s scanner
	if s.mayPause(0) {
		t.Error("the first scan pauses")
	}
	if s.scanned.Store(&scan{}); !s.mayPause(0) || s.mayPause(source.MaxScanPause) {
		t.Error("a routine scan must pause, for a bounded time")
	}
	for _, s.status = range []scanStatus{{awaited: true}, {held: source.ErrHeld}, {cause: source.ErrHeld}} {
		if s.mayPause(0) {
			t.Errorf("a scan pauses with the status %+v", s.status)
		}
	}
}
