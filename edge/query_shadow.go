package edge

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"meridian/internal/takeover/shadow"
)

// proxiedAtOnce is how many answers one node gives for a page.
const proxiedAtOnce = 1000

func (n *Node) ownProxied(cursor shadow.Cursor) shadow.Page {
	answers := n.aaa.Proxied(cursor[n.cfg.Node], proxiedAtOnce)
	return shadow.Page{Answers: answers, More: len(answers) == proxiedAtOnce}
}

// answerProxied responds to shadow.Query with the answers of all members, since a NAS may have asked any of them.
func (n *Node) answerProxied(subject string) []byte {
	cursor := shadow.Cursor{}
	if json.Unmarshal([]byte(subject), &cursor) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), centreLoginsTimeout)
	defer cancel()
	all := n.ownProxied(cursor)
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, node := range n.otherMembers() {
		wg.Go(func() {
			var page shadow.Page
			err := n.askLoginLog(ctx, node, search{Proxied: &cursor}, &page) // an older node responds with a list, which fails
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				all.MissingNodes = append(all.MissingNodes, node)
				return
			}
			all.Answers, all.More = append(all.Answers, page.Answers...), all.More || page.More
		})
	}
	wg.Wait()
	slices.Sort(all.MissingNodes)
	return fitLink(len(all.Answers), func(rows int) any {
		return shadow.Page{Answers: all.Answers[:rows], More: all.More || rows < len(all.Answers), MissingNodes: all.MissingNodes}
	})
}

// probeWait is how long the other members may take for a probe.
const probeWait = 2400 * time.Millisecond

// answerProbe responds to shadow.ProbeQuery. Every member sends its own, since each must be a client of the old server.
func (n *Node) answerProbe(subject string) []byte {
	var probe shadow.Probe
	if json.Unmarshal([]byte(subject), &probe) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), probeWait)
	defer cancel()
	others := n.otherMembers()
	results := make([]shadow.ProbeResult, len(others)+1)
	var wg sync.WaitGroup
	for i, node := range others {
		wg.Go(func() {
			if n.askLoginLog(ctx, node, search{Probe: &probe}, &results[i+1]) != nil {
				results[i+1] = shadow.ProbeResult{Node: node, Outcome: shadow.NodeSilent}
			}
		})
	}
	results[0] = n.aaa.Probe(ctx, probe)
	wg.Wait()
	return fitLink(len(results), func(rows int) any { return results[:rows] })
}
