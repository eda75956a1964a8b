// Package link keeps one TLS connection between each pair of communicating nodes, and multiplexes calls, one-way
// messages and heartbeats over it. Large transfers, such as snapshots, get a separate connection; see [Links.Open].
//
// Authentication is mutual: each end accepts only the certificate that cluster membership has pinned for its peer.
// Peers are isolated from each other, so a slow or failed peer never delays the traffic to another.
//
// [Links between nodes] specifies the wire format, and how simultaneous dials are resolved.
//
// [Links between nodes]: https://github.com/overtime-server/overtime/blob/main/docs/contributing/links.md
package link
