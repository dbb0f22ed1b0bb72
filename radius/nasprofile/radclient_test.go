package nasprofile

import (
	"bytes"
	"crypto/md5"
	"net"
	"os/exec"
	"strings"
	"testing"

	"meridian/radius/attr"
	"meridian/radius/dictionary"
)

//meridian:deep
func TestRadclientDecodesEveryProfile(t *testing.T) {
	for _, name := range Vendors() {
		v := Example()
		v.VolumeBytes = 1 << 30 // FreeRADIUS lacks CoovaChilli's Gigawords
		if name == "accel-ppp" {
			v.Garden = "" // and has no dictionary of accel-ppp
		}
		if name == "pppd" {
			v.VolumeBytes = 0 // and knows attribute 227 only as Ascend's; pppd itself reads it in make test-release
		}
		var b attr.Builder
		if err := Builtin(name).Accept(&b, &v); err != nil {
			t.Fatal(name, err)
		}
		if err := Builtin(name).CoA(&b, &v, &v); err != nil {
			t.Fatal(name, err)
		}
		list, _ := b.List()
		out := radclient(t, list)
		for _, p := range dictionary.Builtin().Describe(list) {
			if !strings.Contains(strings.ReplaceAll(out, `"`, ""), "\t"+p.Name+" = "+p.Value+"\n") {
				t.Errorf("%s: no %v in\n%s", name, p, out)
			}
		}
	}
}

// radclient returns what that program prints of an Access-Accept with the attributes.
func radclient(t *testing.T, list attr.List) string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	go func() {
		request := make([]byte, 4096)
		if _, from, err := conn.ReadFrom(request); err == nil {
			size := 20 + len(list)
			reply := append(append([]byte{2, request[1], byte(size >> 8), byte(size)}, request[4:20]...), list...)
			sum := md5.Sum(append(bytes.Clone(reply), "secret"...))
			copy(reply[4:], sum[:])
			_, _ = conn.WriteTo(reply, from)
		}
	}()
	cmd := exec.Command("radclient", "-x", "-t", "60", conn.LocalAddr().String(), "auth", "secret")
	cmd.Stdin = strings.NewReader("User-Name=u, User-Password=p\n")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("radclient: %v\n%s", err, out)
	}
	return string(out)
}
