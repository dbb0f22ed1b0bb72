package install

import (
	"context"
	"net/url"
	"strconv"
)

// lastStorePort returns the port that the embedded database had before, because BI tools are set up with it. It returns
// 0 if there was none, or if it is taken.
func (d *Dir) lastStorePort(ctx context.Context) int {
	text, err := d.StoreURL()
	if err != nil {
		return 0
	}
	u, err := url.Parse(text)
	if err != nil || checkFree(ctx, []listener{{"tcp", u.Host, ""}}) != nil {
		return 0
	}
	port, _ := strconv.Atoi(u.Port())
	return port
}
