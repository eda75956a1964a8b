package arena

// Postpone implements game.Postponer.
func (m *match) Postpone(ticks uint32) {
	later := func(deadlines ...*uint32) {
		for _, tick := range deadlines {
			if *tick != 0 {
				*tick += ticks
			}
		}
	}
	later(&m.end)
	for i := range m.bodies {
		b := &m.bodies[i]
		later(&b.rifleReady, &b.rocketReady, &b.respawn)
	}
	for i := range m.pickups {
		p := &m.pickups[i]
		later(&p.back, &p.gone[0], &p.gone[1])
	}
}
