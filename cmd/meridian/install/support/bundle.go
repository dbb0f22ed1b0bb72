// Package support collects what is needed to diagnose an installation into one ZIP file.
//
// It reads configuration files, logs, and the routes that need no token. It never opens a key file
// or the database, and it replaces everything in a log that may be personal data.
package support

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"time"

	"meridian/cmd/meridian/config"
)

// Limits of what is collected, in bytes.
const (
	MaxLog      = 2 << 20 // the end of each log
	maxResponse = 8 << 20
)

// Sources names what to collect.
type Sources struct {
	Version string
	Program string   // the path of this program, whose own words may stay in logs
	Configs []string // configuration files of centre servers and nodes
	Environ []string // that overrides them
	Logs    []string
}

type bundle struct {
	zip     *zip.Writer
	filter  *filter
	missing []string
	alarms  []string
	names   map[string]bool
	err     error
}

// Write writes the bundle, and returns what could not be collected.
func Write(ctx context.Context, w io.Writer, s Sources) (missing []string, err error) {
	program, err := os.ReadFile(s.Program)
	if err != nil {
		return nil, fmt.Errorf("read this program: %w", err)
	}
	b := &bundle{zip: zip.NewWriter(w), filter: newFilter(program), names: map[string]bool{}}
	for _, file := range s.Configs {
		b.addPart(ctx, file, s.Environ)
	}
	for _, file := range s.Logs {
		text, err := tail(file)
		if err != nil {
			b.missing = append(b.missing, err.Error())
			continue
		}
		b.add("logs/"+filepath.Base(file), []byte(b.filter.apply(text)))
	}
	kernel, _ := os.ReadFile("/proc/sys/kernel/osrelease") // left out if it cannot be read
	b.add("summary.txt", fmt.Appendf(nil, "Meridian %s\n%s %s/%s, %d CPUs, kernel %s\nCollected at %s\n\nRaised alarms:\n%s\nNot collected:\n%s",
		s.Version, runtime.Version(), runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), bytes.TrimSpace(kernel),
		time.Now().UTC().Format(time.RFC3339), list(b.alarms), list(b.missing)))
	return b.missing, errors.Join(b.err, b.zip.Close())
}

func list(lines []string) string {
	if len(lines) == 0 {
		return "  none\n"
	}
	return "  " + strings.Join(lines, "\n  ") + "\n"
}

func (b *bundle) add(name string, data []byte) {
	for b.names[name] {
		name += "+"
	}
	b.names[name] = true
	w, err := b.zip.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now()})
	if err == nil {
		_, err = w.Write(data)
	}
	b.err = errors.Join(b.err, err)
}

var (
	raisedAlarm = regexp.MustCompile(`(?m)^meridian_\w+_alarm\{alarm="(\w+)".*\} 1$`)
	urlSecrets  = regexp.MustCompile(`(://)[^/\s]*@|(password=)[^&\s"]*`)
	comment     = regexp.MustCompile(`(?m)^\s*#.*\n`)
)

// addPart adds the settings, metrics and state of a centre server or a node. The settings are
// written anew from their values, because a user's comment in the file may hold a secret.
func (b *bundle) addPart(ctx context.Context, file string, environ []string) {
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	var described []byte
	var url string
	routes := []string{"metrics", "readyz"}
	if c, err := config.ReadCentral(file, environ); err == nil {
		described, url = c.Describe(), baseURL(c.HTTP, c.HTTPCertFile)
	} else if e, err := config.ReadEdge(file, environ); err == nil {
		described, url, routes = e.Describe(), baseURL(e.HTTP, e.HTTPCertFile), append(routes, "status")
	} else {
		b.missing = append(b.missing, file+" is not a valid configuration: check it with meridian central or meridian edge")
		return
	}
	described = urlSecrets.ReplaceAll(comment.ReplaceAll(described, nil), []byte("$1$2"))
	b.filter.allow(string(described))
	b.add(name+"/configuration.yaml", described)
	for _, route := range routes {
		body, err := fetch(ctx, url+"/"+route)
		if err != nil {
			b.missing = append(b.missing, fmt.Sprintf("%s does not respond: %v", name, err))
			return
		}
		if route == "metrics" {
			for _, m := range raisedAlarm.FindAllSubmatch(body, -1) {
				b.alarms = append(b.alarms, name+": "+string(m[1]))
			}
		}
		b.add(name+"/"+route+".txt", body)
	}
}

func baseURL(listen, certFile string) string {
	if host, port, err := net.SplitHostPort(listen); err == nil && (host == "" || net.ParseIP(host).IsUnspecified()) {
		listen = net.JoinHostPort("127.0.0.1", port)
	}
	if certFile != "" {
		return "https://" + listen
	}
	return "http://" + listen
}

func fetch(ctx context.Context, url string) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{InsecureSkipVerify: true} //nolint:gosec // no token is sent, and an expired certificate may be the fault to diagnose
	client := http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}
	resp, err := client.Do(r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }() // it was only read
	return io.ReadAll(io.LimitReader(resp.Body, maxResponse))
}

// tail returns the last whole lines of a file, at most MaxLog bytes.
func tail(file string) (string, error) {
	f, err := os.Open(file) //nolint:gosec // the user names their own file
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }() // it was only read
	info, err := f.Stat()
	if err != nil {
		return "", err
	}
	from := max(0, info.Size()-MaxLog)
	text, err := io.ReadAll(io.NewSectionReader(f, from, MaxLog))
	if from > 0 {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}
	return string(text), err
}
