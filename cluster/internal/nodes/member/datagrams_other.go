//go:build !linux || 386

package member

import "net"

func newDatagrams(c *net.UDPConn) datagrams { return c }
