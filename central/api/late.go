package api

import (
	"context"
	"encoding/hex"
	"fmt"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/core/regions"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// MaxLate bounds the body of an upload of late entries, in octets.
const MaxLate = 8 << 20

// shownForks is how many entries that part from a ledger an answer has.
const shownForks = 100

// LateBatchBody is a batch of late ledger entries.
type LateBatchBody struct {
	Region   string   `json:"region"`
	Epoch    uint64   `json:"epoch"`
	First    uint64   `json:"first"`             // number of the first entry
	Previous string   `json:"previous"`          // hash of the entry before it on that disk, in hex
	Entries  [][]byte `json:"entries,omitempty"` // canonical bytes, base64
	Heads    [][]byte `json:"heads,omitempty"`   // that the epoch's nodes signed, as that disk keeps them
}

type lateLedgerBody struct {
	Region     string `json:"region"`
	Epoch      uint64 `json:"epoch"`
	Accepted   uint64 `json:"accepted"` // last entry that was accepted while the epoch lived
	Last       uint64 `json:"last"`     // last late entry, or the last accepted one
	Hash       string `json:"hash"`     // of it
	Forked     uint64 `json:"forked,omitempty"`
	Approved   uint64 `json:"approved,omitempty"` // last late entry that may be settled
	ApprovedAt string `json:"approved_at,omitempty"`
	ReleasedAt string `json:"release_allowed_at,omitempty"`
}

func lateLedgerOf(l regions.LateLedger, c regions.Closing) lateLedgerBody {
	return lateLedgerBody{Region: l.Region, Epoch: l.Epoch, Accepted: c.Seq, Last: l.Seq, Hash: hex.EncodeToString(l.Hash[:]), Forked: l.Forks,
		Approved: l.Approved, ApprovedAt: instant(l.ApprovedAt), ReleasedAt: instant(c.ReleasedAt)}
}

type takenBody struct {
	lateLedgerBody
	New      int    `json:"new"`
	Repeated int    `json:"repeated"`
	Forks    int    `json:"forks"`           // of this batch, new ones
	Parts    string `json:"parts,omitempty"` // where it parts from the ledger
}

// lateLineBody is a bucket, or what an account owes (no bucket). Amounts are decimals of
// a currency, or counts.
type lateLineBody struct {
	Account  string `json:"account"`
	Bucket   string `json:"bucket,omitempty"`
	Unit     string `json:"unit"`
	Suspense string `json:"suspense"`
	Spent    string `json:"late_spent"`
	TakenIn  string `json:"late_taken_in"`
	Borrowed string `json:"late_borrowed"`
	Repaid   string `json:"late_repaid"`
	Returned string `json:"late_returned"`
	Owed     string `json:"late_owed"`
	Debited  string `json:"debited"`
	Credited string `json:"credited"`
	Charged  string `json:"charged"`
	Lost     string `json:"lost"`
	Void     string `json:"void"`
	Back     string `json:"given_back"`
}

// lateOddBody is an entry that does not count whole.
type lateOddBody struct {
	Source  string `json:"source"`
	Kind    string `json:"kind"`
	Account string `json:"account"`
	Ref     string `json:"ref,omitempty"`
	Session string `json:"session,omitempty"`
	Amount  string `json:"amount"`
	Counted string `json:"counted"`
	Lost    string `json:"lost"`
	Why     string `json:"why"`
}

type forkBody struct {
	Seq        uint64 `json:"seq"`
	Hash       string `json:"hash"`
	Reason     string `json:"reason"`
	ReceivedAt string `json:"received_at"`
}

// signedLateBody tells what signed heads say of late entries.
type signedLateBody struct {
	UpTo         uint64             `json:"vouched_up_to"` // 0 = nobody vouches for any
	Nodes        []vouchedBody      `json:"nodes"`
	Contradicted []contradictedBody `json:"contradicted,omitempty"`
	Missing      uint64             `json:"missing_up_to,omitempty"` // entry that was signed and is not here
}

type vouchedBody struct {
	Node string `json:"node"`
	UpTo uint64 `json:"up_to"`
}

type contradictedBody struct {
	Node     string `json:"node"`
	Seq      uint64 `json:"seq"`
	LogIndex uint64 `json:"log_index"`
	SignedAt string `json:"signed_at"`
	Signed   string `json:"signed_hash"`
	Found    string `json:"hash"`
}

func signedLateOf(h *regions.LateHeads) *signedLateBody {
	if h == nil {
		return nil
	}
	out := &signedLateBody{UpTo: h.UpTo, Nodes: []vouchedBody{}, Missing: h.Missing}
	for _, n := range h.Nodes {
		out.Nodes = append(out.Nodes, vouchedBody{n.Node, n.Seq})
	}
	for i := range h.Contradicted {
		c := &h.Contradicted[i]
		out.Contradicted = append(out.Contradicted, contradictedBody{Node: c.Node, Seq: c.Seq, LogIndex: c.Index, SignedAt: instant(c.At),
			Signed: hex.EncodeToString(c.Hash[:]), Found: hex.EncodeToString(c.Found[:])})
	}
	return out
}

type lateReportBody struct {
	lateLedgerBody
	Signed *signedLateBody `json:"signed,omitempty"` // with the first page
	Lines  []lateLineBody  `json:"lines"`
	Odd    []lateOddBody   `json:"odd,omitempty"`
	Forks  []forkBody      `json:"forks,omitempty"`
	After  string          `json:"after,omitempty"` // account, or bucket, to go on after
	More   bool            `json:"more"`
}

// amountOf writes an amount as a decimal if it is money, else as a count.
func amountOf(n int64, unit journal.Unit) string {
	if unit.IsMoney() {
		return money.Amount(n).String()
	}
	return strconv.FormatInt(n, 10)
}

func lateReportOf(r *regions.LateReport) lateReportBody {
	out := lateReportBody{lateLedgerBody: lateLedgerOf(r.Ledger, r.Closing), Signed: signedLateOf(r.Heads), Lines: []lateLineBody{}, After: r.After, More: r.More}
	for i := range r.Lines {
		l := &r.Lines[i]
		n := func(v int64) string { return amountOf(v, l.Unit) }
		out.Lines = append(out.Lines, lateLineBody{Account: l.Account, Bucket: l.Bucket, Unit: string(l.Unit), Suspense: n(l.Suspense), Spent: n(l.Spent), TakenIn: n(l.TakenIn),
			Borrowed: n(l.Borrowed), Repaid: n(l.Repaid), Returned: n(l.Returned), Owed: n(l.Owed), Debited: n(l.Debited), Credited: n(l.Credited),
			Charged: n(l.Charged), Lost: n(l.Lost), Void: n(l.Void), Back: n(l.Back)})
	}
	for i := range r.Odd {
		e := &r.Odd[i]
		b := lateOddBody{Source: e.Source(), Kind: e.Entry.Kind.String(), Account: e.Entry.Account, Ref: e.Entry.Ref, Amount: amountOf(e.Entry.Amount, e.Entry.Unit),
			Counted: amountOf(e.Counted, e.Entry.Unit), Lost: amountOf(e.Lost, e.Entry.Unit), Why: e.Why}
		if e.Entry.Session.ID != "" {
			b.Session = e.Entry.Session.String()
		}
		out.Odd = append(out.Odd, b)
	}
	return out
}

func hashOf(field, text string) (h journal.Hash, err error) {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != len(h) {
		return h, fault.Bad(field, text, "not a valid hash", "write 64 hexadecimal digits")
	}
	return journal.Hash(b), nil
}

// takeLate keeps a part of an ended epoch's ledger, as a disk has it, apart.
func (a *API) takeLate(ctx context.Context, tx store.Tx, c *Call, in LateBatchBody) (takenBody, error) {
	previous, err := hashOf("previous", in.Previous)
	if err != nil {
		return takenBody{}, err
	}
	if in.Epoch == 0 {
		return takenBody{}, fault.Bad("epoch", "0", "the epoch is missing", "give the number of the ended epoch")
	}
	got, err := a.Regions.TakeLateTx(ctx, tx, regions.LateBatch{Region: in.Region, Epoch: in.Epoch, First: in.First, Previous: previous, Entries: in.Entries, Heads: in.Heads})
	if err != nil {
		return takenBody{}, err
	}
	after := takenBody{lateLedgerBody: lateLedgerOf(got.Ledger, regions.Closing{Seq: got.Accepted}), New: got.New, Repeated: got.Repeated, Forks: got.Forked, Parts: got.Parts}
	c.Object = fmt.Sprintf("late/%s/%d", in.Region, in.Epoch)
	return after, nil
}

// getLate tells, page by page, what settling the late entries would do.
func (a *API) getLate(ctx context.Context, _ *Call, in lateQuery) (lateReportBody, error) {
	epoch := uint64(0)
	if in.Epoch != "" {
		var err error
		if epoch, err = strconv.ParseUint(in.Epoch, 10, 62); err != nil {
			return lateReportBody{}, fault.Bad("epoch", in.Epoch, "not a valid epoch", "give the epoch's number")
		}
	}
	return store.Read(ctx, a.Runner, "api.late", func(ctx context.Context, tx store.Tx) (lateReportBody, error) {
		report, err := a.Regions.LateReportTx(ctx, tx, in.Region, epoch, in.After)
		if err != nil {
			return lateReportBody{}, err
		}
		out := lateReportOf(&report)
		_, _, forks, err := a.Regions.LateTx(ctx, tx, in.Region, report.Closing.Epoch, shownForks)
		for i := range forks {
			f := &forks[i]
			out.Forks = append(out.Forks, forkBody{Seq: f.Seq, Hash: hex.EncodeToString(f.Hash[:]), Reason: f.Reason, ReceivedAt: instant(f.ReceivedAt)})
		}
		return out, err
	})
}

// reconcileLateRequest requires two fields that are optional in RegionReason.
type reconcileLateRequest struct {
	RegionReason
	Through uint64 `doc:"The last late entry to settle." json:"through"`
	Hash    string `doc:"That entry's hash, in hex."     json:"hash"`
}

// reconcileLate asks to settle the late entries up to one; another admin approves it.
func (a *API) reconcileLate(ctx context.Context, tx store.Tx, c *Call, in reconcileLateRequest) (closingBody, error) {
	if err := in.check("a reconciliation"); err != nil {
		return closingBody{}, err
	}
	if in.Through == 0 {
		return closingBody{}, fault.Bad("through", "0", "the last entry to settle is missing", "give the last entry of the late-entries report, and its hash")
	}
	hash, err := hashOf("hash", in.Hash)
	if err != nil {
		return closingBody{}, err
	}
	l, closed, err := a.Regions.CheckLateTx(ctx, tx, in.Region, in.Epoch, in.Through, hash, in.Contradicted)
	if err != nil {
		return closingBody{}, err
	}
	in.Epoch = closed.Epoch
	says := fmt.Sprintf("late entries %d to %d of epoch %d of region %s are settled as shown in the report, and the remaining suspense is returned to the accounts", max(closed.Seq, l.Approved)+1, in.Through, closed.Epoch, in.Region)
	if in.Contradicted > 0 {
		says += fmt.Sprintf("; %d checkpoints signed by the region's nodes contradict them: an entry was changed after it was signed", in.Contradicted)
	}
	proposed := in.RegionReason
	proposed.Through, proposed.Hash = in.Through, in.Hash
	return a.proposeFor(ctx, tx, c, approvals.ReconcileLate, proposed, says)
}

func (a *API) approveLate(ctx context.Context, tx store.Tx, p approvals.Proposal) (outcome, error) {
	in, err := proposedFor(p)
	if err != nil {
		return outcome{}, err
	}
	hash, err := hashOf("hash", in.Hash)
	if err != nil {
		return outcome{}, err
	}
	before, closed, err := a.Regions.CheckLateTx(ctx, tx, in.Region, in.Epoch, in.Through, hash, in.Contradicted)
	if err != nil {
		return outcome{}, err
	}
	l, err := a.Regions.ApproveLateTx(ctx, tx, in.Region, in.Epoch, in.Through, hash, in.Contradicted, in.Reason)
	if err != nil {
		return outcome{}, err
	}
	c, err := a.Regions.ClosingTx(ctx, tx, in.Region, in.Epoch)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: fmt.Sprintf("late/%s/%d", in.Region, in.Epoch), before: lateLedgerOf(before, closed), after: lateLedgerOf(l, c)}, nil
}

// settleLate settles a page of what was approved.
func (a *API) settleLate(ctx context.Context, tx store.Tx, c *Call, in RegionReason) (lateReportBody, error) {
	if err := in.check("settling late entries"); err != nil {
		return lateReportBody{}, err
	}
	got, err := a.Regions.SettleLateTx(ctx, tx, in.Region, in.Epoch, in.After)
	if err != nil {
		return lateReportBody{}, err
	}
	after := lateReportOf(&got.LateReport)
	after.After = got.Last
	c.Object = fmt.Sprintf("late/%s/%d", in.Region, got.Closing.Epoch)
	return after, nil
}
