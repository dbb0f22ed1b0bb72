package backup

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func packed(t testing.TB, m Manifest) []byte {
	t.Helper()
	dir := t.TempDir()
	for _, name := range append(setup()[1:], "keys/ca.crt", dumpName) {
		must(t, writeFile(filepath.Join(dir, name), strings.NewReader(rand.Text())))
	}
	var out bytes.Buffer
	must(t, pack(t.Context(), &out, "", m, dir))
	return out.Bytes()
}

// weaklyEncrypted uses a low work factor. A backup's own takes 20 seconds under the race detector.
func weaklyEncrypted(t testing.TB, data []byte, passphrase string) []byte {
	t.Helper()
	recipient, err := age.NewScryptRecipient(passphrase)
	must(t, err)
	recipient.SetWorkFactor(10)
	var out bytes.Buffer
	w, err := age.Encrypt(&out, recipient)
	must(t, err)
	_, err = w.Write(data)
	must(t, errors.Join(err, w.Close()))
	return out.Bytes()
}

// withEntry is a well-formed archive whose second entry is h.
func withEntry(t testing.TB, h tar.Header) []byte {
	t.Helper()
	const manifest = `{"format":1}`
	var out bytes.Buffer
	zipped := gzip.NewWriter(&out)
	archive := tar.NewWriter(zipped)
	must(t, archive.WriteHeader(&tar.Header{Name: manifestName, Size: int64(len(manifest))}))
	_, err := archive.Write([]byte(manifest))
	must(t, err)
	must(t, archive.WriteHeader(&h))
	must(t, archive.Close())
	must(t, zipped.Close())
	return out.Bytes()
}

// flipped damages six bytes. One bit is not enough: a DEFLATE match at another distance may copy the same zeros.
func flipped(data []byte, at int) []byte {
	data = slices.Clone(data)
	for i := range 6 {
		data[at+i] ^= 0xff
	}
	return data
}

func TestBadFilesAreRefusedWithNothingChanged(t *testing.T) {
	plain := packed(t, Manifest{Format: format})
	encrypted := weaklyEncrypted(t, plain, "right")
	root := t.TempDir()
	for name, c := range map[string]struct {
		data             []byte
		passphrase, want string
	}{
		"empty":                 {nil, "", "damaged"},
		"truncated":             {plain[:len(plain)/2], "", "damaged"},
		"without the last byte": {plain[:len(plain)-1], "", "damaged"},
		"corrupt":               {flipped(plain, len(plain)/2), "", "damaged"},
		"wrong checksum":        {flipped(plain, len(plain)-6), "", "damaged"},
		"encrypted, truncated":  {encrypted[:len(encrypted)-1], "right", "damaged"},
		"wrong passphrase":      {encrypted, "wrong", "does not open"},
		"no passphrase":         {encrypted, "", "is encrypted"},
		"newer format":          {packed(t, Manifest{Format: format + 1}), "", "upgrade Meridian"},
		"newer schema":          {packed(t, Manifest{Format: format, Migrations: []string{"migrations/9999_x.sql"}}), "", "newer schema"},
		"without its node":      {packed(t, Manifest{Format: format, NodeData: true}), "", "lacks data"},
		"parent directory":      {withEntry(t, tar.Header{Name: "keys/../../../escaped"}), "", "unexpected entry"},
		"absolute path":         {withEntry(t, tar.Header{Name: filepath.Join(root, "escaped")}), "", "unexpected entry"},
		"symbolic link":         {withEntry(t, tar.Header{Name: "keys", Typeflag: tar.TypeSymlink, Linkname: root}), "", "unexpected entry"},
		"database files":        {withEntry(t, tar.Header{Name: "store/postgres/password"}), "", "unexpected entry"},
	} {
		file := File{filepath.Join(t.TempDir(), "b.backup"), c.passphrase}
		must(t, os.WriteFile(file.Path, c.data, 0o600))
		_, err := Restore(t.Context(), filepath.Join(root, "billing"), file, false, slog.New(slog.DiscardHandler))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
		if left, _ := os.ReadDir(root); len(left) > 0 {
			t.Fatalf("%s: the restore created %v", name, left)
		}
	}
}

func FuzzExtract(f *testing.F) {
	unzipped, err := gzip.NewReader(bytes.NewReader(packed(f, Manifest{Format: format})))
	must(f, err)
	var seed bytes.Buffer
	_, err = seed.ReadFrom(unzipped)
	must(f, err)
	f.Add(seed.Bytes())
	f.Fuzz(func(t *testing.T, archive []byte) {
		var in bytes.Buffer
		zipped, _ := gzip.NewWriterLevel(&in, gzip.NoCompression)
		_, _ = zipped.Write(archive)
		must(t, zipped.Close())
		if m, err := extract(t.Context(), &in, ""); err == nil && m.Format != format {
			t.Errorf("format %d was accepted", m.Format)
		}
	})
}

func TestMirrorFollowsChanges(t *testing.T) {
	from, to, long := t.TempDir(), t.TempDir(), time.Now().Add(-time.Hour)
	for _, name := range []string{"kept", "rewritten", "deleted"} {
		must(t, os.WriteFile(filepath.Join(from, name), []byte("old"), 0o600))
		must(t, os.Chtimes(filepath.Join(from, name), long, long))
	}
	m := newMirror()
	must(t, m.update(from, to))
	must(t, os.Remove(filepath.Join(from, "deleted")))
	for _, name := range []string{"rewritten", "added"} {
		must(t, os.WriteFile(filepath.Join(from, name), []byte("new"), 0o600))
	}
	must(t, m.update(from, to))
	for name, want := range map[string]string{"kept": "old", "rewritten": "new", "added": "new", "deleted": ""} {
		if got, _ := os.ReadFile(filepath.Join(to, name)); string(got) != want {
			t.Errorf("%s has %q, want %q", name, got, want)
		}
	}
}

func TestFailedSwapPutsEverythingBack(t *testing.T) {
	root, staging := t.TempDir(), t.TempDir()
	for _, name := range []string{"a", "b"} {
		must(t, writeFile(filepath.Join(root, name), strings.NewReader("old")))
	}
	must(t, writeFile(filepath.Join(staging, "a"), strings.NewReader("new")))
	if _, err := swap(root, staging, []string{"a", "b"}); err == nil {
		t.Fatal("b is not staged, yet the swap succeeded")
	}
	for _, name := range []string{"a", "b"} {
		if got, _ := os.ReadFile(filepath.Join(root, name)); string(got) != "old" {
			t.Errorf("%s has %q", name, got)
		}
	}
}
