package suite_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/testkit"
	"meridian/replication/identity"
)

const webhookVictimEnv = "CARDS_TEST_VICTIM" // "<round> <data key file> <database URL>"

// webhookVictim is a centre that prints its address and gets SIGKILL at its eighth commit of a webhook: in even rounds just
// before the commit, and in odd ones while it is under way. It is not one of testkit.Victims, because the test talks to it.
func webhookVictim(spec string) error {
	var round int
	cfg := central.DefaultConfig()
	if _, err := fmt.Sscan(spec, &round, &cfg.DataKeyFile, &cfg.StoreURL); err != nil {
		return err
	}
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		return err
	}
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	if err != nil {
		return err
	}
	if cfg.LinkTLS, err = bundle.TLS(identity.AnyRegion()); err != nil {
		return err
	}
	cfg.Cluster, cfg.HTTPListen, cfg.LinkListen, cfg.Logger = "test", "127.0.0.1:0", "127.0.0.1:0", slog.New(slog.DiscardHandler)
	var commits atomic.Int64
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		if name == "cards.notice" && commits.Add(1) == 8 {
			testkit.KillAtCommit(round)
		}
		return nil
	}
	server, err := central.New(cfg)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	if err := server.Start(ctx); err != nil {
		return err
	}
	fmt.Println(server.HTTPAddr())
	<-ctx.Done()
	return errors.New("too few webhooks came")
}

// Like a gateway, the test sends a webhook again only until it gets 200.
//
//meridian:deep
func TestDeepKillingTheCentreDuringWebhooks(t *testing.T) {
	const paid, senders = 40, 3
	f := startCards(t)
	f.account("kill", "EUR")
	type event struct {
		kind   string
		object body
	}
	waiting := make(chan event, 2*paid)
	for i := range paid {
		_, hosted := f.checkout("kill", body{"gateway": "stripe", "amount": "10"})
		id := fmt.Sprint("pi_", i)
		pair := [2]event{{succeeded, intent(id, hosted, 1000, "eur")}, {"refund.created", reversal(fmt.Sprint("re_", i), id, 100)}}
		waiting <- pair[i%2]
		waiting <- pair[1-i%2]
	}
	f.Server.Close()
	deliver := func(centre string, now time.Time) {
		var wg sync.WaitGroup
		for range senders {
			wg.Go(func() {
				for {
					select {
					case e := <-waiting:
						if status := stripeEvent(centre, now, e.kind, e.object); status != http.StatusOK {
							if waiting <- e; status != http.StatusServiceUnavailable {
								return
							}
						}
					default:
						return
					}
				}
			})
		}
		wg.Wait()
	}
	for round := range 4 {
		cmd := exec.CommandContext(t.Context(), os.Args[0])
		cmd.Env, cmd.Stderr = append(os.Environ(), fmt.Sprintf("%s=%d %s %s", webhookVictimEnv, round, f.Config.DataKeyFile, f.Config.StoreURL)), os.Stderr
		out, err := cmd.StdoutPipe()
		testkit.Must(t, err)
		testkit.Must(t, cmd.Start())
		var address string
		_, err = fmt.Fscan(out, &address)
		testkit.Must(t, err)
		deliver("http://"+address, time.Now())
		cmd.Wait()
		if status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGKILL {
			t.Fatalf("round %d: the centre ended with %v", round, cmd.ProcessState)
		}
	}
	f.Centre = testkit.Serve(t, f.Config)
	deliver(f.URL, f.Now()) // late in the day, this centre's clock is ahead
	f.want("kill", "360.00")
	f.wantProblems("")
	if payments, refunds := f.Number(`SELECT count(*) FROM payments`), f.Number(`SELECT count(*) FROM channel_reversals`); payments != paid || refunds != paid {
		t.Errorf("%d payments and %d refunds, want %d of each", payments, refunds, paid)
	}
}
