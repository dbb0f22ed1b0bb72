-- Room for the updates of open sessions, which then write no index entries.
ALTER TABLE network_sessions SET (fillfactor = 80)
