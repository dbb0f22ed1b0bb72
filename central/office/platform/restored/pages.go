package restored

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/hold"
	"meridian/internal/web"
)

const textContext = web.Context("restored")

const (
	home = "/console/recovery"

	// Routes and pages of later areas.
	cardCheckRoute = "/v1/recovery/card-check"
	blockRoute     = "/v1/vouchers/block"
	noticesPage    = "/console/card-notices"
	seriesPage     = "/console/entities"
)

func (s service) registerPages() {
	pages := s.Console.Pages(textContext)
	pages.Form(home, access.BooksRead, recoveryPage)
	pages.Form(home+"/release/{kind}", access.RegionsManage, releasePage)
	pages.Post(home+"/card-check", access.ChannelsManage, func(r *console.Request) error {
		if err := r.Post(cardCheckRoute, nil, nil); err != nil {
			return err
		}
		return r.Redirect(home, web.T(r, "The check has started."))
	})
	pages.Status(access.BooksRead, func(r *console.Request) []web.Cell {
		if r.User.Limited() || len(s.held(r)) == 0 {
			return nil
		}
		tag := web.Tag(web.Bad, web.T(r, "On hold after a restore"))
		tag.Href = home
		return []web.Cell{tag}
	})
}

// words name a kind, and say what to do before its release and what discard does.
type words struct{ title, first, discard string }

func wordsOf(kind string) words {
	return map[hold.Name]words{
		hold.Staff: {title: web.Mark("Staff users"),
			first: web.Mark("Disable the users who were disabled after the backup, and repeat the changes of roles, " +
				"tokens and passwords.")},
		hold.Cards: {title: web.Mark("Saved cards and payment links"),
			first: web.Mark("Check the gateways, so that no invoice is charged twice.")},
		hold.Vouchers: {title: web.Mark("Vouchers issued before the restore"),
			first: web.Mark("Redeem the vouchers that were used after the backup by their serial numbers, on their " +
				"customers' pages. Block those whose customer is unknown, and those that were blocked after the backup.")},
		hold.Payouts: {title: web.Mark("Payouts to customers, dealers and partners"),
			first: web.Mark("List the payouts made after the backup, and enter them first.")},
		hold.Background: {title: web.Mark("Scheduled orders, mass changes and billing"),
			first: web.Mark("Cancel what was cancelled after the backup, and enter the lost payments.")},
		hold.Collections: {title: web.Mark("Debt collection"),
			first: web.Mark("Enter the lost payments, so that nobody who has paid is suspended.")},
		hold.Messages: {title: web.Mark("E-mail, SMS and Telegram to customers"),
			first:   web.Mark("Messages that waited at the backup have probably been sent."),
			discard: web.Mark("Discard the messages from before the restore")},
		hold.Campaigns: {title: web.Mark("Campaigns"),
			first:   web.Mark("A campaign would continue from where it was at the backup."),
			discard: web.Mark("Cancel the campaigns that were started before the restore")},
		hold.Webhooks: {title: web.Mark("Webhooks"),
			first:   web.Mark("Webhooks that waited at the backup have probably been delivered."),
			discard: web.Mark("Discard the webhooks from before the restore")},
		hold.Reports: {title: web.Mark("Scheduled reports"),
			first:   web.Mark("Enter the lost data, so that the reports are complete."),
			discard: web.Mark("Discard the reports that wait")},
		hold.Mailbox: {title: web.Mark("Reading the support mailbox"),
			first: web.Mark("Make sure that no other copy of this installation reads the mailbox.")},
		hold.CreditChecks: {title: web.Mark("Outside credit checks"),
			first: web.Mark("Decide the waiting checks that the service has already answered.")},
		hold.Exports: {title: web.Mark("Export to the data warehouse"),
			first: web.Mark("Copy the newest exported files, because the export replaces them.")},
	}[hold.Name(kind)]
}

// cardCheck is the response of cardCheckRoute.
type cardCheck struct {
	State      string    `json:"state"`
	Error      string    `json:"error"`
	FinishedAt time.Time `json:"finished_at"`
	Booked     int64     `json:"booked"`
	Unbooked   int64     `json:"unbooked"`
}

func (c cardCheck) facts(r *console.Request) []web.Fact {
	state := map[string]web.Cell{
		"not_needed": web.Tag(web.Neutral, web.T(r, "No gateway can charge saved cards")),
		"needed":     web.Tag(web.Warn, web.T(r, "Not checked")),
		"running":    web.Tag(web.Warn, web.T(r, "Checking")),
		"failed":     web.Tag(web.Bad, web.T(r, "The check failed")),
		"done":       web.Tag(web.OK, web.T(r, "Checked {time}", web.DateTime(r, c.FinishedAt))),
	}[c.State]
	unbooked := web.Text(web.Number(r, c.Unbooked))
	if r.CanOpen(noticesPage) {
		unbooked.Href = noticesPage
	}
	return []web.Fact{
		{Label: web.T(r, "Status"), Value: state.WithNote(c.Error)},
		{Label: web.T(r, "Payments and refunds that the check has booked"), Value: web.Text(web.Number(r, c.Booked)), Hide: c.State != "done"},
		{Label: web.T(r, "Payments without an account"), Value: unbooked},
	}
}

func recoveryPage(r *console.Request) error {
	var holds RestoreHolds
	var check cardCheck
	var findings api.List[RestoreFinding]
	for route, out := range map[string]any{HoldsPath: &holds, cardCheckRoute: &check, "/v1/recovery/findings": &findings} {
		if err := r.Get(route, out); err != nil {
			return err
		}
	}
	var waiting []series
	if mayFinish(r) && !holds.RestoredAt.IsZero() {
		var err error
		if waiting, err = unconfirmedSeries(r); err != nil {
			return err
		}
	}
	if !r.Submitted() {
		r.Form.Set("discard", "true")
	} else if submitFinish(r, waiting) {
		return r.Redirect(home, web.T(r, "All holds were released."))
	}
	return r.Render(web.T(r, "After a restore"), recoveryView(r, holds, check, findings, waiting))
}

func holdColumns(r *console.Request) []web.Column[RestoreHold] {
	return []web.Column[RestoreHold]{
		{Title: web.T(r, "Kind"), Cell: func(h RestoreHold) web.Cell {
			if w := wordsOf(h.Kind); h.Held() {
				return web.Text(web.T(r, w.title)).WithNote(web.T(r, w.first))
			}
			return web.Text(web.T(r, wordsOf(h.Kind).title))
		}},
		{Title: web.T(r, "Waiting"), Numeric: true, Cell: func(h RestoreHold) web.Cell { return web.Text(web.Number(r, h.Waiting)) }},
		{Title: web.T(r, "Status"), Cell: func(h RestoreHold) web.Cell {
			if h.Held() {
				return web.Tag(web.Warn, web.T(r, "On hold"))
			}
			return web.Tag(web.OK, web.T(r, "Released")).WithNote(web.Join(r, h.ReleasedBy, web.DateTime(r, h.ReleasedAt)))
		}},
		{Title: web.T(r, "Action"), Cell: func(h RestoreHold) web.Cell {
			if !h.Held() || !r.Can(access.RegionsManage) {
				return web.Cell{}
			}
			return web.Cell{Text: web.T(r, "Release"), Href: web.Path(home, "release", h.Kind)}
		}},
	}
}

func findingColumns(r *console.Request) []web.Column[RestoreFinding] {
	return []web.Column[RestoreFinding]{
		{Title: web.T(r, "Region"), Cell: func(f RestoreFinding) web.Cell { return web.Text(f.Region) }},
		{Title: web.T(r, "Kind"), Cell: func(f RestoreFinding) web.Cell {
			if f.Missing == "" {
				return web.ID(f.Kind).WithNote(f.Subject)
			}
			customer := web.URL(console.SearchPath, "q", f.Subject)
			return web.Link(web.T(r, "Lost payment or credit"), customer).WithNote(f.Subject)
		}},
		{Title: web.T(r, "Missing"), Numeric: true, Cell: func(f RestoreFinding) web.Cell {
			if f.Missing == "" {
				return web.Cell{}
			}
			left := web.T(r, "Not covered by later payments: {amount}", web.Money(r, f.Remaining, f.Currency))
			return web.MoneyCell(r, f.Missing, f.Currency).WithNote(left)
		}},
		{Title: web.T(r, "What is left to do"), Cell: func(f RestoreFinding) web.Cell { return web.Text(f.Detail) }},
	}
}

var _ = web.Mark("the hold does not exist") // fault.Missing builds it

func releasePage(r *console.Request) error {
	var holds RestoreHolds
	if err := r.Get(HoldsPath, &holds); err != nil {
		return err
	}
	at := slices.IndexFunc(holds.Items, func(h RestoreHold) bool { return h.Kind == r.Param("kind") })
	if at < 0 {
		return fault.Missing("kind", r.Param("kind"), "the hold", "choose one from the list of holds")
	}
	h, f := holds.Items[at], r.Form
	if !h.Held() {
		return r.Redirect(home, "")
	}
	in := web.Bind(r, f, HoldRelease{Kind: h.Kind, Discard: new(f.Checked("discard"))})
	if !r.Submitted() {
		f.Fill(HoldRelease{Discard: &h.CanDiscard})
	} else if blockUsed(r) && r.Submit(HoldsPath+"/release", in, nil) {
		return r.Redirect(home, web.T(r, "The hold was released."))
	}
	w := wordsOf(h.Kind)
	return r.Render(web.T(r, w.title), releaseView(f, h, w))
}

// blockUsed blocks the vouchers that the form lists, and reports success.
func blockUsed(r *console.Request) bool {
	serials := strings.FieldsFunc(r.Form.Get("serials"), func(c rune) bool { return c == ',' || unicode.IsSpace(c) })
	return len(serials) == 0 || r.Submit(blockRoute, map[string]any{"serials": serials, "reason": web.T(r, "Used or blocked before a restore")}, nil)
}
