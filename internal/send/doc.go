// Package send holds what the message senders below it have in common: the meaning of their errors.
// The senders (mail, telegram, smpp, httpsms) know no billing, keep no queue and never retry.
//
// An error that wraps none of ErrRejected, ErrDeferred and ErrUnconfirmed means that nothing was sent, and that
// other messages would probably fail too. A later attempt may succeed, but not before RetryAfter. No error
// contains a password or a token.
package send
