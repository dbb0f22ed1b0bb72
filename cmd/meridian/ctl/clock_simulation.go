package ctl

import (
	"cmp"
	"reflect"

	"github.com/spf13/cobra"

	"meridian/central/office/insight/simulation"
	"meridian/cmd/meridian/client/apiclient"
)

const simulationHelp = "With --simulate, subscribers use the network, and pay on time, late or never. The same seed gives the same\n" +
	"behaviour. These settings are kept for later advances, until --simulate=false."

// sendSimulation stores the flags that were given, if any.
func sendSimulation(cmd *cobra.Command, client *apiclient.Client, change *simulation.SimulationChange) error {
	if reflect.ValueOf(*change).IsZero() {
		return nil
	}
	change.Enabled = cmp.Or(change.Enabled, new(true))
	_, err := client.Send(cmd.Context(), "/v1/clock/simulation", newKey(""), change)
	return err
}
