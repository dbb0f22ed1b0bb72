package config

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"pgregory.net/rapid"

	"meridian/replication/gossip"
	"meridian/replication/identity"
	"meridian/replication/kms"
	"meridian/replication/seal"
)

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// keys makes a folder with all key files of a node north-1 and a centre.
func keys(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	for name, id := range map[string]identity.ID{"north-1": identity.Node("north", "north-1"), "centre": identity.Centre()} {
		b, err := ca.Issue(id, time.Now(), time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		if err := b.Save(dir, name); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"data.ring", "north.ring"} {
		if _, err := seal.Generate(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := gossip.GenerateKey(filepath.Join(dir, "gossip")); err != nil {
		t.Fatal(err)
	}
	write(t, dir, "token", "hush\n")
	write(t, dir, "store.url", "postgresql://meridian:hush@127.0.0.1:5432/meridian\n")
	return dir
}

const goodEdge = `cluster: acme
region: north
node: north-1
radius_auth: 127.0.1.1:1812
radius_acct: 127.0.1.1:1813
http: 127.0.1.1:8090
raft: 127.0.1.1:7001
forward: 127.0.1.1:7002
gossip: 127.0.1.1:7946
centre: [127.0.0.1:7000]
peers:
- {id: north-1, raft: 127.0.1.1:7001, forward: 127.0.1.1:7002, gossip: 127.0.1.1:7946}
- {id: north-2, raft: 127.0.1.2:7001, forward: 127.0.1.2:7002, gossip: 127.0.1.2:7946}
identity: {cert: north-1.crt, key: north-1.key, ca: ca.crt}
data_ring_file: data.ring
region_ring_file: north.ring
gossip_key_file: gossip
debug_token_file: token
`

const goodCentral = `cluster: acme
store_url_file: store.url
identity: {cert: centre.crt, key: centre.key, ca: ca.crt}
region_ring_files: {north: north.ring}
bootstrap_token_file: token
`

func TestGoodFilesLoad(t *testing.T) {
	dir := keys(t)
	e, log, err := LoadEdge(write(t, dir, "edge.yaml", goodEdge), nil)
	if err != nil || e.Region != "north" || len(e.Peers) != 2 || e.Dir != filepath.Join(dir, "data") || e.GossipKey == nil || len(e.DebugTokenHash) != 64 || log.Level != "info" {
		t.Errorf("edge: %+v, %v", e, err)
	}
	c, _, err := LoadCentral(write(t, dir, "centre.yaml", goodCentral), nil)
	if err != nil || c.Cluster != "acme" || !strings.Contains(c.StoreURL, "hush") || len(c.BootstrapTokenHash) != 64 || c.RegionKeys["north"] != filepath.Join(dir, "north.ring") {
		t.Errorf("central: %+v, %v", c, err)
	}
}

// TestDataKeysAreUnwrapped: keys that a keyring wraps load with it and not without.
func TestDataKeysAreUnwrapped(t *testing.T) {
	dir := keys(t)
	kek := filepath.Join(dir, "kek")
	if _, err := seal.Generate(kek); err != nil {
		t.Fatal(err)
	}
	keeper, err := kms.New(kms.Config{KeyringFile: kek, Timeout: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := seal.Rewrap(t.Context(), filepath.Join(dir, "data.ring"), keeper); err != nil {
		t.Fatal(err)
	}
	e, _, err := LoadEdge(write(t, dir, "edge.yaml", goodEdge+"data_ring_kms: {keyring_file: kek}\n"), nil)
	if err != nil || e.DataRing.Sealing() != 1 {
		t.Fatalf("%v", err)
	}
	if again, err := e.ReadDataRing(t.Context()); err != nil || again.Newest() != 1 {
		t.Fatalf("read again: %v", err)
	}
	file := write(t, dir, "edge.yaml", goodEdge)
	_, _, err = LoadEdge(file, nil)
	wantFaults(t, err, file, `F:15: data_ring_file: "data.ring": seal: key file DIR/data.ring: key id 1 is wrapped by "keyring/1", and no key management is configured for it; set the field beside the file's that ends in _kms`)
	file = write(t, dir, "edge.yaml", goodEdge+"data_ring_kms: {keyring_file: kek, socket: s}\n")
	if _, _, err = LoadEdge(file, nil); err == nil || !strings.Contains(err.Error(), "give one of keyring_file, command and socket") {
		t.Fatalf("two providers: %v", err)
	}
}

// The region's ring is wrapped as the data ring is, at the node and at the centre.
func TestRegionRingByKeyManagement(t *testing.T) {
	dir := keys(t)
	kek := filepath.Join(dir, "kek")
	if _, err := seal.Generate(kek); err != nil {
		t.Fatal(err)
	}
	keeper, err := kms.New(kms.Config{KeyringFile: kek, Timeout: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := seal.Rewrap(t.Context(), filepath.Join(dir, "north.ring"), keeper); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		load       func(file string) error
		good, with string
	}{
		"edge":   {func(f string) error { _, _, err := LoadEdge(f, nil); return err }, goodEdge, "region_ring_kms: {keyring_file: kek}\n"},
		"centre": {func(f string) error { _, _, err := LoadCentral(f, nil); return err }, goodCentral, "region_rings_kms: {keyring_file: kek}\n"},
	} {
		if err := c.load(write(t, dir, "with.yaml", c.good+c.with)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if err := c.load(write(t, dir, "without.yaml", c.good)); err == nil || !strings.Contains(err.Error(), "no key management is configured for it") {
			t.Errorf("%s without it: %v", name, err)
		}
		two := strings.Replace(c.with, "}", ", socket: s}", 1)
		if err := c.load(write(t, dir, "two.yaml", c.good+two)); err == nil || !strings.Contains(err.Error(), "give one of keyring_file, command and socket") {
			t.Errorf("%s with two: %v", name, err)
		}
	}
}

// wantFaults compares all faults with want, one line each, without the file's
// name.
func wantFaults(t *testing.T, err error, file, want string) {
	t.Helper()
	got := "no fault"
	if err != nil {
		got = strings.ReplaceAll(strings.ReplaceAll(err.Error(), file, "F"), filepath.Dir(file), "DIR")
	}
	if got != strings.TrimSpace(want) {
		t.Errorf("got:\n%s\nwant:\n%s", got, strings.TrimSpace(want))
	}
	for _, f := range unjoin(err) {
		if fault := new(Fault); !errors.As(f, &fault) {
			t.Errorf("%v is no *Fault", f)
		}
	}
}

func unjoin(err error) []error {
	if many, ok := err.(interface{ Unwrap() []error }); ok {
		return many.Unwrap()
	}
	return nil
}

// TestEveryFaultOfAFileAtOnce is the whole of what can be wrong, in one file.
func TestEveryFaultOfAFileAtOnce(t *testing.T) {
	dir := keys(t)
	write(t, dir, "open.ring", "x")
	if err := os.Chmod(filepath.Join(dir, "open.ring"), 0o644); err != nil {
		t.Fatal(err)
	}
	path := write(t, dir, "edge.yaml", `cluster: Acme
region: 5
nod: north-1
radius_auth: here
radius_acct: 127.0.1.1:1813
http: 127.0.1.1:99999
raft: 127.0.1.1:7001
raft: 127.0.1.1:7009
forward: 127.0.1.1:7001
gossip: localhost:7946
centre: [127.0.0.1:7000, nowhere]
peers:
- {id: north-1, raft: 127.0.1.1:7001, forward: 127.0.1.1:7002, gossip: 127.0.1.1:7946}
- {id: north-1, raft: 127.0.1.2:7001, forward: 127.0.1.2:7002, port: 1}
identity:
  cert: north-1.crt
  key: none.key
data_ring_file: 0a1b2c3d4e5f60718293a4b5c6d7e8f9
region_ring_file: open.ring
gossip_key: 0a1b2c3d4e5f60718293a4b5c6d7e8f9
policy:
  cut_age: 1500ms
  stale_after: 30s
  due_per_tick: many
tick_each: 5
isolated_after:
link_rate: "500"
snapshot_entries: -1
log: {level: loud, format: [text]}
disk: {low_mib: 10, reserve_mib: 20, stall_after: 1ms}
`)
	_, _, err := LoadEdge(path, []string{"HOME=/root", "MERIDIAN_EDGE_NODE=north-1", "MERIDIAN_EDGE_HTP=x", "MERIDIAN_CENTRAL_HTTP=x", "MERIDIAN_EDGE_STALE_AFTER=soon"})
	wantFaults(t, err, path, `
F:1: cluster: "Acme": use 1 to 63 lower-case letters, digits and hyphens, with no hyphen at either end
F:2: region: "5": YAML reads this as integer: write it in quotes
F:3: nod: unknown field: did you mean node? --print-defaults shows all fields
F:4: radius_auth: "here": write an IP address and a port, e.g. 192.0.2.10:1812
F:6: http: "127.0.1.1:99999": write host:port with a port from 0 to 65535, e.g. 192.0.2.10:7001
F:8: raft: set twice, first on line 7: keep only one
F:9: forward: "127.0.1.1:7001": raft uses the same address: give each listener its own
F:10: gossip: "localhost:7946": write an IP address and a port, e.g. 192.0.2.10:1812
F:11: centre[1]: "nowhere": write host:port with a port from 0 to 65535, e.g. 192.0.2.10:7001
F:13: peers[0].forward: "127.0.1.1:7002": this node's own forward is "127.0.1.1:7001": use the same value in both places
F:13: peers[0].gossip: "127.0.1.1:7946": this node's own gossip is "localhost:7946": use the same value in both places
F:14: peers[1].port: unknown field: remove it; --print-defaults shows all fields
F:14: peers[1].gossip: is required: its gossip address, e.g. 192.0.2.11:7946
F:14: peers[1].id: "north-1": the same as peers[0].id: each must be unique
F:14: peers[1].raft: "127.0.1.2:7001": this node's own raft is "127.0.1.1:7001": use the same value in both places
F:14: peers[1].forward: "127.0.1.2:7002": this node's own forward is "127.0.1.1:7001": use the same value in both places
F:14: peers[1].gossip: this node's own gossip is "localhost:7946": use the same value in both places
F:17: identity.key: "none.key": stat DIR/none.key: no such file or directory: create the file or correct the path, which is relative to DIR
F:18: data_ring_file: this looks like the secret itself: put it in a file with mode 0600 and give the file's path here
F:19: region_ring_file: "open.ring": DIR/open.ring has mode 0644 and others may read it: run chmod 600 DIR/open.ring
F:20: gossip_key: unknown field: secrets are kept in files: put the value in a file with mode 0600 and give its path in gossip_key_file
F:22: policy.cut_age: "1500ms": write whole seconds
F:23: policy.stale_after: "30s": must be between 1m and 168h
F:24: policy.due_per_tick: "many": write a whole number
F:25: tick_each: "5": write a duration with its unit, e.g. 10s
F:26: isolated_after: has no value: write a duration with its unit, e.g. 10s, or remove the line to use the default
F:27: link_rate: "500": write a whole number without quotes
F:28: snapshot_entries: "-1": write a whole number
F:29: log.format: write one value: text
F:29: log.level: "loud": write debug, info, warn or error
F:30: disk.stall_after: "1ms": must be between 100ms and 1m
F:30: disk.reserve_mib: "20": must not exceed disk.low_mib (10), so that new work is refused before the reserve is used
environment: MERIDIAN_EDGE_HTP: unknown variable: unset it; did you mean MERIDIAN_EDGE_HTTP?
environment: MERIDIAN_EDGE_STALE_AFTER: "soon": write a duration with its unit, e.g. 10s
F: identity.ca: is required: certificate of the installation's CA, in PEM, e.g. keys/ca.crt
F: gossip_key_file: is required: file with 32 bytes in hexadecimal, the same on all nodes; it has a second line during a key change, e.g. keys/north.gossip`)
}

// TestAPIInClearText: tokens and balances leave the machine by TLS only.
func TestAPIInClearText(t *testing.T) {
	dir := keys(t)
	far := strings.Replace(goodEdge, "http: 127.0.1.1:8090", "http: 192.0.2.11:8090", 1)
	for _, c := range []struct{ name, text, want string }{
		{"clear text", far, `F:6: http: "192.0.2.11:8090": not a loopback address, so tokens and passwords would travel in clear text: set http_cert_file and http_key_file`},
		{"all addresses", strings.Replace(goodEdge, "http: 127.0.1.1:8090", "http: :8090", 1), `F:6: http: ":8090": not a loopback address, so tokens and passwords would travel in clear text: set http_cert_file and http_key_file`},
		{"no key", far + "http_cert_file: north-1.crt\n", `F:19: http_cert_file: "north-1.crt": http_cert_file is "north-1.crt" and http_key_file is "": set both or neither`},
		{"another's key", far + "http_cert_file: north-1.crt\nhttp_key_file: centre.key\n",
			`F:19: http_cert_file: "north-1.crt": tls: private key does not match public key: set it to a PEM certificate, and http_key_file to the matching PEM key`},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := write(t, dir, "edge.yaml", c.text)
			_, _, err := LoadEdge(path, nil)
			wantFaults(t, err, path, c.want)
		})
	}
	e, _, err := LoadEdge(write(t, dir, "edge.yaml", far+"http_cert_file: north-1.crt\nhttp_key_file: north-1.key\n"), nil)
	if err != nil || e.HTTP != "192.0.2.11:8090" || e.HTTPCertFile != filepath.Join(dir, "north-1.crt") || e.HTTPKeyFile != filepath.Join(dir, "north-1.key") {
		t.Errorf("%+v, %v", e, err)
	}
}

func TestCentralFaults(t *testing.T) {
	dir := keys(t)
	for _, c := range []struct{ name, text, want string }{
		{"password in the file", "cluster: a\nstore_url: postgresql://u:hush@h/d\nidentity: {cert: centre.crt, key: centre.key, ca: ca.crt}\n",
			"F:2: store_url: contains a password, which anyone who reads this file could see: put the URL in a file with mode 0600 and set store_url_file"},
		{"password as a parameter", "cluster: a\nstore_url: postgresql://h/d?password=hush\nidentity: {cert: centre.crt, key: centre.key, ca: ca.crt}\n",
			"F:2: store_url: contains a password, which anyone who reads this file could see: put the URL in a file with mode 0600 and set store_url_file"},
		{"two stores", strings.Replace(goodCentral, "cluster: acme", "cluster: acme\nstore_url: postgresql://h/d", 1), "F:2: store_url: store_url_file is also set: keep only one of them"},
		{"a region's certificate", strings.ReplaceAll(goodCentral, "centre.", "north-1."),
			`F:3: identity.cert: "north-1.crt": the certificate was issued to meridian://region/north/node/north-1: use the centre's certificate`},
		{"another's key", strings.ReplaceAll(goodCentral, "centre.key", "north-1.key"),
			`F:3: identity.key: "north-1.key": identity: certificate and key of meridian://centre: tls: private key does not match public key: use the key that matches the certificate, and the certificate of the CA that issued it`},
		{"clear text", goodCentral + "http: 192.0.2.1:80\nregion_ring_files: {}\n", `F:6: http: "192.0.2.1:80": not a loopback address, so tokens and passwords would travel in clear text: set http_cert_file and http_key_file
F:7: region_ring_files: set twice, first on line 4: keep only one`},
		{"regions", strings.Replace(goodCentral, "{north: north.ring}", "{North: north.ring, south: '', west: west.ring}", 1), `F:4: region_ring_files.North: "north.ring": "North" is not a valid region name: use 1 to 63 lower-case letters, digits and hyphens
F:4: region_ring_files.south: is empty: set it to the region's key file
F:4: region_ring_files.west: "west.ring": stat DIR/west.ring: no such file or directory: create the file or correct the path, which is relative to DIR`},
		{"syntax", "http: [1, 2\n", "F:1: invalid YAML: sequence end token ']' not found: correct it; --print-defaults shows a complete file"},
		{"two documents", goodCentral + "---\ncluster: b\n", "F:7: a second YAML document begins here: keep only one"},
		{"alias", "x: &x acme\ncluster: *x\n" + strings.TrimPrefix(goodCentral, "cluster: acme\n"), `F:1: x: unknown field: remove it; --print-defaults shows all fields
F:2: cluster: YAML anchors, aliases and tags are not supported: write the value in full`},
		{"a list", "- cluster\n", `F:1: expected fields here, each written as name: value
F: cluster: is required: name of the installation; the centre and all its regions must use the same, e.g. acme
F: identity.cert: is required: certificate of this process, in PEM, e.g. keys/own.crt
F: identity.key: is required: private key of the certificate, in PEM, e.g. keys/own.key
F: identity.ca: is required: certificate of the installation's CA, in PEM, e.g. keys/ca.crt
F: store_url: is required unless store_url_file is set: give the database's URL, e.g. postgresql://meridian@127.0.0.1:26257/meridian`},
	} {
		path := write(t, dir, "centre.yaml", c.text)
		_, _, err := LoadCentral(path, nil)
		wantFaults(t, err, path, c.want)
		if err != nil && strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: the secret is told: %v", c.name, err)
		}
	}
}

func TestTheFileItself(t *testing.T) {
	_, _, err := LoadEdge(filepath.Join(t.TempDir(), "none.yaml"), nil)
	if err == nil || !strings.Contains(err.Error(), "none.yaml") || !strings.Contains(err.Error(), "--config") {
		t.Error(err)
	}
	_, _, err = LoadEdge(write(t, t.TempDir(), "big.yaml", strings.Repeat("#", maxFile+1)), nil)
	if err == nil || !strings.Contains(err.Error(), "bytes") {
		t.Error(err)
	}
}

func TestEnvironmentOverrides(t *testing.T) {
	dir := keys(t)
	path := write(t, dir, "edge.yaml", strings.Replace(goodEdge, "node: north-1", "node: [wrong]", 1))
	e, log, err := LoadEdge(path, []string{
		"MERIDIAN_EDGE_NODE=north-1", "MERIDIAN_EDGE_POLICY_CUT_AGE=5s", "MERIDIAN_EDGE_CENTRE=198.51.100.1:7000, 198.51.100.2:7000",
		"MERIDIAN_EDGE_LINK_RATE=7", "MERIDIAN_EDGE_LOG_LEVEL=debug", "MERIDIAN_CENTRAL_STORE_URL=postgresql://h/d",
	})
	if err != nil || e.Node != "north-1" || e.Policy.CutAge != 5 || len(e.Centre) != 2 || e.Centre[1] != "198.51.100.2:7000" || e.LinkRate != 7 || log.Level != "debug" {
		t.Errorf("%+v %+v %v", e, log, err)
	}
	_, _, err = LoadCentral(write(t, dir, "centre.yaml", "identity: {cert: centre.crt, key: centre.key, ca: ca.crt}\n"),
		[]string{"MERIDIAN_CENTRAL_CLUSTER=acme", "MERIDIAN_CENTRAL_STORE_URL=postgresql://u:hush@h/d", "MERIDIAN_CENTRAL_MIGRATE=maybe", "MERIDIAN_CENTRAL_RINGS=x"})
	wantFaults(t, err, "centre.yaml", `
environment: MERIDIAN_CENTRAL_MIGRATE: "maybe": write true or false
environment: MERIDIAN_CENTRAL_RINGS: unknown variable: unset it; did you mean MERIDIAN_CENTRAL_LINK?
environment: MERIDIAN_CENTRAL_STORE_URL: contains a password, which anyone who reads this file could see: put the URL in a file with mode 0600 and set store_url_file`)
}

// TestTagsAreWhole holds what the tags promise: every field is documented, every
// number is bounded with its default within, and no two have one variable.
func TestTagsAreWhole(t *testing.T) {
	for prefix, s := range map[string]any{envEdge: DefaultEdge(), envCentral: DefaultCentral(), "": Peer{}} {
		v := reflect.ValueOf(s)
		fields, groups := fieldsOf(v.Type())
		for path, doc := range groups {
			if doc == "" {
				t.Errorf("%s%s has no doc", prefix, path)
			}
		}
		variables := map[string]string{}
		for _, f := range fields {
			numeric := f.typ == durationType || f.typ.Kind() == reflect.Int || f.typ.Kind() == reflect.Int64 || f.typ.Kind() == reflect.Uint64
			if f.path == "" || f.doc == "" || numeric != (f.min != "") || numeric != (f.max != "") {
				t.Errorf("%s%s: doc %q, min %q, max %q", prefix, f.path, f.doc, f.min, f.max)
			}
			if name := f.envName(prefix); name != "" {
				if other, twice := variables[name]; twice {
					t.Errorf("%s belongs to %s and %s", name, other, f.path)
				}
				variables[name] = f.path
			}
			kindOf(f.typ)
		}
		l := &loader{reader: newReader("defaults")}
		l.check(v, "")
		for _, f := range l.found {
			if !strings.HasPrefix(f.Problem, "is required") {
				t.Errorf("default of %v", f)
			}
		}
	}
}

// read parses a text alone, over nothing.
func readBack[T any](text []byte) (T, error) {
	var out T
	r := newReader("text")
	r.parse(text, reflect.ValueOf(&out).Elem())
	return out, r.err()
}

func roundTrip[T interface{ Describe() []byte }](s T) error {
	text := s.Describe()
	back, err := readBack[T](text)
	if err != nil {
		return fmt.Errorf("%w\n%s", err, text)
	}
	if !reflect.DeepEqual(back, s) {
		return fmt.Errorf("wrote %+v\nread  %+v\n%s", s, back, text)
	}
	return nil
}

// TestDefaultsParseBack: what --print-defaults prints holds the defaults, each
// with a comment.
func TestDefaultsParseBack(t *testing.T) {
	e := DefaultEdge()
	e.Centre, e.Peers, e.DataRingKMS.Command, e.RingKMS.Command = []string{}, []Peer{}, []string{}, []string{} // as reading an empty list makes them
	c := DefaultCentral()
	c.RingsKMS.Command = []string{}
	if err := errors.Join(roundTrip(e), roundTrip(c)); err != nil {
		t.Fatal(err)
	}
	for _, s := range []interface{ Describe() []byte }{DefaultEdge(), DefaultCentral()} {
		before := ""
		for line := range strings.Lines(string(s.Describe())) {
			field := strings.TrimSpace(line)
			if !strings.HasPrefix(field, "#") && !strings.HasPrefix(before, "#") {
				t.Errorf("field %q has no comment", field)
			}
			before = field
		}
	}
}

// TestAnySettingsParseBack writes settings with any text in them.
func TestAnySettingsParseBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := DefaultEdge()
		s.DataRingKMS.Command, s.RingKMS.Command = []string{}, []string{}
		text := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"", "~", "null", "true", "1", "1e3", "- a", "a: b", "#x", "'", "\"", "a\nb", "!x", "*x", "&x", "{", "[", "|", ">", "%", "@", " a "})).
			Filter(func(s string) bool { return utf8.ValidString(s) })
		s.Region, s.Dir, s.Log.Level = text.Draw(t, "region"), text.Draw(t, "dir"), text.Draw(t, "level")
		s.Centre = rapid.SliceOfN(text, 0, 3).Draw(t, "centre")
		s.Peers = []Peer{{ID: text.Draw(t, "id"), Raft: text.Draw(t, "raft")}}
		s.TickEach = time.Duration(rapid.Int64().Draw(t, "tick"))
		s.SnapshotEntries = rapid.Uint64().Draw(t, "entries")
		s.LinkRate = rapid.Int().Draw(t, "cut")
		if err := roundTrip(s); err != nil {
			t.Fatal(err)
		}
	})
}

func TestSecretFile(t *testing.T) {
	for _, c := range []struct{ text, want, fault string }{
		{"hush\n", "hush", ""}, {"", "", "one line"}, {"a\nb\n", "", "one line"}, {strings.Repeat("a", 5000), "", "5000"},
	} {
		got, err := secret(write(t, t.TempDir(), "token", c.text))
		if got != c.want || (err == nil) != (c.fault == "") || (err != nil && !strings.Contains(err.Error(), c.fault)) {
			t.Errorf("%.10q: %q, %v", c.text, got, err)
		}
	}
}
