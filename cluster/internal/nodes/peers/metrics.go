package peers

import "github.com/overtime-server/overtime/cluster/internal/base/vocab"

// Count adds to the counters of a node that is in a cluster.
func (p *Peers) Count(c *vocab.ClusterCounters) {
	p.countMembers(c)
	p.countLinks(c)
	c.Totals["calls_to_all"] = p.askedAll.Load()
	if p.clock.compared.Load() {
		c.Gauges["clock_skew_ms"] = int(p.Skew().Milliseconds())
	}
}

func (p *Peers) countMembers(c *vocab.ClusterCounters) {
	m := p.members.Stats()
	c.Members["alive"], c.Members["left"], c.Members["dead"] = m.Alive, m.Left, m.Dead
	c.Gauges["gossip_health"], c.Gauges["gossip_queue"] = m.Health, m.GossipQueue
	c.Totals["member_packets_out"], c.Totals["member_packet_bytes_out"] = m.PacketsOut, m.PacketBytes
	c.Totals["member_appeared"], c.Totals["member_suspected"], c.Totals["member_died"] = m.Appeared, m.Suspected, m.Died
	c.Totals["member_messages_in"], c.Totals["member_messages_out"] = m.MessagesIn, m.MessagesOut
	c.Errors["member_join"], c.Errors["member_resolve"], c.Errors["member_send"] = m.JoinErrors, m.ResolveErrors, m.SendErrors
	c.Errors["member_overflow"] = m.GossipOverflow + m.InboxOverflow + m.StateOverflow + m.OriginOverflow
	c.Errors["member_malformed"], c.Errors["member_refused_key"], c.Errors["member_other"] = m.Malformed, m.RefusedKey, m.Errors
	c.Errors["member_refused_label"], c.Errors["member_refused_version"] = m.RefusedLabel, m.RefusedMeta+m.RefusedWire
}

func (p *Peers) countLinks(c *vocab.ClusterCounters) {
	l := p.links.Stats()
	c.Gauges["links"], c.Gauges["link_breakers_open"], c.Gauges["link_bulk"] = l.Connected, l.BreakersOpen, l.BulkOpen
	c.Totals["link_dials"], c.Totals["link_accepts"] = l.Dials, l.Accepts
	c.Totals["link_messages_in"], c.Totals["link_messages_out"] = l.MessagesIn, l.MessagesOut
	c.Totals["link_bytes_in"], c.Totals["link_bytes_out"], c.Totals["link_writes"] = l.BytesIn, l.BytesOut, l.Writes
	c.Totals["link_calls_in"], c.Totals["link_calls_out"] = l.CallsIn, l.CallsOut
	c.Errors["link_dial"], c.Errors["link_tls"], c.Errors["link_breaker_opened"] = l.DialsFailed, l.TLSRefused, l.BreakerOpened
	for prefix, counts := range map[string]map[string]uint64{
		"link_call_": l.CallErrors, "link_refused_": l.Refused, "link_drop_": l.Drops, "link_end_": l.Disconnects,
	} {
		for name, v := range counts {
			c.Errors[prefix+name] = v
		}
	}
}
