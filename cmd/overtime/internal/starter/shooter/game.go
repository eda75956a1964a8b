package main

import (
	"errors"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/level"
	"github.com/overtime-server/overtime/game/structs"
)

// Vec is in metres. As in Godot, Y is up, and a yaw of 0 looks along -Z.
type Vec = level.Vec

//overtime:show
const red, blue = 1, 2

// spawnGroups names the markers at which each team appears.
var spawnGroups = [...]string{red: "red_spawn", blue: "blue_spawn"}

// Match is the state of one round of team deathmatch.
type Match struct {
	Players  []Player  `show:"all"`
	Soldiers []Soldier `show:"predict,past"` // of the players who are alive; see sight.go
	Grenades []Grenade `show:"predict=all"`  // everybody sees them in the present, and can dodge
	Lifts    []Lift    `show:"predict"`
	Doors    []Door    `show:"predict"`
	Level    string    `show:"all"` // the name of this round's level
	Checksum uint32    `show:"all"` // of that level; clients compare it with their scene's
	Points   [2]int32  `show:"all"` // of red and blue
	Begun    bool      `show:"all"` // all players of a ranked match have come, or a room's host has started
	Host     uint32    `show:"all"` // of a room that has not begun
	Seconds  int32     `show:"all"` // that are left
	Settings Settings  `show:"all"`

	Leavers []Player     // the latest, who continue where they stopped if they join again
	Bots    int          `round:"keep"` // that the host of a room has asked for
	Played  int          // ticks
	levels  *level.Files `save:"-"` // that the match may play
}

const (
	maxLeavers  = 100
	idleSeconds = 10 // without any input, after which a player counts as absent
)

// Player is a line of the scoreboard.
type Player struct {
	Number        uint32 `show:"player"`
	Name          string `show:"all"`
	Team          uint32 `show:"all"`
	Kills, Deaths int32  `show:"all"`

	ID             string // stays the same when they leave and join again, unlike Number
	Wait           int32  // ticks until the next spawn
	Idle           int32  // ticks since they last moved, turned or fired
	Wounds, Thrown int32  // the health and grenades that the next spawn lacks, because they have left alive
}

// Settings say where a round is played, and when it ends.
type Settings struct {
	Level           string // a name, or several with commas, which take turns; by default all levels
	Points, Seconds int32
	Ranked          bool `show:"all"` // it also ends when a team has left
	Room            bool `show:"all"` // see room.go
}

// Result names the winning team, or 0 for a draw or a match that was called off.
type Result struct{ Winner uint32 }

// Game returns the definition of the game.
func Game() game.Def {
	return structs.Rules[Match]{
		Def: game.Def{
			Name: "mygame", Version: 1, Hz: 60, Seats: 2 * teamSize, Exact: true, Lineup: true,
			Static: static, Pinned: true, Room: roomSettings, Renames: true,
			TeamViews: true, Overview: true, Replays: true, OpenReplays: true,
		},
		Settings: structs.Settings(Settings{Points: 50, Seconds: 480}, (*Match).configure),
		Start:    (*Match).start,
		Loaded:   (*Match).fitLevel,
		Join:     (*Match).join,
		Renamed:  (*Match).renamed,
		Leave:    (*Match).leave,
		Input:    structs.Input((*Match).control),
		Step:     (*Match).step,
		Handlers: []structs.Handler[Match]{structs.Sees((*Match).seesSoldier), structs.Sees((*Match).seesGrenade)},
		Messages: []any{Shot{}, Hurt{}, Kill{}, Blast{}},
		Result:   Result{},
		Bot:      think,
		Bots:     (*Match).wantedBots,
		Commands: []structs.Handler[Match]{
			structs.Command("pickTeam", (*Match).pickTeam),
			hostCommand("addBot", (*Match).addBot),
			hostCommand("removeBot", (*Match).removeBot),
			hostCommand("start", (*Match).begin),
		},
		Viewpoint: (*Match).viewpoint,
	}.Game()
}

func (m *Match) configure(s Settings) error {
	if m.Settings, m.Seconds = s, s.Seconds; s.Points < 1 || s.Seconds < 1 {
		return errors.New("points and seconds must be at least 1")
	}
	return nil
}

func (m *Match) start(setup game.Setup) (err error) {
	m.levels, err = level.Open(setup.Static)
	if err != nil || inClient { // a client parses only the level that the server's state names
		return err
	}
	all, err := level.Load(setup.Static)
	if err != nil {
		return err
	}
	for _, l := range all {
		for _, group := range spawnGroups[red:] {
			if len(spawns(l, group)) == 0 {
				return errors.New("the level " + l.Name + " needs a Marker3D in the group " + group +
					", above ground and outside walls")
			}
		}
	}
	m.Level = m.levels.Names[int(setup.Round-1)%len(m.levels.Names)]
	m.fitLevel()
	return nil
}

func (m *Match) join(t *structs.Tick, p game.Player) {
	if p.Team != red && p.Team != blue { // no queue has chosen one
		if p.Team = red; m.count(blue) < m.count(red) {
			p.Team = blue
		}
		t.SetTeam(p.Number, p.Team)
	}
	var player Player
	if i := slices.IndexFunc(m.Leavers, func(l Player) bool { return l.ID == p.ID }); i >= 0 {
		player = m.Leavers[i]
		m.Leavers = slices.Delete(m.Leavers, i, i+1)
	}
	player.Number, player.ID, player.Name, player.Team = p.Number, p.ID, p.Name, p.Team
	m.Players = append(m.Players, player)
}

func (m *Match) renamed(_ *structs.Tick, p game.Player) {
	if player := m.player(p.Number); player != nil {
		player.Name = p.Name
	}
}

// leave remembers the player, so that joining again is no way to heal, to rearm, or to reach a spawn sooner.
func (m *Match) leave(t *structs.Tick, number uint32) {
	if p := m.player(number); p != nil && p.ID != "" {
		if s := m.soldier(number); s != nil && m.Begun {
			p.Wait, p.Wounds, p.Thrown = ticks(t, respawnSeconds), maxHealth-s.Health, grenadesPerLife-s.Grenades
		}
		m.Leavers = append(m.Leavers[max(0, len(m.Leavers)+1-maxLeavers):], *p)
	}
	m.Players = slices.DeleteFunc(m.Players, func(p Player) bool { return p.Number == number })
	m.Soldiers = slices.DeleteFunc(m.Soldiers, func(s Soldier) bool { return s.Number == number })
}

func (m *Match) step(t *structs.Tick) {
	m.moveLifts(t)
	m.moveDoors(t)
	m.moveGrenades(t)
	if t.Predicting { // the rest is up to the server
		return
	}
	if m.Settings.Room && !m.Begun {
		m.Host = t.RoomHost()
		m.balanceBots(t)
	}
	m.updateHealth(t)
	for i := range m.Players {
		p := &m.Players[i]
		plays := t.Player(p.Number).Online || m.Settings.Ranked // or a team could keep its lead by disconnecting
		if p.Wait = max(0, p.Wait-1); p.Wait == 0 && m.soldier(p.Number) == nil && plays {
			m.spawn(t, p)
		}
		if m.Begun {
			p.Idle++
			t.SetAbsent(p.Number, p.Idle > ticks(t, idleSeconds)) // in a ranked match, they soon count as a leaver
		}
	}
	m.updateSight(t)
	m.referee(t)
}

// spawns returns the markers of a group that are above ground, and not inside a wall.
func spawns(l *level.Level, group string) []level.Marker {
	return slices.DeleteFunc(slices.Clone(l.Markers[group]), func(marker level.Marker) bool {
		walls, at := level.World{{Mesh: l.Mesh}}, marker.Position.Up(bodyRadius)
		return walls.Encloses(at) || walls.Clear(at, at.Up(-1000))
	})
}

// spawn puts a player on a free marker of their team, away from enemies.
func (m *Match) spawn(t *structs.Tick, p *Player) {
	var best level.Marker
	bestScore := -1.0
	for _, marker := range spawns(m.level(), spawnGroups[p.Team]) {
		score := float64(t.Rand.Range(15, 25)) // metres that are safe enough
		for _, s := range m.Soldiers {
			if distance := s.Position.Sub(marker.Position).Len(); s.Team != p.Team || distance < 1 {
				score = min(score, distance)
			}
		}
		if m.lifts().Encloses(marker.Position.Up(bodyRadius)) { // a lift is there now
			score = 0
		}
		if score > bestScore {
			best, bestScore = marker, score
		}
	}
	m.Soldiers = append(m.Soldiers, Soldier{
		Number: p.Number, Team: p.Team, Position: best.Position.Up(0.1), Yaw: best.Yaw, Born: t.N, Facing: best.Yaw,
		Health: maxHealth - p.Wounds, Grenades: grenadesPerLife - p.Thrown,
	})
	p.Wounds, p.Thrown = 0, 0
}

// referee begins and ends the round.
func (m *Match) referee(t *structs.Tick) {
	if !m.Begun {
		lineup := t.Lineup()
		m.Begun = !m.Settings.Room && (!m.Settings.Ranked || lineup.Count(game.StatusExpected) == 0)
		seated := lineup.Count(game.StatusPlaying) + lineup.Count(game.StatusAway)
		if m.Begun && m.Settings.Ranked && seated < len(lineup) {
			t.CallOffMatch(Result{})
		}
		return
	}
	m.Played++
	if m.Played == 1 && !m.level().Predictable() {
		t.Log("warning: the level has too many triangles for prediction; simplify its colliders", "name", m.Level)
	}
	m.Seconds = m.Settings.Seconds - int32(m.Played/t.Hz)
	switch {
	case m.Settings.Ranked && min(m.count(red), m.count(blue)) == 0:
		t.End(Result{leader(m.count(red), m.count(blue))})
	case m.Seconds <= 0 || max(m.Points[0], m.Points[1]) >= m.Settings.Points:
		t.End(Result{leader(m.Points[0], m.Points[1])})
	}
}

func leader(ofRed, ofBlue int32) uint32 {
	switch {
	case ofRed > ofBlue:
		return red
	case ofBlue > ofRed:
		return blue
	}
	return 0
}

// Scores is for ratings, which go by the teams' points, and for leaderboards.
func (m *Match) Scores(all []game.Score) []game.Score {
	all = append(all, game.Score{Team: red, Points: m.Points[0]}, game.Score{Team: blue, Points: m.Points[1]})
	for _, p := range m.Players {
		all = append(all, game.Score{Player: p.Number, Team: p.Team, Points: p.Kills})
	}
	return all
}

func (m *Match) count(team uint32) (n int32) {
	for _, p := range m.Players {
		if p.Team == team {
			n++
		}
	}
	return n
}

func (m *Match) player(number uint32) *Player {
	for i := range m.Players {
		if m.Players[i].Number == number {
			return &m.Players[i]
		}
	}
	return nil
}

func (m *Match) soldier(number uint32) *Soldier {
	for i := range m.Soldiers {
		if m.Soldiers[i].Number == number {
			return &m.Soldiers[i]
		}
	}
	return nil
}

func ticks(t *structs.Tick, seconds float64) int32 { return int32(math.Ceil(seconds * float64(t.Hz))) }
