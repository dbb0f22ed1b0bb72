package office

import (
	"slices"

	"meridian/central/office/backups"
	"meridian/central/office/platform"
	"meridian/central/office/projection"
	"meridian/ops/metrics"
)

// Metrics describes the features' metrics. Their values come through feature.Env.Sample.
func Metrics() []metrics.Metric {
	return slices.Concat(platform.Metrics(), projection.Metrics(), backups.Metrics())
}
