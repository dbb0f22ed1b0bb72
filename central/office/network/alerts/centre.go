package alerts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/alerting"
	"meridian/internal/setting/alerting/notifier"
	"meridian/ops/alarm"
)

const (
	lookEvery  = time.Second
	readEvery  = 2 * time.Second
	messageGap = 10 * time.Second // the least time between two messages to one receiver, as at a node
)

// centre sends this server's alarms to the regions' receivers. It keeps them in memory, so that it can report the loss
// of the database.
type centre struct {
	*feature.Env
	notifier  *notifier.Notifier
	receivers atomic.Pointer[map[string]*alerting.Receiver] // by region/name
}

func startCentre(env *feature.Env) *centre {
	host, _ := os.Hostname() // it only labels the messages
	c := &centre{Env: env}
	c.notifier = &notifier.Notifier{Node: cmp.Or(host, "centre"), Centre: true, Open: c.open, Started: env.Now(), Gap: messageGap,
		Lists: []string{"region_away"}}
	c.receivers.Store(new(map[string]*alerting.Receiver))
	env.Alarm(alarm.Definition{Name: "alarms_undelivered", Severity: alarm.Warning,
		Means: "This server cannot deliver its alarms to a receiver. It keeps trying."},
		func(context.Context) error { return c.notifier.Problem() })
	if env.Sandbox == nil { // a sandbox's receivers may be production's
		loop.Start(env, loop.Loop{Name: "read the receivers of alarms", Every: readEvery, AtOnce: true, Step: c.read,
			When: regionsettings.Changed(alerting.KindReceiver)})
		env.Run(c.deliver)
	}
	return c
}

// open decrypts a receiver's secrets with its region's key.
func (c *centre) open(key string, to *alerting.Receiver) (secret, address string, _ error) {
	opener, ok := c.Core.Accounts.Sealer.(imports.Opener)
	if !ok {
		return "", "", errors.New("this server cannot read the regions' keys")
	}
	region, name, _ := strings.Cut(key, "/")
	return notifier.Secrets(name, to, func(sealed, aad []byte) ([]byte, error) { return opener.Open(region, sealed, aad) })
}

// read takes each destination once, however many regions send to it.
func (c *centre) read(ctx context.Context) error {
	all, err := store.Read(ctx, c.DB, "alerts.receivers", func(ctx context.Context, tx store.Tx) ([]regionsettings.Item[alerting.Receiver], error) {
		return regionsettings.List[alerting.Receiver](ctx, tx, alerting.KindReceiver)
	})
	if err != nil {
		return err
	}
	receivers, first := map[string]*alerting.Receiver{}, map[string]*alerting.Receiver{}
	for i := range all {
		key, to := all[i].Region+"/"+all[i].Key, &all[i].Value
		if to.RegionOnly {
			continue
		}
		_, address, err := c.open(key, to)
		destination := fmt.Sprintf("%q %q %q %q", to.Channel, to.Server, to.To, address)
		if same := first[destination]; same != nil {
			same.CriticalOnly = same.CriticalOnly && to.CriticalOnly
			continue
		}
		if err == nil { // otherwise its delivery reports the error
			first[destination] = to
		}
		to.Private, receivers[key] = c.Outside.PrivateTargets, to
	}
	c.receivers.Store(&receivers)
	return nil
}

func (c *centre) deliver(ctx context.Context) {
	defer c.notifier.Wait()
	for loop.Sleep(ctx, lookEvery) {
		c.notifier.Look(ctx, *c.receivers.Load(), c.AlarmStates())
	}
}

func (c *centre) report(context.Context, *api.Call, struct{}) (alerting.NodeReport, error) {
	return c.notifier.Report(c.AlarmStates()), nil
}
