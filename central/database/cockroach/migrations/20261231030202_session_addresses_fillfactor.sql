-- Room for the updates of open sessions, which then write no index entries.
ALTER TABLE session_addresses SET (fillfactor = 80)
