package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func noted(data string) []byte { return journal.AddNote([]byte(data), "Coins,Gold") }

func boardWrite(points int64) *Result {
	return &Result{Match: ScoreKey("k"), Scores: []Score{{"b", "p", points, false}}}
}

func refusedGrant() *Sending {
	g := sending(5, "p")
	g.Final, g.Refusal = true, StaleSave
	return g
}

// writeEveryKind stores all that schema 5 has no columns for.
func writeEveryKind(t *testing.T, s *Store) {
	x, ctx := &saver{T: t, s: s}, t.Context()
	lease := x.seat(x.offer("a"))
	for version, data := range []string{`{"Coins":1}`, `{"Coins":2}`} { // the second is deferred
		_, err := s.Save(ctx, &Save{Player: "p", Game: "g", Lease: lease, Version: int64(version + 1),
			Data: noted(data), Versions: Versions{"g": 3}}, false)
		check(t, err)
		x.seat(x.offer("b"))
	}
	g := sending(1, "p")
	g.Data, g.Release = noted(`{"Coins":5}`), map[uint32]uint32{1<<31 - 1: 2, 7: 1<<32 - 1}
	x.send(g, true, "")
	x.send(refusedGrant(), false, StaleSave)
	x.queue(100, 2*insertBatch)
	_, _, err := s.Score(ctx, boardWrite(1))
	check(t, errors.Join(err, s.Apply(ctx, duel("m", "p", "q"))))
	check(t, s.update(ctx, func(c *conn) {
		w := c.layout().insertRatingChanges([]playerChange{
			{RatingChange: RatingChange{9, SameParty, -5, -32768}, match: "m", player: "p"},
		})
		c.insert(w.head, w.rows, w.tail)
		if c.schema == PreviousSchema {
			c.exec(`UPDATE overtime_grants SET data = $1 WHERE id >= 100`, noted(`[1]`))
			c.exec(`INSERT INTO overtime_saves (player, game, data, match_id, lease, version, versions)
				VALUES ('p', 'binary', $1, '', 1, 1, '{"g":1}')`, []byte("{\t\r\r    \xff"))
		}
	}))
}

// readEveryKind calls next before each query.
func readEveryKind(t *testing.T, next func() *Store) (found []any) {
	ctx, p := t.Context(), []string{"p"}
	add := func(x any, err error) {
		t.Helper()
		check(t, err)
		found = append(found, x)
	}
	add(next().Saved(ctx, "p", "g"))
	add(next().Saved(ctx, "p", "binary"))
	add(next().Profile(ctx, "p"))
	add(next().GrantsOf(ctx, "p"))
	add(next().Grants(ctx, 0, []int64{1, 100}))
	add(next().WaitingFor(ctx, p))
	add(next().Backlogged(ctx, p))
	add(next().RatingChanges(ctx, "m", p))
	add(next().SampleSaves(ctx, "g", 20))
	return found
}

// assuming returns a function that makes a Store believe in a schema, as if another node had just changed it.
func assuming(s *Store, schema int64) func() *Store {
	return func() *Store {
		s.version.Store(schema)
		return s
	}
}

func wantOwnColumns(t *testing.T, s *Store) {
	t.Helper()
	check(t, s.view(t.Context(), func(c *conn) {
		for _, rows := range []string{
			`applied WHERE match_id LIKE '% %'`,
			`grants WHERE settled < 0 OR refusal_code LIKE '% %' OR substr(data, 2, 1) = tab`,
			`saves WHERE game_versions LIKE '% ' OR game <> 'binary' AND substr(data, 2, 1) = tab`,
			`leases WHERE versions LIKE '% ' OR substr(data, 2, 1) = tab`,
		} {
			args := slices.Repeat([]any{[]byte("\t")}, strings.Count(rows, "tab"))
			if c.row(`SELECT 1 FROM overtime_`+strings.Replace(rows, "tab", "$1", 1), args, new(int)) {
				t.Errorf("there are %s", rows)
			}
		}
	}))
}

// continueEveryKind checks what only writes can show of writeEveryKind.
func continueEveryKind(t *testing.T, next func() *Store) {
	ctx, repeat := t.Context(), refusedGrant()
	repeat.Refusal = ""
	(&saver{T: t, s: next()}).send(repeat, false, StaleSave)
	for points, want := range map[int64]Refusal{1: "", 2: KeyReused} {
		if written, why, err := next().Score(ctx, boardWrite(points)); written || why != want || err != nil {
			t.Errorf("%d points under a known key: %t, %q, %v", points, written, why, err)
		}
	}
	check(t, errors.Join(next().Prune(ctx), next().WriteDeferred(ctx, "p", "g")))
	want := Stored{Data: noted(`{"Coins":2}`), Versions: Versions{"g": 3}, Defaults: true}
	if got, err := next().Saved(ctx, "p", "g"); !reflect.DeepEqual(got, want) {
		t.Errorf("the deferred save is %+v, %v", got, err)
	}
	if changes, err := next().RatingChanges(ctx, "m", []string{"p"}); len(changes) != 2 {
		t.Errorf("rating changes: %v, %v", changes, err)
	}
	_, err := next().Advance(ctx, "p", "g", nil)
	check(t, err)
	if list, err := next().WaitingFor(ctx, []string{"p"}); len(list) != game.MaxWaitingGifts || list[0].ID != 100 {
		t.Errorf("on offer: %v, %v", list, err)
	}
}

func TestANewDatabaseHasColumnsForEverything(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s := open(t, address)
		writeEveryKind(t, s)
		wantOwnColumns(t, s)
		continueEveryKind(t, func() *Store { return s })
	})
}

func TestConfirmationKeepsEverything(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s := openUnconfirmed(t, address)
		writeEveryKind(t, s)
		before := readEveryKind(t, assuming(s, 5))
		check(t, confirm(t, open(t, address)))
		wantOwnColumns(t, s)
		if after := readEveryKind(t, assuming(s, 5)); !reflect.DeepEqual(after, before) {
			t.Errorf("before: %+v\nafter: %+v", before, after)
		}
		continueEveryKind(t, assuming(s, 5))
		if !s.Confirmed() {
			t.Error("a running node has not learnt of the confirmation")
		}

		err := s.view(t.Context(), func(c *conn) { c.row(versionQuery(5), nil, new(int)) })
		if err == nil || Transient(err) || !strings.Contains(err.Error(), "needs a later release") {
			t.Errorf("the first query of v0.6.0: %v", err)
		}
	})
}

// addSaves gives each of some players a save in schema 5. The last of every so many has a note.
func addSaves(t testing.TB, s *Store, count, every int) {
	var players, saves [][]any
	for i := range count {
		id, data := fmt.Sprintf("p%07d", i), []byte(`{"Coins":1}`)
		if (i+1)%every == 0 {
			data = noted(string(data))
		}
		players = append(players, []any{id, "", 1})
		saves = append(saves, []any{id, "g", data, "", 1, 1, `{"g":1} `})
	}
	check(t, s.update(t.Context(), func(c *conn) {
		c.insert(`INSERT INTO overtime_players (id, name, seen)`, players, "")
		c.insert(`INSERT INTO overtime_saves (player, game, data, match_id, lease, version, versions)`, saves, "")
	}))
}

func wantNotes(t testing.TB, s *Store, want int) {
	t.Helper()
	var got int
	check(t, s.view(t.Context(), func(c *conn) {
		c.row(`SELECT COUNT(*) FROM overtime_saves WHERE note = 'Coins,Gold' AND data = $1`,
			[]any{[]byte(`{"Coins":1}`)}, &got)
	}))
	if got != want {
		t.Errorf("%d saves have their note in its column, want %d", got, want)
	}
}

func TestConfirmationFindsNotesOnEveryPage(t *testing.T) {
	const saves = 5 * insertBatch
	for _, every := range []int{1, insertBatch + 1, saves} {
		storetest.Both(t, func(t *testing.T, address string) {
			s := openUnconfirmed(t, address)
			addSaves(t, s, saves, every)
			check(t, confirm(t, s))
			wantNotes(t, s, saves/every)
		})
	}
}

// BenchmarkConfirmation migrates from schema 5, with a note in every save. Ten times the saves should take at most
// twelve times as long.
func BenchmarkConfirmation(b *testing.B) {
	for _, db := range []struct {
		name    string
		address func(testing.TB) string
	}{{"sqlite", storetest.SQLite}, {"postgres", storetest.Postgres}} {
		for _, saves := range []int{10_000, 100_000} {
			b.Run(fmt.Sprintf("%s/%d", db.name, saves), func(b *testing.B) {
				for b.Loop() {
					b.StopTimer()
					s := openUnconfirmed(b, db.address(b))
					addSaves(b, s, saves, 1)
					if s.driver == postgres { // as autovacuum does within a minute
						check(b, s.view(b.Context(), func(c *conn) { c.exec(`ANALYZE overtime_saves`) }))
					}
					b.StartTimer()
					check(b, confirm(b, s))
					b.StopTimer()
					wantNotes(b, s, saves)
					b.StartTimer()
				}
			})
		}
	}
}

func TestCopyBetweenSchemas(t *testing.T) {
	from := openUnconfirmed(t, storetest.SQLite(t))
	writeEveryKind(t, from)
	before := readEveryKind(t, assuming(from, 5))
	migrate := func(t *testing.T, s *Store, schema int) {
		_, _, err := s.Migrate(t.Context(), "", MatchFormat(schema))
		check(t, err)
	}
	for _, c := range []struct{ source, target, want int }{
		{5, 0, 5}, {5, 6, 6}, {5, 7, 7}, {6, 0, 6}, {6, 5, 6}, {6, 7, 7}, {7, 0, 7}, {7, 6, 7},
	} {
		migrate(t, from, c.source)
		storetest.Both(t, func(t *testing.T, address string) {
			if c.target != 0 {
				migrate(t, open(t, address), c.target)
			}
			_, err := Copy(t.Context(), from, open(t, address))
			check(t, err)
			s := open(t, address)
			after := readEveryKind(t, assuming(s, 0))
			if s.Schema() != c.want || !reflect.DeepEqual(after, before) {
				t.Errorf("%+v: schema %d\nbefore: %+v\nafter: %+v", c, s.Schema(), before, after)
			}
			continueEveryKind(t, assuming(s, 0))
		})
	}
}

// The nodes have a role without DDL rights, and keep writing while the owner confirms without naming that role.
func TestConfirmationUnderLoad(t *testing.T) {
	ctx, owner, role := t.Context(), storetest.Postgres(t), storetest.Name()
	storetest.Exec(t, owner, `CREATE ROLE `+role+` LOGIN PASSWORD 'p'`)
	s := openUnconfirmed(t, owner)
	_, _, err := s.Migrate(ctx, role, 0)
	check(t, err)
	address := storetest.Edit(t, owner, func(u *url.URL) { u.User = url.UserPassword(role, "p") })
	if err := confirm(t, open(t, address)); err == nil || !strings.Contains(err.Error(), migrateAdvice) {
		t.Errorf("a confirmation by a node: %v", err)
	}
	var started, nodes sync.WaitGroup
	var confirmed atomic.Bool
	for _, player := range []string{"a", "b", "c", "d"} {
		node := open(t, address)
		_, lease, err := node.Enter(ctx, entrant(player, "", "g", "m"))
		check(t, err)
		started.Add(1)
		nodes.Go(func() {
			for round, after := 1, 0; after < 5; round++ {
				if round == 10 { // statements are prepared by now
					started.Done()
				} else if confirmed.Load() {
					after++
				}
				if err := playRound(ctx, node, player, lease, round); err != nil {
					t.Errorf("round %d: %v", round, err)
				}
			}
		})
	}
	started.Wait()
	for again := true; again; again = err != nil && Transient(err) {
		_, _, err = s.Migrate(ctx, "", journal.Latest())
	}
	confirmed.Store(true)
	nodes.Wait()
	check(t, err)
	wantOwnColumns(t, s)
}

func playRound(ctx context.Context, s *Store, player string, lease int64, round int) error {
	match, data := fmt.Sprint(player, round), noted(fmt.Sprintf(`{"Coins":%d}`, round))
	g := sending(GrantID(match), player)
	g.Data, g.Release = data, map[uint32]uint32{1: 1}
	added, _, grantErr := s.AddGrant(ctx, g)
	_, saveErr := s.Save(ctx, &Save{Player: player, Game: "g", Lease: lease, Version: int64(round), Data: data,
		Versions: Versions{"g": 1}}, false)
	stored, readErr := s.Saved(ctx, player, "g")
	err := errors.Join(grantErr, saveErr, readErr, s.Apply(ctx, duel(match, player, "z")), s.Ping(ctx))
	if err == nil && (!added || !bytes.Equal(stored.Data, data)) {
		return fmt.Errorf("grant added: %t, save: %q", added, stored.Data)
	}
	return err
}
