package ctl

import (
	"encoding/json"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/sales/mass/retire"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

const forecastsPath = "/v1/plan-forecasts"

// forecastRetirement has the defaults of the console's form.
func (c *ctl) forecastRetirement() *cobra.Command {
	cmd := &cobra.Command{Use: "forecast", Short: "Forecast the retirement of old plans", Args: cobra.NoArgs,
		Long: "It changes nothing, and prints who would move to which plan. \"ctl catalog forecast NUMBER\" prints it again, later\n" +
			"with the result of its waves. See docs/office/retiring-plans.md.",
		Example: cli.Examples("ctl mass-change forecast --dir .demo --plans 'lake-*' --targets OFFERING --max-rise 15")}
	in := retire.ForecastTerms{Name: "Retire plans", MaxRise: "10", TaperMonths: 3}
	requestFlags(cmd, &in)
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		if in.Plans, err = c.matchPlans(cmd, "--plans", in.Plans); err != nil {
			return err
		}
		if in.Targets, err = c.matchPlans(cmd, "--targets", in.Targets); err != nil {
			return err
		}
		return c.awaitForecast(cmd, *key, &in)
	}
	return withoutFields(cmd, "job run bands")
}

// matchPlans replaces each pattern with the ids of the offerings that it matches.
func (c *ctl) matchPlans(cmd *cobra.Command, flag string, patterns []string) ([]string, error) {
	var ids []string
	for _, pattern := range patterns {
		prefix, _, isPattern := strings.Cut(pattern, "*")
		if !isPattern {
			ids = append(ids, pattern)
			continue
		}
		var catalog struct {
			Items []struct{ ID string }
			Next  string
		}
		if err := c.fetch(cmd, "/v1/catalog/offerings?limit=1000&q="+url.QueryEscape(prefix), &catalog); err != nil {
			return nil, err
		}
		if catalog.Next != "" {
			return nil, exitcode.Check("%s: over 1000 offerings may match %q: write more of the id before the *", flag, pattern)
		}
		before := len(ids)
		for _, plan := range catalog.Items {
			if matches, _ := path.Match(pattern, plan.ID); matches { // a malformed pattern matches nothing
				ids = append(ids, plan.ID)
			}
		}
		if len(ids) == before {
			return nil, exitcode.Check("%s: no offering matches %q: see meridian ctl catalog list", flag, pattern)
		}
	}
	return ids, nil
}

func (c *ctl) awaitForecast(cmd *cobra.Command, key string, in *retire.ForecastTerms) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	defer client.Close()
	answer, err := client.Send(cmd.Context(), forecastsPath, newKey(key), in)
	if err != nil {
		return c.explain(err)
	}
	var forecast struct {
		ID             string
		Ready, Stopped bool
	}
	if err := json.Unmarshal([]byte(answer), &forecast); err != nil {
		return exitcode.Check("cannot read the response: %w", err)
	}
	for wait := 100 * time.Millisecond; !forecast.Ready; wait = min(2*wait, 2*time.Second) {
		select {
		case <-cmd.Context().Done():
			return exitcode.Check("the forecast continues: see meridian ctl catalog forecast %s", forecast.ID)
		case <-time.After(wait):
		}
		if err := c.fetch(cmd, forecastsPath+"/"+forecast.ID, &forecast); err != nil {
			return err
		}
		if forecast.Stopped {
			return exitcode.Check("the job of forecast %s has stopped: see meridian ctl job list", forecast.ID)
		}
	}
	return c.get(cmd, forecastsPath+"/"+forecast.ID)
}

func (c *ctl) previewWave() *cobra.Command {
	cmd := &cobra.Command{Use: "wave FORECAST", Short: "Preview the next wave of a retirement", Args: cobra.ExactArgs(1),
		Long:    "FORECAST is the forecast's number or id. The wave is a mass change, which changes nothing until you start it.",
		Example: cli.Examples("ctl mass-change wave FORECAST --dir .demo --services 200")}
	services := cmd.Flags().Int("services", 0,
		"at most this `number` of services, or 0 for all (default: a trial in the first wave, and then all)")
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		waves := forecastsPath + "/" + url.PathEscape(args[0]) + "/waves"
		var body retire.NextWaveRequest
		if cmd.Flags().Changed("services") {
			body.Services = new(int64(*services))
		}
		return c.awaitPreview(cmd, waves, *key, body)
	}
	return cmd
}
