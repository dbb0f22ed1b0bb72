package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/local/plant"
)

const defaultURL = "http://127.0.0.1:8080"

// flags adds the flags that say how to reach the API.
func (c *ctl) flags(f *pflag.FlagSet) {
	f.StringVar(&c.dir, "dir", "", "installation or demo `directory` that supplies the URL, CA and admin token (or set "+config.EnvDir+")")
	f.StringVar(&c.url, "url", "", "`URL` of the centre, or of a node for edge commands (or set "+config.EnvURL+"; default "+defaultURL+")")
	f.StringVar(&c.token, "token", "", "API `token`; other users can see it in the process list, so prefer --token-file (or set "+config.EnvToken+")")
	f.StringVar(&c.tokenFile, "token-file", "", "`file` that holds the API token (or set "+config.EnvTokenFile+")")
}

// target is a server and the credentials to call it with.
type target struct{ url, token, caFile string }

// directory is what an installation's directory says about its APIs. Any field may be empty.
type directory struct {
	URL     string `json:"url"`
	EdgeURL string `json:"edge_url"`
	CAFile  string `json:"ca_file"`

	tokenFile string
}

// readDirectory reads client.json, or the layout of a demo. An empty dir gives the zero value.
func readDirectory(dir string) (directory, error) {
	var d directory
	if dir == "" {
		return d, nil
	}
	file := filepath.Join(dir, "client.json")
	data, err := os.ReadFile(file) //nolint:gosec // the user names their own file
	switch {
	case errors.Is(err, fs.ErrNotExist):
		demo, err := plant.LoadState(dir)
		if errors.Is(err, plant.ErrNoPlant) {
			return d, exitcode.Misuse(
				"%s holds no installation (it has no client.json): set --dir or %s to the directory of meridian up, init, join or demo", dir, config.EnvDir)
		}
		if err != nil {
			return d, exitcode.Misuse("%w", err)
		}
		d.URL, d.EdgeURL = "http://"+demo.CentreHTTP(), "http://"+demo.NodeHTTP(1)
	case err != nil:
		return d, exitcode.Misuse("%w: run the command as the directory's owner, or use --url and --token-file", err)
	default:
		if err := json.Unmarshal(data, &d); err != nil {
			return d, exitcode.Misuse("%s is not valid: %w: correct the file, or use --url and --token-file", file, err)
		}
	}
	if d.CAFile != "" && !filepath.IsAbs(d.CAFile) {
		d.CAFile = filepath.Join(dir, d.CAFile)
	}
	token := filepath.Join(dir, "keys", "admin.token")
	if _, err := os.Stat(token); err == nil { //nolint:gosec // the user names their own directory
		d.tokenFile = token
	}
	return d, nil
}

// resolve finds the server and the token. For each, the first of these that gives one wins: its own
// flag, --dir, its own variable, MERIDIAN_DIR.
func (c *ctl) resolve() (target, error) {
	dir := cmp.Or(c.dir, os.Getenv(config.EnvDir))
	d, err := readDirectory(dir)
	if err != nil {
		return target{}, err
	}
	t := target{caFile: d.CAFile}
	fromEnv := os.Getenv(config.EnvURL)
	switch {
	case c.onEdge: // MERIDIAN_URL usually names the centre, so a directory's node comes first
		t.url = cmp.Or(c.url, d.EdgeURL, fromEnv)
	case c.dir != "":
		t.url = cmp.Or(c.url, d.URL, fromEnv)
	default:
		t.url = cmp.Or(c.url, fromEnv, d.URL)
	}
	if t.url == "" && dir != "" {
		if c.onEdge {
			return t, exitcode.Misuse("%s holds no edge node: give a node's address with --url", dir)
		}
		return t, exitcode.Misuse("%s does not name the centre's API: give its address with --url or %s", dir, config.EnvURL)
	}
	t.url = cmp.Or(t.url, defaultURL)
	t.token, err = c.findToken(d)
	return t, err
}

func (c *ctl) findToken(d directory) (string, error) {
	var file string
	switch {
	case c.tokenFile != "":
		file = c.tokenFile
	case c.token != "":
		return c.token, nil
	case c.dir != "" && d.tokenFile != "":
		file = d.tokenFile
	case os.Getenv(config.EnvToken) != "":
		return strings.TrimSpace(os.Getenv(config.EnvToken)), nil
	default:
		if file = cmp.Or(os.Getenv(config.EnvTokenFile), d.tokenFile); file == "" {
			return "", nil // some routes of a node need none
		}
	}
	data, err := os.ReadFile(file) //nolint:gosec // the user names their own file
	if err != nil {
		return "", exitcode.Misuse("cannot read the token: %w", err)
	}
	return strings.TrimSpace(string(data)), nil
}

// client returns a client of the centre, or of a node under `ctl edge`.
func (c *ctl) client() (*apiclient.Client, error) { return c.clientOf("") }

// clientOf returns a client of another server that takes the same token and CA. An empty url means
// the command's own server.
func (c *ctl) clientOf(url string) (*apiclient.Client, error) {
	t, err := c.resolve()
	if err != nil {
		return nil, err
	}
	c.resolved = t
	client := apiclient.New(cmp.Or(url, t.url), t.token)
	if t.caFile == "" || !strings.HasPrefix(client.Addr(), "https:") {
		return client, nil
	}
	ca, err := os.ReadFile(t.caFile)
	if err == nil {
		err = client.Trust(ca)
	}
	if err != nil {
		return nil, exitcode.Misuse("cannot use the CA file %s: %w", t.caFile, err)
	}
	return client, nil
}

// explain gives a failed request its exit status and, where ctl knows one, a remedy.
func (c *ctl) explain(err error) error {
	var known *exitcode.Error
	var refused *apiclient.APIError
	switch {
	case err == nil || errors.As(err, &known):
		return err
	case !errors.As(err, &refused):
		return exitcode.Missing("%w: check that Meridian is running at %s, or name another server with --dir or --url", err, c.resolved.url)
	case refused.Status == http.StatusUnauthorized && c.resolved.token == "":
		return exitcode.Check(
			"%s needs a token (401 unauthenticated): give the installation's directory with --dir or %s, or a token with --token-file, %s or %s",
			c.resolved.url, config.EnvDir, config.EnvTokenFile, config.EnvToken)
	case refused.Status == http.StatusNotFound && c.onEdge && c.resolved.url == defaultURL:
		return exitcode.Check("%w\nedge commands call a node, not the centre: name one with --dir or --url", err)
	}
	return exitcode.Check("%w", err)
}

// regionOr returns name, or the installation's only region when name is empty. flag is the flag
// that an error tells the user to set.
func (c *ctl) regionOr(ctx context.Context, client *apiclient.Client, name, flag string) (string, error) {
	if name != "" {
		return name, nil
	}
	names, err := client.OpenRegions(ctx)
	switch {
	case err != nil:
		return "", c.explain(fmt.Errorf("list the regions: %w", err))
	case len(names) == 0:
		return "", exitcode.Check("there is no region yet: create one with meridian ctl region create NAME")
	case len(names) > 1:
		return "", exitcode.Misuse("there are several regions (%s): choose one with %s", strings.Join(names, ", "), flag)
	}
	return names[0], nil
}

// Connection reaches an installation's servers as ctl does, for commands outside it.
type Connection struct{ ctl ctl }

// Connect takes the addresses, the CA and the token from an installation's directory.
func Connect(dir string) *Connection { return &Connection{ctl{dir: dir}} }

// Client returns a client of the server at url, or of the centre if url is empty.
func (c *Connection) Client(url string) (*apiclient.Client, error) { return c.ctl.clientOf(url) }

// Explain gives a failed request its exit status and remedy.
func (c *Connection) Explain(err error) error { return c.ctl.explain(err) }
