package config

import "meridian/central/office/kit/feature"

// Analytics is the part of the centre's configuration for reports and the data warehouse.
type Analytics struct {
	ReplicaURLFile string `yaml:"replica_url_file" doc:"file with the URL of a read replica, from which reports and the export read; empty means the centre's database" is:"secret file"`
	ExportDir      string `yaml:"export_dir" doc:"directory for the daily Parquet export, the same shared one on every server; empty turns the export off"`
	ExportDays     int    `yaml:"export_days" doc:"how many past days each daily export writes again even if they have not changed" min:"1" max:"366"`
}

func (l *loader) analytics(a Analytics) feature.Analytics {
	const field = "analytics.replica_url_file"
	url := read(l, field, a.ReplicaURLFile, secret)
	if problem := storeProblem(url, true); url != "" && problem != "" {
		l.fault(field, "the file's content %s", problem)
	}
	return feature.Analytics{ReplicaURL: url, ExportDir: l.path(a.ExportDir), ExportDays: a.ExportDays}
}
