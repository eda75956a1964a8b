package scripted

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script"
	"github.com/overtime-server/overtime/game/structs"
)

// questionTimeout limits a method of the node of overtime/server, whose callers have no context.
const questionTimeout = 30 * time.Second

// inService marks the context of a service's call.
type inService struct{}

// keyedWrites are the methods that wait for the store. In a service they have no limit: it may have charged a player,
// and nobody would repeat it.
var keyedWrites = []string{"give", "addPoints", "bestPoints"}

// A nodeLink runs the methods of the node of overtime/server; see js/server/node.ts.
type nodeLink struct {
	started chan struct{} // closed when node is set
	node    *cluster.Node
}

// connect is cluster.Config.OnStart.
func (l *nodeLink) connect(node *cluster.Node) {
	l.node = node
	close(l.started)
}

// answer is script.Options.Answer.
func (l *nodeLink) answer(ctx context.Context, name string, fields json.RawMessage) any {
	if ctx.Value(inService{}) == nil || !slices.Contains(keyedWrites, name) {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, questionTimeout)
		defer cancel()
	}
	select {
	case <-l.started:
	case <-ctx.Done():
		return object{"failure": failure{Text: "the node has not started", Kind: refused}}
	}
	value, err := nodeMethods[name](ctx, l.node, fields)
	if err != nil {
		return object{"failure": failureOf(l.node, err)}
	}
	return object{"value": value}
}

type nodeMethod func(ctx context.Context, n *cluster.Node, fields []byte) (any, error)

// nodeMethods have the names of those of cluster.Node, in lower camel case.
var nodeMethods = map[string]nodeMethod{
	"who": method(who), "create": method(create), "place": method(place), "replayLink": method(replayLink),
	"lookup": method(lookup), "deleteWorld": method(deleteWorld), "invoke": method(invoke), "give": method(give),
	"readSave": method(readSave), "updateSave": method(updateSave), "introduce": method(introduce),
	"presence": method(presence), "online": method(online), "publish": method(publish),
	"addPoints": method(points((*cluster.Node).AddPoints)), "bestPoints": method(points((*cluster.Node).BestPoints)),
}

func method[Q any](run func(context.Context, *cluster.Node, Q) (any, error)) nodeMethod {
	return func(ctx context.Context, n *cluster.Node, fields []byte) (any, error) {
		var q Q
		decoder := json.NewDecoder(bytes.NewReader(fields))
		decoder.DisallowUnknownFields()
		err := decoder.Decode(&q)
		if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
			return nil, fmt.Errorf("%w: %s cannot be this %s", admin.ErrInvalid, e.Field, e.Value)
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %w", admin.ErrInvalid, err)
		}
		return run(ctx, n, q)
	}
}

// A sender is what the node needs to know of a route's request.
type sender struct{ URL, Authorization string }

func (s sender) request(ctx context.Context) (*http.Request, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, s.URL, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: its URL is malformed", admin.ErrInvalid)
	}
	r.Header.Set("X-Forwarded-Proto", r.URL.Scheme)
	r.Header.Set("Authorization", s.Authorization)
	return r, nil
}

func who(ctx context.Context, n *cluster.Node, q sender) (any, error) {
	r, err := q.request(ctx)
	if err != nil {
		return nil, err
	}
	c, err := n.Who(r)
	return object{"id": c.ID, "name": c.Name, "account": c.Account, "stableID": c.StableID}, err
}

// seconds is a duration in JSON.
type seconds float64

func (s seconds) duration() time.Duration { return time.Duration(float64(s) * float64(time.Second)) }

func create(ctx context.Context, n *cluster.Node, q struct {
	cluster.Match
	Pause, SeatHold seconds
	Settings        string
}) (any, error) {
	m := q.Match
	m.Pause, m.SeatHold = q.Pause.duration(), q.SeatHold.duration()
	m.Settings = []byte(q.Settings)
	return n.Create(ctx, m)
}

func place(ctx context.Context, n *cluster.Node, q struct {
	sender
	Match  string
	Player cluster.Player
}) (any, error) {
	r, err := q.request(ctx)
	if err != nil {
		return nil, err
	}
	return n.Place(r, q.Match, q.Player)
}

func replayLink(ctx context.Context, n *cluster.Node, q struct {
	sender
	Match      string
	Delay      seconds
	Viewpoints []string
}) (any, error) {
	r, err := q.request(ctx)
	if err != nil {
		return nil, err
	}
	return n.ReplayLink(r, q.Match, q.Delay.duration(), q.Viewpoints...)
}

type named struct{ Game, Name string }

func lookup(ctx context.Context, n *cluster.Node, q named) (any, error) {
	match, err := n.Lookup(ctx, q.Game, q.Name)
	if errors.Is(err, admin.ErrNotFound) {
		return "", nil
	}
	return match, err
}

func deleteWorld(ctx context.Context, n *cluster.Node, q named) (any, error) {
	return nil, n.DeleteWorld(ctx, q.Game, q.Name)
}

func introduce(ctx context.Context, n *cluster.Node, q struct{ Player string }) (any, error) {
	return nil, n.Introduce(ctx, q.Player)
}

type presenceQuery struct {
	IDs          []string
	PrivateRooms bool
}

func presence(ctx context.Context, n *cluster.Node, q presenceQuery) (any, error) {
	if q.PrivateRooms {
		return n.PresenceWithPrivateRooms(ctx, q.IDs...)
	}
	return n.Presence(ctx, q.IDs...)
}

func online(ctx context.Context, n *cluster.Node, q cluster.OnlineQuery) (any, error) {
	return n.Online(ctx, q)
}

// gameError is the error of a method that has run.
type gameError struct{ error }

func invoke(ctx context.Context, n *cluster.Node, q struct {
	Match, Name string
	Type, Reply script.Type
	Value       []byte
}) (any, error) {
	m := structs.Method[any, json.RawMessage]{Name: q.Name}
	text, err := cluster.Invoke(ctx, n, q.Match, m, q.Type.Read(q.Value).Interface())
	if errors.Is(err, game.ErrCallRefused) || errors.Is(err, game.ErrCallUnknown) {
		return nil, err
	}
	if err != nil {
		return nil, gameError{err}
	}
	reply := reflect.New(q.Reply.Go()).Interface()
	if err := json.Unmarshal(text, reply); err != nil {
		return nil, fmt.Errorf("%w: the reply of method %s does not fit its type", game.ErrCallUnknown, q.Name)
	}
	return q.Reply.Write(reply), nil
}

func give(ctx context.Context, n *cluster.Node, q struct {
	Name, Player, Key string
	Type              script.Type
	Value             []byte
}) (any, error) {
	value := q.Type.Read(q.Value).Interface()
	return nil, cluster.Give(ctx, n, structs.Grant[any]{Name: q.Name}, q.Player, value, q.Key)
}

func publish(ctx context.Context, n *cluster.Node, q struct {
	Name, Key string
	Type      script.Type
	Value     []byte
}) (any, error) {
	return nil, cluster.Publish(ctx, n, structs.Topic[any]{Name: q.Name}, q.Key, q.Type.Read(q.Value).Interface())
}

type score struct {
	Board, Player, Key string
	Points             int64
}

func points(
	write func(n *cluster.Node, ctx context.Context, board, player string, points int64, key string) error,
) func(context.Context, *cluster.Node, score) (any, error) {
	return func(ctx context.Context, n *cluster.Node, q score) (any, error) {
		return nil, write(n, ctx, q.Board, q.Player, q.Points, q.Key)
	}
}

type save struct {
	Player, Name string
	Type         script.Type
}

func readSave(ctx context.Context, n *cluster.Node, q save) (any, error) {
	value, err := cluster.DynamicReadSave(ctx, n, q.Player, q.Name, q.Type.Go())
	if err != nil {
		return nil, err
	}
	return q.Type.Write(value), nil
}

var errNotSeen = errors.New("server.ts has not seen this save")

// updateSave stores Value if the save is still Seen, and returns nil. Otherwise it returns the save. So the node never
// waits for the function that changes it.
func updateSave(ctx context.Context, n *cluster.Node, q struct {
	save
	Seen, Value []byte
}) (any, error) {
	var present []byte
	err := cluster.DynamicUpdateSave(ctx, n, q.Player, q.Name, q.Type.Go(), func(value any) error {
		present = q.Type.Write(value)
		if q.Seen == nil || !bytes.Equal(present, q.Seen) {
			return errNotSeen
		}
		reflect.ValueOf(value).Elem().Set(q.Type.Read(q.Value))
		return nil
	})
	if errors.Is(err, errNotSeen) {
		return present, nil
	}
	return nil, err
}
