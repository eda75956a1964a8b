package controller

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/link"
	"github.com/overtime-server/overtime/cluster/matchmaker"
	"github.com/overtime-server/overtime/cluster/member"
)

// This file is the rolling upgrade from v0.2.0, and goes when that is no longer supported.
//
// On those old nodes the lobby is a built-in match, and keys are in a log whose configuration entries name that match
// and its owner. The leader reads the log of every old node, and appends an entry that names itself as the owner of a
// newer lobby. The old lobby then does what it does whenever it is replaced: it stops answering and hands its tickets
// over. From then on the old nodes send their requests here. The leader serves nobody else until it has everything.

const (
	raftLobby    = "lobby-raft" // the name under which old nodes know this lobby
	takeOverTime = 30 * time.Second
	startingTime = 10 * time.Second
)

// oldNodes returns the live nodes that do not run the lobby on Raft.
func (c *Controller) oldNodes() (ids []string) {
	for _, x := range c.peers.View().Nodes {
		if x.Meta.Wire < Wire && x.State == member.Alive {
			ids = append(ids, x.ID)
		}
	}
	return ids
}

// Starting reports that this node has just joined old nodes which still hold the tickets and keys. It should not be
// ready yet, or a deploy might stop them too early.
func (c *Controller) Starting() bool {
	return !c.tookOver.Load() && time.Since(c.peers.Began()) < startingTime && len(c.oldNodes()) > 0
}

// awaitTakeOver ends Starting as soon as the leader serves.
func (c *Controller) awaitTakeOver() {
	ctx, cancel := c.peers.Within(startingTime)
	defer cancel()
	for !c.peers.Alone() && !c.tookOver.Load() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(50 * time.Millisecond):
		}
		if c.Starting() {
			_, err := c.List(ctx, List{Limit: 1})
			c.tookOver.Store(err == nil)
		}
	}
}

// upgrade is a term's part in the take-over.
type upgrade struct {
	wake chan struct{} // room for one: there is a new old node

	mu   sync.Mutex // guards the following
	done []string   // old nodes of which the state has everything
}

func (t *term) awaitsOldNodes() bool {
	old, u := t.c.oldNodes(), &t.upgrade
	u.mu.Lock()
	defer u.mu.Unlock()
	if !slices.ContainsFunc(old, func(id string) bool { return !slices.Contains(u.done, id) }) {
		return false
	}
	select {
	case u.wake <- struct{}{}:
	default:
	}
	return true
}

// takeOver keeps the old nodes pointed at this leader for as long as the term lasts.
func (t *term) takeOver() {
	h := &handover{t: t, logs: map[string]*oldLog{}}
	for since := time.Now(); ; {
		pause, wake, old := time.Second, t.upgrade.wake, t.c.oldNodes()
		err := h.round(old)
		if err != nil && time.Since(since) < takeOverTime {
			pause, wake = 20*time.Millisecond, nil
		} else {
			if err != nil {
				t.c.log.Error("tickets or keys of the previous version may be missing", "err", err)
			}
			since = time.Now()
			t.upgrade.mu.Lock()
			t.upgrade.done = old
			t.upgrade.mu.Unlock()
		}
		select {
		case <-t.ctx.Done():
			return
		case <-wake:
		case <-time.After(pause):
		}
	}
}

// handover is what takeOver remembers.
type handover struct {
	t          *term
	generation uint64             // of this leader's last entry in the old nodes' logs
	logs       map[string]*oldLog // by node
}

// oldClaim is the lobby for which a request about the log is made. A node refuses any but the newest one.
type oldClaim struct {
	generation, since uint64
	id, owner         string
}

// oldLog is what has been read of one node's log.
type oldLog struct {
	newest  oldClaim  // that the node has agreed to
	last    [2]uint64 // generation and index of the last entry
	owner   string    // that the last configuration entry names
	absent  bool      // the node is of v0.1.0, and has no log
	keys    []lobby.Key
	lobbies map[string]bool // that its entries name, and whose tickets may not be here yet
}

// round reads the logs of the old nodes and takes them over. It returns nil once their keys and tickets are committed.
func (h *handover) round(old []string) error {
	maps.DeleteFunc(h.logs, func(id string, _ *oldLog) bool { return !slices.Contains(old, id) })
	for _, node := range old {
		if h.logs[node] == nil {
			h.logs[node] = &oldLog{newest: oldClaim{1, 1, raftLobby, h.t.c.peers.ID()}, lobbies: map[string]bool{}}
		}
	}
	failed := h.each(h.read)
	lobbies, newest, foreign := map[string]bool{}, uint64(0), false
	for _, l := range h.logs {
		if !l.absent {
			newest, foreign = max(newest, l.newest.generation), foreign || l.owner != h.t.c.peers.ID()
		}
		maps.Copy(lobbies, l.lobbies)
	}
	if foreign || newest > h.generation {
		h.generation = newest + 100 // ahead of the claims that an old owner makes meanwhile
		h.announce()
		failed = errors.Join(failed, h.each(h.append))
	}
	for _, l := range h.logs {
		l.keys = slices.DeleteFunc(l.keys, func(k lobby.Key) bool { return h.t.hasKey(k.ID) })
		for keys := range slices.Chunk(l.keys, perCommand) {
			if _, err := h.t.commit(lobby.Command{Merge: &lobby.Merge{Keys: keys}}); err != nil {
				return err
			}
		}
		l.keys = nil
	}
	if failed != nil || foreign { // the old lobby may have added keys since the logs were read
		return errors.Join(errors.New("the old lobby may still be serving"), failed)
	}
	old = slices.DeleteFunc(slices.Clone(old), func(node string) bool { return h.logs[node].absent })
	for id := range lobbies {
		if err := h.collect(id, old); err != nil {
			return err
		}
		for _, l := range h.logs {
			delete(l.lobbies, id)
		}
	}
	return nil
}

// each calls f for all old nodes that have a log, concurrently.
func (h *handover) each(f func(node string, l *oldLog) error) error {
	errs := make(chan error, len(h.logs))
	for node, l := range h.logs {
		if l.absent {
			errs <- nil
		} else {
			go func() { errs <- f(node, l) }() // ends with its call
		}
	}
	var all error
	for range len(h.logs) {
		all = errors.Join(all, <-errs)
	}
	return all
}

// announce tells old nodes where the lobby is. They accept the record of a lost match, which needs no match here.
func (h *handover) announce() {
	was, _ := h.t.c.router.Record(raftLobby)
	h.t.c.router.Announce(directory.Record{Match: raftLobby, Epoch: was.Epoch + 1, State: directory.Lost})
}

func (t *term) hasKey(id []byte) bool {
	return locked(t.c, func(s *lobby.State) bool { k, ok := s.Key(id); return ok && !k.Pending })
}

// read fetches the rest of a node's log. It asks in the name of the node's own newest lobby, which disturbs nobody.
func (h *handover) read(node string, l *oldLog) error {
	const kindClaim, fetch = 1, 1
	for refusals := 0; refusals < 3; {
		d, agreed, err := h.call(node, l, kindClaim, fetch, l.newest, 1, l.last[0], l.last[1], 0, 0)
		switch {
		case err != nil || l.absent:
			return err
		case !agreed:
			refusals++
		case !l.readPart(d) && !d.bad:
			return nil
		case d.bad:
			return fmt.Errorf("the log of node %s is malformed", node)
		}
	}
	return fmt.Errorf("the lobby of node %s keeps changing", node)
}

// append writes this leader into a node's log. The node drops whatever it has in that place, so padding comes first: it
// keeps entries of the same generation, such as keys that were added since the log was read.
func (h *handover) append(node string, l *oldLog) error {
	const kindAppend, padding = 2, 256
	self := h.t.c.peers.ID()
	fields := []any{0, 0, l.last[0], l.last[1], 0, 0, 0, "", "", padding + 1}
	for range padding {
		fields = append(fields, l.last[0], "-", "")
	}
	// The voters are Raft's, so the old nodes found no lobby of their own while one of those runs: see handleOldClaim.
	entry := fmt.Sprint(raftLobby, " ", self, " 1 0 0 0 - - - 0 0 0 - - - ", strings.Join(h.t.c.Status().Voters, " "))
	fields = append(fields, h.generation, "", entry)
	_, _, err := h.call(node, l, kindAppend, 0, oldClaim{h.generation, 1, raftLobby, self}, fields...)
	return err // the next read shows whether it took effect
}

// call sends a request about the log, and returns the response after its common fields.
func (h *handover) call(node string, l *oldLog, kind, flags int, as oldClaim,
	fields ...any) (*oldDecoder, bool, error) {
	request := append(encodeOld(kind, flags, as.generation, as.since, as.id, as.owner), encodeOld(fields...)...)
	answer, err := peers.Call[[]byte](h.t.ctx, h.t.c.peers, node, "lobby_confirm", request)
	if refused := (*link.Error)(nil); errors.As(err, &refused) && refused.Code == link.CodeMethod {
		l.absent = true
		return nil, false, nil
	} else if err != nil {
		return nil, false, err
	}
	d := &oldDecoder{b: answer}
	_, agreed, newest := d.number(), d.number()&1 == 1, oldClaim{d.number(), d.number(), d.text(), d.text()}
	for n := 2 * d.number(); n > 0 && !d.bad; n-- { // marks
		d.number()
	}
	if d.bad {
		return nil, false, fmt.Errorf("the response of node %s is malformed", node)
	}
	l.newest = newest
	return d, agreed, nil
}

// readPart takes a piece of the log, and reports whether more follows.
func (l *oldLog) readPart(d *oldDecoder) (more bool) {
	flags := d.number()
	l.last = [2]uint64{d.number(), d.number()}
	_, _ = d.number(), d.number() // the log's base
	entry := func() (generation uint64) {
		const head = 1 + 8 + sha256.Size // version, Unix seconds, hash of the request
		generation, id, value := d.number(), d.text(), d.text()
		if words := strings.Fields(value); id == "" && len(words) > 1 {
			if l.owner = words[1]; words[0] != raftLobby {
				l.lobbies[words[0]] = true
			}
		} else if id != "" && len(value) > head && value[0] == 1 {
			at := time.Unix(int64(binary.BigEndian.Uint64([]byte(value[1:9]))), 0).UnixNano()
			l.keys = append(l.keys, lobby.Key{ID: []byte(id), Sum: []byte(value[9:head]), Match: value[head:], At: at})
		}
		return generation
	}
	entry() // the configuration as of the base
	for n := d.number(); n > 0 && !d.bad; n-- {
		l.last = [2]uint64{entry(), l.last[1] + 1}
	}
	return flags&2 != 0
}

// overKey is the key that says that all tickets of an old lobby were handed over.
func overKey(id string) []byte {
	h := sha256.Sum256([]byte("overtime lobby " + id))
	return h[:]
}

// collect returns nil once the tickets of an old lobby are here, or no node has them. Until then it prompts the node
// that runs that lobby, or else the one with the best copy, to hand them over.
func (h *handover) collect(id string, old []string) error {
	type request struct {
		Lobby string `json:"lobby"`
		Hand  bool   `json:"hand,omitempty"`
	}
	type backup struct {
		Epoch uint32 `json:"epoch"` // of the node's copy; 0 if it has none
		Runs  bool   `json:"runs"`
	}
	t, best, bestEpoch := h.t, "", uint32(0)
	if t.hasKey(overKey(id)) {
		return nil
	}
	pending := fmt.Errorf("%s has not handed over its tickets", id)
	for _, node := range old {
		b, err := peers.Call[backup](t.ctx, t.c.peers, node, "lobby_backup", request{Lobby: id})
		if err != nil {
			return err
		}
		if b.Runs { // it notices that it was replaced at its next request
			ctx, cancel := context.WithTimeout(t.ctx, 100*time.Millisecond)
			defer cancel()
			_, _ = peers.Call[peers.Nothing](ctx, t.c.peers, node, "lobby", oldRequest{Probe: true})
			return pending
		}
		if b.Epoch > bestEpoch {
			best, bestEpoch = node, b.Epoch
		}
	}
	if best == "" {
		return nil
	}
	_, err := peers.Call[backup](t.ctx, t.c.peers, best, "lobby_backup", request{Lobby: id, Hand: true})
	return errors.Join(pending, err)
}

// encodeOld encodes numbers as uvarints, and strings with their length before them.
func encodeOld(fields ...any) (b []byte) {
	for _, f := range fields {
		switch f := f.(type) {
		case int:
			b = binary.AppendUvarint(b, uint64(f))
		case uint64:
			b = binary.AppendUvarint(b, f)
		case string:
			b = append(binary.AppendUvarint(b, uint64(len(f))), f...)
		}
	}
	return b
}

// oldDecoder is the reverse. After the first error it yields zeros.
type oldDecoder struct {
	b   []byte
	bad bool
}

func (d *oldDecoder) number() uint64 {
	v, n := binary.Uvarint(d.b)
	if n <= 0 {
		d.b, d.bad = nil, true
		return 0
	}
	d.b = d.b[n:]
	return v
}

func (d *oldDecoder) text() (s string) {
	if n := d.number(); n <= uint64(len(d.b)) {
		s, d.b = string(d.b[:n]), d.b[n:]
	} else {
		d.b, d.bad = nil, true
	}
	return s
}

// oldRequest is what an old node asks of the lobby. One of its parts is set.
type oldRequest struct {
	Order   *oldOrder      `json:"order,omitempty"`
	Ticket  string         `json:"ticket,omitempty"`
	Explain string         `json:"explain,omitempty"`
	Create  *createRequest `json:"create,omitempty"`
	List    *List          `json:"list,omitempty"`
	Over    string         `json:"over,omitempty"` // this old lobby has handed over all its tickets
	Probe   bool           `json:"probe,omitempty"`
}

type oldOrder struct {
	Add    *Add
	Remove string
	Seat   *seatRequest
	Made   *struct{ Ticket, Match string } // the old lobby has created a match, and drops it if that is refused
	Adopt  *struct {
		Queue  string
		Ticket []byte // see matchmaker.ParseExport
	}
}

type oldResponse struct {
	Reply       oldReply                `json:"reply"`
	Ticket      *oldTicket              `json:"ticket,omitempty"`
	Explanation *matchmaker.Explanation `json:"explanation,omitempty"`
	Created     admin.Created           `json:"created"`
	Listed      struct {
		Listed
		Tickets []*oldTicket `json:"tickets"`
	} `json:"listed"`
}

type oldReply struct{ Code, Text, Ticket, Queue, Player, Match string }

type oldTicket struct {
	matchmaker.Ticket
	Queue  string
	Waited time.Duration
}

func oldTicketOf(t Ticket) *oldTicket {
	out := &oldTicket{Queue: t.Queue, Waited: t.Waited, Ticket: matchmaker.Ticket{
		ID: t.ID, State: t.State, Game: t.Game, Layout: t.Layout, Players: t.Players(), Since: time.Unix(0, t.Since),
		Assignment: matchmaker.Assignment{Match: t.Match, URL: t.URL}, Reason: t.Reason,
	}}
	for _, m := range t.Members {
		out.Teams = append(out.Teams, m.Team)
	}
	if t.Ended != 0 {
		out.Ended = time.Unix(0, t.Ended)
	}
	return out
}

// handleOld serves the request of an old node as if it had come through the API.
func (c *Controller) handleOld(ctx context.Context, _ string, in oldRequest) (out oldResponse, err error) {
	switch {
	case in.Order != nil:
		out.Reply, err = c.obeyOld(ctx, in.Order)
	case in.Ticket != "":
		var t Ticket
		t, err = c.Ticket(ctx, in.Ticket, 0)
		out.Ticket = oldTicketOf(t)
	case in.Explain != "":
		out.Explanation = new(matchmaker.Explanation)
		*out.Explanation, err = c.Explain(ctx, in.Explain)
	case in.Create != nil:
		out.Created, err = ask[admin.Created](ctx, c, "lobby_create", in.Create)
	case in.List != nil:
		out.Listed.Listed, err = c.List(ctx, *in.List)
		for _, t := range out.Listed.Listed.Tickets {
			out.Listed.Tickets = append(out.Listed.Tickets, oldTicketOf(t))
		}
	case in.Over != "":
		key := lobby.Key{ID: overKey(in.Over), Match: in.Over, At: time.Now().UnixNano()}
		_, err = ask[peers.Nothing](ctx, c, "lobby_merge", lobby.Merge{Keys: []lobby.Key{key}})
	}
	if errors.Is(err, admin.ErrDraining) && c.peers.Life().Err() != nil {
		err = errNotLeader
	}
	return out, err
}

func (c *Controller) obeyOld(ctx context.Context, o *oldOrder) (r oldReply, err error) {
	switch {
	case o.Add != nil:
		for _, p := range o.Add.Request.Players {
			o.Add.Members = append(o.Add.Members, lobby.Member{ID: p.ID})
		}
		var busy *matchmaker.BusyError
		if busy, err = c.Add(ctx, *o.Add); busy != nil {
			return oldReply{
				Code: peers.ErrorCode(err), Ticket: busy.Ticket, Queue: busy.Queue, Player: busy.Player,
			}, nil
		}
	case o.Remove != "":
		if err = c.Remove(ctx, o.Remove); errors.Is(err, admin.ErrTicket) { // its caller knows whether it is a retry
			return oldReply{Code: peers.ErrorCode(err), Text: err.Error()}, nil
		}
	case o.Seat != nil:
		r.Match, err = ask[string](ctx, c, "lobby_seat", o.Seat)
	case o.Made != nil:
		var t Ticket
		if t, err = c.Ticket(ctx, o.Made.Ticket, 0); err == nil && t.Match != o.Made.Match {
			r.Code = peers.ErrorCode(admin.ErrTicket)
		}
	case o.Adopt != nil:
		var t *lobby.Ticket
		if t, err = adopt(o.Adopt.Queue, o.Adopt.Ticket); err == nil {
			_, err = ask[peers.Nothing](ctx, c, "lobby_merge", lobby.Merge{Tickets: []*lobby.Ticket{t}})
		}
	}
	return r, err
}

// adopt converts a ticket that an old lobby hands over.
func adopt(queue string, exported []byte) (*lobby.Ticket, error) {
	x, r, err := matchmaker.ParseExport(time.Now(), exported)
	if err != nil {
		return nil, explained{err, admin.ErrTooLarge} // the only error after which the old node goes on
	}
	t := &lobby.Ticket{
		ID: x.ID, Queue: queue, State: x.State, Game: x.Game, Layout: x.Layout, Since: x.Since.UnixNano(),
		Match: x.Assignment.Match, URL: x.Assignment.URL, Reason: x.Reason,
	}
	for i, id := range x.Players {
		if t.Members = append(t.Members, lobby.Member{ID: id}); i < len(x.Teams) {
			t.Members[i].Team = x.Teams[i]
		}
	}
	if x.State != matchmaker.Waiting {
		t.Ended = x.Ended.UnixNano()
		return t, nil
	}
	t.Request, err = json.Marshal(r)
	return t, err
}

// handleOldMerge commits what an old lobby hands over. The leader takes it while it serves nothing else.
func (c *Controller) handleOldMerge(_ context.Context, _ string, in *lobby.Merge) (out peers.Nothing, err error) {
	t := c.leading()
	if t == nil {
		return out, errNotLeader
	}
	_, err = t.commit(lobby.Command{Merge: in})
	return out, err
}

// handleOldClaim votes for an old node that wants to continue an existing lobby: with a quorum it finds the leader's
// entry in its log, and hands the tickets over. There is no vote for a new lobby, which has no record yet.
func (c *Controller) handleOldClaim(_ context.Context, _ string, request []byte) ([]byte, error) {
	const kindClaim, agreed = 1, 1
	d := &oldDecoder{b: request}
	kind, _, x := d.number(), d.number(), oldClaim{d.number(), d.number(), d.text(), d.text()}
	if _, exists := c.router.Record(x.id); kind != kindClaim || !exists {
		return nil, admin.ErrInvalid
	}
	return encodeOld(kindClaim, agreed, x.generation, x.since, x.id, x.owner, 1, 0, 0), nil // one mark: an empty log
}

// handleOldBegin tells an old node that finds no lobby that one has begun, so that it asks no old node for another.
func (c *Controller) handleOldBegin(context.Context, string, peers.Nothing) (peers.Nothing, error) {
	return peers.Nothing{}, nil
}
