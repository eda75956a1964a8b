package diagnostics

import (
	"encoding/binary"
	"errors"
)

// An encoded log is its version, and then signed varints and strings in the order of the code below. Most times are
// differences from the one before. It is stored in matches, in results and in the database.
const (
	version           = 1
	versionWithErased = 2 // of a log that KeepsNumbers; v0.7.0 cannot read it
)

// errMalformed is the error of Decode.
var errMalformed = errors.New("the diagnostics of the match are malformed, or need a later release")

// Encode returns the log's bytes. They contain each player's id as it is.
func (l *Log) Encode() []byte {
	c := coder{b: append(make([]byte, 0, 256+128*len(l.Players)), version)}
	if l.KeepsNumbers {
		c.b[0] = versionWithErased
	}
	c.log(l)
	return c.b
}

// Decode is the inverse of Encode, for bytes that nobody vouches for.
func Decode(b []byte) (*Log, error) {
	if len(b) == 0 || b[0] != version && b[0] != versionWithErased {
		return nil, errMalformed
	}
	c, l := coder{b: b[1:], reads: true}, &Log{KeepsNumbers: b[0] == versionWithErased}
	if c.log(l); c.bad || len(c.b) > 0 {
		return nil, errMalformed
	}
	return l, nil
}

// coder appends values to b, or reads them from it.
type coder struct {
	b          []byte
	reads, bad bool
}

func (c *coder) log(l *Log) {
	c.text(&l.Game)
	c.number(&l.From, 0)
	c.number(&l.To, l.From)
	c.flag(&l.Ended)
	c.flag(&l.Local)
	c.numbers(&l.SlowTicks, &l.LateTicks, &l.Dropped)
	c.incidents(&l.Incidents, l.From)
	for i := range length(c, &l.Players) {
		if c.reads {
			l.Players[i] = &Player{}
		}
		c.player(l.Players[i], l.From)
	}
	if l.KeepsNumbers {
		c.erased(&l.Erased, l.From)
	}
}

func (c *coder) erased(list *[]Erased, base int64) {
	const leastItem = 3 // bytes
	if n := c.count(len(*list), leastItem); c.reads && n > 0 {
		*list = make([]Erased, n)
	}
	for i := range *list {
		x := &(*list)[i]
		c.number(&x.Left, base)
		c.seats(&x.Numbers)
		c.bad = c.bad || len(x.Numbers) == 0
	}
}

// seats codes the numbers that a player has had.
func (c *coder) seats(numbers *[]int64) {
	if n := c.count(len(*numbers), 1); c.reads && n > 0 {
		*numbers = make([]int64, n)
	}
	for i := range *numbers {
		c.number(&(*numbers)[i], 0)
	}
}

func (c *coder) player(p *Player, base int64) {
	c.text(&p.ID)
	c.text(&p.Name)
	c.flag(&p.Bot)
	c.number(&p.Joined, base)
	c.number(&p.Seated, p.Joined)
	c.numbers(&p.Left, &p.Offline, &p.Stalls, &p.Reconnects)
	c.seats(&p.Numbers)
	c.incidents(&p.Incidents, p.Joined)
	base = p.Joined
	for i := range length(c, &p.Intervals) {
		x := &p.Intervals[i]
		c.number(&x.From, base)
		c.number(&x.To, x.From)
		c.numbers(&x.Ping, &x.Corrected, &x.Refused)
		c.number(&x.MaxPing, x.Ping)
		base = x.To
	}
}

func (c *coder) incidents(list *[]Incident, base int64) {
	for i := range length(c, list) {
		x := &(*list)[i]
		kind := int64(x.Kind)
		if c.number(&kind, 0); c.reads {
			x.Kind, c.bad = Kind(kind), c.bad || kind < int64(SlowTick) || kind > int64(Disconnect)
		}
		c.number(&x.From, base)
		c.number(&x.To, x.From)
		c.numbers(&x.Worst, &x.Total, &x.Count)
		if x.Kind == NodeChange {
			c.text(&x.Node)
		}
		base = x.To
	}
}

// number codes the difference between a value and a base.
func (c *coder) number(v *int64, base int64) {
	if !c.reads {
		c.b = binary.AppendVarint(c.b, *v-base)
		return
	}
	difference, n := binary.Varint(c.b)
	if n <= 0 {
		c.b, c.bad = nil, true
		return
	}
	*v, c.b = base+difference, c.b[n:]
}

func (c *coder) numbers(list ...*int64) {
	for _, v := range list {
		c.number(v, 0)
	}
}

func (c *coder) flag(v *bool) {
	var n int64
	if *v {
		n = 1
	}
	if c.number(&n, 0); c.reads {
		*v = n != 0
	}
}

// count codes a number of items, each of which takes at least size bytes.
func (c *coder) count(items, size int) int {
	n := int64(items)
	if c.number(&n, 0); c.reads && (n < 0 || n > int64(len(c.b)/size)) {
		c.b, c.bad = nil, true
		return 0
	}
	return int(n)
}

func (c *coder) text(v *string) {
	if n := c.count(len(*v), 1); c.reads {
		*v, c.b = string(c.b[:n]), c.b[n:]
	} else {
		c.b = append(c.b, *v...)
	}
}

// length codes the length of a list, and makes the list when it reads.
func length[T any](c *coder, list *[]T) int {
	const leastItem = 6 // bytes
	n := c.count(len(*list), leastItem)
	if c.reads && n > 0 {
		*list = make([]T, n)
	}
	return n
}
