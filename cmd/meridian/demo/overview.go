package demo

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"meridian/internal/pure/verify"
)

// The stages of a run, besides the scenario's phases.
const (
	stageStart       = "start"
	stageHistory     = "history"
	stageSubscribers = "subscribers"
	stageOffice      = "office"
	stageAudit       = "audit"
	stageTraffic     = "traffic"
)

const barWidth = 30

// stageWeights gives each stage of a run its share of the progress bar: about the seconds that it takes.
func stageWeights(c *Config, history bool) map[string]float64 {
	weights := map[string]float64{stageStart: 3, stageSubscribers: 2}
	if history {
		weights[stageHistory] = 90
	}
	if !c.NoShowcase {
		weights[stageOffice], weights[stageTraffic] = 4, 1
	}
	if !c.NoStory {
		phase := float64(c.PhaseSeconds)
		weights[phaseOnline], weights[verify.PhaseLeaderKilled], weights[phaseDrained] = phase, phase, phase
		weights[verify.PhaseLinkCut], weights[phaseAlone], weights[stageAudit] = max(phase, 10), 4*phase+8, 3
	}
	return weights
}

// overview is the demo's output without --once and --verbose. It has a line for each finished stage, and on a terminal
// a progress bar below them. It prints nothing on a screen that shows the details.
type overview struct {
	out     *screen
	weights map[string]float64

	mu       sync.Mutex
	finished float64 // the weight of the earlier stages
	stage    string
	since    time.Time
	part     float64 // of the stage, from 0 to 1
	note     string
	stopBar  func()
}

// line prints a line that the details do not have.
func (o *overview) line(format string, args ...any) {
	if o.out.brief {
		o.out.always(format, args...)
	}
}

// begin shows the bar for a stage.
func (o *overview) begin(stage string) {
	o.hideBar()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.finished += o.weight()
	o.stage, o.since, o.part, o.note = stage, time.Now(), 0, ""
	if o.out.brief && o.out.terminal {
		o.stopBar = o.out.repeat(liveEvery, o.bar)
	}
}

func (o *overview) name() string { return strings.ReplaceAll(o.stage, "_", " ") }

func (o *overview) weight() float64 {
	if o.stage == verify.PhaseCentreKilled { // it takes the place of that phase
		return o.weights[phaseAlone]
	}
	return o.weights[o.stage]
}

// advance says how much of the stage is done.
func (o *overview) advance(part float64, note string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.part, o.note = min(max(part, 0), 1), note
}

// done replaces the bar with the stage's line.
func (o *overview) done(format string, args ...any) {
	o.hideBar()
	o.line("  %-13s %-77s %4.0f s", o.name(), fmt.Sprintf(format, args...), time.Since(o.since).Seconds())
}

func (o *overview) hideBar() {
	if o.stopBar != nil {
		o.stopBar()
		o.stopBar = nil
	}
}

// bar fits into 80 columns, because a line that wraps cannot be replaced.
func (o *overview) bar() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	var total float64
	for _, weight := range o.weights {
		total += weight
	}
	share := min((o.finished+o.part*o.weight())/total, 1)
	filled := strings.Repeat("#", int(share*barWidth))
	doing := strings.TrimSpace(o.name() + " " + o.note)
	return fmt.Sprintf("  [%-*s] %3d%%  %s, %.0f s", barWidth, filled, int(share*100), doing, time.Since(o.since).Seconds())
}

// phaseSummary says in one line what a finished phase has shown.
func (d *demo) phaseSummary(p Phase) string {
	switch p.Name {
	case verify.PhaseLinkCut:
		return fmt.Sprintf("the link to the centre is cut; logins accepted without it: %d", p.AuthOK)
	case phaseAlone:
		return "on its own, the region charges, gives offline credit and redeems a voucher"
	case verify.PhaseCentreKilled:
		return "the centre is killed; the region gives offline credit and redeems a voucher"
	case verify.PhaseLeaderKilled:
		return fmt.Sprintf("the region's leader is killed; accounting continues after %.1f s", d.report.FailoverSeconds)
	case phaseDrained:
		return fmt.Sprintf("the link is back; the backlog reaches the centre in %.1f s", d.report.DrainSeconds)
	}
	return fmt.Sprintf("subscribers use the service; logins: %d, accounting requests: %d", p.AuthOK, p.AcctAcked)
}
