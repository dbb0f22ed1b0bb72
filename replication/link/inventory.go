package link

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	pb "meridian/proto/meridian/v1"
)

// pageTimeout is how long the centre waits for the next page of an inventory.
const pageTimeout = 2 * time.Minute

// InventorySource is a Source that can list what the region holds of the centre's data.
type InventorySource interface {
	// Inventory calls send with each page. An empty page only shows that the work continues.
	Inventory(ctx context.Context, w Welcome, send func(page []byte) error) error
}

// InventorySink is a Sink that may set Welcome.WantsInventory.
type InventorySink interface {
	// Inventory reads the pages by calling next, which returns io.EOF after the last one.
	Inventory(ctx context.Context, region string, h Hello, next func() ([]byte, error)) error
}

// errInventoryTaken ends a stream that carried a whole inventory. The region connects again.
var errInventoryTaken = &Unavailable{Reason: "resynchronised", Err: errors.New("it has read the region's inventory; connect again")}

// sendInventory sends the inventory and waits until the centre ends the stream.
func (s *clientSession) sendInventory() error {
	source, ok := s.c.source.(InventorySource)
	if !ok {
		return fmt.Errorf("%w: the centre wants an inventory that was not offered", ErrProtocol)
	}
	s.c.cfg.Logger.Warn("link: the centre has no record of feed rows that this region has applied; sending the region's inventory")
	send := func(page []byte, last bool) error {
		return s.stream.Send(&pb.Up{Message: &pb.Up_Inventory{Inventory: &pb.Inventory{Page: page, Last: last}}})
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		err := source.Inventory(s.ctx, s.welcome, func(page []byte) error { return send(page, false) })
		if err == nil {
			err = send(nil, true)
		}
		if err != nil && !errors.Is(err, io.EOF) { // after io.EOF the receiver gets the reason
			s.cancel(fmt.Errorf("%w: inventory: %w", ErrSource, err))
		}
	})
	wg.Go(func() { s.cancel(s.quiet.watch(s.ctx, s.c.cfg.Silence, func() {})) })
	s.cancel(s.receive())
	wg.Wait()
	return context.Cause(s.ctx)
}

// receiveInventory passes the inventory to the Sink, and sends heartbeats meanwhile.
func (ss *serverSession) receiveInventory() error {
	sink, ok := ss.srv.sink.(InventorySink)
	if !ok {
		return fmt.Errorf("%w: the sink wants an inventory that it cannot read", ErrProtocol)
	}
	ss.srv.wg.Go(func() { ss.cancel(ss.send()) })
	err := sink.Inventory(ss.ctx, ss.region, ss.hello, ss.nextPage)
	if err == nil {
		err = errInventoryTaken
	}
	ss.cancel(err)
	return context.Cause(ss.ctx)
}

func (ss *serverSession) nextPage() ([]byte, error) {
	for {
		ctx, cancel := context.WithTimeout(ss.ctx, pageTimeout)
		up, err := ss.receiveHello(ctx)
		cancel()
		switch m := up.GetInventory(); {
		case errors.Is(err, io.EOF): // it must not pass for the last page
			return nil, fmt.Errorf("%w: the inventory of region %s ends early", errTransport, ss.region)
		case err != nil:
			return nil, fmt.Errorf("%w: inventory of region %s: %w", errTransport, ss.region, err)
		case m == nil:
			return nil, fmt.Errorf("%w: %T in an inventory", ErrProtocol, up.GetMessage())
		case m.GetLast():
			return nil, io.EOF
		case len(m.GetPage()) > 0:
			return m.GetPage(), nil
		}
	}
}
