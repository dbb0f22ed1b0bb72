package archtest

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// decodes matches the names, as import path and name, that turn bytes into something that may be far larger.
var decodes = regexp.MustCompile(`^(` +
	`encoding/(json|xml)\.(Unmarshal|NewDecoder)|encoding/gob\.NewDecoder|encoding/csv\.NewReader|` +
	`(archive|compress|github.com/klauspost/compress)/\w+\.(New|Open)?(Reader|Decode)\w*|` +
	`image(/\w+)?\.Decode\w*|golang.org/x/image/\w+\.Decode\w*|golang.org/x/net/html\.(Parse\w*|NewTokenizer\w*)|` +
	`mime/multipart\.NewReader|net/mail\.ReadMessage|github.com/emersion/go-message(/\w+)?\.(Read\w*|New\w*Reader|CreateReader)|` +
	`github.com/goccy/go-yaml(/\w+)?\.(Unmarshal\w*|NewDecoder|Parse\w*|Tokenize)|github.com/xuri/excelize/v2\.Open\w+|` +
	`github.com/parquet-go/parquet-go\.(OpenFile|Read\w*|New\w*Reader)|\.(ParseMultipartForm|MultipartReader))$`)

// notServed are the folders that no centre or node runs on outside input.
var notServed = regexp.MustCompile(`^cmd/|/testkit(/|$)|test$`)

func TestOnlyListedFilesDecodeWithoutLimits(t *testing.T) {
	tree, _, err := load(filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	list, err := os.ReadFile("decoders.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]bool{}
	for line := range strings.Lines(string(list)) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			for _, name := range words[1:] {
				listed[words[0]+" "+name] = true
			}
		}
	}
	unused := maps.Clone(listed)
	for _, p := range tree.pkgs {
		for _, f := range p.files {
			if f.test || notServed.MatchString(p.dir) {
				continue
			}
			for _, name := range uses(f.syntax, decodes) {
				format, _, _ := strings.Cut(name, ".")
				if delete(unused, f.path+" "+format); !listed[f.path+" "+format] {
					t.Errorf("%s %s: %s has no limits. Read outside input with internal/format/bounded, tabular, sheet, mailin or web.ReadForm. "+
						"If Meridian itself wrote the bytes, add the file to internal/testkit/archtest/decoders.txt", f.path, format, name)
				}
			}
		}
	}
	for name := range unused {
		t.Errorf("%s: it is no longer decoded there, so remove it from decoders.txt", name)
	}
}

func TestDecodersAreFound(t *testing.T) {
	f := parsed(t, `package p
		import (j "encoding/json"; "archive/zip"; "compress/gzip"; "image/png"; "github.com/goccy/go-yaml"; "github.com/xuri/excelize/v2")
		func f(z *zip.Reader) {
			j.Unmarshal(); j.Marshal(); zip.OpenReader(); gzip.NewReader(); png.Decode(); png.Encode()
			yaml.Unmarshal(); excelize.OpenFile(); r.HTTP.MultipartReader()
		}`)
	const want = "j.Unmarshal zip.OpenReader gzip.NewReader png.Decode yaml.Unmarshal excelize.OpenFile method.MultipartReader"
	if got := strings.Join(uses(f, decodes), " "); got != want {
		t.Errorf("found %s, want %s", got, want)
	}
}
