package sim

import (
	"meridian/edge/command"
	"meridian/internal/pure/verify"
)

// Garbled is Detailed with byte counters that no line can carry. The auditor expects the true usage to be charged.
func Garbled(seed uint64) Config {
	cfg := Detailed(seed)
	cfg.Garbled = true
	return cfg
}

// garble sometimes sends a copy of an Interim-Update with petabytes more, once.
func (p *subscriber) garble(c *command.Accounting) {
	w := p.w
	if !w.cfg.Garbled || c.Status != command.Interim || w.rng.IntN(5) != 0 {
		return
	}
	wild := *c
	wild.Out += (1 + w.rng.Uint64N(1000)) << 50
	w.audit.witness.Add(verify.WitnessRecord{Sent: witnessOf(p.session, &wild)})
	_, _ = p.region.ask(p.sent(&wild))
}
