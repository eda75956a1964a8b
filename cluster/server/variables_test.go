package server

import (
	"slices"
	"testing"
)

func TestUnknownVariables(t *testing.T) {
	c := &Call{program: &Program{}, Flags: newFlags("serve")}
	c.Env = []string{
		"OVERTIME_MAX_MATCH=5", "OVERTIME_MAX_MATCHES=5", "OVERTIME_ADMIN_KEY=k", "OVERTIME_PLAYERS=3", "overtime_x=1", "OVERTIMES=1", "PATH=/bin", "OVERTIME_REGON=",
		"OVERTIME_PORT=tcp://10.0.0.1:80", "OVERTIME_PORT_80_TCP_ADDR=10.0.0.1", "OVERTIME_SERVICE_HOST=10.0.0.1", "OVERTIME_SERVICE_PORT_PLAYERS=80",
		"OVERTIME_NODES_SERVICE_PORT=7946", "OVERTIME_NODES_PORT_7946_UDP=udp://10.0.0.1:7946", "OVERTIME_WEBHOOKS=x",
	}
	got := c.unknownVariables()
	if want := []string{"OVERTIME_MAX_MATCH", "OVERTIME_WEBHOOKS"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
