// Package grafana holds the dashboard meridian.json, and the test that keeps it in step with the exported metrics.
package grafana
