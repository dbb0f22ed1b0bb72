-- Payment links and automatic charges that have no outcome yet.
CREATE OR REPLACE VIEW published.open_card_payments AS
SELECT account, automatic, opened_at, created_at
FROM card_links WHERE state = 'open'
