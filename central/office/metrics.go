package office

import (
	"slices"

	"meridian/central/office/platform/backups"
	"meridian/central/office/platform/jobpages"
	"meridian/central/office/platform/projection"
	"meridian/ops/metrics"
)

// Metrics describes the features' metrics. Their values come through feature.Env.Sample.
func Metrics() []metrics.Metric {
	return slices.Concat(jobpages.Metrics(), projection.Metrics(), backups.Metrics())
}
