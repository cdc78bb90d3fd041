package database_test

import (
	"testing"

	"golang.org/x/sys/windows"

	"conclave/engine/view"
	"conclave/sql/sqlerr"
)

func TestDiskStateOfWindowsErrors(t *testing.T) {
	for cause, want := range map[error]string{
		windows.ERROR_DISK_FULL: "53100", windows.ERROR_HANDLE_DISK_FULL: "53100", windows.ERROR_CRC: "58030",
	} {
		if got := sqlerr.DiskState(&view.Error{Kind: view.ErrUnavailable, Cause: cause}); got != want {
			t.Errorf("%v: got %q, want %s", cause, got, want)
		}
	}
}
