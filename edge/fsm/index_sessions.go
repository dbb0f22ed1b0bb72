package fsm

import "hash/maphash"

// sessionIndex finds sessions by NAS and Acct-Session-Id. A NAS may give an id again: the index has
// the session that began first, and each names the one that began later.
type sessionIndex map[string]*index[Session]

// first is the session of an id that began first, nil when there is none.
func (x sessionIndex) first(nas, id string) *Session {
	if ids := x[nas]; ids != nil {
		return ids.get(id)
	}
	return nil
}

func (x sessionIndex) add(sess *Session) {
	ids := x[sess.Key.NAS]
	if ids == nil {
		ids = &index[Session]{key: func(sess *Session) string { return sess.Key.ID }, seed: maphash.MakeSeed()}
		x[sess.Key.NAS] = ids
	}
	first := ids.get(sess.Key.ID)
	at := &first
	for *at != nil && (*at).Key.Start < sess.Key.Start {
		at = &(*at).later
	}
	sess.later, *at = *at, sess
	ids.put(first)
}

// remove takes out a session that was added.
func (x sessionIndex) remove(sess *Session) {
	ids := x[sess.Key.NAS]
	first := ids.get(sess.Key.ID)
	at := &first
	for *at != sess {
		at = &(*at).later
	}
	*at, sess.later = sess.later, nil
	if first != nil {
		ids.put(first)
	} else if ids.remove(sess.Key.ID); ids.len() == 0 {
		delete(x, sess.Key.NAS)
	}
}
