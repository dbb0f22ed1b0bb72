package install

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	"meridian/cmd/meridian/config"
	testnet "meridian/internal/testkit/loopback"
)

func TestOptions(t *testing.T) {
	got, err := Options{Currency: "rub", API: "0.0.0.0", RADIUS: "[::]:11812"}.Normalise()
	if want := (Options{Currency: "RUB", API: "0.0.0.0:8080", RADIUS: "[::]:11812"}); err != nil || got != want || got.accounting() != "[::]:11813" {
		t.Errorf("got %+v, %v", got, err)
	}
	_, err = Options{Currency: "euro", Zone: "Berlin", Host: "0.0.0.0", Advertise: "a:1", API: "localhost", RADIUS: "127.0.0.1:65535"}.Normalise()
	for _, flag := range []string{"--currency", "--zone", "--host", "--advertise", "--api", "--radius"} {
		if !strings.Contains(fmt.Sprint(err), flag+" is") {
			t.Errorf("%s is not named in: %v", flag, err)
		}
	}
}

func openDir(t *testing.T) *Dir {
	t.Helper()
	d, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)
	return d
}

func privateOptions(t *testing.T) Options {
	host, _, _ := net.SplitHostPort(testnet.Free(t))
	return Options{Host: host, API: host + ":8080"}
}

func TestChangedFlagKeepsEditsAndKeys(t *testing.T) {
	d := openDir(t)
	if err := d.Configure(t.Context(), privateOptions(t)); err != nil {
		t.Fatal(err)
	}
	ca, _ := d.readLine(caFile)
	configFile, _ := d.readLine(centreConfig)
	if err := d.write(centreConfig, []byte(strings.Replace(configFile, "level: info", "level: debug", 1))); err != nil {
		t.Fatal(err)
	}
	if err := d.Configure(t.Context(), Options{Zone: "Asia/Riyadh"}); err != nil {
		t.Fatal(err)
	}
	s, err := config.ReadCentral(d.path(centreConfig), nil)
	if err != nil || s.DefaultZone != "Asia/Riyadh" || s.DefaultCurrency != "EUR" || s.Log.Level != "debug" || s.HTTP != d.Options.API {
		t.Errorf("got %+v, %v", s, err)
	}
	if now, _ := d.readLine(caFile); now != ca {
		t.Error("the CA changed")
	}
	if _, err := Open(d.root); !errors.Is(err, ErrRunning) {
		t.Errorf("a second process got %v", err)
	}
}

func TestBusyPortIsNamedBeforeAnythingIsCreated(t *testing.T) {
	d, o := openDir(t), privateOptions(t)
	busy, err := net.ListenPacket("udp", o.Host+":1813")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	err = d.Configure(t.Context(), o)
	if text := fmt.Sprint(err); !strings.Contains(text, ":1813 is in use") || !strings.Contains(text, "--radius") || exists(d.path(stateFile)) {
		t.Errorf("got %v", err)
	}
}

func TestForeignDirectoryIsRefused(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(dir+"/keys", 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir); !strings.Contains(fmt.Sprint(err), "already contains keys") {
		t.Errorf("got %v", err)
	}
}

func TestTheDatabasesLogIsRotated(t *testing.T) {
	dir := t.TempDir() + "/store [1]"
	log := dir + "/postgres/server.log"
	if err := os.MkdirAll(dir+"/postgres", 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(log, []byte("too long"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := rotateStoreLogs(dir, 5); err != nil {
		t.Fatal(err)
	}
	older, _ := os.ReadFile(log + ".1")
	if newer, _ := os.ReadFile(log); string(older) != "too long" || len(newer) > 0 {
		t.Errorf("got %q and %q", older, newer)
	}
}

func TestRotateKeepsTheWriter(t *testing.T) {
	path := t.TempDir() + "/node.log"
	log, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	for _, line := range []string{"one\n", "two\n", "six\n"} {
		log.WriteString(line)
		if err := rotate(path, 5); err != nil {
			t.Fatal(err)
		}
	}
	older, _ := os.ReadFile(path + ".1")
	newer, _ := os.ReadFile(path)
	if string(older) != "one\ntwo\n" || string(newer) != "six\n" {
		t.Errorf("got %q and %q", older, newer)
	}
}
