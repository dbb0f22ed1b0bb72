package packets

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/radius"
	"meridian/radius/attr"
	"meridian/replication/seal"
)

func testConfig(tb testing.TB) Config {
	tb.Helper()
	ring, err := seal.NewRing([]seal.Key{{ID: 1, Bytes: [32]byte{1}}})
	if err != nil {
		tb.Fatal(err)
	}
	return Config{
		Dir: tb.TempDir(), Ring: ring, Keep: time.Hour, Bytes: 16 << 20, Logger: slog.New(slog.DiscardHandler),
		Spare:    func() int64 { return 1 << 30 },
		Identify: func(_ *Entry, name string) bool { return strings.HasPrefix(name, "user") },
	}
}

func open(tb testing.TB, cfg Config) *Record {
	tb.Helper()
	r, err := Open(cfg)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		r.Close()
		<-r.stopped
	})
	return r
}

func plain(t attr.Type, value string) attr.List {
	return append(attr.List{byte(t), byte(2 + len(value))}, value...)
}

func ofVendor(vendor uint16, parts ...attr.List) attr.List {
	return plain(attr.VendorSpecific, string([]byte{0, 0, byte(vendor >> 8), byte(vendor)})+string(slices.Concat(parts...)))
}

func login(name string, more ...attr.List) *Entry {
	return &Entry{
		Source: netip.MustParseAddrPort("192.0.2.1:1645"), NAS: "bng", Login: name, Station: "02:00:5e:00:53:01", Result: "accepted",
		Code: radius.CodeAccessRequest, Request: slices.Concat(plain(attr.UserName, name), slices.Concat(more...)),
	}
}

func search(t *testing.T, r *Record, in Stream, keys ...Key) (found []Entry) {
	t.Helper()
	if err := r.Search(t.Context(), in, keys, func(e *Entry) bool { found = append(found, *e); return true }); err != nil {
		t.Fatal(err)
	}
	return found
}

// flushAt does the writer's work at another time.
func (r *Record) flushAt(now time.Time) {
	r.turn <- struct{}{}
	r.flush(now)
	<-r.turn
}

func onDisk(t *testing.T, dir string) (all []byte) {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, path := range paths {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, content...)
	}
	return all
}

func TestSecretsAreLeftOut(t *testing.T) {
	const secret, microsoft, cisco = "s3cr3t-s3cr3t-16", 311, 9
	for name, list := range map[string]attr.List{
		"User-Password":         plain(2, secret),
		"CHAP-Password":         plain(3, secret),
		"State":                 plain(24, secret),
		"CHAP-Challenge":        plain(60, secret),
		"Tunnel-Password":       plain(69, secret),
		"EAP-Message":           plain(79, secret),
		"Message-Authenticator": plain(80, secret),
		"Attr-70":               plain(70, secret),  // ARAP-Password
		"Attr-103":              plain(103, secret), // Digest-Response
		"Attr-241":              plain(241, "\x1a"+secret),
		"Attr-26.311.11":        ofVendor(microsoft, plain(11, secret)), // MS-CHAP-Challenge
		"Attr-26.311.25":        ofVendor(microsoft, plain(25, secret)), // MS-CHAP2-Response
		"MS-CHAP2-Success":      ofVendor(microsoft, plain(26, secret)),
		"MS-MPPE-Send-Key":      ofVendor(microsoft, plain(16, secret)),
		"MS-MPPE-Recv-Key":      ofVendor(microsoft, plain(17, secret)),
		"Cisco-AVPair":          ofVendor(cisco, plain(1, "vpdn:l2tp-tunnel-Password="+secret)),
		"Attr-26.60000.1":       ofVendor(60000, plain(1, secret)),
	} {
		t.Run(name, func(t *testing.T) {
			kept := known().appendHarmless(nil, list, nil)
			got := Describe(kept)
			if len(got) != 1 || got[0].Name != name || !got[0].Hidden || bytes.Contains(kept, []byte("s3")) {
				t.Errorf("%q is kept as %q, %+v", list, kept, got)
			}
		})
	}
}

func TestHarmlessValuesAreKept(t *testing.T) {
	list := slices.Concat(plain(42, "\x00\x00\x01\x00"), plain(attr.Class, "sub/flat"), ofVendor(9, plain(1, "circuit-id-tag=7"), plain(99, "x")))
	var got []string
	for _, a := range Describe(known().appendHarmless(nil, list, nil)) {
		got = append(got, a.Name+"="+a.Value)
	}
	if want := []string{"Acct-Input-Octets=256", "Class=sub/flat", "Cisco-AVPair=circuit-id-tag=7", "Attr-26.9.99="}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnUnknownNameIsNotKept(t *testing.T) {
	r := open(t, testConfig(t))
	e := login("hunter2", plain(attr.AcctSessionID, "7-hunter2"), plain(attr.NASPortID, "eth0"))
	e.Reply = plain(attr.ReplyMessage, "no hunter2 here")
	r.Add(Strays, e)
	found := search(t, r, Strays, StationKey("2-0-5E-0-53-1"))
	if len(found) != 1 || bytes.Contains(found[0].appendTo(nil), []byte("hunter2")) || found[0].Request.Text(attr.NASPortID) != "eth0" {
		t.Errorf("by its MAC address: %+v", found)
	}
	if found := search(t, r, Strays, LoginKey("hunter2")); len(found) > 0 {
		t.Errorf("a guess of the name is confirmed: %+v", found)
	}
}

func TestEntriesAreEncryptedAndOutliveACrash(t *testing.T) {
	cfg := testConfig(t)
	r := open(t, cfg)
	want := login("user-ann")
	want.At, want.Tag, want.Reply, want.Receipt = 17, 5, attr.List{}, []byte{}
	r.Add(Accepted, want)
	r.flushAt(time.Now())
	r.Add(Accepted, login("user-bob"))
	r.Close()
	<-r.stopped
	if bytes.Contains(onDisk(t, cfg.Dir), []byte("user-")) {
		t.Error("a login is on disk in clear text")
	}
	if found := search(t, open(t, cfg), Accepted); len(found) != 2 {
		t.Fatalf("after a restart: %+v", found)
	}
	last := r.streams[Accepted].all[0]
	if err := os.Remove(last.path + indexSuffix); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(last.path, r.streams[Accepted].offset-1); err != nil {
		t.Fatal(err)
	}
	if found := search(t, open(t, cfg), Accepted); len(found) != 1 || !reflect.DeepEqual(&found[0], want) {
		t.Errorf("after a torn write: %+v, want %+v", found, want)
	}
}

func TestAFloodStaysWithinItsShare(t *testing.T) {
	cfg := testConfig(t)
	cfg.Bytes = 1 << 20
	r := open(t, cfg)
	r.Add(Refused, login("user-ann"))
	for i := range 20_000 {
		if r.Add(Accepted, login(fmt.Sprint("user", i))); i%1000 == 0 {
			r.flushAt(time.Now())
		}
	}
	for key, want := range map[string]int{"user0": 0, "user19000": 1, "USER19999@realm": 1} {
		if found := search(t, r, Accepted, LoginKey(key)); len(found) != want {
			t.Errorf("%s has %d entries, want %d", key, len(found), want)
		}
	}
	if found := search(t, r, Refused, LoginKey("user-ann")); len(found) != 1 {
		t.Errorf("the refusal: %+v", found)
	}
	r.Close()
	<-r.stopped
	if size := len(onDisk(t, cfg.Dir)); size > 3<<16+1000 {
		t.Errorf("%d bytes are on disk", size)
	}
}

func TestOldFilesAreDeleted(t *testing.T) {
	cfg := testConfig(t)
	r := open(t, cfg)
	r.Add(Accepted, login("user-ann"))
	r.flushAt(time.Now())
	if r.flushAt(time.Now().Add(cfg.Keep / 2)); len(search(t, r, Accepted)) != 1 {
		t.Error("the entry went early")
	}
	if r.flushAt(time.Now().Add(cfg.Keep)); len(onDisk(t, cfg.Dir)) != 0 {
		t.Error("the entry outlived its time")
	}
}

func TestTheRecordGivesWayOnAFullDisk(t *testing.T) {
	cfg := testConfig(t)
	var spare atomic.Int64
	cfg.Spare = spare.Load
	r := open(t, cfg)
	r.Add(Accounting, login("user-ann"))
	r.flushAt(time.Now())
	spare.Store(-1 << 20)
	r.Add(Accounting, login("user-bob"))
	r.flushAt(time.Now())
	if got, want := r.Stats(), (Stats{Written: 1, Lost: 1}); got != want || len(onDisk(t, cfg.Dir)) != 0 {
		t.Errorf("got %+v, want %+v and no files", got, want)
	}
}

func TestAHungDiskMakesNobodyWait(t *testing.T) {
	r := open(t, testConfig(t))
	r.turn <- struct{}{} // as a writer that hangs holds it
	const sent = 10_000
	for range sent {
		r.Add(Strays, login("user-ann"))
	}
	<-r.turn
	kept := len(search(t, r, Strays))
	if st := r.Stats(); st.Lost == 0 || kept == 0 || st.Lost+uint64(kept) != sent {
		t.Errorf("%d are kept: %+v", kept, st)
	}
}

func FuzzEntries(f *testing.F) {
	f.Add(login("user", ofVendor(9, plain(1, "a=b"))).appendTo(nil))
	f.Add([]byte(ofVendor(311, plain(25, "response"), attr.List{1})))
	f.Fuzz(func(t *testing.T, data []byte) {
		var e Entry
		for c := newCursor(data); c.next(&e); {
			e.appendKeys(nil)
		}
		kept := known().appendHarmless(nil, data, nil)
		if err := kept.Check(); err != nil || len(kept.Bytes(attr.UserPassword)) > 0 {
			t.Errorf("%q is kept as %q: %v", data, kept, err)
		}
		Describe(kept)
	})
}

// BenchmarkRecord is all that a login costs the record.
func BenchmarkRecord(b *testing.B) {
	cfg := testConfig(b)
	cfg.Bytes = 2 << 30
	r := open(b, cfg)
	e := login("user000123", plain(2, "0123456789abcdef"), plain(80, "0123456789abcdef"), plain(31, "02:00:5e:00:53:01"), plain(4, "1234"))
	e.Subscription, e.Reply = "sub-000123", slices.Concat(plain(80, "0123456789abcdef"), plain(25, "sub-000123/flat@1"), plain(85, "1234"))
	for i := 1; b.Loop(); i++ {
		if r.Add(Accepted, e); i%1000 == 0 {
			r.flushAt(time.Now())
		}
	}
}
