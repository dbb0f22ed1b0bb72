package loopback

import (
	"net"
	"testing"
)

func TestFree(t *testing.T) {
	addr := Free(t)
	l, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if try(addr) == nil {
		t.Errorf("%s counts as free while a server listens there", addr)
	}
}
