// Package customers is the area of customers and what they buy: their records, offerings, discounts, pauses and the
// customer page. Only its timeline prices a service.
package customers
