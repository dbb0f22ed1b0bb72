package fsm

// SubscriptionOfLogin is Subscription by login. Unlike FindLogin, it also works while the region admits nobody.
func (s *State) SubscriptionOfLogin(login string) (SubscriptionView, bool) {
	sub := s.logins.get(login)
	if sub == nil {
		return SubscriptionView{}, false
	}
	return s.Subscription(sub.ID)
}
