// Package notifier sends the changes of alarms by e-mail, Telegram and webhook, for a node or a server of the centre.
package notifier

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/internal/send"
	"meridian/internal/setting/alerting"
	"meridian/ops/alarm"
	"meridian/replication/seal"
)

const (
	maxWaiting = 200 // changes per receiver; beyond it the oldest are dropped
	perMessage = 7   // changes; Telegram takes 4096 characters
	maxBackOff = 5   // doublings of Notifier.Gap
)

// Notifier sends the changes of one process's alarms to receivers. It needs neither a database nor a leader.
type Notifier struct {
	Region, Node string
	Ring         *seal.Ring    // opens the receivers' secrets
	Started      time.Time     // a receiver that was saved before gets no test
	Gap          time.Duration // the least time between two messages to one receiver
	Lists        []string      // alarms whose detail lists what has failed, so that a change of it is news

	// Centre says that Node is a server of the centre. Its receivers are of several regions, so Open replaces Ring.
	Centre bool
	Open   func(name string, to *alerting.Receiver) (secret, address string, _ error)

	wg       sync.WaitGroup
	mu       sync.Mutex
	outboxes map[string]*outbox
}

type outbox struct {
	alerting.AlarmDelivery
	savedAt  time.Time
	told     map[string]alarm.Alarm
	changes  []Change
	message  *Message // is repeated unchanged until it is delivered
	sending  bool
	failures int
	next     time.Time
}

// Look notes what has changed and starts the deliveries that are due. alarms are all those, active or not, for which
// this node speaks now. One that is left out is forgotten without a message.
func (n *Notifier) Look(ctx context.Context, receivers map[string]*alerting.Receiver, alarms []alarm.Alarm) {
	n.mu.Lock()
	defer n.mu.Unlock()
	old, now := n.outboxes, time.Now()
	n.outboxes = make(map[string]*outbox, len(receivers))
	for name, to := range receivers {
		o := old[name]
		if o == nil {
			o = &outbox{AlarmDelivery: alerting.AlarmDelivery{Receiver: name}}
		}
		n.outboxes[name] = o
		n.note(o, to, alarms, now)
		if o.sending || now.Before(o.next) || o.message == nil && len(o.changes) == 0 {
			continue
		}
		if o.message == nil {
			count := min(len(o.changes), perMessage)
			o.message = &Message{ID: rand.Text(), Type: "region.alarms", Region: n.Region, Node: n.Node, Changes: slices.Clone(o.changes[:count])}
			if o.changes = o.changes[count:]; n.Centre {
				o.message.Type = centreType
			}
		}
		o.sending = true
		message := *o.message
		n.wg.Go(func() { n.sent(o, n.deliver(ctx, name, to, message)) })
	}
}

func (n *Notifier) note(o *outbox, to *alerting.Receiver, alarms []alarm.Alarm, now time.Time) {
	if !to.SavedAt.Equal(o.savedAt) {
		if o.savedAt, o.next, o.failures = to.SavedAt, now, 0; to.SavedAt.After(n.Started) {
			o.changes = append(o.changes, Change{State: Test, At: now.UTC(), Means: "This " + n.sender() + "'s alarms will arrive here."})
		}
	}
	told := map[string]alarm.Alarm{}
	for _, a := range alarms {
		if to.CriticalOnly && a.Severity != alarm.Critical {
			continue
		}
		if a.Active {
			told[a.Name] = a
		}
		switch before, was := o.told[a.Name]; {
		case a.Active && (!was || before.Detail != a.Detail && slices.Contains(n.Lists, a.Name)):
			o.changes = append(o.changes, Change{
				State: Raised, Alarm: a.Name, Severity: a.Severity, At: *a.Since, Means: a.Means,
				Detail: send.Quote(a.Detail),
			})
		case !a.Active && was:
			o.changes = append(o.changes, Change{State: Cleared, Alarm: a.Name, Severity: a.Severity, At: now.UTC()})
		}
	}
	over := max(len(o.changes)-maxWaiting, 0)
	o.told, o.changes, o.Dropped = told, o.changes[over:], o.Dropped+over
}

// sent retries after any error: a repeated alarm does less harm than a lost one.
func (n *Notifier) sent(o *outbox, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err == nil {
		o.message, o.failures, o.Error, o.LastSent = nil, 0, "", time.Now().UTC()
	} else {
		o.failures, o.Error = o.failures+1, send.Quote(err.Error())
	}
	o.sending, o.next = false, time.Now().Add(max(n.Gap<<min(o.failures, maxBackOff), send.RetryAfter(err)))
}

// Wait waits for the deliveries that Look has started.
func (n *Notifier) Wait() { n.wg.Wait() }

// Deliveries returns the state of each receiver, by name.
func (n *Notifier) Deliveries() (out []alerting.AlarmDelivery) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(n.outboxes)) {
		o := n.outboxes[name]
		if o.Waiting = len(o.changes); o.message != nil {
			o.Waiting += len(o.message.Changes)
		}
		out = append(out, o.AlarmDelivery)
	}
	return out
}

func (n *Notifier) sender() string {
	if n.Centre {
		return "centre server"
	}
	return "node"
}

// Report lists those of the alarms that are active, and the state of their delivery.
func (n *Notifier) Report(alarms []alarm.Alarm) alerting.NodeReport {
	out := alerting.NodeReport{Node: n.Node, Deliveries: n.Deliveries()}
	for _, a := range alarms {
		if a.Active {
			out.Alarms = append(out.Alarms, alerting.RaisedAlarm{
				Name: a.Name, Severity: string(a.Severity), Since: *a.Since, Detail: fmt.Sprintf("%.400s", a.Detail),
			})
		}
	}
	return out
}

// Problem names the receivers whose last delivery failed.
func (n *Notifier) Problem() error {
	var names []string
	for _, d := range n.Deliveries() {
		if d.Error != "" {
			names = append(names, d.Receiver)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("not delivered to %s: the Alarms page has the cause", strings.Join(names, ", "))
}
