package cockroach

import (
	"context"
	"sync/atomic"
	"time"
)

// A short transaction can lose every attempt to a series of long ones that write the same row, such as a counter. After
// many failures it therefore takes precedence: this server begins no other write until it has had a few more attempts.

const (
	precedenceEvery    = 10 // attempts
	precedenceAttempts = 3  // the first ones may still meet transactions that had begun
	longestPrecedence  = 2 * time.Second
)

// precedence is held by at most one transaction of a server.
type precedence struct {
	holder atomic.Pointer[context.Context] // done when the precedence has ended
}

// await returns when the present holder, if there is one, has finished.
func (p *precedence) await(ctx context.Context) {
	if held := p.holder.Load(); held != nil {
		select {
		case <-(*held).Done():
		case <-ctx.Done():
		}
	}
}

// take returns the function that ends the precedence, or nil if another transaction has it.
func (p *precedence) take(ctx context.Context) context.CancelFunc {
	before := p.holder.Load()
	if before != nil && (*before).Err() == nil {
		return nil
	}
	held, end := context.WithTimeout(ctx, longestPrecedence)
	if !p.holder.CompareAndSwap(before, &held) {
		end()
		return nil
	}
	return end
}

// contender is one transaction with all its attempts.
type contender struct {
	shared *precedence
	end    context.CancelFunc // set while it has precedence
}

// before waits until an attempt may begin.
func (c *contender) before(ctx context.Context, attempt int, write bool) error {
	if c.end != nil && attempt%precedenceEvery < precedenceAttempts {
		return nil
	}
	c.finish()
	if attempt > 1 {
		if err := pause(ctx, attempt); err != nil {
			return err
		}
	}
	if !write {
		return nil
	}
	c.shared.await(ctx)
	if attempt%precedenceEvery == 0 {
		c.end = c.shared.take(ctx)
	}
	return nil
}

func (c *contender) finish() {
	if c.end != nil {
		c.end()
		c.end = nil
	}
}
