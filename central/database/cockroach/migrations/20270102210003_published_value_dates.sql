-- claim is empty for a payment, and names the reversal otherwise.
CREATE OR REPLACE VIEW published.value_dates AS
SELECT payment, claim, booked, at
FROM value_dates
