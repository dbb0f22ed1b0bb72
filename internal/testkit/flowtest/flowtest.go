// Package flowtest makes NetFlow and IPFIX datagrams, and a capture with known sums, for tests and benchmarks.
package flowtest

import (
	"encoding/binary"
	"net/netip"
	"time"
)

// Flow is one record.
type Flow struct {
	From, To   netip.Addr
	Bytes      uint64
	Start, End time.Time
}

// Join encodes values one after the other in network order. A value is an unsigned integer of a fixed size, an address,
// a []byte, or a time, which becomes Unix milliseconds.
func Join(values ...any) (b []byte) {
	for _, v := range values {
		switch v := v.(type) {
		case netip.Addr:
			b = append(b, v.AsSlice()...)
		case time.Time:
			b = binary.BigEndian.AppendUint64(b, uint64(v.UnixMilli()))
		default:
			var err error
			if b, err = binary.Append(b, binary.BigEndian, v); err != nil {
				panic(err)
			}
		}
	}
	return b
}

// Set encodes a set with its header.
func Set(id uint16, values ...any) []byte {
	body := Join(values...)
	return Join(id, uint16(4+len(body)), body)
}

// Template encodes the template set of a version. The fields are pairs of element and length.
func Template(version, id uint16, fields ...uint16) []byte {
	return Set(2*(version-9), id, uint16(len(fields)/2), fields)
}

// Templates are the sets that describe those of Data.
func Templates(version uint16) []byte {
	rest := []uint16{152, 8, 153, 8, 1, 8, 2, 4, 7, 2, 11, 2, 4, 1, 6, 1, 10, 4, 14, 4}
	return Join(Template(version, 256, append([]uint16{8, 4, 12, 4}, rest...)...), Template(version, 257, append([]uint16{27, 16, 28, 16}, rest...)...))
}

// Data encodes flows as a set for each address family.
func Data(flows ...Flow) (sets []byte) {
	var bodies [2][]byte
	for _, f := range flows {
		i := f.From.BitLen() / 128
		bodies[i] = append(bodies[i], Join(f.From, f.To, f.Start, f.End, f.Bytes, uint32(1+f.Bytes/1500),
			[]uint16{443, 40000}, []byte{6, 0}, []uint32{1, 2})...)
	}
	for i, body := range bodies {
		if body != nil {
			sets = append(sets, Set(uint16(256+i), body)...)
		}
	}
	return sets
}

// IPFIX encodes a datagram.
func IPFIX(at time.Time, sequence uint32, sets ...any) []byte {
	body := Join(sets...)
	return Join(uint16(10), uint16(16+len(body)), uint32(at.Unix()), sequence, uint32(0), body)
}

// V9 encodes a datagram of NetFlow v9. The header's count, which collectors do not rely on, is that of the sets.
func V9(at time.Time, uptime, sequence uint32, sets ...any) []byte {
	return Join(uint16(9), uint16(len(sets)), uptime, uint32(at.Unix()), sequence, uint32(0), Join(sets...))
}

// V5 encodes a datagram of NetFlow v5.
func V5(at time.Time, uptime, sequence uint32, flows ...Flow) []byte {
	b := Join(uint16(5), uint16(len(flows)), uptime, uint32(at.Unix()), uint32(at.Nanosecond()), sequence, uint32(0))
	for _, f := range flows {
		first, last := uptime-uint32(at.Sub(f.Start).Milliseconds()), uptime-uint32(at.Sub(f.End).Milliseconds())
		b = append(b, Join(f.From, f.To, [8]byte{}, uint32(1), uint32(f.Bytes), first, last, [16]byte{})...)
	}
	return b
}

// The subscriber's addresses in Known.
const (
	Subscriber4 = "100.64.0.7"
	Subscriber6 = "2001:db8:7::1"
)

// Known returns five flows of 1 330 000 bytes in all. The first two end within 50 seconds of start, and the others
// between 110 and 120 seconds after it. The last is IPv6.
func Known(start time.Time) []Flow {
	flow := func(from, to string, bytes uint64, first, last int) Flow {
		return Flow{
			netip.MustParseAddr(from), netip.MustParseAddr(to), bytes, start.Add(time.Duration(first) * time.Second),
			start.Add(time.Duration(last) * time.Second),
		}
	}
	return []Flow{
		flow("192.0.2.10", Subscriber4, 300_000, 0, 30),
		flow("198.51.100.10", Subscriber4, 200_000, 30, 50),
		flow("203.0.113.10", Subscriber4, 700_000, 50, 110),
		flow(Subscriber4, "203.0.113.10", 10_000, 110, 111),
		flow("2001:db8:ffff::1", Subscriber6, 120_000, 111, 120),
	}
}

// Capture returns a pcap file in which each flow, one after the other, is UDP packets of 1000 bytes at the IP layer.
func Capture(flows []Flow) []byte {
	const size = 1000
	file := Join(uint32(0xa1b2c3d4), []uint16{2, 4}, []uint32{0, 0, 65535, 1})
	for _, f := range flows {
		headers := Join(uint16(0x0800), []uint16{0x4500, size, 0, 0, 64<<8 | 17, 0}, f.From, f.To, []uint16{4000, 4000, size - 20, 0})
		if f.From.Is6() {
			headers = Join(uint16(0x86dd), []uint16{0x6000, 0, size - 40, 17<<8 | 64}, f.From, f.To, []uint16{4000, 4000, size - 40, 0})
		}
		frame := make([]byte, 14+size)
		copy(frame, Join([]byte{2, 0, 0, 0, 0, 1, 2, 0, 0, 0, 0, 2}, headers))
		packets := int64(f.Bytes / size)
		for i := range packets {
			at := f.Start.Add(time.Duration(f.End.Sub(f.Start).Nanoseconds() * i / max(packets-1, 1)))
			file = append(file, Join([]uint32{uint32(at.Unix()), uint32(at.Nanosecond() / 1000), 14 + size, 14 + size}, frame)...)
		}
	}
	return file
}
