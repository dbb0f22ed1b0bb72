package edge

import (
	"context"
	"encoding/json"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/setting/simtraffic"
)

// answerSimulatedSamples responds to simtraffic.SamplesQuery.
func (n *Node) answerSimulatedSamples(subject string) []byte {
	var day simtraffic.LineDay
	if n.cfg.Sandbox == nil || json.Unmarshal([]byte(subject), &day) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), settleFor)
	defer cancel()
	batch := &command.Flows{Meta: n.meta(), Run: simtraffic.NAS + "/" + day.Subscription, Number: day.Day, NAS: simtraffic.NAS}
	batch.Made = batch.At / 1e6
	for i, bytes := range day.Bytes {
		batch.Samples = append(batch.Samples, journal.Sample{Subscription: day.Subscription, Slot: day.From + int64(i)*journal.SlotSeconds,
			Down: uint64(max(bytes[0], 0)), Up: uint64(max(bytes[1], 0))})
	}
	var out simtraffic.Result
	if _, err := n.proposeAll(ctx, []command.Command{batch}); err != nil {
		out.Problem = err.Error()
	}
	n.store.View(func(s *fsm.State) { out.Epoch, out.Seq = s.Epoch, s.Seq })
	body, _ := json.Marshal(out) // numbers and strings always encode
	return body
}
