package regions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/replication/link"
)

const (
	// AskTimeout is how long an answer of a region is awaited.
	AskTimeout = 3 * time.Second
	// maxQueries is how many queries a region is given at once.
	maxQueries = 64
	// queryPoll is how often a server that has a region's stream looks for queries that
	// another server was asked, answerPoll how often whoever asked looks for the answer.
	queryPoll, answerPoll = 250 * time.Millisecond, 50 * time.Millisecond
	// directWait is how long a query that went straight to the region's stream waits before it goes by the database too.
	directWait = time.Second
)

// ErrNoAnswer: the region is cut off, or did not answer in time.
var ErrNoAnswer = errors.New("the region did not respond")

// Query is one that somebody waits for.
type Query struct{ ID, Kind, Subject string }

// QueryStore keeps queries while somebody waits for their answers.
type QueryStore interface {
	// PutQuery keeps a query, and forgets the region's from before an instant, whose
	// askers are gone.
	PutQuery(ctx context.Context, region string, q Query, at, before int64) error
	// WaitingQueries returns a region's queries without an answer, at most limit, by id.
	WaitingQueries(ctx context.Context, region string, limit int) ([]Query, error)
	// AnswerQuery keeps an answer; of a query that is forgotten none.
	AnswerQuery(ctx context.Context, region, id string, body []byte) error
	// QueryAnswer returns what a query was answered, and whether it was.
	QueryAnswer(ctx context.Context, region, id string) (body []byte, answered bool, err error)
	// DropQuery forgets a query.
	DropQuery(ctx context.Context, region, id string) error
}

// Ask asks a region and waits for its answer, which is empty when it knows nothing of the
// subject. Any server may be asked: if it does not have the region's stream, the query goes by
// the database to the one that has. ErrNoAnswer when none comes.
func (s *Service) Ask(ctx context.Context, region, kind, subject string) ([]byte, error) {
	q, at := Query{ID: s.NewID(), Kind: kind, Subject: subject}, s.Wall()
	answered := make(chan []byte, 1) // gets the answer if this server has the stream
	key := queryKey{region, q.ID}
	s.awaited.Store(key, answered)
	defer s.awaited.Delete(key)
	over := time.NewTimer(AskTimeout)
	defer over.Stop()
	in := s.asked(region)
	select {
	case in.direct <- q:
		in.handed.Store(q.ID, true)
		defer in.handed.Delete(q.ID)
		select {
		case body := <-answered:
			return body, nil
		case <-time.After(directWait): // the stream may be dead, and the region at another server
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	default:
	}
	if err := s.Runner.Do(ctx, "regions.ask", func(ctx context.Context, tx store.Tx) error {
		return s.Stores(tx).PutQuery(ctx, region, q, at.UnixMicro(), at.Add(-time.Minute).UnixMicro())
	}); err != nil {
		return nil, fmt.Errorf("ask region %s: %w", region, err)
	}
	defer s.forget(ctx, region, q.ID)
	select {
	case in.wake <- struct{}{}:
	default:
	}
	look := time.NewTimer(answerPoll / 8)
	defer look.Stop()
	for wait := answerPoll / 8; ; wait = min(2*wait, answerPoll) { // a nearby region answers within milliseconds
		select {
		case body := <-answered:
			return body, nil
		case <-look.C:
			look.Reset(wait)
		case <-over.C:
			return nil, fmt.Errorf("%w within %s", ErrNoAnswer, AskTimeout)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		type answer struct {
			body []byte
			ok   bool
		}
		got, err := store.Read(ctx, s.Runner, "regions.answer", func(ctx context.Context, tx store.Tx) (a answer, err error) {
			a.body, a.ok, err = s.Stores(tx).QueryAnswer(ctx, region, q.ID)
			return a, err
		})
		if err != nil || got.ok {
			return got.body, err
		}
	}
}

// forget drops a query, whether who asked still waits or not.
func (s *Service) forget(ctx context.Context, region, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), AskTimeout)
	defer cancel()
	if err := s.Runner.Do(ctx, "regions.asked", func(ctx context.Context, tx store.Tx) error { return s.Stores(tx).DropQuery(ctx, region, id) }); err != nil {
		s.Log.Debug("a query to a region is forgotten later", "region", region, "error", err)
	}
}

// queryKey includes the region, so that only the region that was asked can answer.
type queryKey struct{ region, id string }

// inbox is how queries reach the Next of one region.
type inbox struct {
	direct chan Query    // takes a query only while Next waits
	handed *sync.Map     // has the ids that the present stream took from direct, while somebody waits
	wake   chan struct{} // holds a token when the database may have a query
}

func (s *Service) asked(region string) inbox {
	s.mu.Lock()
	defer s.mu.Unlock()
	in, ok := s.asking[region]
	if !ok {
		in = inbox{direct: make(chan Query), handed: new(sync.Map), wake: make(chan struct{}, 1)}
		s.asking[region] = in
	}
	return in
}

// Watched replaces the polls of Next. The caller must call wake while any query has no answer. Call it before a link
// is served.
func (s *Service) Watched() (wake func()) {
	s.watched = true
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, in := range s.asking {
			select {
			case in.wake <- struct{}{}:
			default:
			}
		}
	}
}

// Next implements link.Queries.
func (s *Service) Next(ctx context.Context, region string) ([]link.Query, error) {
	look := time.NewTicker(queryPoll)
	defer look.Stop()
	if s.watched {
		look.Stop()
	}
	for in := s.asked(region); ; {
		select {
		case q := <-in.direct:
			return []link.Query{link.Query(q)}, nil
		case <-in.wake:
		case <-look.C:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		waiting, err := store.Read(ctx, s.Runner, "regions.queries", func(ctx context.Context, tx store.Tx) ([]Query, error) {
			return s.Stores(tx).WaitingQueries(ctx, region, maxQueries)
		})
		if err != nil {
			return nil, fmt.Errorf("read queries to region %s: %w", region, err)
		}
		waiting = slices.DeleteFunc(waiting, func(q Query) bool {
			_, handed := in.handed.Load(q.ID)
			return handed
		})
		if fresh := s.fresh(region, waiting); len(fresh) > 0 {
			return fresh, nil
		}
	}
}

// fresh are the queries that the region was not given by this server.
func (s *Service) fresh(region string, waiting []Query) (out []link.Query) {
	s.mu.Lock()
	defer s.mu.Unlock()
	given := make(map[string]bool, len(waiting))
	for _, q := range waiting {
		if given[q.ID] = true; !s.given[region][q.ID] {
			out = append(out, link.Query(q))
		}
	}
	s.given[region] = given
	return out
}

// Answer implements link.Queries.
func (s *Service) Answer(ctx context.Context, region string, a link.Answer) error {
	if answered, ok := s.awaited.LoadAndDelete(queryKey{region, a.ID}); ok {
		answered.(chan []byte) <- append([]byte{}, a.Body...)
		return nil
	}
	return s.Runner.Do(ctx, "regions.answered", func(ctx context.Context, tx store.Tx) error {
		return s.Stores(tx).AnswerQuery(ctx, region, a.ID, a.Body)
	})
}
