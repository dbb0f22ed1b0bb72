package gateways

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/gateways/provider"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

const (
	payPath     = feature.PublicPath + "pay/"
	webhookPath = feature.PublicPath + "gateways/"

	maxWebhook = 256 << 10
	maxForm    = 1 << 10
	// checkoutReuse keeps a second click from opening a second checkout. The shortest checkouts last an hour.
	checkoutReuse = 20 * time.Minute
	saveMark      = "save " // begins the stored address of a checkout that saves the card
)

func (s *service) publicRoutes() {
	s.Public("POST "+webhookPath+"{gateway}", maxWebhook, http.HandlerFunc(s.webhook))
	s.Public("GET "+payPath+"{link}", maxForm, s.payer(s.showLink))
	s.Public("POST "+payPath+"{link}", maxForm, s.payer(s.startCheckout))
	s.Public("GET "+payPath+"{link}/return", maxForm, s.payer(showReturn))
	if s.Outside.TestGateway {
		s.Public("GET "+testPath+"{link}/{ref}", maxForm, s.payer(s.testPage))
		s.Public("POST "+testPath+"{link}/{ref}", maxForm, s.payer(s.testPage))
	}
}

// webhook answers 200 only after the commit. A gateway sends again after any other answer.
func (s *service) webhook(w http.ResponseWriter, r *http.Request) {
	switch err := s.receive(r); {
	case err == nil:
		w.WriteHeader(http.StatusOK)
	case errors.Is(err, provider.ErrRejected):
		http.Error(w, err.Error(), http.StatusBadRequest)
	case fault.Is(err, fault.NotFound):
		http.NotFound(w, r)
	default:
		s.Log.WarnContext(r.Context(), "a card gateway's webhook was not booked", "gateway", r.PathValue("gateway"), "error", err)
		http.Error(w, "the notice was not booked: send it again later", http.StatusServiceUnavailable)
	}
}

func (s *service) receive(r *http.Request) error {
	g, err := s.loadGateway(r.Context(), r.PathValue("gateway"))
	if err != nil {
		return err
	}
	if !s.admitted(g) {
		return fmt.Errorf("%w: the gateway takes no real money", provider.ErrRejected)
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	n, err := s.provider(g).Verify(r.Context(), r, body)
	if !s.simulated(g) {
		s.observe(r.Context(), g.ID, activityWebhook, err)
	}
	if err != nil {
		return err
	}
	return s.book(r.Context(), g.ID, n)
}

// visit is a payer's request about a link.
type visit struct {
	w       http.ResponseWriter
	r       *http.Request
	link    link
	gateway gateway
	state   string // of the link, as the payer sees it
}

// payerView is a page for the payer. It shows nothing of the customer, because anybody may hold the link.
type payerView struct {
	title, text     string
	amount, invoice string
	pay, offerSave  bool
	test, waiting   bool
	testCard        bool // the test gateway saves the card
	back            string
}

func language(r *http.Request) string {
	if chosen := web.ChosenLanguage(r); chosen != "" {
		return chosen
	}
	for wanted := range strings.SplitSeq(r.Header.Get("Accept-Language"), ",") {
		tag, _, _ := strings.Cut(wanted, ";")
		if code := lang.Match(strings.TrimSpace(tag)); code != "" {
			return code
		}
	}
	return "en"
}

func (s *service) payer(page func(context.Context, visit) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; frame-ancestors 'none'")
		w.Header().Set("Referrer-Policy", "no-referrer")
		ctx := web.WithLocale(r.Context(), web.Locale{Language: language(r), Context: textContext})
		r = r.WithContext(ctx)
		r.Body = http.MaxBytesReader(w, r.Body, maxForm)
		v, err := store.Read(ctx, s.DB, "cards.link", func(ctx context.Context, tx store.Tx) (visit, error) {
			return s.readVisit(ctx, tx, r.PathValue("link"))
		})
		if v.w, v.r = w, r; err == nil {
			err = page(ctx, v)
		}
		if fault.Is(err, fault.NotFound) {
			_ = web.Render(w, r, http.StatusNotFound, payerPage(closedView(ctx)))
		} else if err != nil {
			s.Log.WarnContext(r.Context(), "a card payment could not start", "gateway", v.gateway.ID, "error", err)
			_ = web.Render(w, r, http.StatusServiceUnavailable, payerPage(payerView{
				title: web.T(ctx, "Card payment is not available now"), text: web.T(ctx, "Please try again later.")}))
		}
	})
}

func (s *service) readVisit(ctx context.Context, tx store.Tx, id string) (v visit, err error) {
	if v.link, err = readLink(ctx, tx, id); err != nil {
		return v, err
	}
	if v.link.Automatic {
		return v, missingLink(id)
	}
	if v.gateway, err = s.gateway(ctx, tx, v.link.Gateway); err != nil {
		return v, err
	}
	if v.state = v.link.stateAt(s.Now()); v.state != stateOpen {
		return v, nil
	}
	open := v.link.Amount
	if v.link.Invoice != "" {
		open, err = openOf(ctx, tx, v.link)
	}
	if open == 0 || !s.usable(v.gateway) {
		v.state = stateCancelled
	}
	return v, err
}

func closedView(ctx context.Context) payerView {
	return payerView{
		title: web.T(ctx, "This link is no longer valid"),
		text:  web.T(ctx, "If there is still something to pay, ask your provider for a new link."),
	}
}

// show renders a page while the link is open, and otherwise what became of the link.
func (v visit) show(ctx context.Context, open payerView) error {
	if v.state == statePaid {
		open = payerView{title: web.T(ctx, "Payment received"), text: web.T(ctx, "Thank you. The money is on your account.")}
	}
	open.amount, open.invoice = web.Money(ctx, v.link.Amount.String(), string(v.link.Currency)), v.link.InvoiceNumber
	if v.state != statePaid && v.state != stateOpen {
		open = closedView(ctx)
	}
	return web.Render(v.w, v.r, http.StatusOK, payerPage(open))
}

// showLink calls no gateway, because mail scanners and messengers fetch links too.
func (s *service) showLink(ctx context.Context, v visit) error {
	return v.show(ctx, payerView{title: web.T(ctx, "Pay by card"), text: web.T(ctx, "You enter your card on the page of {gateway}.", v.gateway.Name),
		pay: true, offerSave: v.link.SaveCard && v.link.TopUpBelow == 0})
}

// showReturn only reads: the payer's browser proves nothing.
func showReturn(ctx context.Context, v visit) error {
	if v.link.Reason != "" {
		return v.show(ctx, payerView{title: web.T(ctx, "The last attempt was declined"), back: payPath + v.link.ID,
			text: web.T(ctx, "If you have paid since, reload this page in a minute.")})
	}
	return v.show(ctx, payerView{title: web.T(ctx, "Waiting for confirmation"), waiting: true,
		text: web.T(ctx, "If you have paid, do not pay again. Your account is credited as soon as the payment is confirmed.")})
}

func (s *service) startCheckout(ctx context.Context, v visit) error {
	if v.state != stateOpen {
		return v.show(ctx, payerView{})
	}
	target, err := s.checkout(ctx, v, v.r.PostFormValue("save") != "" && v.link.TopUpBelow == 0, "") // this page asks no consent to top-ups
	refuse := func(title, text string) error {
		return web.Render(v.w, v.r, http.StatusConflict, payerPage(payerView{title: title, text: text}))
	}
	switch {
	case errors.Is(err, errTooSmall):
		return refuse(web.T(ctx, "This amount is too small for a card payment"), web.T(ctx, "Pay it with your next invoice, or in another way."))
	case lacksContact(err):
		return refuse(web.T(ctx, "Your contact details are missing"), web.T(ctx, "Give your provider your phone number and e-mail address, and try again."))
	case err == nil:
		http.Redirect(v.w, v.r, target, http.StatusSeeOther) //nolint:gosec // the gateway's address
	}
	return err
}

// checkout returns the gateway's page for an open link. The payer returns to back, or to the link's own pages.
func (s *service) checkout(ctx context.Context, v visit, consent bool, back string) (string, error) {
	l := v.link
	if err := s.refuseHeld(ctx, l); err != nil {
		return "", err
	}
	l.SaveCard = l.SaveCard && consent
	target, saves := strings.CutPrefix(l.CheckoutURL, saveMark)
	if s.Sandbox != nil && !strings.HasPrefix(target, testPath) { // a real checkout, which came with a backup
		target = ""
	}
	if target != "" && saves == l.SaveCard && l.Reason == "" && s.Now().Sub(l.OpenedAt) <= checkoutReuse {
		return target, nil
	}
	order, err := s.checkoutOrder(ctx, v.gateway, l, rand.Text())
	if err != nil {
		return "", err
	}
	if back != "" {
		order.ReturnURL, order.CancelURL = back, back
	}
	session, err := s.provider(v.gateway).Open(ctx, order)
	if provider.HasCode(err, provider.TooSmall) {
		return "", errTooSmall
	} else if err == nil && (session.Ref == "" || session.URL == "") {
		err = errors.New("the gateway's answer names no checkout")
	}
	s.observe(ctx, v.gateway.ID, activityPayment, err)
	if err != nil {
		return "", err
	}
	return session.URL, s.DB.Do(ctx, "cards.checkout", func(ctx context.Context, tx store.Tx) error { return s.storeSession(ctx, tx, l, session) })
}

func (s *service) storeSession(ctx context.Context, tx store.Tx, l link, session provider.Session) error {
	if err := addCheckout(ctx, tx, l, session.Ref); err != nil {
		return err
	}
	now := s.Now()
	if err := s.addSession(ctx, tx, l, session, now); err != nil {
		return err
	}
	if l.SaveCard {
		session.URL = saveMark + session.URL
	}
	_, err := db.Exec(ctx, tx, "note a link's checkout", `UPDATE card_links
		SET checkout_url = $2, opened_at = $3, reason = '' WHERE id = $1`, l.ID, session.URL, now)
	return err
}
