CREATE OR REPLACE VIEW published.ticket_disputes AS
SELECT ticket, invoice, hold_id
FROM ticket_disputes
