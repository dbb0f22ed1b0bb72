package forward

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "meridian/proto/meridian/v1"
)

// ErrNoLoginLog means that the other node runs a version without a login log.
var ErrNoLoginLog = errors.New("forward: the node keeps no login log")

// AnswerLogins sets the function that searches this node's login log for other nodes. Call it before Register.
func (s *Server) AnswerLogins(fn func(filter []byte) ([]byte, error)) { s.logins = fn }

// inspector serves the Inspect service to the nodes that may use the Forward service.
type inspector struct {
	pb.UnimplementedInspectServer
	server *Server
}

// Logins implements the service.
func (i inspector) Logins(ctx context.Context, q *pb.LoginsRequest) (*pb.LoginsReply, error) {
	if err := i.server.authorize(ctx); err != nil {
		return nil, err
	}
	if i.server.logins == nil {
		return nil, status.Error(codes.Unimplemented, ErrNoLoginLog.Error())
	}
	records, err := i.server.logins(q.GetFilter())
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	return &pb.LoginsReply{Records: records}, nil
}

// Logins searches the login log of the node at addr. The filter and the records are opaque to this package.
func (p *Pool) Logins(ctx context.Context, addr string, filter []byte) ([]byte, error) {
	l, err := p.lane(addr)
	if err != nil {
		return nil, err
	}
	o, err := l.open(ctx)
	if err != nil {
		return nil, err
	}
	r, err := pb.NewInspectClient(o.conn).Logins(p.cfg.withParty(ctx), &pb.LoginsRequest{Filter: filter})
	if status.Code(err) == codes.Unimplemented {
		return nil, ErrNoLoginLog
	}
	if err != nil {
		return nil, fmt.Errorf("forward: login log of %s: %w", addr, err)
	}
	return r.GetRecords(), nil
}
