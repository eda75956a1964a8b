package predict

import (
	"fmt"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// listener notes what the game hears, and what becomes of it. Ticks may differ by two.
type listener struct {
	*rig
	values map[uint32]string // by handle
	log    []string
}

func listen(t *testing.T) *listener {
	return &listener{rig: newRig(t, ""), values: map[uint32]string{}}
}

func hit(value string, tick int, key uint32) []byte {
	return fmt.Appendf(nil, `{"type":"hit","value":{"tick":0,"key":%q},"tick":%d,"key":%d}`, value, tick, key)
}

func valueOf(message []byte) string { return jsonscan.Value(message).Get("value").Get("key").Text() }

func (l *listener) note(u *Update) {
	for _, e := range u.Events {
		if e.Type == Sent {
			l.values[e.Handle], l.log = valueOf(e.Data), append(l.log, valueOf(e.Data))
		} else {
			l.log = append(l.log, "-"+l.values[e.Handle])
		}
	}
}

func (l *listener) predict(messages ...[]byte) {
	l.pair(messages)
	l.note(l.draw())
}

func (l *listener) serve(message []byte) {
	l.log = append(l.log, l.values[l.Confirm(message)]+"="+valueOf(message))
}

func (l *listener) until(tick uint32) {
	for l.world.Tick < tick {
		l.note(l.state(l.world.Tick + 1))
	}
}

func (l *listener) hears(want string) {
	l.Helper()
	l.equal(strings.Join(l.log, " "), want)
	l.log = nil
}

func TestAMessageComesOnceAlsoIfItsTickMoves(t *testing.T) {
	l := listen(t)
	for _, tick := range []int{5, 5, 6, 8, 7} {
		l.predict(hit("a", tick, 1))
	}
	l.predict()
	l.until(8)
	l.serve(hit("A", 8, 1))
	l.serve(hit("B", 8, 1))
	l.hears("a a=A =B")
}

func TestMessagesInEveryTickKeepTheirIdentity(t *testing.T) {
	l := listen(t)
	l.predict(hit("a", 1, 1), hit("b", 2, 1), hit("x", 2, 2))
	l.until(1)
	l.predict(hit("b", 2, 1), hit("x", 2, 2), hit("c", 3, 1))
	l.serve(hit("A", 1, 1))
	l.predict(hit("b", 2, 1), hit("x", 2, 2), hit("c", 3, 1))
	l.until(3)
	l.serve(hit("X", 1, 2))
	l.serve(hit("B", 2, 1))
	l.serve(hit("C", 3, 1))
	l.hears("a b x a=A c x=X b=B c=C")
}

func TestAProvisionalKeyFitsNoEarlierOrKnownMessage(t *testing.T) {
	l := listen(t)
	l.predict(hit("mine", 5, Made))
	l.until(4)
	l.serve(hit("HIS", 4, 7))
	l.predict(hit("hers", 5, 8), hit("mine", 5, Made))
	l.until(5)
	l.serve(hit("HERS", 5, 8))
	l.serve(hit("MINE", 5, 9))
	l.hears("mine =HIS hers hers=HERS mine=MINE")
	l.predict(hit("hit", 9, Made))
	l.predict(hit("hit", 8, 10)) // the server has confirmed the element, and corrected it
	l.hears("hit")
}

func TestAMessageOutlivesItsConnectionAndItsScreen(t *testing.T) {
	l := listen(t)
	l.predict(hit("a", 9, 1), hit("b", 9, 2))
	l.equal(l.connect(l.match), true)
	l.until(3)
	l.serve(hit("A", 3, 1))
	l.rig = newRig(t, "")
	l.Adopt(2, hit("b", 9, 2))
	l.predict(hit("b", 5, 2), hit("c", 5, 3))
	l.serve(hit("B", 5, 2))
	l.hears("a b a=A c b=B")
}

func TestAQuietMatchWithdrawsOnlyWhenInputIsAnswered(t *testing.T) {
	l := listen(t)
	l.until(1)
	l.predict(hit("a", 2, 1))
	l.note(l.state(21))
	l.serve(hit("A", 2, 1))
	l.predict(hit("b", 22, 1))
	for l.frame.Resting = 22; l.frame.Resting < 30; l.frame.Resting++ {
		l.predict()
	}
	l.hears("a a=A b -b")
}

func TestMessagesThatTheServerDoesNotSendAreWithdrawn(t *testing.T) {
	l := listen(t)
	l.predict(hit("a", 2, 1), hit("b", 9, 1), hit("c", 40, 1))
	l.until(4)
	l.hears("a b c")
	l.until(5)
	l.hears("-a")
	l.connect(l.match)
	l.note(l.state(21))
	l.serve(hit("B", 9, 1))
	otherSeat := l.match
	otherSeat.Player++
	l.equal(l.connect(otherSeat), false)
	l.predict()
	l.hears("b=B -c")
}

func TestOpenMessagesAreBounded(t *testing.T) {
	l := listen(t)
	for key := range uint32(maxOpen + 2) {
		l.predict(hit("a", 1, key))
	}
	l.equal([]any{len(l.heard), l.heard[maxOpen].Type, l.Confirm(hit("A", 1, maxOpen))}, []any{maxOpen + 1, Warning, 0})
}
