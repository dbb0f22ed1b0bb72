package demo

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestSlowWorkEndsOnlyWhenItStalls(t *testing.T) {
	for name, readError := range map[string]error{"it stands still": nil, "it cannot be read": errors.New("down")} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				ctx, latest, stop := watchProgress(t.Context(), 20*time.Minute, func(context.Context) (string, error) {
					if day := int(time.Since(began) / (15 * time.Minute)); day < 12 {
						return fmt.Sprint("day ", day), nil
					} else if readError != nil {
						return fmt.Sprint("unknown ", day), readError
					}
					return "day 11", nil
				})
				defer stop()
				time.Sleep(3 * time.Hour)
				if ctx.Err() != nil {
					t.Fatalf("work that made progress was ended at %s", latest())
				}
				time.Sleep(20 * time.Minute)
				if cause := context.Cause(ctx); !errors.Is(cause, errStalled) || latest() != "day 11" {
					t.Errorf("stalled work: cause %v at %q", cause, latest())
				}
			})
		})
	}
}
