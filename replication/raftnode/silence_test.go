package raftnode

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"meridian/replication/disk"
)

// A follower says no, because its disk is full. Raft reads no further answers then, but
// may be about to send: that must end, or the follower gets nothing more.
func TestPipelineEndsAfterARefusal(t *testing.T) {
	p := pipelineTo(t, &raft.AppendEntriesResponse{})
	go func() { <-p.Consumer() }() // and no more, as raft does
	ended := make(chan struct{})
	go func() {
		var err error
		for err == nil {
			_, err = p.AppendEntries(&raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{})
		}
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(20 * time.Second):
		t.Fatal("it waits for ever")
	}
}

// Who sends ends because it cannot read the log, and closes the pipeline. Raft's goroutine that
// reads the answers is told by nothing else, and the node waits for it when it is closed.
func TestClosedPipelineEndsWhoReadsItsAnswers(t *testing.T) {
	p := pipelineTo(t, &raft.AppendEntriesResponse{Success: true})
	ended, read := make(chan struct{}), make(chan struct{}, 8)
	go func() {
		defer close(ended)
		for f := range p.Consumer() {
			if !f.Response().Success || f.Response().Term > f.Request().Term {
				return
			}
			read <- struct{}{}
		}
	}()
	if _, err := p.AppendEntries(&raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{}); err != nil {
		t.Fatal(err)
	}
	<-read
	if err := p.Close(); err != nil {
		t.Fatal(err)
	}
	select {
	case <-ended:
	case <-time.After(20 * time.Second):
		t.Fatal("it waits for ever")
	}
}

// pipelineTo is a pipeline to a follower that always gives that answer.
func pipelineTo(t *testing.T, answer *raft.AppendEntriesResponse) raft.AppendPipeline {
	t.Helper()
	var ends [2]*raft.NetworkTransport
	for i := range ends {
		var err error
		if ends[i], err = raft.NewTCPTransport("127.0.0.1:0", nil, 2, 5*time.Second, io.Discard); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { ends[i].Close() })
	}
	go func() {
		for {
			select {
			case rpc := <-ends[1].Consumer():
				rpc.Respond(answer, nil)
			case <-t.Context().Done():
				return
			}
		}
	}()
	dc := disk.DefaultConfig()
	dc.Dir = t.TempDir()
	layer, err := disk.New(dc)
	if err != nil {
		t.Fatal(err)
	}
	from := guarded(ends[0], &store{disk: layer}, &receiving{})
	t.Cleanup(func() { from.(raft.WithClose).Close() })
	p, err := from.AppendEntriesPipeline("other", ends[1].LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p
}
