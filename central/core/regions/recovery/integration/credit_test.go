//meridian:norace

package integration_test

import (
	"context"
	"encoding/json"
	"io"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/core/regions/recovery"
	"meridian/internal/pure/feed"
	"meridian/replication/link"
)

// The region was granted a limit of 100 and a payment of 30 that the centre has lost. Only the payment is an excess.
func TestALostLimitIsAdopted(t *testing.T) {
	c := restored(t)
	c.hello(1, true)
	lease, _ := json.Marshal(feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: 130, CreditLimit: 100, Postpaid: true})
	page, _ := json.Marshal([]feed.Held{{Kind: feed.KindLease, ID: "a/cash", Version: 2, Body: lease}})
	if err := c.Recovery.Inventory(t.Context(), "north", link.Hello{Epoch: 1, FeedVersion: 1}, func() (next []byte, _ error) {
		if next, page = page, nil; next == nil {
			return nil, io.EOF
		}
		return next, nil
	}); err != nil {
		t.Fatal(err)
	}
	b, err := store.Read(t.Context(), c.db, "test", func(ctx context.Context, tx store.Tx) (payments.Balance, error) {
		return c.Payments.BalanceTx(ctx, tx, "a")
	})
	excess := c.db.Excesses()
	if err != nil || !b.Postpaid || b.Limit != 100 || b.Balance != 0 || b.Available != 130 || len(excess) != 1 ||
		excess[0].Amount != 30 || c.db.Findings(recovery.KindCredit, "") != 1 {
		t.Errorf("%+v, %+v, %v", b, excess, err)
	}
}
