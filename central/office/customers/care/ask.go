package care

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"meridian/central/core/regions"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
)

const (
	// connectedWait is how long a page waits for a region whose heartbeats reach this server. A region takes up
	// to 700 ms when one of its nodes is down.
	connectedWait = time.Second
	// unknownWait is the wait for any other region, which may be linked to another server of the centre.
	unknownWait = 400 * time.Millisecond
	// heartbeatGap is the silence after which a region no longer counts as connected to this server.
	heartbeatGap = 3 * time.Second
	// probeGap is the least time between two probes of a silent region.
	probeGap = 5 * time.Second
)

// asker puts questions to regions without letting an offline region slow pages down. After a region has missed
// one deadline, nobody waits for it until it sends a heartbeat or responds to a background probe.
type asker struct {
	regions *regions.Service
	probes  chan string

	mu     sync.Mutex
	silent map[string]time.Time // by region: when it last failed to respond, or a probe began
}

func newAsker(r *regions.Service) *asker {
	return &asker{regions: r, probes: make(chan string, 16), silent: map[string]time.Time{}}
}

// reply is how a region reacted to a question.
type reply int

const (
	noReply  reply = iota // it is offline or slow
	unknown               // it does not know the subject
	answered              // the response was decoded
)

// ask decodes the region's response into out.
func (a *asker) ask(ctx context.Context, region, kind, subject string, out any) reply {
	wait := a.patience(region)
	if wait == 0 {
		return noReply
	}
	limited, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	body, err := a.regions.Ask(limited, region, kind, subject)
	if ctx.Err() == nil {
		a.note(region, err == nil)
	}
	switch {
	case err != nil:
		return noReply
	case len(body) == 0:
		return unknown
	case json.Unmarshal(body, out) != nil:
		return noReply
	}
	return answered
}

// quote returns what a region would charge for an order now. It is not ok if the region does not say.
func (a *asker) quote(ctx context.Context, region string, order feed.QuoteRequest) (q contract.Quote, ok bool) {
	subject, _ := json.Marshal(order) // strings always encode
	ok = a.ask(ctx, region, feed.QueryQuote, string(subject), &q) == answered
	return q, ok
}

// AskQuote is for other features what the previews here ask a region.
func AskQuote(ctx context.Context, env *feature.Env, region string, order feed.QuoteRequest) (contract.Quote, bool) {
	return newAsker(env.Core.Regions).quote(ctx, region, order)
}

// patience returns how long to wait for a region, and 0 if it is not worth asking.
func (a *asker) patience(region string) time.Duration {
	report, heard := a.regions.Report(region)
	a.mu.Lock()
	defer a.mu.Unlock()
	failed, silent := a.silent[region]
	switch {
	case heard && report.At.After(failed) && time.Since(report.At) < heartbeatGap: //meridian:wallclock
		return connectedWait
	case !silent:
		return unknownWait
	case time.Since(failed) > probeGap: //meridian:wallclock
		select {
		case a.probes <- region:
			a.silent[region] = time.Now() //meridian:wallclock
		default:
		}
	}
	return 0
}

func (a *asker) note(region string, responded bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if responded {
		delete(a.silent, region)
	} else {
		a.silent[region] = time.Now() //meridian:wallclock
	}
}

// probe asks silent regions a trivial question, for as long as ctx lasts.
func (a *asker) probe(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case region := <-a.probes:
			limited, cancel := context.WithTimeout(ctx, connectedWait)
			_, err := a.regions.Ask(limited, region, feed.QueryLive, "")
			cancel()
			a.note(region, err == nil)
		}
	}
}
