package main

import (
	"math"

	"github.com/overtime-server/overtime/game/level"
	"github.com/overtime-server/overtime/game/structs"
)

// nearEnough is the distance in metres at which a bot has reached a point of its route.
const nearEnough = 0.4

// A bot is a client: it knows only what its player is sent, and answers with input.
type bot struct {
	*structs.Bot
	levels  *level.Files
	level   *level.Level // of this round
	in      Input
	route   []Vec
	checked Vec     // its position a second ago
	watched float64 // seconds for which it has had an enemy in sight
	miss    Vec     // the present error of its aim, per metre of distance
	strafe  float64
}

func think(view *Match, b *structs.Bot) {
	if b.Memory == nil {
		levels, err := level.Open(b.Static)
		if err != nil {
			return
		}
		b.Memory = &bot{Bot: b, levels: levels}
	}
	self := b.Memory.(*bot)
	self.in, view.levels = Input{Yaw: self.in.Yaw, Pitch: self.in.Pitch}, self.levels
	me := view.soldier(b.Player)
	if me == nil || self.level != view.level() {
		self.level, self.route = view.level(), nil
	}
	if me != nil {
		if enemy := self.target(view, me); enemy != nil {
			self.fight(me, enemy)
		} else {
			self.patrol(me)
		}
		self.avoidEdges(view.world(), me)
	}
	b.Input(self.in)
}

// avoidEdges stops the bot if its next step or its momentum leads over an edge.
func (b *bot) avoidEdges(world level.World, me *Soldier) {
	const brakeSeconds = 0.15 // including the delay of its input
	if walker.Falls(world, me.Position, b.in.way().Unit().Scale(nearEnough)) ||
		walker.Falls(world, me.Position, me.Velocity.Scale(brakeSeconds)) {
		b.in.Move, b.strafe = [2]float64{}, -b.strafe
	}
}

// target returns the nearest enemy in plain sight. An unhurt bot does not notice what is behind it.
func (b *bot) target(view *Match, me *Soldier) (nearest *Soldier) {
	best := gunRange
	for i, s := range view.Soldiers {
		way := s.Position.Sub(me.Position)
		notices := way.Dot(direction(b.in.Yaw, 0)) > 0 || me.Health < maxHealth
		if s.Team != me.Team && way.Len() < best && notices && view.world().Clear(me.eye(), s.eye()) {
			nearest, best = &view.Soldiers[i], way.Len()
		}
	}
	return nearest
}

func (b *bot) fight(me, enemy *Soldier) {
	clumsy := 1.2 - float64(b.Skill)/100
	if b.Rand.Chance(4, b.Hz) {
		b.miss = Vec{X: b.random(), Y: b.random(), Z: b.random()}.Scale(0.11 * clumsy)
	}
	if b.Rand.Chance(2, b.Hz) {
		b.strafe, b.route = b.random(), b.level.Route(me.Position, enemy.Position) // for a chase
	}
	way := enemy.Position.Up(bodyHeight * 0.6).Sub(me.eye())
	b.turn(way.Unit().Add(b.miss))
	b.watched += 1 / float64(b.Hz)
	b.in.Move[0], b.in.Fire = b.strafe, b.watched > 0.7*clumsy
	b.in.Throw = b.in.Fire && way.Len() > 2*blastRadius && b.Rand.Chance(1, 5*b.Hz)
}

// patrol follows the route, and then picks another place to go to.
func (b *bot) patrol(me *Soldier) {
	b.watched = 0
	if b.Tick%uint32(b.Hz) == 0 {
		if me.Position.Sub(b.checked).Len() < 1 { // it has lost its way
			b.route = nil
		}
		b.checked = me.Position
	}
	for len(b.route) > 0 && b.route[0].Sub(me.Position).Flat().Len() < nearEnough {
		b.route = b.route[1:]
	}
	if len(b.route) == 0 {
		b.route = b.level.Route(me.Position, b.level.RandomPoint(me.Position, b.Rand))
		return
	}
	b.turn(b.route[min(2, len(b.route)-1)].Sub(me.Position).Flat())
	way, forward := b.route[0].Sub(me.Position).Flat().Unit(), direction(b.in.Yaw, 0)
	b.in.Move = [2]float64{way.Dot(forward.Cross(Vec{Y: 1})), -way.Dot(forward)}
}

// turn moves the aim a part of the way to a direction.
func (b *bot) turn(to Vec) {
	part := min(1, 12/float64(b.Hz))
	b.in.Yaw = math.Remainder(b.in.Yaw+part*math.Remainder(math.Atan2(-to.X, -to.Z)-b.in.Yaw, 2*math.Pi), 2*math.Pi)
	b.in.Pitch += part * (math.Atan2(to.Y, to.Flat().Len()) - b.in.Pitch)
}

// random returns a number from -1 to 1.
func (b *bot) random() float64 { return float64(b.Rand.Range(-100, 100)) / 100 }
