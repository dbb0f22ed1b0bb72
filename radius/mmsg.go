package radius

import (
	"encoding/binary"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/net/ipv4"
	"golang.org/x/sys/unix"
)

// rawBatch is a batchConn for an IPv4 socket. The socket never blocks, so its system calls need not be announced to the
// scheduler. That spares waking the runtime's monitor thread for each packet.
type rawBatch struct {
	conn        syscall.RawConn
	read, write mmsgCall
}

func newRawBatch(conn syscall.RawConn) *rawBatch {
	b := &rawBatch{conn: conn}
	b.read.trap, b.read.try = unix.SYS_RECVMMSG, b.read.call
	b.write.trap, b.write.try = unix.SYS_SENDMMSG, b.write.call
	return b
}

// mmsghdr is that of recvmmsg(2).
type mmsghdr struct {
	unix.Msghdr
	length uint32
}

// mmsgCall is the memory of recvmmsg or sendmmsg.
type mmsgCall struct {
	mu      sync.Mutex
	trap    uintptr
	try     func(fd uintptr) bool // call, bound once
	headers [max(readBatch, writeBatch)]mmsghdr
	buffers [max(readBatch, writeBatch)]unix.Iovec
	peers   [max(readBatch, writeBatch)]unix.RawSockaddrInet4
	count   int // of the headers, and after the call of the messages that were moved
	errno   syscall.Errno
}

// prepare describes messages, each of which has one buffer.
func (c *mmsgCall) prepare(ms []ipv4.Message) {
	c.count = len(ms)
	for i := range ms {
		c.buffers[i].Base = unsafe.SliceData(ms[i].Buffers[0]) //nolint:gosec // as the kernel takes it
		c.buffers[i].SetLen(len(ms[i].Buffers[0]))
		h := &c.headers[i]
		h.Name, h.Namelen = (*byte)(unsafe.Pointer(&c.peers[i])), unix.SizeofSockaddrInet4 //nolint:gosec // as the kernel takes it
		h.Iov, h.Iovlen, h.Control = &c.buffers[i], 1, unsafe.SliceData(ms[i].OOB)         //nolint:gosec // likewise
		h.SetControllen(len(ms[i].OOB))
	}
}

// call returns false if it has to wait for the socket.
func (c *mmsgCall) call(fd uintptr) bool {
	for {
		//nolint:gosec // as the kernel takes it
		n, _, errno := unix.RawSyscall6(c.trap, fd, uintptr(unsafe.Pointer(&c.headers)), uintptr(c.count), 0, 0, 0)
		switch errno {
		case unix.EINTR:
		case unix.EAGAIN:
			return false
		default:
			c.count, c.errno = int(n), errno //nolint:gosec // at most count
			return true
		}
	}
}

func (c *mmsgCall) result(name string, err error) (int, error) {
	if err == nil && c.errno != 0 {
		err = os.NewSyscallError(name, c.errno)
	}
	if err != nil {
		return 0, err
	}
	return c.count, nil
}

// port is the port of a peer, in network order.
func (c *mmsgCall) port(i int) []byte {
	return (*[2]byte)(unsafe.Pointer(&c.peers[i].Port))[:] //nolint:gosec // it has two bytes
}

// ReadBatch reuses the address that a message has from an earlier call.
func (b *rawBatch) ReadBatch(ms []ipv4.Message, _ int) (int, error) {
	c := &b.read
	c.mu.Lock()
	defer c.mu.Unlock()
	c.prepare(ms)
	n, err := c.result("recvmmsg", b.conn.Read(c.try))
	for i := range n {
		from, ok := ms[i].Addr.(*net.UDPAddr)
		if !ok {
			from = new(net.UDPAddr)
		}
		from.IP, from.Port = append(from.IP[:0], c.peers[i].Addr[:]...), int(binary.BigEndian.Uint16(c.port(i)))
		ms[i].Addr, ms[i].N, ms[i].NN = from, int(c.headers[i].length), int(c.headers[i].Controllen) //nolint:gosec // sizes of buffers
	}
	return n, err
}

// WriteBatch takes messages whose addresses have four bytes.
func (b *rawBatch) WriteBatch(ms []ipv4.Message, _ int) (int, error) {
	c := &b.write
	c.mu.Lock()
	defer c.mu.Unlock()
	c.prepare(ms)
	for i := range ms {
		to := ms[i].Addr.(*net.UDPAddr)
		c.peers[i] = unix.RawSockaddrInet4{Family: unix.AF_INET, Addr: [4]byte(to.IP)}
		binary.BigEndian.PutUint16(c.port(i), uint16(to.Port)) //nolint:gosec // a port
	}
	return c.result("sendmmsg", b.conn.Write(c.try))
}
