// Package clockfile is the clock of a sandbox: the wall clock plus an offset, which only grows.
//
// The offset is one word of a file that the centre and the nodes map into memory. All of them therefore see a move at
// the same instant, also while the link between them is down, and the time survives a crash.
package clockfile

import (
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

// The file is the magic, then the word in the machine's byte order. The word's lowest bit says that the clock is held.
// Its other bits are microseconds: the held instant in Unix time, or else the offset.
const (
	magic = "MCLOCK1\n"
	size  = len(magic) + 8
	held  = 1
)

// The years that a sandbox can be in. A NAS with an earlier date is taken to have no clock, and RADIUS dates end in 2106.
const (
	FirstYear = 2025
	LastYear  = 2099
)

// Clock is an open clock file. It is safe for concurrent use, but only one process may call Hold and Release.
type Clock struct {
	file   *os.File
	memory []byte
	word   *atomic.Int64
}

// Create writes a clock that shows start now, and runs. It replaces a file at that path.
func Create(path string, start time.Time) error {
	if err := os.WriteFile(path, append([]byte(magic), make([]byte, size-len(magic))...), 0o600); err != nil {
		return err
	}
	c, err := Open(path)
	if err != nil {
		return err
	}
	return errors.Join(c.store(offsetTo(start)<<1), c.Close())
}

// Open maps a clock file.
func Open(path string) (*Clock, error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	content := make([]byte, size+1)
	if n, _ := file.ReadAt(content, 0); n != size || string(content[:len(magic)]) != magic {
		return nil, errors.Join(fmt.Errorf("%s is not the clock of a sandbox: restore it from a backup", path), file.Close())
	}
	memory, err := syscall.Mmap(int(file.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("map %s: %w", path, err), file.Close())
	}
	word := (*atomic.Int64)(unsafe.Pointer(&memory[len(magic)])) //nolint:gosec // aligned, and inside the mapping
	return &Clock{file, memory, word}, nil
}

// Close unmaps the file. The clock must not be used afterwards.
func (c *Clock) Close() error { return errors.Join(syscall.Munmap(c.memory), c.file.Close()) }

// Now returns the sandbox's time.
func (c *Clock) Now() time.Time { return c.At(time.Now()) }

// At returns the sandbox's time at a recent instant of the wall clock.
func (c *Clock) At(wall time.Time) time.Time {
	if word := c.word.Load(); word&held == 0 {
		return wall.Round(0).Add(time.Duration(word>>1) * time.Microsecond)
	}
	if word := c.word.Add(1 << 1); word&held != 0 {
		return time.UnixMicro(word >> 1)
	}
	return c.At(wall) // it was released just now
}

// Hold stops the clock at an instant, or where it is if that is later. A held clock gains one microsecond with each
// reading. So timestamps keep their order, and amounts do not depend on how long the machine takes for its work.
func (c *Clock) Hold(at time.Time) error {
	return c.store(max(at.UnixMicro(), c.Now().UnixMicro())<<1 | held)
}

// Release lets a held clock run on from where it is.
func (c *Clock) Release() error {
	if !c.Held() {
		return nil
	}
	return c.store(offsetTo(c.Now()) << 1)
}

// Held reports whether the clock is stopped.
func (c *Clock) Held() bool { return c.word.Load()&held != 0 }

func (c *Clock) store(word int64) error {
	c.word.Store(word)
	if err := c.file.Sync(); err != nil {
		return fmt.Errorf("write the sandbox's clock: %w", err)
	}
	return nil
}

// offsetTo rounds up, so that the clock never shows less than t afterwards.
func offsetTo(t time.Time) int64 { return time.Until(t).Microseconds() + 1 }
