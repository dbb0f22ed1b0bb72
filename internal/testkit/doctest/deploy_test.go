package doctest

import (
	"os"
	"strings"
	"testing"
	"time"
)

// By default etcd keeps every revision. Patroni's writes then fill its quota, and no new primary can be elected.
func TestTheShippedEtcdCompactsItsHistory(t *testing.T) {
	file, err := os.ReadFile("../../../deploy/patroni/etcd.env")
	if err != nil {
		t.Fatal(err)
	}
	settings := map[string]string{}
	for line := range strings.Lines(string(file)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		settings[name] = value
	}
	if mode := settings["ETCD_AUTO_COMPACTION_MODE"]; mode != "periodic" {
		t.Errorf("ETCD_AUTO_COMPACTION_MODE is %q, want periodic", mode)
	}
	text := settings["ETCD_AUTO_COMPACTION_RETENTION"]
	if retention, err := time.ParseDuration(text); err != nil || retention <= 0 || retention > 24*time.Hour {
		t.Errorf("ETCD_AUTO_COMPACTION_RETENTION is %q, want a duration above zero and up to 24h", text)
	}
}
