package driving

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

// A match is a Sim that a test has created.
type match struct {
	number   int
	sim      *gametest.Sim
	declared *declaration.Game
	joins    int
	broken   *error // shared by the matches of a cluster
}

type object = map[string]any

func (m *match) tested() dynamic.Tested { return m.sim.Match.(dynamic.Tested) }

func (m *match) do(q *request) (any, error) {
	sim := m.sim
	switch q.Op {
	case "join":
		return m.join(q)
	case "bot":
		if sim.Def.Brain == nil {
			return nil, errors.New("the rules have no handler bot")
		}
		return sim.Bot(q.Skill, q.Team), nil
	case "expect":
		if !sim.Def.Lineup {
			return nil, errors.New("players can be expected only with def.lineup")
		}
		sim.Expect(q.Entries...)
		return nil, nil
	case "step":
		sim.Think()
		sim.Step()
		return m.news(), nil
	case "nextRound":
		err := sim.NextRound()
		return m.news(), err
	case "setTime":
		sim.SetTime(q.Time)
		return m.news(), nil
	case "sleep":
		sim.Sleep(q.Time)
		return m.news(), nil
	case "invoke":
		reply, err := sim.Invoke(q.Name, q.Value)
		return m.outcome(reply, err), nil
	case "deliver":
		return nil, sim.Deliver(q.Key, q.Value)
	case "hears":
		return append([]game.TopicKey{}, sim.Hears()...), nil
	case "published":
		return m.published(q.Name), nil
	case "setState":
		m.tested().EditState(func(state unsafe.Pointer) { m.declared.State.Read(&copying.Reader{Bytes: q.State}, state) })
		sim.Collect()
		return nil, nil
	case "failover":
		return nil, m.failover()
	case "answer":
		return nil, m.answer(q)
	case "state":
		return plain(m.declared.State, m.tested().WholeState()), nil
	case "players":
		return m.players(), nil
	case "scores":
		list := []object{}
		for _, s := range sim.Scores() {
			list = append(list, object{"player": s.Player, "team": s.Team, "points": s.Points})
		}
		return list, nil
	case "listing":
		listing, err := sim.Listing()
		if listing == nil {
			return nil, err
		}
		return json.RawMessage(listing), nil
	case "saved": // also of a player who has left
		return string(sim.Saves[q.Player]), nil
	}
	return m.doForPlayer(q)
}

func (m *match) doForPlayer(q *request) (any, error) {
	sim := m.sim
	if sim.Player(q.Player) == nil {
		return nil, fmt.Errorf("the match has no player %d", q.Player)
	}
	switch q.Op {
	case "leave":
		sim.Leave(q.Player)
	case "drop":
		sim.Drop(q.Player)
	case "return":
		sim.Return(q.Player)
	case "reload":
		sim.Reload(q.Player)
	case "give":
		return m.outcome(nil, sim.Give(q.Player, q.Name, q.Value)), nil
	case "rename":
		if !sim.Def.Renames {
			return nil, errors.New("a player can be renamed only with def.renames")
		}
		sim.Rename(q.Player, q.Name)
	case "command":
		sim.Command(q.Player, fmt.Appendf(nil, "%s#%s %s", q.Name, q.ID, q.Value))
	case "input":
		return nil, m.input(q)
	case "view":
		state := m.tested().ViewedState(sim.ViewOf(q.Player))
		if state == nil {
			return nil, errors.New("players receive nothing before the first step")
		}
		return plain(m.declared.State, state), nil
	default:
		return nil, fmt.Errorf("there is no operation %q", q.Op)
	}
	return nil, nil
}

// join asks the door first, as a server does.
func (m *match) join(q *request) (any, error) {
	if q.Value != nil && !m.sim.Def.Saves {
		return nil, errors.New("a player can have a save only with def.saves")
	}
	m.joins++
	p := game.Player{
		Name: cmp.Or(q.Name, fmt.Sprint("player ", m.joins)), ID: cmp.Or(q.ID, fmt.Sprint("player-", m.joins)),
		Team: q.Team, Spectator: q.Spectator, Claims: q.Claims,
	}
	number, err := m.sim.JoinWith(p, string(q.Options))
	if err != nil {
		return nil, refusal{err}
	}
	if q.Value != nil {
		m.sim.Saves[number] = q.Value
	}
	return number, nil
}

func (m *match) input(q *request) error {
	i := slices.IndexFunc(m.declared.Handlers, func(h declaration.Handler) bool { return h.Role == dynamic.Input })
	if i < 0 {
		return errors.New("the rules have no input")
	}
	t := m.declared.Handlers[i].Argument
	input := t.New()
	if err := declaration.DecodeStrictly(q.Value, t.Value(input).Addr().Interface()); err != nil {
		return fmt.Errorf("the input %s has an unknown field, or a value that does not fit its type", q.Value)
	}
	sample := m.tested().SampleOf(input)
	sample.Seen = q.Seen
	m.sim.Input(q.Player, sample)
	return nil
}

func (m *match) answer(q *request) error {
	calls := m.serviceCalls()
	if q.Call < 0 || q.Call >= len(calls) {
		return fmt.Errorf("there is no call %d", q.Call)
	}
	var err error
	if q.Refused {
		err = serviceRefusal(q.Failure)
	} else if q.Value == nil {
		err = errors.New(q.Failure)
	}
	m.sim.Answer(calls[q.Call], q.Value, err)
	return nil
}

// serviceCalls returns the indexes of the calls that are no grants.
func (m *match) serviceCalls() (indexes []int) {
	for i, c := range m.sim.Calls {
		if c.Service != game.GrantService {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// outcome is the response to a request that has run a tick of its own, whether or not the game has refused it.
func (m *match) outcome(reply []byte, err error) object {
	o := object{"news": m.news(), "reply": string(reply)}
	if err != nil {
		o["refused"] = err.Error()
	}
	return o
}

// serviceRefusal is a game.ErrCallRefused with only the service's own text.
type serviceRefusal string

func (e serviceRefusal) Error() string { return string(e) }
func (serviceRefusal) Unwrap() error   { return game.ErrCallRefused }

// failover continues the match in a new one that has only its saved state.
func (m *match) failover() error {
	next, err := m.sim.Def.New(m.sim.Setup)
	if err == nil {
		err = next.Load(m.sim.Match.Save(nil))
	}
	if err != nil {
		return err
	}
	m.sim.Match = next
	m.sim.Collect()
	return nil
}

// published returns the publications to a topic so far.
func (m *match) published(topic string) []object {
	list := []object{}
	for _, p := range m.sim.Published {
		if p.Topic == topic {
			list = append(list, object{"key": p.Key, "data": string(p.Data)})
		}
	}
	return list
}

func (m *match) players() []object {
	list := []object{}
	for _, p := range m.sim.Players {
		list = append(list, object{
			"number": p.Number, "team": p.Team, "name": p.Name, "online": p.Online, "bot": p.Bot,
			"spectator": p.Spectator, "id": p.ID, "claims": p.Claims,
		})
	}
	return list
}

// news returns what has left the match since the last call. Values of the game are JSON in strings.
func (m *match) news() object {
	sim := m.sim
	var sent, emitted, calls []object
	for _, message := range sim.Sent {
		sent = append(sent, object{"to": m.recipients(message.To), "data": string(message.Data)})
	}
	for _, e := range sim.Emitted {
		emitted = append(emitted, object{"name": e.Name, "data": string(e.Data)})
	}
	for _, i := range m.serviceCalls() {
		calls = append(calls, object{"service": sim.Calls[i].Service, "data": string(sim.Calls[i].Request)})
	}
	logged, result := sim.Logged, ""
	if sim.Ended {
		result = string(sim.Result)
	}
	sim.Emitted, sim.Logged = nil, nil
	sim.Sent = nil
	return object{
		"match": m.number, "game": sim.Def.Name, "name": sim.Setup.Name, "hz": sim.Setup.Hz, "now": int64(sim.Now()),
		"tick": sim.Tick, "round": sim.Setup.Round, "ended": sim.Ended, "finished": sim.Finished,
		"closing": sim.Closing(), "result": result, "sent": sent, "emitted": emitted, "calls": calls,
		"logged": logged, "calledOff": sim.CalledOff,
	}
}

func (m *match) recipients(to game.Channel) []uint32 {
	if player, own := to.IsOwn(); own {
		return []uint32{player}
	}
	list := []uint32{}
	team, ofTeam := to.IsTeam()
	for _, p := range m.sim.Players {
		if to == game.All || ofTeam && p.Team == team && !p.Spectator {
			list = append(list, p.Number)
		}
	}
	return list
}
