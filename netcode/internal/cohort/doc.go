// Package cohort negotiates permessage-deflate (RFC 7692) and compresses a state frame once for all who get it.
//
// [Negotiate] says which compressed frames a connection may be sent: its [Class]. A [Compressor] deflates each message by itself, for clients that
// keep no window. A [Window] refers back to what its members were sent earlier, which makes small messages much smaller. A client becomes a member
// with a message that brings it the window, or gradually, with the next messages each compressed by itself.
package cohort
