package ctl

import (
	"github.com/spf13/cobra"

	"meridian/cmd/meridian/client/apiclient"
)

const simulationHelp = "With --simulate, subscribers use the network, and pay on time, late or never. The same seed gives the same\n" +
	"behaviour. These settings are kept for later advances, until --simulate=false."

// simulationFlags change the invented behaviour before an advance.
type simulationFlags struct {
	enabled                                bool
	seed, late, never, sessions, gigabytes int64
	habits                                 map[string]string
}

func (s *simulationFlags) add(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&s.enabled, "simulate", false, "invent traffic and payments; each of the flags that tune this implies it")
	f.Int64Var(&s.seed, "seed", 0, "the `number` from which the invented behaviour follows (at first 1)")
	f.Int64Var(&s.late, "pay-late", 0, "`percent` of accounts that pay late (at first 15)")
	f.Int64Var(&s.never, "pay-never", 0, "`percent` of accounts that never pay (at first 5)")
	f.Int64Var(&s.sessions, "sessions", 0, "`number` of invented sessions per subscriber and month, 0 to 30 (at first 4)")
	f.Int64Var(&s.gigabytes, "gigabytes", 0, "average `volume` per subscriber and month (at first 80)")
	f.StringToStringVar(&s.habits, "habit", nil, "`account=habit` pairs; a habit is on_time, late, never, bad_line, or auto to leave it to the seed")
}

// send stores the flags that were given, if any.
func (s *simulationFlags) send(cmd *cobra.Command, client *apiclient.Client) error {
	body := map[string]any{}
	for _, f := range []struct {
		flag, field string
		value       any
	}{
		{"seed", "seed", s.seed}, {"pay-late", "late_percent", s.late}, {"pay-never", "never_percent", s.never},
		{"sessions", "sessions_per_month", s.sessions}, {"gigabytes", "gigabytes_per_month", s.gigabytes},
		{"habit", "habits", s.habits}, {"simulate", "enabled", s.enabled},
	} {
		if cmd.Flags().Changed(f.flag) {
			body["enabled"] = true
			body[f.field] = f.value
		}
	}
	if len(body) == 0 {
		return nil
	}
	_, err := client.Send(cmd.Context(), "/v1/clock/simulation", newKey(""), body)
	return err
}
