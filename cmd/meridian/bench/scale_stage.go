package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"time"

	"meridian/central/database/cockroach"
	"meridian/central/office/insight/reports/workload"
	"meridian/cmd/meridian/local/plant"
)

// stage is one timed part of the benchmark. run returns how many items it has handled.
type stage struct {
	name, item string
	run        func(context.Context) (int, error)
	// serial lists kinds of work, as in the metric db_busy_seconds_total, that have one worker for the whole country.
	serial []string
}

// timedStep is a part of the benchmark of which only the time is measured.
type timedStep struct {
	name, note string
	run        func() error
}

func (g *growth) timeSteps(steps []timedStep) (results []Result, _ error) {
	for _, step := range steps {
		g.cfg.say("%d customers: %s", g.size, step.name)
		began := time.Now()
		if err := step.run(); err != nil {
			return results, fmt.Errorf("%s: %w", step.name, err)
		}
		results = append(results, newResult("scale/"+step.name+"_ms", "ms", step.note, []float64{millisSince(began)}))
	}
	return results, nil
}

// reading is what the installation has used so far.
type reading struct {
	at                       time.Time
	centres, database, nodes time.Duration // of CPU
	bytes                    int64
	busy                     map[string]float64
	statements               int64
}

// measure runs a stage. Its serial share is the part of the time in transactions that its busiest serial work took.
func (g *growth) measure(ctx context.Context, s stage) ([]Result, error) {
	g.cfg.say("%d customers: %s", g.size, s.name)
	before, err := g.read(ctx)
	if err != nil {
		return nil, err
	}
	items, err := s.run(ctx)
	took := time.Since(before.at)
	after, readErr := g.read(ctx)
	if err := errors.Join(err, readErr); err != nil {
		return nil, fmt.Errorf("%s: %w", s.name, err)
	}
	g.cfg.say("%s: %d in %s", s.name, items, took.Round(time.Millisecond))
	each := func(suffix, unit, note string, total int64) Result {
		return newResult("scale/"+s.name+suffix, unit, note, []float64{float64(total) / float64(max(items, 1))})
	}
	centres, database := after.centres-before.centres, after.database-before.database
	results := []Result{
		each("_us", "us", fmt.Sprintf("%s; %d in %.1f s, %s, %s", s.item, items, took.Seconds(), g.StoreKind(),
			machine()), took.Microseconds()),
		newResult("scale/"+s.name+"_per_s", "1/s", "", []float64{float64(items) / took.Seconds()}),
		each("_statements", "statements", "of the centre's servers, with their background work",
			after.statements-before.statements),
		each("_cpu_us", "us", "the centre, its database and the nodes",
			(centres + database + after.nodes - before.nodes).Microseconds()),
		each("_centre_cpu_us", "us", "the centre's servers", centres.Microseconds()),
		each("_database_cpu_us", "us", "the database", database.Microseconds()),
		each("_bytes", "B", "growth of the database", after.bytes-before.bytes),
	}
	var all, serial float64
	busiest := "no work is serial"
	for work, seconds := range after.busy {
		seconds -= before.busy[work]
		all += seconds
		if seconds > serial && slices.Contains(s.serial, work) {
			serial, busiest = seconds, work
		}
	}
	if all > 0 {
		results = append(results, newResult("scale/"+s.name+"_serial_pct", "%", busiest, []float64{100 * serial / all}))
	}
	return results, nil
}

var workLine = regexp.MustCompile(`(?m)^\w+_db_(busy_seconds|statements)_total\{kind="([^"]+)"\} (\S+)$`)

func (g *growth) read(ctx context.Context) (r reading, err error) {
	r.busy = map[string]float64{}
	for _, server := range g.servers {
		body, err := server.Download(ctx, "/metrics")
		if err != nil {
			return r, err
		}
		text, err := io.ReadAll(body)
		if err := errors.Join(err, body.Close()); err != nil {
			return r, err
		}
		for _, line := range workLine.FindAllStringSubmatch(string(text), -1) {
			value, _ := strconv.ParseFloat(line[3], 64) // the server has formatted it
			if line[1] == "statements" {
				r.statements += int64(value)
			} else {
				r.busy[line[2]] += value
			}
		}
	}
	if r.centres, err = cpuOf(g.CentrePID(), g.centres); err != nil {
		return r, err
	}
	if r.nodes, err = cpuOf(g.NodePID(1), g.nodes); err != nil {
		return r, err
	}
	err = withStore(ctx, g.Plant, func(database *cockroach.DB) (err error) {
		if r.bytes, err = workload.DatabaseBytes.Read(ctx, database); err == nil {
			r.database, err = databaseCPU(ctx, database)
		}
		return err
	})
	r.at = time.Now()
	return r, err
}

// cpuOf adds up the CPU of some processes. It is zero before the first has started.
func cpuOf(first int, others []*plant.Process) (time.Duration, error) {
	if first == 0 {
		return 0, nil
	}
	sum, err := processCPU(first)
	for _, process := range others {
		used, failed := processCPU(process.PID)
		sum, err = sum+used, errors.Join(err, failed)
	}
	return sum, err
}

// databaseCPU finds PostgreSQL's main process as the parent of a connection's.
func databaseCPU(ctx context.Context, database *cockroach.DB) (time.Duration, error) {
	pid, err := workload.BackendPID.Read(ctx, database)
	if err != nil {
		return 0, err
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, fmt.Errorf("%w: use a PostgreSQL on this machine, so that its CPU can be measured", err)
	}
	parent, err := strconv.Atoi(statFields(string(stat))[statParent])
	if err != nil {
		return 0, err
	}
	return familyCPU(parent)
}

// statisticsDelay is how long an idle connection may keep its counts from PostgreSQL's statistics.
const statisticsDelay = 11 * time.Second

// insertedPerRow returns how many rows were inserted into a table for each one that was committed.
func insertedPerRow(ctx context.Context, database *cockroach.DB, name, table string) (Result, error) {
	hundredths, err := workload.InsertedPercent(table).Read(ctx, database)
	return newResult(name, "ratio", "rows of "+table+" inserted for each one committed",
		[]float64{float64(hundredths) / 100}), err
}
