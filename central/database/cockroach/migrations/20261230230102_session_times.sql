-- When subscriptions were online, for other features. Unlike analytics.sessions, it finds a subscription by its index.
CREATE OR REPLACE VIEW session_times AS SELECT subscription, started_at, last_seen FROM network_sessions
