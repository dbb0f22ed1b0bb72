package archtest

import "strings"

// importRule says what packages of this module a package may import. Patterns
// are folders from the root; `x/...` is x and all below it, `x/*` is what lies
// directly in x.
type importRule struct {
	pkg    string
	may    []string
	reason string
}

// pure are the packages that work on what they are given.
func pure() []string {
	return []string{"internal/pure/...", "edge/session/...", "edge/balance", "edge/command", "edge/fsm"}
}

// importTable has the rules that the order of the folders does not express. A package obeys each line that matches it.
func importTable() []importRule {
	below := []string{"internal/...", "ops/...", "proto/...", "radius/...", "replication/..."}
	rules := []importRule{
		{"internal/pure/verify", []string{"internal/...", "!internal/pure/replay", "!internal/pure/why"},
			"an auditor that shares the code it audits proves nothing"},
		{"internal/testkit/moneytest", []string{
			"internal/testkit/loopback", "internal/testkit/migrated", "internal/testkit/oldisp", "internal/web/webtest"},
			"a model that shares the code it checks proves nothing"},
		{"internal/testkit/oldisp", nil, "a model that shares the code it checks proves nothing"},
		{"replication/...", []string{"replication/...", "proto/..."}, "replication moves bytes and knows no billing"},
		{"radius/...", []string{"radius/..."}, "RADIUS is a protocol and knows no billing"},
		{"proto/...", []string{"proto/..."}, "generated from the wire's definition"},
		{"ops/...", []string{"ops/...", "internal/process/..."}, "metrics, logs and health know no domain"},
		{"deploy/...", nil, "data of the installation"},
		{".", nil, "the root holds no code that depends on the rest"},
	}
	for _, pattern := range pure() {
		rules = append(rules, importRule{pattern, pure(), "a pure package uses only pure ones"})
	}
	for _, folder := range layers["internal"] {
		if folder != "testkit" {
			rules = append(rules, importRule{"internal/" + folder + "/...", below, "internal is below the servers"})
		}
	}
	return rules
}

// walls hold for tests too: no test may make two sides depend on each other.
func walls() []importRule {
	return []importRule{
		{"edge/...", []string{"!central/...", "!cmd/..."}, "an edge works without the centre"},
		{"central/...", []string{"!edge/...", "!cmd/..."}, "the centre serves edges of other versions"},
		{"replication/...", []string{"!edge/...", "!central/...", "!radius/...", "!cmd/..."}, "replication knows no billing"},
		{"radius/...", []string{"!edge/...", "!central/...", "!replication/...", "!cmd/..."}, "RADIUS knows no billing"},
		{"internal/...", []string{"!cmd/..."}, "nobody imports cmd"},
		{"ops/...", []string{"!cmd/..."}, "nobody imports cmd"},
		{"proto/...", []string{"!cmd/..."}, "nobody imports cmd"},
	}
}

// foreignRule says which packages may import another module.
type foreignRule struct {
	module string
	only   []string
	reason string
}

func foreignTable() []foreignRule {
	return []foreignRule{
		{"github.com/prometheus", []string{"ops/...", "cmd/..."}, "packages count in plain fields; ops exports them"},
		{"github.com/spf13", []string{"cmd/..."}, "flags are read in cmd only"},
		{"github.com/jackc", []string{"central/database/...", "internal/takeover/extract", "cmd/meridian/admin/dbtrial"}, "SQL is spoken in central/database/cockroach, and by features through central/database/db"},
		{"github.com/danielgtaylor/huma", []string{"central/api"}, "routes are described in one pipeline"},
		{"github.com/cockroachdb", []string{"central/database/..."}, "SQL is spoken in central/database/cockroach"},
		{"github.com/lib/pq", nil, "pgx is the one driver"},
		{"database/sql", []string{"central/database/...", "internal/takeover/extract", "internal/takeover/mariadbtest"}, "SQL is spoken in central/database/cockroach"},
		{"github.com/anishathalye/porcupine", []string{"internal/testkit/sim/history"}, "one package judges histories"},
		{"github.com/goccy/go-yaml", []string{"internal/format/sheet", "cmd/..."}, "tariff sheets are read in one place; settings are cmd's"},
		{"github.com/santhosh-tekuri/jsonschema", nil, "the schema is checked in tests; the reader judges"},
		{"github.com/xuri/excelize", []string{"internal/format/tabular"}, "users' tables are read in one place"},
		{"github.com/go-text", []string{"internal/format/pdf"}, "text is shaped in one place"},
		{"github.com/carlos7ags/folio", []string{"internal/format/pdf"}, "only its font subsetter is used: its layout misplaces Arabic"},
		{"github.com/wneessen/go-mail", []string{"internal/send/mail"}, "e-mail is composed in one place"},
		{"github.com/emersion", []string{"internal/format/mailin/..."}, "e-mail is read in one place"},
		{"github.com/leonelquinteros/gotext", []string{"internal/web/lang"}, "only its plural rules are used"},
		{"github.com/yuin/goldmark", []string{"central/office/platform/help"}, "Markdown is rendered in one place, with raw HTML off"},
		{"github.com/netsampler/goflow2", []string{"edge/internal/collector"}, "flows are decoded in one place, with bounds"},
		{"layeh.com/radius", []string{"radius/..."}, "package radius wraps it, with bounds"},
		{"github.com/fiorix/go-diameter", []string{"edge/internal/creditcontrol", "cmd/meridian/bench", "internal/testkit/acceptance/..."}, "only its AVP codes are used: its dictionaries would slow the start of every command"},
		{"github.com/hashicorp/raft", []string{"replication/...", "edge/store"}, "raft is behind edge/store"},
		{"github.com/hashicorp/memberlist", []string{"replication/..."}, "membership is replication's"},
		{"google.golang.org/grpc", []string{"replication/...", "proto/...", "central", "central/core/regions", "central/api", "edge", "edge/store", "edge/uplink", "cmd/...", "internal/testkit/acceptance/..."}, "the wire stays at the joints"},
	}
}

// portImports are the exceptions: a package that declares an interface to the
// world may name what the interface's implementations need, and no more.
func portImports() map[string][]string {
	return map[string][]string{
		"internal/pure/verify":            {"context"},       // readers of a live system can be cancelled
		"internal/pure/zones":             {"embed", "sync"}, // what is in the binary is no input, and is read once
		"internal/pure/region/pool":       {"net/netip"},
		"internal/pure/region/addrlist":   {"net/netip"},
		"internal/pure/region/routermove": {"net/netip"},
		"edge/fsm":                        {"net/netip"}, // parses address text; it never touches the network
	}
}

// impureImports are those that let the world in, their subpackages included.
func impureImports() map[string]string {
	const (
		world  = "results would depend on the machine"
		random = "randomness comes in with the command"
		order  = "the core runs in one goroutine; scheduling must not show"
		logs   = "the core returns what happened; the shell logs it"
	)
	return map[string]string{
		"os": world, "net": world, "syscall": world, "io/fs": world, "io/ioutil": world, "runtime": world,
		"path/filepath": world, "embed": world, "plugin": world, "testing": world, "unsafe": world,
		"math/rand": random, "crypto/rand": random,
		"sync": order, "context": order,
		"log": logs,
	}
}

// impureTime are the functions of package time that read the machine's clock or
// its zone database.
func impureTime() map[string]string {
	const clock = "the core takes time as an argument"
	return map[string]string{
		"Now": clock, "Since": clock, "Until": clock, "Sleep": clock, "After": clock, "AfterFunc": clock,
		"Tick": clock, "NewTimer": clock, "NewTicker": clock,
		"LoadLocation": "zones come from the binary's own tzdata, not from the machine",
		"Local":        "zones come from the binary's own tzdata, not from the machine",
	}
}

// matches tells whether dir lies in pattern.
func matches(pattern, dir string) bool {
	if prefix, deep := strings.CutSuffix(pattern, "/..."); deep {
		if parent, star := strings.CutSuffix(prefix, "/*"); star {
			rest, below := strings.CutPrefix(dir, parent+"/")
			return below && strings.Contains(rest, "/")
		}
		return dir == prefix || strings.HasPrefix(dir, prefix+"/")
	}
	if parent, star := strings.CutSuffix(pattern, "/*"); star {
		rest, below := strings.CutPrefix(dir, parent+"/")
		return below && !strings.Contains(rest, "/")
	}
	return pattern == dir
}

// allowed tells whether dir is named by one of the patterns and by none that
// begins with an exclamation mark.
func allowed(patterns []string, dir string) bool {
	return anyMatch(patterns, dir) && !denied(patterns, dir)
}

func denied(patterns []string, dir string) bool {
	for _, p := range patterns {
		if not, ok := strings.CutPrefix(p, "!"); ok && matches(not, dir) {
			return true
		}
	}
	return false
}

func anyMatch(patterns []string, dir string) bool {
	for _, p := range patterns {
		if matches(p, dir) {
			return true
		}
	}
	return false
}
