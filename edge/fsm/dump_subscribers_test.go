package fsm

import (
	"fmt"
	"testing"
)

// Whether or not the last group is full, each item is filed once.
func TestLoadFilesEachSubscriberOnce(t *testing.T) {
	for _, n := range []int{1, WarmBatch - 1, WarmBatch, WarmBatch + 1, 3 * WarmBatch} {
		before := crowd(t, n)
		s, err := Load(before.Dump())
		if err != nil || s.Hash() != before.Hash() {
			t.Fatalf("%d subscribers: %v, or another state", n, err)
		}
		for _, sub := range s.subscriptions.sorted() {
			buckets, subs := s.bucketsOf(sub.Account), s.subscriptionsOf(sub.Account)
			if len(buckets) != len(before.bucketsOf(sub.Account)) || len(subs) != 1 || s.logins.get(sub.Login) != sub {
				t.Errorf("%s of %d: its account has %d buckets and %d subscriptions, or it has no login", sub.ID, n, len(buckets), len(subs))
			}
		}
	}
}

// BenchmarkLoad is most of a node's start.
func BenchmarkLoad(b *testing.B) {
	for _, n := range []int{1000, 1_000_000} {
		b.Run(fmt.Sprint(n, "-subscribers"), func(b *testing.B) {
			dump := crowd(b, n).Dump()
			b.ReportAllocs()
			for b.Loop() {
				if _, err := Load(dump); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
