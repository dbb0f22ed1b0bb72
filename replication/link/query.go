package link

import (
	"context"
	"time"

	pb "meridian/proto/meridian/v1"
)

const (
	// maxQueries is how many queries wait for their answer, or answers for the Queries,
	// on one stream; more are left out, and whoever asked asks again.
	maxQueries = 64
	// MaxAnswerBytes bounds an answer; a longer one is sent empty.
	MaxAnswerBytes = 256 << 10
	// queryPause is how long nothing is asked after the Queries have failed.
	queryPause = time.Second
)

// Query asks a region for what only it knows at this moment. Kind and subject are words
// between the centre and the region.
type Query struct{ ID, Kind, Subject string }

// Answer is a region's, with an empty body when it knows nothing of the subject.
type Answer struct {
	ID   string
	Body []byte
}

// Queries are the centre's to its regions, whichever of its servers has the region's
// stream. Nothing hangs on them: one that is not answered is asked again by who needs it,
// and an error ends no stream.
type Queries interface {
	// Next blocks until there are queries that no stream was given, or ctx ends.
	Next(ctx context.Context, region string) ([]Query, error)
	Answer(ctx context.Context, region string, a Answer) error
}

// ask hands the centre's queries to the region.
func (ss *serverSession) ask() error {
	for ss.srv.cfg.Queries != nil && ss.hello.answers {
		list, err := ss.srv.cfg.Queries.Next(ss.ctx, ss.region)
		if ss.ctx.Err() != nil {
			return nil
		}
		if err != nil {
			ss.srv.cfg.Logger.Warn("link: queries to a region cannot be read", "region", ss.region, "err", err)
			ss.rest(queryPause)
		}
		for _, q := range list {
			ss.queue(&pb.Down{Message: &pb.Down_Query{Query: &pb.Query{Id: q.ID, Kind: q.Kind, Subject: q.Subject}}})
		}
	}
	return nil
}

func (ss *serverSession) rest(d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ss.ctx.Done():
	}
}

// takeAnswer leaves an answer for passAnswers.
func (ss *serverSession) takeAnswer(a *pb.Answer) {
	if a.GetId() == gateQueryID {
		ss.takeLevel(a.GetBody())
		return
	}
	if ss.srv.cfg.Queries == nil || len(a.GetBody()) > MaxAnswerBytes {
		return
	}
	select {
	case ss.answers <- Answer{ID: a.GetId(), Body: a.GetBody()}:
	default:
	}
}

func (ss *serverSession) passAnswers() error {
	for {
		select {
		case a := <-ss.answers:
			if err := ss.srv.cfg.Queries.Answer(ss.ctx, ss.region, a); err != nil && ss.ctx.Err() == nil {
				ss.srv.cfg.Logger.Warn("link: a region's answer was not kept", "region", ss.region, "err", err)
			}
		case <-ss.ctx.Done():
			return nil
		}
	}
}

// takeQuery leaves a query for answer.
func (s *clientSession) takeQuery(q *pb.Query) {
	select {
	case s.queries <- q:
	default:
	}
}

// answer has the region answer the centre's queries, one by one and beside everything
// else.
func (s *clientSession) answer() error {
	for {
		var q *pb.Query
		select {
		case q = <-s.queries:
		case <-s.ctx.Done():
			return nil
		}
		if s.c.cfg.Answer == nil {
			continue
		}
		body := s.c.cfg.Answer(Query{ID: q.GetId(), Kind: q.GetKind(), Subject: q.GetSubject()})
		if len(body) > MaxAnswerBytes {
			s.c.cfg.Logger.Warn("link: an answer to the centre is too long", "kind", q.GetKind(), "bytes", len(body))
			body = nil
		}
		select {
		case s.answerQueue <- &pb.Up{Message: &pb.Up_Answer{Answer: &pb.Answer{Id: q.GetId(), Body: body}}}:
		case <-s.ctx.Done():
			return nil
		}
	}
}
