package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/setting/flowrule"
	"meridian/radius/radtest"
)

const (
	flowLines    = 100_000 // subscribers with a fixed address, and prefixes in the table
	flowsPerS    = 500_000 // records that are offered
	flowRound    = time.Minute
	loginPause   = 2 * time.Millisecond
	flowExporter = "flow-router"
)

const flowOffering = `
id: classes
name: Classes
currency: ` + plant.Currency + `
service: world
services: [local, peering]
usage:
  - {name: world, unit: bytes, rates: [{price: 0.10 per GB}]}
  - {name: peering, service: peering, unit: bytes, rates: [{price: 0.01 per GB}]}
  - {name: local, service: local, unit: bytes, rates: [{price: 0.001 per GB}]}
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 500MB, ttl: 180s}
overrun: owed
`

// flowsBench offers one node IPFIX at a steady rate. A figure is records for each second of CPU that the whole process
// uses, so it does not depend on how fast the generator is.
func flowsBench(ctx context.Context, cfg Config) ([]Result, error) {
	if _, err := exec.LookPath("nfcapd"); err != nil {
		return nil, exitcode.Missing("nfcapd was not found in PATH: run ops/setup.sh, or install nfdump")
	}
	return inPlantOf(1, time.Time{}, func(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
		b := &flowContest{plant: p, cfg: cfg, lines: min(cfg.Subscribers, flowLines), from: netip.MustParseAddr(cfg.Network + ".9.1")}
		if err := b.prepare(ctx); err != nil {
			return nil, err
		}
		return b.measure(ctx)
	})(ctx, cfg)
}

type flowContest struct {
	plant *plant.Plant
	cfg   Config
	lines int
	from  netip.Addr
	load  *flowLoad
}

func lineAddress(i int) netip.Addr {
	return netip.AddrFrom4([4]byte{100, 64 + byte(i>>16), byte(i >> 8), byte(i)})
}

func (b *flowContest) prepare(ctx context.Context) error {
	p := b.plant
	if err := p.StartNodes(); err != nil {
		return err
	}
	if _, err := p.Centre.Publish(ctx, "flows-offering", flowOffering); err != nil {
		return err
	}
	b.cfg.say("%d subscribers get a fixed address", b.lines)
	for first := 0; first < b.lines; first += imports.MaxRows {
		rows := make([]imports.Row, min(imports.MaxRows, b.lines-first))
		for i := range rows {
			login := "line" + strconv.Itoa(first+i)
			rows[i] = imports.Row{
				Name: login, Login: login, Password: "pw-" + login, Offering: "classes", Region: plant.Region,
				Balance: "100.00", IPAddress: lineAddress(first + i).String(),
			}
		}
		if _, err := p.Centre.Send(ctx, "/v1/imports/subscribers", "flows-"+strconv.Itoa(first), map[string]any{"rows": rows}); err != nil {
			return err
		}
	}
	random, table := rand.New(rand.NewPCG(1, 2)), []byte{} //nolint:gosec // a repeatable load
	far := make([]netip.Addr, 2*b.lines)                   // half of them are in the table
	for i, n := range random.Perm(64 << 16)[:len(far)] {
		far[i] = netip.AddrFrom4([4]byte{11 + byte(n>>16), byte(n >> 8), byte(n), 0})
		if i < b.lines {
			table = fmt.Appendf(table, "%s/24 %s\n", far[i], []string{"local", "peering"}[i%2])
		}
	}
	b.load = newFlowLoad(random, b.lines, far)
	err := p.Centre.RegisterNAS(ctx, "flows-nas", apiclient.NAS{
		ID: flowExporter, Region: plant.Region, Address: b.from.String(), Vendor: "generic", Secret: plant.Secret,
	})
	if err == nil {
		_, err = p.Centre.Send(ctx, "/v1/traffic-classes", "flows-table", map[string]any{"content": table})
	}
	if err == nil {
		_, err = p.Centre.Send(ctx, "/v1/nas/"+flowExporter+"/flows", "flows-exporter", flowrule.Exporter{Charge: true})
	}
	if err == nil {
		err = errors.Join(p.Provision(ctx, 3, func(int64) {}), p.FeedApplied(ctx), p.PeriodsPaid(ctx))
	}
	if err != nil {
		return err
	}
	return b.await(ctx, "flow_exporters", 1)
}

// metric returns the sum of a metric of the node.
func (b *flowContest) metric(ctx context.Context, name string) (sum float64, err error) {
	text, err := scrape(ctx, "http://"+b.plant.NodeHTTP(1)+"/metrics")
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "meridian_edge_"+name+"{") {
			value, _ := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
			sum += value
		}
	}
	return sum, err
}

// await looks seldom, because each look costs the node CPU.
func (b *flowContest) await(ctx context.Context, name string, least float64) error {
	for {
		if value, err := b.metric(ctx, name); err != nil || value >= least {
			return err
		}
		if err := pauseFor(ctx, time.Second); err != nil {
			return fmt.Errorf("wait for %s: %w", name, err)
		}
	}
}

// run offers the load, and returns the records that the node has read and the CPU that it has used for them.
func (b *flowContest) run(ctx context.Context) (records float64, cpu time.Duration, err error) {
	readBefore, err := b.metric(ctx, "flow_records_total")
	cpuBefore, failed := processCPU(b.plant.NodePID(1))
	if err := errors.Join(err, failed, b.offer(ctx)); err != nil {
		return 0, 0, err
	}
	for records == 0 && err == nil {
		if err = pauseFor(ctx, time.Second); err != nil {
			break
		}
		var queued float64
		if queued, err = b.metric(ctx, "flow_queue_bytes"); err == nil && queued == 0 {
			err = pauseFor(ctx, time.Second) // for the step that has taken the queue
			records, failed = b.metric(ctx, "flow_records_total")
			records, err = records-readBefore, errors.Join(err, failed)
		}
	}
	cpu, failed = processCPU(b.plant.NodePID(1))
	return records, cpu - cpuBefore, errors.Join(err, failed)
}

func (b *flowContest) offer(ctx context.Context) error {
	return b.load.send(ctx, b.from, netip.AddrPortFrom(b.plant.Acct(1).Addr(), flowrule.DefaultPort), b.cfg.duration())
}

// batch waits for the next batch, and returns the CPU that the node has used meanwhile.
func (b *flowContest) batch(ctx context.Context) (time.Duration, error) {
	batches, err := b.metric(ctx, "flow_batches_total")
	before, failed := processCPU(b.plant.NodePID(1))
	if err := errors.Join(err, failed, b.await(ctx, "flow_batches_total", batches+1)); err != nil {
		return 0, err
	}
	after, err := processCPU(b.plant.NodePID(1))
	return after - before, err
}

// logins returns the median and the 99th percentile of single logins during one run, in milliseconds.
func (b *flowContest) logins(ctx context.Context, r *region, loaded bool) (p50, p99 float64, err error) {
	offered := make(chan error, 1)
	if loaded {
		go func() { offered <- b.offer(ctx) }()
	} else {
		offered <- nil
	}
	var took []float64
	for end := time.Now().Add(b.cfg.duration()); err == nil && time.Now().Before(end); {
		began := time.Now()
		err = r.login(radtest.PAP)(ctx, 0, 0)
		took = append(took, ms(time.Since(began)))
		err = errors.Join(err, pauseFor(ctx, loginPause))
	}
	slices.Sort(took)
	return took[len(took)/2], took[len(took)*99/100], errors.Join(err, <-offered)
}

func (b *flowContest) measure(ctx context.Context) ([]Result, error) {
	r := &region{plant: b.plant, cfg: b.cfg}
	defer r.close()
	if err := r.openNAS(ctx); err != nil {
		return nil, err
	}
	var p50s, p99s [2][]float64
	var ours, theirs, ratios, slowdowns []float64
	timeLogins := func(i int) error {
		p50, p99, err := b.logins(ctx, r, i == 1)
		p50s[i], p99s[i] = append(p50s[i], p50), append(p99s[i], p99)
		return err
	}
	for run := range b.cfg.Runs {
		b.cfg.say("run %d: nfcapd, and logins without flows", run+1)
		rate, err := b.nfcapd(ctx)
		if theirs = append(theirs, rate); err != nil {
			return nil, err
		}
		if err := timeLogins(0); err != nil {
			return nil, err
		}
	}
	for run := range b.cfg.Runs {
		b.cfg.say("run %d: the node", run+1)
		records, cpu, err := b.run(ctx)
		if ours = append(ours, records/max(cpu, time.Second/clockTicks).Seconds()); err != nil {
			return nil, err
		}
	}
	b.cfg.say("waiting for the minute's batch")
	batch, err := b.batch(ctx)
	for run := 0; run < b.cfg.Runs && err == nil; run++ {
		err = timeLogins(1)
		ours[run] *= max(1-float64(batch)/float64(flowRound), 0)
		ratios, slowdowns = append(ratios, ours[run]/theirs[run]), append(slowdowns, p50s[1][run]/p50s[0][run])
	}
	if err != nil {
		return nil, err
	}
	note := fmt.Sprintf("IPFIX offered at %d records/s for %d fixed addresses and %d prefixes; %s", flowsPerS, b.lines, b.lines, machine())
	return []Result{
		newResult("flows/records_per_s", "1/s", "for one core's time of the whole node, less the minute's batch; "+note, ours),
		newResult("flows/batch_cpu_s", "s", "to charge one minute's sums, with the node's idle work until then", []float64{batch.Seconds()}),
		newResult("flows/nfcapd_records_per_s", "1/s", "for one core's time of nfcapd, which only stores them", theirs),
		newResult("flows/vs_nfcapd", "ratio", "the first by the second", ratios),
		newResult("flows/login_slowdown", "ratio", "median time of a login during the load, by that without it", slowdowns),
		newResult("flows/login_p99_ms", "ms", "during the load; "+machine(), p99s[1]),
		newResult("flows/login_p99_quiet_ms", "ms", "without the load", p99s[0]),
	}, nil
}
