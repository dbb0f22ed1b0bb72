package notify

import (
	"cmp"
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/settings"
	"meridian/internal/pure/invariant"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// topic is something that customers are told about.
type topic struct {
	name         string
	priority     int64
	life         time.Duration
	placeholders string // besides those of every topic
}

const (
	everywhere = "name account balance "
	ofDebts    = "amount invoices due days next_step "
)

var topics = slices.Concat(ofEvents, told)

// told lists the topics that features send with Tell.
var told = []topic{
	{accessTopic, immediate, messageLife, "change"},
	{"order.welcome", ordinary, messageLife, "login plan link"},
	{"order.terminated", ordinary, messageLife, "login"},
	{"account.moved", bulk, messageLife, "company how_to_pay next_bill"},
	{"outage.planned", bulk, messageLife, "text from until"},
	{"outage.started", bulk, warningLife, "text from"},
	{"outage.ended", bulk, warningLife, "text"},
	{"outage.cancelled", bulk, messageLife, "text from"},
	{"ticket.received", immediate, messageLife, "number link"},
	{"ticket.reply", ordinary, messageLife, "number subject text link"},
	{"ticket.closed", ordinary, messageLife, "number subject link"},
}

// ofEvents lists the topics that follow events.
var ofEvents = []topic{
	{"invoice.issued", ordinary, messageLife, "number amount amount_due due earlier"},
	{"invoice.credit_note", ordinary, messageLife, "number amount"},
	{"payment.received", immediate, messageLife, "amount"},
	{"card.stopped", ordinary, messageLife, "amount"},
	{"balance.low", ordinary, warningLife, "threshold"},
	{"balance.short", ordinary, warningLife, "amount fee due"},
	{"balance.used_up", ordinary, warningLife, "login plan"},
	{"account.overdue", ordinary, messageLife, "amount"},
	{"usage.threshold", ordinary, warningLife, "login plan usage"},
	{"service.suspended", ordinary, warningLife, "login plan"},
	{"service.limit_reached", ordinary, warningLife, "login plan"},
	{"service.resumed", immediate, warningLife, "login plan"},
	{"plan.changed", ordinary, messageLife, "login plan next_bill"},
	{"service.corrected", ordinary, messageLife, "login plan result"},
	{"price.changed", ordinary, messageLife, "login plan amount old_price date free_exit"},
	{"plan.retiring", ordinary, messageLife, "login plan amount old_price date discount free_exit effects"},
	{"plan.altered", ordinary, messageLife, "login plan date effects free_exit"},
	{"plan.kept", ordinary, messageLife, "login plan"},
	{"collection.remind", ordinary, messageLife, ofDebts},
	{"collection.late_fee", ordinary, messageLife, ofDebts + "fee"},
	{"collection.slow_down", ordinary, messageLife, ofDebts + "speed"},
	{"collection.suspend", ordinary, messageLife, ofDebts},
	{"collection.terminate", ordinary, messageLife, ofDebts},
	{"collection.agency", ordinary, messageLife, ofDebts + "agency"},
	{"collection.restored", immediate, warningLife, ""},
}

func topicNamed(name string) *topic {
	if i := slices.IndexFunc(topics, func(t topic) bool { return t.name == name }); i >= 0 {
		return &topics[i]
	}
	return nil
}

// known lists the topic's placeholders. Messages about a ticket, an outage or access have no account.
func (t *topic) known() []string {
	if strings.HasPrefix(t.name, "ticket.") || strings.HasPrefix(t.name, "outage.") || t.name == accessTopic {
		return strings.Fields("name " + t.placeholders)
	}
	return strings.Fields(everywhere + t.placeholders)
}

//go:embed defaults
var defaultFiles embed.FS

// wording is the default texts in English. Each has its own context in the catalogs, such as "message: greeting".
type wording struct {
	Phrases map[string]string
	Topics  map[string]struct{ Subject, Text, SMS string }
}

const messageContext = "message: "

var defaults = sync.OnceValue(func() (w wording) {
	data, err := defaultFiles.ReadFile("defaults/en.json")
	invariant.Check(err == nil && json.Unmarshal(data, &w) == nil, "the default templates cannot be read")
	return w
})

func phrase(language, name string) string {
	return lang.Of(language).Text(messageContext+name, defaults().Phrases[name])
}

// languageOf chooses among the languages of the templates.
func languageOf(r *recipient, c *channel) string {
	return cmp.Or(lang.Match(r.Language), c.Language, "en")
}

// NotificationTemplate is a topic's texts in one language. An empty one stands for the default.
type NotificationTemplate struct {
	Language string `enum:"@languages" json:"language"`
	Subject  string `doc:"Of an e-mail." json:"subject,omitempty" maxLength:"200"`
	Text     string `doc:"For e-mail and Telegram." json:"text,omitempty" maxLength:"3500"`
	SMS      string `json:"sms,omitempty" maxLength:"450"`
}

func (t *topic) standard(language string) NotificationTemplate {
	d, l, of := defaults().Topics[t.name], lang.Of(language), messageContext+t.name
	short := cmp.Or(d.SMS, d.Text)
	return NotificationTemplate{
		Language: language,
		Subject:  l.Text(of+" subject", d.Subject),
		Text:     phrase(language, "greeting") + "\n\n" + l.Text(of+" text", d.Text),
		SMS:      cmp.Or(l.Find(of+" sms", short, 0), l.Find(of+" text", d.Text, 0), short),
	}
}

// NotificationTopic is a topic with the templates that are in use.
type NotificationTopic struct {
	Topic        string                 `json:"topic"`
	Channels     []Channel              `doc:"The channels that it is sent on." json:"channels" nullable:"false"`
	Placeholders []string               `doc:"What its templates may hold in braces." json:"placeholders" nullable:"false"`
	Templates    []NotificationTemplate `json:"templates" nullable:"false"`
	Edited       bool                   `doc:"A template differs from the default." json:"edited"`
}

// TopicChange changes a topic. What it leaves out stays.
type TopicChange struct {
	Topic     string                 `json:"-" path:"topic"`
	Channels  *[]Channel             `doc:"An empty list turns the topic off." json:"channels,omitempty"`
	Templates []NotificationTemplate `doc:"Each replaces the template of its language." json:"templates,omitempty" maxItems:"100"`
}

// overrides is what is stored of a topic.
type overrides struct {
	Off       []Channel                       `json:"off"`
	Templates map[string]NotificationTemplate `json:"templates"`
}

func (t *topic) row() settings.Row {
	return settings.Row{Table: "notification_topics", Column: "body", Key: settings.Key{"topic": t.name}}
}

func (t *topic) load(ctx context.Context, tx store.Tx) (overrides, error) {
	return settings.Load(ctx, tx, t.row(), overrides{Templates: map[string]NotificationTemplate{}})
}

func (t *topic) template(o overrides, language string) NotificationTemplate {
	own, d := o.Templates[language], t.standard(language)
	return NotificationTemplate{language, cmp.Or(own.Subject, d.Subject), cmp.Or(own.Text, d.Text), cmp.Or(own.SMS, d.SMS)}
}

func (t *topic) view(o overrides) NotificationTopic {
	out := NotificationTopic{Topic: t.name, Placeholders: t.known(),
		Channels: slices.DeleteFunc(Channels(), func(c Channel) bool { return slices.Contains(o.Off, c) })}
	for _, l := range web.Languages() {
		used := t.template(o, l.Code)
		out.Templates, out.Edited = append(out.Templates, used), out.Edited || used != t.standard(l.Code)
	}
	return out
}

var placeholder = regexp.MustCompile(`\{[^{}]*\}`)

// fill replaces the placeholders in one pass, except {name}, which is filled in when the message is sent.
func fill(text string, values map[string]string) string {
	return strings.TrimSpace(placeholder.ReplaceAllStringFunc(text, func(p string) string {
		if p == "{name}" {
			return p
		}
		return values[p[1:len(p)-1]]
	}))
}

// checked validates a text. It returns "" for the default, so that a later release can improve it.
func (t *topic) checked(faults *fault.Collector, field, text, standard string) string {
	known := t.known()
	remedy := "use {" + strings.Join(known, "}, {") + "}"
	for _, p := range placeholder.FindAllString(text, -1) {
		faults.Need(slices.Contains(known, p[1:len(p)-1]), field, p, "this message has no placeholder "+p, remedy)
	}
	faults.Need(!strings.ContainsAny(placeholder.ReplaceAllString(text, ""), "{}"), field, "", "a brace has no partner", remedy)
	faults.Need(!strings.Contains(text, "\x00"), field, "", "the text has a NUL character", "remove it")
	if text = strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")); text == standard {
		return ""
	}
	return text
}

func (s *Service) setTopic(ctx context.Context, tx store.Tx, c *api.Call, in TopicChange) (out NotificationTopic, err error) {
	t := topicNamed(in.Topic)
	if t == nil {
		return out, fault.Missing("topic", in.Topic, "the topic", "choose one from the list of topics")
	}
	o, err := t.load(ctx, tx)
	if err != nil {
		return out, err
	}
	c.Object, c.Before = "notification-topic/"+t.name, t.view(o)
	var faults fault.Collector
	if in.Channels != nil {
		for _, name := range *in.Channels {
			faults.Need(checkChannel(name) == nil, "channels", string(name), "there is no such channel", "use email, sms or telegram")
		}
		o.Off = slices.DeleteFunc(Channels(), func(c Channel) bool { return slices.Contains(*in.Channels, c) })
	}
	for i, own := range in.Templates {
		field, d := fmt.Sprintf("templates[%d].", i), t.standard(own.Language)
		faults.Need(web.IsLanguage(own.Language), field+"language", own.Language,
			"there are no templates in this language", lang.Remedy())
		o.Templates[own.Language] = NotificationTemplate{own.Language, t.checked(&faults, field+"subject", own.Subject, d.Subject),
			t.checked(&faults, field+"text", own.Text, d.Text), t.checked(&faults, field+"sms", own.SMS, d.SMS)}
	}
	if err := faults.Err(); err != nil {
		return out, err
	}
	return t.view(o), settings.Save(ctx, tx, t.row(), o)
}

func listTopics(ctx context.Context, tx store.Tx) (out api.List[NotificationTopic], err error) {
	for i := range topics {
		o, err := topics[i].load(ctx, tx)
		if err != nil {
			return out, err
		}
		out.Items = append(out.Items, topics[i].view(o))
	}
	return out, nil
}
