package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// connects matches the names, as import path and name, with which code can open a connection.
var connects = regexp.MustCompile(`^(` +
	`net/http\.(Client|Transport|DefaultClient|DefaultTransport|Get|Head|Post|PostForm)|` +
	`(net|crypto/tls|net/smtp|net/rpc)\.(Dial\w*|Lookup\w+|Resolver|DefaultResolver|SendMail)|os/exec\.Command\w*|` +
	`google.golang.org/grpc\.(Dial\w*|NewClient)|` +
	`meridian/internal/send/webhook\.Guard|meridian/internal/setting/alerting/notifier\.Notifier|meridian/radius/(proxy|coa)\.New|` +
	`meridian/internal/send(/\w+)?\.(HTTP|Send|Dial|Bot))$`)

// mayConnect lists the files that have such a name, and how each keeps a sandbox from sending.
var mayConnect = map[string]string{
	"central/office/platform/outbox/outbox.go":   "it makes the guard, which refuses every address",
	"central/office/support/notify/senders.go":   "it writes to the outbox, and secretToConnect refuses",
	"central/office/staff/signin/oidc.go":        "newProvider returns none",
	"central/office/network/alerts/receivers.go": "it only validates settings",
	"central/office/network/alerts/centre.go":    "startCentre starts no delivery",
	"edge/alarms_delivery.go":                    "startMonitors starts no delivery",
	"edge/aaa/copies.go":                         "openCopies opens none",
	"edge/aaa/realms.go":                         "openRoutes opens no pool",
	"edge/radius.go":                             "CoA needs a NAS's CoA address, which a restore as a sandbox clears",
	"edge/revoked.go":                            "it dials only the other nodes of its own region, for Raft and forwarding",
}

// uses returns the names in a file that match, as import path and name. The type of a field or parameter is no use, and a
// method has no path.
func uses(f *ast.File, names *regexp.Regexp) (found []string) {
	imports := map[string]string{}
	for _, spec := range f.Imports {
		full, _ := strconv.Unquote(spec.Path.Value)
		name := strings.TrimSuffix(strings.TrimPrefix(path.Base(strings.TrimSuffix(full, "/v2")), "go-"), "-go")
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imports[name] = full
	}
	ast.Inspect(f, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok {
			from, full := "method", ""
			if x, ok := s.X.(*ast.Ident); ok && imports[x.Name] != "" {
				from, full = x.Name, imports[x.Name]
			}
			if names.MatchString(full + "." + s.Sel.Name) {
				found = append(found, from+"."+s.Sel.Name)
			}
		}
		_, isField := n.(*ast.Field)
		return !isField
	})
	return found
}

func TestOnlyListedFilesConnectToOtherSystems(t *testing.T) {
	tree, _, err := load(filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	unused := maps.Clone(mayConnect)
	for _, p := range tree.pkgs {
		office, edge := strings.HasPrefix(p.dir+"/", "central/office/"), strings.HasPrefix(p.dir+"/", "edge/")
		if !office && !edge || strings.HasSuffix(p.dir, "test") || forTests(p.dir) {
			continue
		}
		for _, f := range p.files {
			found := uses(f.syntax, connects)
			if f.test || len(found) == 0 {
				continue
			}
			if delete(unused, f.path); mayConnect[f.path] == "" {
				t.Errorf("%s uses %v, so a sandbox could send: take the client or dialer from outbox.Guard", f.path, found)
			}
		}
	}
	for name := range unused {
		t.Errorf("%s connects to nothing: remove it from mayConnect", name)
	}
}

func parsed(t *testing.T, source string) *ast.File {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), "", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestConnectionsAreFound(t *testing.T) {
	f := parsed(t, `package p
		import (web "net/http"; "net"; "meridian/internal/send/mail"; "meridian/internal/send/webhook")
		type s struct{ client *web.Client }
		func f(g webhook.Guard) {
			web.Get(""); new(net.Dialer); mail.Send(); _ = webhook.Guard{}; _ = web.StatusOK; g.Client()
		}`)
	if got, want := uses(f, connects), []string{"web.Get", "net.Dialer", "mail.Send", "webhook.Guard"}; !slices.Equal(got, want) {
		t.Errorf("found %v, want %v", got, want)
	}
}
