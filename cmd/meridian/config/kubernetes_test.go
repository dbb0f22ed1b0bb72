package config

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestTheManifestsVariablesAreAWholeConfiguration(t *testing.T) {
	manifest, err := os.ReadFile("../../../deploy/kubernetes/centre.yaml")
	if err != nil {
		t.Fatal(err)
	}
	keys := t.TempDir()
	environ := []string{ // as Kubernetes sets them for the services meridian, meridian-nodes and meridian-edge-diameter
		"MERIDIAN_PORT=tcp://10.0.0.1:8080", "MERIDIAN_SERVICE_HOST=10.0.0.1", "MERIDIAN_SERVICE_PORT_API=8080",
		"MERIDIAN_PORT_7000_TCP_ADDR=10.0.0.1", "MERIDIAN_EDGE_DIAMETER_PORT=tcp://10.0.0.2:3868",
		"MERIDIAN_NODES_PORT=tcp://10.0.0.3:7000", "MERIDIAN_NODES_SERVICE_PORT_LINK=7000",
	}
	for _, m := range regexp.MustCompile(`name: (MERIDIAN_\w+), value: "?([^"}]+)`).FindAllStringSubmatch(string(manifest), -1) {
		if name, secret := strings.CutPrefix(m[2], "/keys/"); secret {
			m[2] = filepath.Join(keys, name)
			mode := os.FileMode(0o600)
			if os.Geteuid() == 0 {
				mode = 0o440
			}
			if err := os.WriteFile(m[2], nil, mode); err != nil {
				t.Fatal(err)
			}
		}
		environ = append(environ, m[1]+"="+m[2])
	}
	if s, err := ReadCentral("", environ); err != nil || s.Link != "0.0.0.0:7000" {
		t.Errorf("the link is at %q: %v", s.Link, err)
	}
	if _, err := ReadCentral("", append(environ, "MERIDIAN_CENTRAL_PORT=8080")); err == nil {
		t.Error("a mistyped variable was taken for one of Kubernetes")
	}
}

func TestOnlyTheNodesPortsLeaveTheCluster(t *testing.T) {
	manifest, err := os.ReadFile("../../../deploy/kubernetes/centre.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var outside []string
	for object := range strings.SplitSeq(string(manifest), "\n---\n") {
		if strings.Contains(object, "kind: Service\n") && !strings.Contains(object, "type: ClusterIP") {
			outside = append(outside, regexp.MustCompile(`port: \d+`).FindAllString(object, -1)...)
		}
	}
	if got := strings.Join(outside, ", "); got != "port: 7000, port: 7010" {
		t.Errorf("reachable from outside: %s", got)
	}
}
