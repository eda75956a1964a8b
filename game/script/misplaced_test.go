package script

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const smithy = `
const Item = o.struct('Item', { id: o.uint32 });
class Sword extends Item.extend('Sword', { damage: o.int32 }) {}
class Shield extends Item.extend('Shield', {}) {}
class Stone extends Item {}
const Parcel = o.grant('parcel', Item);
const Match = o.struct('Match', {
  n: o.int32.show('all'), items: o.list(Item), shields: o.map(o.uint32, Shield), hand: o.optional(Item),
  floor: o.collection(o.uint32, Item), boxed: o.list(o.union('Box', {}, { full: { item: Item } })) });
const act = (f) => o.request(o.nothing, o.string, (m, t) => (f(m, t, new Sword({ damage: 7 })), m.n++, 'done'));
export default o.rules(Match, {
  def: { name: 'smithy', version: 1 },
  messages: [Item],
  grants: [Parcel],
  handlers: [o.timer(Item, () => {})],
  commands: {
    list: act((m, _, sword) => m.items.push(sword)),
    sibling: act((m, _, sword) => m.shields.set(1, sword)),
    field: act((m, _, sword) => (m.hand = sword)),
    collection: act((m, _, sword) => m.floor.set(1, sword)),
    union: act((m, _, sword) => m.boxed.push({ kind: 'full', item: sword })),
    timer: act((_, t, sword) => t.after(1, Item, sword)),
    grant: act((_, t, sword) => Parcel.send(t, 'bob', sword)),
    whole: act((m) => m.items.push(new Stone())),
    message: act((_, t, sword) => t.send(o.all, Item, sword)),
  } });`

func TestAnInstanceMustNotLoseItsFields(t *testing.T) {
	t.Parallel()
	def := start(t, smithy).Game()
	for command, loses := range map[string]bool{"list": true, "sibling": true, "field": true, "collection": true,
		"union": true, "timer": true, "grant": true, "whole": false, "message": false} {
		for _, format := range []journal.Format{journal.Format12, journal.Format13} {
			x := &table{t: t, commands: map[string]uint32{}}
			var err error
			x.core, err = loop.NewCore(def, journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 30,
				Every: 1, Seats: 4, SeatHold: 1000, Format: format, Outbox: true})
			check(t, err)
			x.Manual, err = loop.ContinueManually(loop.Config{ID: "m", Epoch: 2, Game: def, Log: x.log.logger(),
				Dispatch: func() {}}, x.core)
			check(t, err)
			check(t, x.Attach("ann", loop.Attach{Who: journal.Join{ID: "ann"}}))
			x.step()
			x.send(command + " {}")
			x.step()
			told := strings.Contains(x.log.String(), "an instance of Sword would come back as a plain")
			undone := strings.Contains(stateOf(x), `"n":0`)
			if told != loses || undone != (loses && format == journal.Format13) {
				t.Errorf("%s, format %d: %s\n%s", command, format, stateOf(x), x.log.String())
			}
		}
	}
}
