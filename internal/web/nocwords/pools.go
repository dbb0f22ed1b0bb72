package nocwords

import (
	"context"

	"meridian/internal/web"
)

// PoolFamily names what an address pool gives out.
func PoolFamily(ctx context.Context, family string) string {
	switch ctx = translating(ctx); family {
	case "ipv4":
		return web.T(ctx, "IPv4 addresses")
	case "ipv6":
		return web.T(ctx, "IPv6 prefixes")
	}
	return web.T(ctx, "Delegated prefixes")
}

// PoolUse shows how full an address pool is.
func PoolUse(ctx context.Context, used, size int, alarm bool) web.Cell {
	text := web.T(translating(ctx), "{used} of {size}", web.Number(ctx, used), web.Number(ctx, size))
	if alarm {
		return web.Tag(web.Warn, text).WithNote(Alarm(ctx, "pool_high"))
	}
	return web.Text(text)
}
