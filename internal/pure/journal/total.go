package journal

// Total is what an account's entries of a kind have done to a bucket for a subscription.
type Total struct {
	Subscription string
	Bucket       string
	Unit         Unit
	Kind         Kind
	Amount       int64
	First, Last  int64 // when the first and the last of them were written, Unix microseconds
}
