// Package insight is the area that reads all others: reports, exports, revenue assurance, churn and campaigns, and the
// console's menu.
package insight
