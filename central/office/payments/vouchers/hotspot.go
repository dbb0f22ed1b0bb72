package vouchers

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// A hotspot card is a voucher whose code is a login in its batch's region. See docs/network/hotspot.md.

// HotspotTerms is what each card of a hotspot batch gives. It needs hours, gigabytes or both.
type HotspotTerms struct {
	Hours     string `doc:"From the first login, online or not, such as 24 or 0.5." form:"decimal" json:"hours,omitempty" maxLength:"20"`
	Gigabytes string `doc:"Of 1000 MB, in both directions together." form:"decimal" json:"gigabytes,omitempty" maxLength:"20"`
	Devices   int    `doc:"How many may be online at once. The default is 1." json:"devices,omitempty"`
	DownMbps  string `doc:"Each device's download speed. The default is the NAS's." form:"decimal" json:"down_mbps,omitempty" maxLength:"20"`
	UpMbps    string `doc:"Each device's upload speed. The default is the download speed." form:"decimal" json:"up_mbps,omitempty" maxLength:"20"`
	TaxCode   string `doc:"Of the tax that the price includes. The default is the installation's." json:"tax_code,omitempty" maxLength:"32"`
}

// HotspotBatch is the terms and the sales of a batch of hotspot cards.
type HotspotBatch struct {
	HotspotTerms
	Sold   int64 `doc:"How many cards have a recorded sale." json:"sold"`
	Unpaid int64 `doc:"How many were used without one." json:"unpaid"`
	Next   int64 `doc:"The position of the first card that can be sold." json:"next,omitempty"`

	limits limits
}

// HotspotCard is what the centre knows of one card.
type HotspotCard struct {
	Sale     string    `doc:"How it was paid for. An unpaid card was used without a recorded sale." enum:"cash,bank,dealer,unpaid" json:"sale,omitempty"`
	Dealer   string    `json:"dealer,omitempty"`
	FirstUse time.Time `json:"first_use,omitzero"`
	Ends     time.Time `doc:"Of a card that is limited in hours." json:"ends,omitzero"`
	Bytes    int64     `doc:"The least that it has used. A region reports each tenth of a card's volume." json:"bytes,omitempty"`
}

// limits is a row of hotspot_batches. The amounts are millionths of their units.
type limits struct {
	Batch, Issued                      int64
	Hours, Gigabytes, DownMbps, UpMbps money.Amount
	Devices                            int
	TaxCode                            string
}

// The most that a card may have.
const (
	maxHours     = 366 * 24
	maxGigabytes = 100_000
	maxMbps      = 4000
	maxDevices   = 20
	maxCardPrice = 100_000_000 * money.Micro // a batch's total then fits a journal
)

func (l *limits) seconds() int64 { return int64(l.Hours) * 3600 / money.Micro }

func (l *limits) bytes() int64 { return int64(l.Gigabytes) * 1000 }

// plainNumber writes millionths without trailing zeros, and 0 as "".
func plainNumber(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%06d", a/money.Micro, a%money.Micro), "0"), ".")
}

func (l *limits) terms() HotspotTerms {
	return HotspotTerms{plainNumber(l.Hours), plainNumber(l.Gigabytes), l.Devices, plainNumber(l.DownMbps), plainNumber(l.UpMbps), l.TaxCode}
}

func (t *HotspotTerms) parse(problems *fault.Collector) limits {
	number := func(field, text string, step, most money.Amount, remedy string) money.Amount {
		n, err := money.Parse(cmp.Or(text, "0"))
		problems.Need(text == "" || err == nil && n > 0 && n <= most*money.Micro && n%step == 0, "hotspot."+field, text, "this is not a valid limit", remedy)
		return n
	}
	const speed = "write a number from 0.001 to 4000, or leave it out"
	l := limits{
		Hours:     number("hours", t.Hours, money.Micro/20, maxHours, "write a number up to 8784 in steps of 0.05, such as 0.25 or 24"),
		Gigabytes: number("gigabytes", t.Gigabytes, money.Micro/1000, maxGigabytes, "write a number from 0.001 to 100000, such as 0.5 or 10"),
		DownMbps:  number("down_mbps", t.DownMbps, money.Micro/1000, maxMbps, speed),
		UpMbps:    number("up_mbps", t.UpMbps, money.Micro/1000, maxMbps, speed),
		Devices:   cmp.Or(t.Devices, 1), TaxCode: t.TaxCode,
	}
	l.UpMbps = cmp.Or(l.UpMbps, l.DownMbps)
	problems.Need(t.Hours != "" || t.Gigabytes != "", "hotspot.hours", "", "the card has no limit", "give hours, gigabytes or both")
	problems.Need(l.Devices > 0 && l.Devices <= maxDevices, "hotspot.devices", fmt.Sprint(t.Devices),
		"this is not a valid limit", "write a number from 1 to 20")
	return l
}

// checkHotspot adds the problems of a request's hotspot terms, if it has any.
func (in *NewBatch) checkHotspot(problems *fault.Collector, price money.Amount) {
	if in.Hotspot != nil {
		in.Hotspot.parse(problems)
		problems.Need(in.Region != "", "region", "", "hotspot cards need a region", "name the region of the hotspots")
		problems.Need(price <= maxCardPrice, "amount", in.Amount, "the price is too high", "write at most 100000000")
	}
}

// createHotspot stores the terms of a new batch that checkHotspot has accepted.
func (s *service) createHotspot(ctx context.Context, tx store.Tx, number int64, in *NewBatch) error {
	if in.Hotspot == nil {
		return nil
	}
	l := in.Hotspot.parse(new(fault.Collector))
	tax, err := s.cardTax(ctx, tx, in.Region, l.TaxCode, s.Now())
	if err != nil {
		return err
	}
	if l.TaxCode != "" && !tax.rated {
		return fault.Bad("hotspot.tax_code", l.TaxCode, "this tax code has no rate today", "set its rate first, or leave it out")
	}
	_, err = db.Exec(ctx, tx, "create a hotspot batch", `INSERT INTO hotspot_batches (batch, hours, gigabytes, devices, down_mbps, up_mbps, tax_code, issued)
		VALUES ($1, $2, $3, $4, $5, $6, $7, 0)`, number, int64(l.Hours), int64(l.Gigabytes), l.Devices, int64(l.DownMbps), int64(l.UpMbps), l.TaxCode)
	return err
}

// withHotspots completes the batches that are of hotspot cards.
func withHotspots(ctx context.Context, tx store.Tx, batches []Batch) error {
	bound := map[int64]*Batch{}
	var numbers []int64
	for i := range batches {
		if b := &batches[i]; b.Region != "" {
			bound[b.Number], numbers = b, append(numbers, b.Number)
		}
	}
	if len(numbers) == 0 {
		return nil
	}
	type row struct {
		limits
		Sold, Unpaid, Used, Next int64
	}
	rows, err := db.Rows[row](ctx, tx, "read hotspot batches", `SELECT batch, issued, hours, gigabytes, devices, down_mbps, up_mbps, tax_code,
			(SELECT count(*) FROM hotspot_cards AS c WHERE c.batch = h.batch AND method NOT IN ('', 'unpaid')) AS sold,
			(SELECT count(*) FROM hotspot_cards AS c WHERE c.batch = h.batch AND method = 'unpaid') AS unpaid,
			(SELECT count(*) FROM hotspot_cards AS c WHERE c.batch = h.batch AND first_use <> 0) AS used,
			(SELECT coalesce(min(c.seq), 0) FROM hotspot_cards AS c JOIN vouchers AS v ON v.batch = c.batch AND v.seq = c.seq
				WHERE c.batch = h.batch AND (method = 'unpaid' OR method = '' AND v.block_reason = '')) AS next
		FROM hotspot_batches AS h WHERE batch = ANY($1::INT8[])`, numbers)
	for _, r := range rows {
		b := bound[r.Batch]
		b.Redeemed, b.Hotspot = r.Used, &HotspotBatch{r.terms(), r.Sold, r.Unpaid, r.Next, r.limits}
	}
	return err
}

// withCards completes the vouchers that are hotspot cards. One that was used is redeemed, unless it is blocked itself.
func withCards(ctx context.Context, tx store.Tx, list []Voucher) error {
	bound := map[string]*Voucher{}
	var batches, positions []int64
	for i := range list {
		if v := &list[i]; v.Region != "" {
			bound[v.Serial], batches, positions = v, append(batches, v.Batch), append(positions, v.seq)
		}
	}
	if len(batches) == 0 {
		return nil
	}
	rows, err := db.Rows[struct {
		cardRow
		Batch int64
		Hours money.Amount
	}](ctx, tx, "read hotspot cards", `SELECT c.batch, c.seq, c.method, c.dealer, c.first_use, c.bytes, h.hours, v.block_reason <> '' AS blocked
		FROM unnest($1::INT8[], $2::INT8[]) AS t (batch, seq) JOIN hotspot_cards AS c ON c.batch = t.batch AND c.seq = t.seq
			JOIN hotspot_batches AS h ON h.batch = t.batch JOIN vouchers AS v ON v.batch = t.batch AND v.seq = t.seq`, batches, positions)
	for _, r := range rows {
		v := bound[serialNumber(r.Batch, r.Seq)]
		v.Hotspot = &HotspotCard{Sale: r.Method, Dealer: r.Dealer, Bytes: r.Bytes}
		if r.FirstUse == 0 {
			continue
		}
		if v.Hotspot.FirstUse = time.Unix(r.FirstUse, 0).UTC(); r.Hours > 0 {
			v.Hotspot.Ends = time.Unix(r.FirstUse+(&limits{Hours: r.Hours}).seconds(), 0).UTC()
		}
		if !r.Blocked {
			v.State, v.BlockReason = stateRedeemed, ""
		}
	}
	return err
}

func (b *Batch) card(position int64) local.HotspotCard {
	return local.HotspotCard{Batch: b.Number, Position: position, Issued: b.Hotspot.limits.Issued}
}

// ends returns when a batch's last day ends.
func (s *service) ends(b *Batch) time.Time {
	last, _ := time.ParseInLocation(time.DateOnly, b.Expires, s.zone) // createBatch has checked it
	return last.AddDate(0, 0, 1)
}

func errHotspotCard() error {
	return fault.New(fault.Conflict, "code", "", "this is a hotspot card, which pays nothing into an account", "enter it on the hotspot's login page")
}
