package notify

import (
	"context"
	"encoding/json"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
)

// accessTopic warns a customer's old contacts of a records.AccessChange.
const accessTopic = "access.changed"

// pinned reports whether the message goes to the address in its sealed letter, whatever the customer's contacts and
// preferences are by then. Whoever takes over a customer controls both.
func (r *row) pinned() bool { return r.Topic == accessTopic && len(r.Sealed) > 0 }

// refusedBy gives the reason why the customer does not get the message, or "".
func (r *row) refusedBy(to *recipient) string {
	if r.pinned() {
		return ""
	}
	return to.refuses(r.Channel, r.Priority == marketing)
}

// addressLetter fills in the address of a letter that has been unsealed.
func (s *Service) addressLetter(r *row, to *recipient, l *letter) (err error) {
	if !r.pinned() {
		l.to, err = s.address(to, r.Channel)
	}
	return err
}

func (s *Service) onAccessChange(ctx context.Context, tx store.Tx, change records.AccessChange) error {
	if change.Kind.EndsSessions() {
		_, err := db.Exec(ctx, tx, "void a link", `UPDATE notification_recipients SET link = '', link_expires = NULL WHERE customer = $1`, change.Customer)
		if err != nil {
			return err
		}
	}
	if change.Kind == records.AccessPassword {
		return nil
	}
	if err := s.warn(ctx, tx, change); err != nil || !change.LocksOut { // first, to warn the old chat
		return err
	}
	_, err := db.Exec(ctx, tx, "disconnect a chat", setChat, change.Customer, []byte(nil))
	return err
}

// warn queues a message for each old contact.
func (s *Service) warn(ctx context.Context, tx store.Tx, change records.AccessChange) error {
	n := Notice{Topic: accessTopic}
	t, o, channels, err := s.topicChannels(ctx, tx, &n)
	if err != nil || len(channels) == 0 {
		return err
	}
	to, err := s.recipient(ctx, tx, change.Customer)
	if err != nil {
		return err
	}
	var rows []row
	now, key := s.env.Now(), "access:"+s.env.NewID()
	for _, c := range channels {
		template := t.template(o, languageOf(to, c))
		values := map[string]string{"change": phrase(template.Language, "access_"+string(change.Kind))}
		r := row{Key: key, Customer: to.ID, Channel: c.name, Topic: t.name, Priority: t.priority, CreatedAt: now, DueAt: now, ExpiresAt: now.Add(t.life)}
		r.Subject, r.Body = n.render(template, c.name, values, 0)
		if s.env.DataKey.Err() != nil { // this server cannot change a contact, so the present one is the old one
			rows = append(rows, r)
			continue
		}
		addresses, err := s.oldAddresses(to, c.name, change)
		if err != nil {
			return err
		}
		for i, address := range addresses {
			l := n.letter(template, c.name, values, to.Name)
			l.To, r.Key = address, fmt.Sprintf("%s/%d", key, i+1)
			if r.Sealed, err = s.seal(ctx, tx, to.ID, l); err != nil {
				return err
			}
			rows = append(rows, r)
		}
	}
	return insert(ctx, tx, rows)
}

func (s *Service) oldAddresses(to *recipient, c Channel, change records.AccessChange) ([]string, error) {
	switch {
	case c == Email:
		return change.Emails, nil
	case c == SMS:
		return change.Phones, nil
	case !to.hasAddress(c):
		return nil, nil
	}
	chat, err := s.address(to, c)
	return []string{chat}, err
}

func (s *Service) seal(ctx context.Context, tx store.Tx, customer string, l sealedLetter) ([]byte, error) {
	plain, err := json.Marshal(l)
	if err != nil {
		return nil, fmt.Errorf("encode a message: %w", err)
	}
	return s.customers.SealText(ctx, tx, customer, letterPurpose, string(plain))
}
