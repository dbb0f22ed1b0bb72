package suite_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/restored"
	"meridian/central/office/support/notify"
)

func TestNothingIsSentAgainAfterARestore(t *testing.T) {
	f := startNotify(t, allowLoopback)
	crm := listen(t, f.Centre, "CRM", http.StatusOK, "payment.received")
	f.email(body{})
	f.Tx(func(ctx context.Context, tx store.Tx) error { // a message that waited at the backup
		if err := restored.Record(ctx, tx, f.Env.Now(), restored.Restore{}); err != nil {
			return err
		}
		return f.Server.Office().Notify.Tell(ctx, tx, notify.Notice{Key: "queued", Topic: "ticket.reply", Customer: f.anna.Customer})
	})
	f.emit("old", "payment.received", 0, nil)
	f.Pass(time.Minute)
	f.emit("new", "payment.received", 0, nil)

	// A job that is not held overtakes the held ones, and a sign-in code is still sent.
	var other []string
	f.Tx(func(ctx context.Context, tx store.Tx) (err error) {
		other, err = f.Env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: "subscriptions.sweep"})
		return err
	})
	f.Await("other jobs run", func() bool { return f.Text(`SELECT state FROM jobs WHERE id = $1`, other[0]) == "done" })
	err := f.Server.Office().Notify.SendSecret(t.Context(), notify.Email, "anna@example.net", "Code", "123456", "123456")
	f.Want("<nil> 3 2", err, f.Waiting(string(hold.Messages)), f.Waiting(string(hold.Webhooks)))

	f.Want("2", f.Release("messages", true))
	f.await("queued email skipped 0 cancelled")
	f.await("new email sent 1")
	f.Want("2 0", len(f.smtp.Messages()), len(crm.messages()))

	f.Want("1", f.Release("webhooks", true))
	f.Want("new 1", crm.await(t, 1)[0].Data.Event, len(deliveries(f.Centre, crm, "state=failed")))
}
