package events

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

const (
	batchSize = 500
	// smallJob is the size in bytes of the arguments of a job with a few events.
	smallJob = 2000
)

// ConsumeBatches is ConsumeIf for a consumer that takes many events at a time, under store.WithSnapshot. An event that
// is emitted twice reaches it twice.
//
// A job of the kind batch holds the events of one transaction, and absorbs the small jobs that wait behind it. A batch
// that has failed is split into jobs of the kind single, so that one bad event holds up no other.
func (l *Log) ConsumeBatches(batch, single string, kinds []Kind, condition string,
	fn func(ctx context.Context, tx store.Tx, events []Event) error,
) {
	l.registerSingle(single, func(ctx context.Context, tx store.Tx, e Event) error { return fn(ctx, tx, []Event{e}) })
	oneByOne := consumer{job: single, kinds: kinds}
	run := jobs.Steps(func(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
		events, err := l.eventsOf(ctx, tx, job)
		if err != nil {
			return err
		}
		p.Done, p.Finished = int64(len(events)), true
		if job.Failures == 0 {
			return fn(ctx, tx, events)
		}
		_, err = l.queue.Enqueue(ctx, tx, oneByOne.requests(events)...)
		return err
	})
	l.queue.Register(jobs.Kind{Name: batch, Run: func(ctx context.Context, r *jobs.Run) error {
		return run(store.WithSnapshot(ctx), r)
	}})
	l.consumers = append(l.consumers, consumer{job: batch, batched: true, kinds: kinds, condition: condition})
}

// eventsOf returns the events of a batch, and of the jobs that it absorbs.
func (l *Log) eventsOf(ctx context.Context, tx store.Tx, job *jobs.Job) (events []Event, _ error) {
	if err := job.Decode(&events); err != nil || job.Failures > 0 || len(job.Args) > smallJob {
		return events, err
	}
	others, err := l.queue.Absorb(ctx, tx, job.Kind, batchSize, smallJob)
	if err != nil {
		return nil, err
	}
	for i := range others {
		var more []Event
		if err := others[i].Decode(&more); err != nil {
			return nil, err
		}
		events = append(events, more...)
	}
	return events, nil
}

// requests returns the consumer's jobs for some events.
func (c *consumer) requests(events []Event) (out []jobs.Request) {
	wanted := slices.DeleteFunc(slices.Clone(events), func(e Event) bool { return !slices.Contains(c.kinds, e.Kind) })
	if !c.batched {
		return db.Column(wanted, func(e Event) jobs.Request {
			return jobs.Request{Kind: c.job, ID: c.job + "@" + e.ID, Args: e}
		})
	}
	for some := range slices.Chunk(wanted, batchSize) {
		out = append(out, jobs.Request{Kind: c.job, Args: some})
	}
	return out
}
