package showcase

// addSupport adds a ticket that came by e-mail, and an outage with a ticket.
func (b *builder) addSupport() {
	b.post("agent", "/v1/mailbox/messages", "coverage", object{
		"raw": []byte("From: Nina Moss <nina@example.org>\nSubject: Fibre in Mill Lane\n\nDo you serve Mill Lane yet?\n"),
	})
	b.addOutage()
}
