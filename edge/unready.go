package edge

import (
	"context"
	"errors"
	"fmt"
	"net"

	"google.golang.org/grpc"

	"meridian/replication/forward"
)

// unready answers the other nodes of one whose store is not open.
type unready struct {
	server *forward.Server
	grpc   *grpc.Server
	served chan error
}

// serveUnready gives them entries by lend, if there is one.
func (c *Config) serveUnready(status func() forward.Status, lend func(forward.EntriesQuery) ([][]byte, error)) (*unready, error) {
	fc, err := c.forwardConfig()
	if err != nil {
		return nil, err
	}
	u := &unready{served: make(chan error, 1)}
	if u.server, err = forward.NewServer(fc, refusesAll{}, status); err != nil {
		return nil, err
	}
	u.server.AnswerEntries(lend)
	lis, err := net.Listen("tcp", c.Forward)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("edge: listen for other nodes: %w", err), u.server.Close())
	}
	u.grpc = grpc.NewServer(fc.GRPCOptions()...)
	u.server.Register(u.grpc)
	go func() { u.served <- u.grpc.Serve(lis) }()
	return u, nil
}

func (u *unready) close() error {
	err := u.server.Close()
	u.grpc.Stop()
	<-u.served
	return err
}

// refusesAll is the log of a node that has none.
type refusesAll struct{}

// ProposeBatch implements forward.Proposer.
func (refusesAll) ProposeBatch(_ context.Context, cmds [][]byte) []forward.Result {
	return forward.Same(len(cmds), forward.Result{Code: forward.CodeUnavailable, Detail: "this node has no state yet"})
}

// lend gives other nodes ledger entries while this one's store is being mended.
func (n *Node) lend(entries func(forward.EntriesQuery) ([][]byte, error)) (end func(), err error) {
	u, err := n.cfg.serveUnready(n.unready, entries)
	if err != nil {
		return nil, err
	}
	n.logger.Warn("the ledger's segments are mended: other nodes are given what they lack meanwhile")
	return func() {
		if err := u.close(); err != nil {
			n.logger.Warn("stop lending entries", "error", err)
		}
	}, nil
}

// unready is what others are told of a node whose store is not open.
func (n *Node) unready() forward.Status {
	return forward.Status{Node: n.cfg.Node, Clock: n.now(), Level: n.offeredLevel(), Birth: n.birth, Founders: n.founders, DataKeys: n.keyNames()}
}
