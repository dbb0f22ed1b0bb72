package archtest

import "strings"

// importRule says what packages of this module a package may import. Patterns
// are folders from the root; `x/...` is x and all below it, `x/*` is what lies
// directly in x. The first rule whose pattern matches is the package's rule.
type importRule struct {
	pkg    string
	may    []string
	reason string
}

// The vocabulary and rules that everything may use; they import the standard
// library and each other only.
var sharedCore = []string{
	"internal/pure/invariant", "internal/pure/canon", "internal/pure/money", "internal/pure/tariff", "internal/pure/numbers",
	"internal/pure/zones", "internal/pure/rating", "internal/pure/charging", "internal/pure/contract", "internal/pure/journal", "internal/pure/feed", "internal/pure/verify", "internal/pure/mschap",
	"internal/setting", "internal/pure/region/pool", "internal/pure/region/loginrule", "internal/pure/region/local", "internal/pure/contract/addon",
	"internal/pure/region/uptime", "internal/pure/region/addrlist",
}

// The pure part of the edge.
var edgeCore = []string{"edge/session", "edge/balance", "edge/command", "edge/fsm", "edge/internal/counter"}

// importTable is the layering, first match first. A package that no line names
// is a violation: its place has to be decided.
func importTable() []importRule {
	core := with(sharedCore, edgeCore...)
	return []importRule{
		// The functional core.
		{"internal/pure/invariant", nil, "it is below everything"},
		{"internal/pure/canon", nil, "it is below everything"},
		{"internal/pure/money", []string{"internal/pure/invariant", "internal/pure/canon"}, "amounts know nothing of tariffs or books"},
		{"internal/pure/tariff", []string{"internal/pure/money", "internal/pure/invariant", "internal/pure/canon"}, "the catalog's vocabulary is rated by others"},
		{"internal/pure/mschap", []string{"internal/pure/invariant"}, "it is a protocol's arithmetic; the centre makes its hashes, the edge checks with them"},
		{"internal/format/passhash", []string{"internal/pure/mschap"}, "the centre reads other systems' password hashes, and the edge checks with them"},
		{"internal/pure/zones", nil, "the zones' data stands for itself"},
		{"internal/pure/numbers", nil, "replicas must read a called number alike in every build"},
		{"internal/pure/rating", []string{"internal/pure/numbers", "internal/pure/zones", "internal/pure/tariff", "internal/pure/money", "internal/pure/invariant", "internal/pure/canon"}, "a price depends on tariff and usage alone"},
		{"internal/pure/charging", []string{"internal/pure/rating", "internal/pure/tariff", "internal/pure/money", "internal/pure/invariant", "internal/pure/canon"}, "who pays depends on the wallet, the price and the usage alone"},
		{"internal/pure/contract", []string{"internal/pure/rating", "internal/pure/tariff", "internal/pure/money", "internal/pure/invariant", "internal/pure/canon"}, "what falls due depends on the offering, the contract and the time alone"},
		{"internal/pure/journal", []string{"internal/pure/rating", "internal/pure/money", "internal/pure/invariant", "internal/pure/canon"}, "a ledger stands for itself: beside amounts it holds the slices that priced a usage"},
		{"internal/pure/replay", sharedCore, "a record is priced again by the rules that priced it, from what stands in it"},
		{"internal/format/tabular", []string{"internal/format/bounded", "internal/pure/money", "internal/pure/zones"}, "it reads users' tables and does not know what the columns mean"},
		{"central/core/accounts/imports/importer", []string{"central/core/accounts/imports", "internal/pure/money", "internal/format/tabular", "internal/pure/tariff"}, "a subscriber file is read at a shell as well as in the console"},
		{"central/core/regions/repairs", with(sharedCore, "central/core/accounts", "central/base/fault", "central/base/store"), "the office and the simulator decide on a region's repairs by the same code"},
		{"internal/format/bankfile", []string{"internal/format/bounded", "internal/pure/money", "internal/format/tabular"}, "it reads what a bank booked, and knows no customers"},
		{"internal/takeover/mariadbtest", []string{"internal/testkit/loopback"}, "it starts a server for tests"},
		{"internal/takeover/shadow", []string{"internal/takeover/oldreply", "radius/attr", "radius/dictionary", "radius/vendor"}, "nodes note what a home server answers, and the centre collects it"},
		{"internal/takeover/...", with(sharedCore, "internal/takeover/...", "internal/format/bounded", "internal/format/pdf", "internal/format/tabular"), "a branch's data is read and checked at a shell as well as at the centre"},
		{"internal/process/expiry", nil, "every alarm about an expiry uses it, and it knows none of them"},
		{"internal/process/requests", nil, "every HTTP server uses it, and it knows no route"},
		{"internal/web/lang/...", []string{"internal/web/lang/builtin", "internal/pure/invariant"}, "it holds texts, and knows no page"},
		{"internal/web/...", []string{"internal/web/lang", "internal/format/bounded", "internal/process/requests", "internal/web/...", "internal/pure/invariant", "internal/pure/money", "internal/pure/zones"}, "the page kit shows amounts, and knows no billing"},
		{"internal/format/pdf/...", []string{"internal/format/bounded", "internal/pure/invariant"}, "it lays out text and knows no billing"},
		{"internal/format/taxdoc", []string{"internal/pure/money"}, "it knows the countries' rules, and no stored document"},
		{"central/office/billing/invoiceforms/layout", []string{"internal/format/taxdoc", "internal/pure/money", "internal/format/pdf", "internal/web"}, "it is given a document's amounts and texts"},
		{"internal/process/clockfile", nil, "it tells the time of a sandbox to the centre and the nodes"},
		{"internal/setting/simtraffic", nil, "the centre of a sandbox invents sessions, and its nodes run them"},
		{"internal/format/parquetfile", nil, "it writes typed columns and does not know what they mean"},
		{"central/office/insight/churn/logit", nil, "it fits numbers to outcomes, and knows no customers"},
		{"central/office/insight/churn/logit/dataset", []string{"central/office/insight/churn/logit", "internal/format/tabular"}, "it turns any table into training data"},
		{"internal/send/webhook", []string{"internal/send"}, "it signs and posts bytes, and knows no billing"},
		{"internal/format/mailin/...", nil, "it reads e-mail and knows no billing"},
		{"internal/send/...", []string{"internal/format/bounded", "internal/send/..."}, "senders deliver text and know no billing"},
		{"internal/web/nocwords", []string{"internal/setting/alerting", "internal/format/cdr", "internal/web"}, "both consoles show its words"},
		{"internal/format/bounded/...", nil, "every reader of outside input stands on it"},
		{"internal/format/bounded/jsonkeys", []string{"internal/format/bounded"}, "both APIs check request bodies with it; it knows no route"},
		{"internal/format/sheet", with(sharedCore, "internal/format/tabular"), "a sheet is read at the centre and at a shell; what it may say is the vocabulary's"},
		{"internal/pure/why", with(sharedCore, "internal/pure/replay"), "an answer says what was charged, and holds it against the core's own arithmetic"},
		{"internal/trial", with(sharedCore, "internal/format/tabular", "internal/format/sheet", "internal/pure/why"), "a trial prices and pays by the core alone, so that it comes to what a region comes to"},
		{"internal/pure/feed", sharedCore, "both sides read the feed's vocabulary"},
		{"internal/pure/contract/addon", []string{"internal/pure/tariff", "internal/pure/feed"}, "the regions act on it, and the centre previews it"},
		{"internal/setting/entitlement", []string{"internal/setting"}, "the centre and the edges decide by it who may use a partner's platform"},
		{"internal/setting/realm", []string{"internal/setting"}, "the centre writes these settings and the edges read them"},
		{"internal/setting/reply", []string{"internal/setting", "internal/pure/region/loginrule", "radius/dictionary", "radius/nasprofile"}, "the centre writes these settings and the edges read them"},
		{"internal/web/radiusview", []string{"internal/setting/reply", "internal/pure/region/loginrule", "internal/web/nocwords", "internal/web", "radius/nasprofile"}, "both consoles show these pages"},
		{"internal/setting", []string{"internal/pure/feed"}, "the centre writes settings and the edges read them"},
		{"internal/pure/region/uptime", []string{"internal/pure/region/local", "internal/setting", "internal/pure/journal"},
			"regions and the centre read accounting alike"},
		{"internal/setting/fleet", []string{"internal/setting"}, "servers and nodes write these reports, and the centre reads them"},
		{"internal/pure/region/addrlist", []string{"internal/setting"}, "the centre writes the settings, and the regions the lists"},
		{"internal/pure/region/local", []string{"internal/setting", "internal/pure/journal", "internal/pure/money", "internal/pure/canon", "internal/pure/invariant"}, "the regions write actions and the centre books them"},
		{"internal/pure/region/pool", []string{"internal/setting"}, "the centre validates pools and the edges give them out"},
		{"internal/pure/region/loginrule", []string{"internal/setting"}, "the centre writes these settings and the edges read them"},
		{"internal/format/cdr", []string{"internal/setting", "internal/format/tabular", "internal/pure/numbers", "internal/pure/zones"}, "the centre validates sources and the edges read their files"},
		{"internal/setting/flowrule", []string{"internal/setting", "internal/format/tabular"}, "the centre writes these settings and the edges read them"},
		{"internal/testkit/flowtest", nil, "it makes datagrams and captures for tests and benchmarks"},
		{"internal/setting/alerting", []string{"internal/setting", "internal/format/cdr"}, "the centre writes these settings and the edges read them"},
		{"internal/setting/alerting/notifier", []string{"internal/setting/alerting", "internal/send/...", "internal/send/webhook", "ops/alarm", "replication/seal"}, "nodes and the centre give it their alarms and receivers"},
		{"internal/setting/grant", []string{"internal/pure/feed", "internal/pure/money"}, "the centre writes grants and the edges read them"},
		{"internal/pure/verify", sharedCore, "an auditor that shares the code it audits proves nothing"},
		{"edge/session", []string{"internal/pure/invariant", "internal/pure/canon"}, "counters know no money"},
		{"edge/internal/counter", []string{"edge/session"}, "counters know no money"},
		{"edge/balance", []string{"internal/pure/journal", "internal/pure/money", "internal/pure/invariant", "internal/pure/canon"}, "buckets count in the ledger's units; they know no sessions and no tariffs"},
		{"edge/command", with(sharedCore, "edge/session", "edge/balance"), "commands are data"},
		{"edge/fsm", core, "the state machine is pure"},

		// Mechanism: knows no billing.
		{"replication/...", []string{"replication/...", "proto/..."}, "replication moves bytes and knows no billing"},
		{"radius/...", []string{"radius/..."}, "RADIUS is a protocol and knows no billing"},
		{"proto/...", []string{"proto/..."}, "generated from the wire's definition"},

		// The edge's shell.
		{"edge/store", with(core, "proto/...", "replication/..."), "it owns raft; rules are in edge/fsm"},
		{"edge/aaa", with(core, "internal/setting/realm", "internal/format/passhash", "internal/setting/reply", "internal/takeover/shadow", "radius/...", "edge/store", "edge/settings"), "it turns packets into commands"},
		{"internal/format/diameter/...", []string{"internal/setting"}, "Diameter is a protocol; the centre writes its peers' settings and the edges read them"},
		{"edge/internal/creditcontrol", with(core, "internal/format/bounded", "internal/format/diameter/...", "edge/aaa", "edge/settings"), "it turns Diameter requests into commands"},
		{"edge/uplink", with(core, "proto/...", "replication/link", "edge/store"), "it turns the feed into commands and the outbox into batches"},
		{"edge/console", []string{"internal/setting/alerting", "internal/format/cdr", "edge/activity", "internal/setting/grant", "internal/pure/region/local", "radius/nasprofile", "internal/pure/region/pool", "internal/setting/reply", "internal/web/radiusview", "internal/web/nocwords", "internal/web", "ops/alarm"}, "the NOC's pages call the node's API, and never see its state"},
		{"edge/internal/addresses", []string{"edge/fsm", "internal/pure/region/addrlist"}, "it only reads the replica"},
		{"edge/internal/selfcare", []string{"internal/pure/region/local", "internal/pure/feed", "internal/pure/money", "internal/web"}, "subscribers' pages get only what the node hands them"},
		{"edge/mediation", with(core, "internal/format/cdr", "edge/settings", "replication/seal"), "it turns CDR files into commands"},
		{"edge/internal/collector", with(core, "internal/setting/flowrule", "edge/settings"), "it turns flows into commands"},
		{"edge/activity", []string{"internal/setting/flowrule"}, "it holds counters, and never sees the state"},
		{"edge/watch", []string{"edge/activity", "internal/setting/alerting/..."}, "it is given figures and alarms, and never sees the state"},
		{"edge/*", with(core, "edge/store", "edge/settings"), "local services speak to the state machine by commands"},
		{"edge", with(core, "internal/process/expiry", "internal/setting/fleet", "internal/setting/flowrule", "internal/setting/diameter/peer", "internal/setting/entitlement", "internal/format/bounded", "internal/process/requests", "internal/process/clockfile", "internal/web", "internal/setting/simtraffic", "internal/setting/alerting", "internal/format/cdr", "internal/setting/grant", "internal/setting/reply", "internal/takeover/shadow", "internal/format/bounded/jsonkeys", "internal/pure/replay", "internal/pure/why", "edge/...", "radius/...", "replication/...", "proto/...", "ops/..."), "a node's composition root"},

		// The centre.
		{"central/database/testdb", []string{"central/database/embedded", "central/database/cockroach"}, "tests of every part of the centre use it"},
		{"central/database/cockroach/...", with(sharedCore, "central/...", "proto/..."), "all SQL of every domain"},
		{"central/database/embedded", nil, "a supervisor knows no billing"},
		{"central/base/fault", nil, "errors of every domain's making"},
		{"central/base/store", with(sharedCore, "central/base/fault"), "the transaction runner knows no domain"},
		{"central/database/storetest", with(sharedCore, "central/core", "internal/pure/replay", "internal/pure/why", "central/...", "replication/..."), "the contract that every backend passes, through the services"},
		{"central/core/feed", with(sharedCore, "central/base/store", "central/base/fault", "central/base/isolation"), "changes of every domain pass through it"},
		{"central/core/regions", with(domains(), "replication/...", "proto/..."), "it ends the link"},
		{"central/core/regions/recovery", with(domains(), "replication/link", "internal/setting/grant"), "it stands between the link and central/core/regions"},
		{"central/core/regions/enrolment", with(domains(), "replication/identity", "replication/seal", "replication/gossip"), "it issues the certificates and keys that nodes use"},
		{"central/api", with(domains(), "central/core/access/author", "internal/format/taxdoc", "internal/process/requests", "central/core/regions", "radius/vendor", "radius/nasprofile", "replication/identity", "proto/..."), "it speaks to services, not to SQL"},
		{"central/office/testkit", with(sharedCore, "central/...", "internal/process/requests", "internal/web/...", "replication/...", "ops/..."), "it starts a whole centre for tests"},
		{"central/office/testkit/fixture", with(sharedCore, "central/...", "internal/process/clockfile", "internal/web/..."), "it starts a whole centre for tests"},
		{"central/office/platform/help/...", []string{"central/core/access", "central/office/kit/console", "internal/web/lang", "internal/web"}, "it is given the manual, so that editing a page does not compile the centre again"},
		{"central/database/dbwatch", []string{"internal/process/expiry"}, "it examines the database server, and knows no table"},
		{"central/core/orders/cause", nil, "one table of rules for the core and the office"},
		{"central/core/access/author", []string{"central/core/access"}, "the API and the features share it, and it knows neither"},
		{"central/peers", []string{"central/*", "central/database/corerows", "internal/format/bounded"}, "servers share keys and addresses, and know no feature"},
		{"central/database/corerows", []string{"central/*", "central/database/db"}, "it writes the core's tables for the office, and knows no feature"},
		{"central/office/testkit/portaltest", []string{"central/...", "internal/web/..."}, "it signs customers in for tests"},
		{"central/office/takeover/branches/internal/parity", with(office(), "radius/attr"), "it builds the replies that a region would send"},
		{"central/database/db", []string{"central/database/cockroach", "central/base/store", "central/base/fault", "internal/pure/invariant"}, "it runs statements and knows no feature"},
		{"central/office/...", with(office(), "replication/identity"), "features stand on the core, which never imports them"},
		{"central/*", domains(), "a domain declares the Store it needs and never sees SQL"},
		{"central/*/...", domains(), "a domain declares the Store it needs and never sees SQL"},
		{"central/core", with(domains(), "replication/seal"), "it wires the domains, and knows no SQL or office"},
		{"central", with(sharedCore, "internal/process/expiry", "internal/setting/fleet", "central/core", "internal/format/bounded", "internal/process/requests", "internal/process/clockfile", "internal/web", "central/...", "replication/...", "proto/...", "ops/..."), "the centre's composition root"},

		// Around them.
		{"ops/apicert", []string{"internal/process/expiry"}, "it watches two files, and knows no domain"},
		{"ops/...", []string{"ops/..."}, "metrics, logs and health are given values; they know no domain"},
		{"internal/testkit/archtest", nil, "it reads source text"},
		{"internal/testkit/compat", nil, "it reads source text, and is copied into a release to record it"},
		{"internal/testkit/doctest", nil, "it reads the documents"},
		{"internal/testkit/testrun", []string{"internal/testkit/archtest"}, "it runs go test, also for one area of the office, and has the executed SQL checked"},
		{"internal/testkit/loopback", nil, "tests of every part use it"},
		{"internal/testkit/moneytest", []string{"internal/testkit/loopback", "internal/web/webtest"}, "a model that shares the code it checks proves nothing"},
		{"internal/testkit/sim", with(core, "central/core", "central/core/regions/repairs", "internal/testkit/sim/...", "edge/...", "central/...", "replication/...", "proto/..."), "it tests both sides together"},
		{"internal/testkit/sim/...", with(core, "central/core", "internal/testkit/sim/...", "edge/...", "central/...", "replication/...", "proto/..."), "it tests both sides together"},
		{"internal/testkit/chaos/...", with(core, "internal/testkit/sim/history", "edge/...", "central/...", "replication/...", "radius/...", "proto/...", "ops/..."), "it breaks real processes"},
		{"internal/testkit/acceptance/...", with(core, "internal/testkit/sim/mutation", "edge/...", "central/...", "replication/...", "radius/...", "proto/...", "ops/..."), "it tests real processes"},
		{"cmd/...", []string{".", "cmd/...", "internal/...", "edge/...", "central/...", "replication/...", "radius/...", "proto/...", "ops/...", "deploy/..."}, "flags, signals and wiring"},
		{"deploy/...", nil, "data of the installation"},
		{".", nil, "the root holds no code that depends on the rest"},
	}
}

// domains is what a domain package of the centre may use: its peers, but no
// SQL, no server and no composition root.
func domains() []string {
	return with(sharedCore, "internal/web/lang", "internal/format/bounded", "internal/format/passhash", "internal/format/bounded/jsonkeys", "internal/format/tabular", "internal/format/sheet", "internal/pure/replay", "internal/pure/why", "central/*", "central/core/orders/cause", "central/base/isolation", "central/base/readahead", "!central/database/cockroach", "!central/database/embedded", "!central/api", "!central/office")
}

// office is what a feature may use. It reaches SQL through central/database/db.
func office() []string {
	return with(sharedCore, "internal/format/bounded", "internal/process/requests", "internal/web/lang", "internal/process/clockfile", "internal/setting/simtraffic", "internal/setting/realm", "internal/setting/alerting/...", "internal/format/cdr", "internal/takeover/...", "internal/format/tabular", "internal/format/sheet", "internal/pure/replay", "internal/pure/why", "internal/trial", "internal/format/bankfile", "central/core/accounts/imports/importer", "deploy/catalog", "internal/web/nocwords", "internal/send/webhook", "internal/format/parquetfile", "internal/format/pdf", "internal/format/taxdoc/...", "internal/format/mailin", "internal/send/...", "internal/web/...", "!internal/web/webtest",
		"central/*", "central/office/...", "!central/office/testkit", "!central/office/testkit/fixture", "central/core/access/author", "central/core/orders/cause", "central/database/corerows", "central/base/isolation", "central/base/readahead", "central/core/regions/repairs", "internal/setting/fleet", "internal/setting/flowrule", "internal/setting/diameter/peer", "central/office/insight/churn/logit", "!central/database/embedded", "radius/vendor", "radius/nasprofile", "radius/dictionary", "internal/format/passhash", "internal/setting/reply", "internal/setting/entitlement", "internal/process/expiry", "internal/setting/fleet", "internal/web/radiusview", "replication/seal", "internal/setting/grant", "ops/...")
}

// walls hold for tests too: no test may make two sides depend on each other.
func walls() []importRule {
	return []importRule{
		{"edge/...", []string{"!central/...", "!central/core", "!cmd/..."}, "an edge works without the centre"},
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
		{"github.com/jackc", []string{"central/database/cockroach/...", "central/database/embedded", "central/database/dbwatch", "central/database/db", "internal/takeover/extract", "cmd/meridian/admin/dbtrial"}, "SQL is spoken in central/database/cockroach, and by features through central/database/db"},
		{"github.com/danielgtaylor/huma", []string{"central/api"}, "routes are described in one pipeline"},
		{"github.com/cockroachdb", []string{"central/database/cockroach/..."}, "SQL is spoken in central/database/cockroach"},
		{"github.com/lib/pq", nil, "pgx is the one driver"},
		{"database/sql", []string{"central/database/cockroach/...", "internal/takeover/extract", "internal/takeover/mariadbtest"}, "SQL is spoken in central/database/cockroach"},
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

// pure are the packages that work on what they are given.
func pure() []string { return with(sharedCore, edgeCore...) }

// portImports are the exceptions: a package that declares an interface to the
// world may name what the interface's implementations need, and no more.
func portImports() map[string][]string {
	return map[string][]string{
		"internal/pure/verify":          {"context"},       // readers of a live system can be cancelled
		"internal/pure/zones":           {"embed", "sync"}, // what is in the binary is no input, and is read once
		"internal/pure/region/pool":     {"net/netip"},
		"internal/pure/region/addrlist": {"net/netip"},
		"edge/fsm":                      {"net/netip"}, // parses address text; it never touches the network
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

// with returns a new slice: the lists of this file are never appended to.
func with(base []string, more ...string) []string {
	return append(append(make([]string, 0, len(base)+len(more)), base...), more...)
}
