package loop

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestStepsFollowTicksAndPokes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 150*time.Second)
		defer cancel()
		start, wake := time.Now(), NewSignal()
		time.AfterFunc(10*time.Second, wake.Poke)
		var seconds []int
		Loop{Every: time.Minute, AtOnce: true, Wake: wake, Step: func(context.Context) error {
			seconds = append(seconds, int(time.Since(start)/time.Second))
			return nil
		}}.Run(ctx, slog.New(slog.DiscardHandler))
		if want := []int{0, 10, 60, 120}; !slices.Equal(seconds, want) {
			t.Errorf("steps at %v, want %v", seconds, want)
		}
	})
}

func TestALongFailureIsLoggedSparingly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var log bytes.Buffer
		steps := 0
		Loop{Name: "count", Every: time.Minute, Step: func(context.Context) error {
			if steps++; steps == 20 {
				cancel()
			} else if steps > 15 {
				return nil
			}
			return errors.New("down")
		}}.Run(ctx, slog.New(slog.NewTextHandler(&log, nil)))
		if strings.Count(log.String(), "work=count error=down") != 2 || strings.Count(log.String(), "resumed") != 1 {
			t.Errorf("want a failure, a reminder and the recovery:\n%s", &log)
		}
	})
}

func TestDrain(t *testing.T) {
	left := 3
	err := Drain(func(context.Context) (bool, error) { left--; return left > 0, nil })(t.Context())
	if err != nil || left != 0 {
		t.Errorf("%d batches left, %v", left, err)
	}
	down := errors.New("down")
	if err := Drain(func(context.Context) (bool, error) { return true, down })(t.Context()); !errors.Is(err, down) {
		t.Errorf("after a failed batch: %v", err)
	}
}
