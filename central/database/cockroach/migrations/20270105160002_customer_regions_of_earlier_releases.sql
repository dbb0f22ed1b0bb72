-- Customers without a service whom a regional user created before the table existed get that user's present regions.
INSERT INTO customer_regions (customer, region)
SELECT e.customer, r.name
FROM customers AS c JOIN events AS e ON e.customer = c.id AND e.kind = 'customer.created'
JOIN operators AS o ON o.login = e.actor
JOIN regions AS r ON r.name = ANY(string_to_array(o.regions, ','))
WHERE NOT EXISTS (SELECT 1 FROM accounts AS a JOIN subscriptions AS s ON s.account = a.id WHERE a.customer = c.id)
ON CONFLICT (customer, region) DO NOTHING
