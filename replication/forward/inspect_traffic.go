package forward

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "meridian/proto/meridian/v1"
)

// AnswerTraffic sets the function that reads this node's request counters for other nodes. Call it before Register.
func (s *Server) AnswerTraffic(fn func(query []byte) ([]byte, error)) { s.traffic = fn }

// Traffic implements the service.
func (i inspector) Traffic(ctx context.Context, q *pb.TrafficRequest) (*pb.TrafficReply, error) {
	if err := i.server.authorize(ctx); err != nil {
		return nil, err
	}
	if i.server.traffic == nil {
		return nil, status.Error(codes.Unimplemented, "forward: the node keeps no request counters")
	}
	counters, err := i.server.traffic(q.GetQuery())
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	return &pb.TrafficReply{Counters: counters}, nil
}

// Traffic reads the request counters of the node at addr. The query and the counters are opaque to this package.
func (p *Pool) Traffic(ctx context.Context, addr string, query []byte) ([]byte, error) {
	l, err := p.lane(addr)
	if err != nil {
		return nil, err
	}
	o, err := l.open(ctx)
	if err != nil {
		return nil, err
	}
	r, err := pb.NewInspectClient(o.conn).Traffic(p.cfg.withParty(ctx), &pb.TrafficRequest{Query: query})
	if err != nil {
		return nil, fmt.Errorf("forward: request counters of %s: %w", addr, err)
	}
	return r.GetCounters(), nil
}
