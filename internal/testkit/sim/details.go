package sim

import "meridian/edge/command"

// Detailed is Default with requests that have details, so that sessions are matched, and limits are granted, by the
// rules that real RADIUS traffic meets. Every third world has calls too.
func Detailed(seed uint64) Config {
	cfg := Default(seed)
	if seed%3 == 0 {
		cfg = Calls(seed)
	}
	cfg.Details = true
	return cfg
}

// details are those of the subscriber's requests. In every fourth world CoA cannot raise a volume limit.
func (p *subscriber) details() command.Details {
	if !p.w.cfg.Details {
		return command.Details{}
	}
	return command.Details{
		Present: true, Attributes: command.Attributes{NASIdentifier: p.region.nas}, RaisesVolume: p.w.cfg.Seed%4 != 0, RaisesTime: true,
	}
}

// sent is an accounting request as it reaches a node now. In every second world the NAS sends Acct-Delay-Time.
func (p *subscriber) sent(c *command.Accounting) *command.Accounting {
	if !p.w.cfg.Details {
		return c
	}
	x, now := *c, p.w.unix()
	x.At, x.Details = now*1_000_000, p.details()
	x.Details.Dated, x.Details.NASIdentifier, x.Details.DelegatedPrefix = true, c.NAS, c.Details.DelegatedPrefix
	if p.w.cfg.Seed%2 == 0 {
		x.Details.HasDelay, x.Details.Delay = true, uint32(now-c.Event)
	}
	return &x
}
