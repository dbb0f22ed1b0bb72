package edge

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"

	"meridian/internal/pure/why"
)

// By hand: two tickets at 3.00 and the fee of 0.50 are 6.50; one is 3.50. The entries
// are listed and explained while no centre is there, page by page, each once.
func TestEntriesAreExplainedAtTheEdge(t *testing.T) {
	_, cfg := cinemaNode(t)
	now := time.Now().UTC()
	at, when := now.Format(time.RFC3339), now.Format(time.DateTime)+" UTC"
	for i, quantity := range []int{2, 1} {
		if code, body := send(t, "POST", "http://"+cfg.HTTP+"/v1/events", "sellers-token", fmt.Sprintf(`{"id":"e%d","subscription":"s","usage":"tickets","quantity":%d,"at":%q}`, i, quantity, at)); code != http.StatusOK {
			t.Fatalf("%d %s", code, body)
		}
	}
	ask := func(path, token string, want int, into any) {
		t.Helper()
		code, body := get(t, "GET", "http://"+cfg.HTTP+path, token)
		if code != want {
			t.Fatalf("%s: %d %s", path, code, body)
		}
		if into != nil {
			if err := json.Unmarshal([]byte(body), into); err != nil {
				t.Fatal(err)
			}
		}
	}
	var all EntriesPage
	ask("/v1/subscriptions/s/entries?lang=en", "sellers-token", http.StatusOK, &all)
	var charges []EntryView
	for i, e := range all.Entries {
		if i > 0 && e.Seq >= all.Entries[i-1].Seq {
			t.Errorf("entry %d comes after %d", e.Seq, all.Entries[i-1].Seq)
		}
		if e.Kind == "charge" {
			charges = append(charges, e)
		}
	}
	if len(charges) != 2 || charges[0].Amount != "3.50" || charges[1].Amount != "6.50" || charges[1].Bucket != "a/cash" || all.Before != 0 || all.FirstKept != 1 {
		t.Fatalf("%+v", all)
	}
	for lang, sentence := range map[why.Language]string{
		"en": "6.50 EUR from the cash balance for cinema from " + when + " to " + when + ", under Cinema, version 1: Connection fee for tickets: 0.50 EUR; 2 events of tickets at 3.00 EUR per event: 6.00 EUR.",
		"ru": "6.50 EUR, списано с: денежный баланс. Услуга cinema с " + when + " по " + when + ", тариф «Cinema, версия 1»: tickets: плата за соединение — 0.50 EUR; tickets: 2 события по цене 3.00 EUR за событие — 6.00 EUR.",
		"ar": "6.50 EUR من الرصيد النقدي عن الخدمة cinema من " + when + " إلى " + when + " حسب Cinema، الإصدار 1: tickets: رسم الاتصال 0.50 EUR; tickets: حدثان بسعر 3.00 EUR لكل حدث، المبلغ 6.00 EUR.",
	} {
		var a why.Answer
		ask("/v1/entries/"+url.PathEscape(charges[1].Entry)+"/why?lang="+string(lang), "sellers-token", http.StatusOK, &a)
		if a.Sentence != sentence || !a.Explained || a.Recomputed != "6.50" || a.Offering != "cinema" || a.Lang != lang || len(a.Paid) != 1 {
			t.Errorf("%s: %+v", lang, a)
		}
		if lang == why.English && charges[1].Sentence != sentence {
			t.Errorf("the list says %q", charges[1].Sentence)
		}
	}
	var paged []EntryView
	for page := (EntriesPage{Before: 1 << 40}); page.Before != 0; {
		next := EntriesPage{}
		ask(fmt.Sprintf("/v1/subscriptions/s/entries?lang=en&limit=1&before=%d", page.Before), "sellers-token", http.StatusOK, &next)
		paged, page = append(paged, next.Entries...), next
	}
	if fmt.Sprint(paged) != fmt.Sprint(all.Entries) {
		t.Errorf("page by page %+v", paged)
	}
	for path, code := range map[string]int{
		"/v1/subscriptions/s/entries?limit=0": 400, "/v1/subscriptions/s/entries?limit=201": 400, "/v1/subscriptions/s/entries?before=x": 400, "/v1/subscriptions/s/entries?lang=de": 400,
		"/v1/subscriptions/nobody/entries": 404, "/v1/entries/entry%2Fnorth%2F1%2F0/why": 404, "/v1/entries/entry%2Fnorth%2F1%2F4711/why": 404, "/v1/entries/entry%2Fnorth%2F2%2F1/why": 404,
		"/v1/entries/entry%2Fsouth%2F1%2F1/why": 400, "/v1/entries/x/why": 400, "/v1/entries/north%2F1%2F1/why?lang=de": 400,
	} {
		ask(path, "sellers-token", code, nil)
	}
	ask("/v1/subscriptions/s/entries", "another-token", http.StatusUnauthorized, nil)
	ask("/v1/entries/"+url.PathEscape(charges[1].Entry)+"/why", "another-token", http.StatusUnauthorized, nil)
}
