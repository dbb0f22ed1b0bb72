package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// lte is a request as Open5GS sends it, in the home network.
func lte(kind command.CreditKind, id string, number uint32, used int64) *command.Credit {
	c := ccr(kind, id, number, surfs(0, used, megabyte))
	c.Identities = append(c.Identities, command.Identity{Kind: command.ByIMSI, Value: "001010000000001"})
	c.Bearer = command.Bearer{Present: true, APN: "internet", Network: "00101", Prefix: "2001:db8:1::/64"}
	c.FramedIP, c.OriginState = "10.45.0.2", 100
	return c
}

func TestThePlanDecidesABearersGrant(t *testing.T) {
	r := newRegion(t, 15*oneCent+oneCent/2, convergent())
	r.asks(lte(ccI, "s", 0, 0), "ok: 10 MB")
	r.asks(lte(ccU, "s", 2, 8*megabyte), "ok: 7 MB")
	r.asks(lte(ccU, "s", 1, 0), "ok: 7 MB") // overtaken
	r.reload()
	r.asks(lte(ccU, "s", 3, 7*megabyte), "ok: 0 MB final")
	r.asks(lte(ccT, "s", 4, megabyte/2), "ok")
	r.spent(15*oneCent+oneCent/2, 0)
}

func TestABearerIsReplaced(t *testing.T) {
	o := convergent()
	o.Profile.SessionLimit = 1
	r, limit := newRegion(t, money.Micro, o), command.ReasonSessionLimit.String()
	r.asks(lte(ccI, "old", 0, 0), "ok: 10 MB")
	r.reload()
	otherSIM, otherAPN := lte(ccI, "sim", 0, 0), lte(ccI, "apn", 0, 0)
	otherSIM.Identities[1].Value, otherAPN.Bearer.APN = "001010000000002", "iot"
	r.asks(otherSIM, limit+": "+limit)
	r.asks(otherAPN, limit+": "+limit)
	r.asks(lte(ccI, "new", 0, 0), "ok: 10 MB")
	r.asks(lte(ccT, "old", 1, 3*megabyte), "ok")
	r.spent(3*oneCent, 10*oneCent)

	r.tick(5)
	otherAPN.OriginState++ // the core has restarted
	r.asks(otherAPN, "ok: 10 MB")
	r.spent(3*oneCent, 10*oneCent)
}

func TestVisitedNetworksHaveTheirZones(t *testing.T) {
	o := convergent()
	o.Usage[1].Destinations = []tariff.Destination{
		{Zone: "home", Prefixes: []string{"00101"}}, {Zone: "de", Prefixes: []string{"262"}},
	}
	o.Usage[1].Rates = []tariff.Rate{
		{Zone: "home", Price: tariff.Price{Amount: oneCent, Per: megabyte}},
		{Zone: "de", Price: tariff.Price{Amount: 10 * oneCent, Per: megabyte}},
	}
	r, refused := newRegion(t, 10*money.Micro, o), command.ReasonDestination.String()
	r.asks(lte(ccI, "s", 0, 0), "ok: 10 MB")
	for i, step := range []struct {
		network, answer string
		charged, held   money.Amount // cents, after a megabyte in the network of the step before
	}{
		{"26201", "ok: 10 MB", 1, 100},
		{"26201", "ok: 10 MB", 11, 100},
		{"00101", "ok: 10 MB", 21, 10},
		{"310260", refused + ": " + refused, 22, 0},
	} {
		r.tick(10)
		r.reload()
		c := lte(ccU, "s", uint32(i+1), megabyte)
		c.Bearer.Network = step.network
		r.asks(c, step.answer)
		r.spent(step.charged*oneCent, step.held*oneCent)
	}
}
