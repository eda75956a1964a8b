package client

// buttonLatch makes a press count once, even if it begins and ends between two samples. Pure.
type buttonLatch struct {
	held    uint16 // when last observed
	pressed uint16 // went down since, and no sample has had that press
	sent    uint16 // in the last sample
}

// observe notes the buttons that are down now.
func (b *buttonLatch) observe(held uint16) {
	b.pressed |= held &^ b.held
	b.held = held
}

// sample returns the buttons for the next sample. A button that was released and pressed again is up in this sample
// and down in the next.
func (b *buttonLatch) sample() uint16 {
	b.sent = b.sent&b.held&^b.pressed | ^b.sent&(b.held|b.pressed)
	b.pressed &^= b.sent
	return b.sent
}
