package store

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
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

// writeEveryKind stores all that schema 5 has no columns for. v0.9.0 ran it on that schema for openEveryKind.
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
		w := insertRatingChanges([]playerChange{
			{RatingChange: RatingChange{9, SameParty, -5, -32768}, match: "m", player: "p"},
		})
		c.insert(w.head, w.rows, w.tail)
	}))
}

func readEveryKind(t *testing.T, s *Store) (found []any) {
	ctx, p := t.Context(), []string{"p"}
	add := func(x any, err error) {
		t.Helper()
		check(t, err)
		found = append(found, x)
	}
	add(s.Saved(ctx, "p", "g"))
	add(s.Saved(ctx, "p", "binary"))
	add(s.Profile(ctx, "p"))
	add(s.GrantsOf(ctx, "p"))
	add(s.Grants(ctx, 0, []int64{1, 100}))
	add(s.WaitingFor(ctx, p))
	add(s.Backlogged(ctx, p))
	add(s.RatingChanges(ctx, "m", p))
	add(s.SampleSaves(ctx, "g", 20))
	return found
}

// runAsIs runs statements whatever the schema.
func runAsIs(t testing.TB, s *Store, f func(*conn)) {
	t.Helper()
	check(t, s.run(t.Context(), s.write, func(c *conn) { c.transact(beginWrite[s.driver], f) }))
}

// openSchema gives an empty database the tables of an old schema.
func openSchema(t testing.TB, address string, schema int) *Store {
	s := open(t, address)
	runAsIs(t, s, func(c *conn) {
		c.exec(`CREATE TABLE overtime_migrations (number BIGINT PRIMARY KEY)`)
		c.migrateTo(schema)
	})
	return s
}

// openEveryKind returns a database of schema 5, 6 or 7 with what writeEveryKind has left in schema 5. In addition, its
// backlog has notes, and it has a binary save that only resembles one with a note.
func openEveryKind(t *testing.T, address string, schema int) *Store {
	file, err := os.ReadFile("testdata/dfba0691/schema5.jsonl")
	check(t, err)
	in, _, err := openExport(bytes.NewReader(file))
	check(t, err)
	s := openSchema(t, address, 5)
	runAsIs(t, s, func(c *conn) {
		_, err := readExport(in, func(table string, columns []string, batch [][]any) error {
			c.insert(`INSERT INTO `+table+` (`+strings.Join(columns, ", ")+`)`, batch, "")
			return c.err
		})
		c.fail(err)
		c.exec(`UPDATE overtime_applied SET applied = $1`, now()-backdating.Milliseconds()) // not yet to be pruned
		c.schema = 5
		c.migrateTo(schema)
	})
	return s
}

func convert(t testing.TB, s *Store) *Store {
	t.Helper()
	_, _, err := s.Migrate(t.Context(), "", 0)
	check(t, err)
	return s
}

// wantEveryKind compares results of readEveryKind with the last of those that v0.9.0 got from schema 5.
func wantEveryKind(t *testing.T, found ...any) {
	t.Helper()
	var want []json.RawMessage
	file, err := os.ReadFile("testdata/dfba0691/schema5-read.json")
	check(t, errors.Join(err, json.Unmarshal(file, &want)))
	for i, text := range want[len(want)-len(found):] {
		value := reflect.New(reflect.TypeOf(found[i])).Interface()
		check(t, json.Unmarshal(text, value))
		before, _ := json.Marshal(value)
		if after, _ := json.Marshal(found[i]); !bytes.Equal(after, before) {
			t.Errorf("before: %s\nafter: %s", before, after)
		}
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
func continueEveryKind(t *testing.T, s *Store) {
	ctx, repeat := t.Context(), refusedGrant()
	repeat.Refusal = ""
	(&saver{T: t, s: s}).send(repeat, false, StaleSave)
	for points, want := range map[int64]Refusal{1: "", 2: KeyReused} {
		if written, why, err := s.Score(ctx, boardWrite(points)); written || why != want || err != nil {
			t.Errorf("%d points under a known key: %t, %q, %v", points, written, why, err)
		}
	}
	check(t, errors.Join(s.Prune(ctx), s.WriteDeferred(ctx, "p", "g")))
	want := Stored{Data: noted(`{"Coins":2}`), Versions: Versions{"g": 3}, Defaults: true}
	if got, err := s.Saved(ctx, "p", "g"); !reflect.DeepEqual(got, want) {
		t.Errorf("the deferred save is %+v, %v", got, err)
	}
	if changes, err := s.RatingChanges(ctx, "m", []string{"p"}); len(changes) != 2 {
		t.Errorf("rating changes: %v, %v", changes, err)
	}
	_, err := s.Advance(ctx, "p", "g", nil)
	check(t, err)
	if list, err := s.WaitingFor(ctx, []string{"p"}); len(list) != game.MaxWaitingGifts || list[0].ID != 100 {
		t.Errorf("on offer: %v, %v", list, err)
	}
}

func TestANewDatabaseHasColumnsForEverything(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s := open(t, address)
		writeEveryKind(t, s)
		wantOwnColumns(t, s)
		continueEveryKind(t, s)
	})
}

func TestConversionKeepsEverything(t *testing.T) {
	for schema := 5; schema < PreviousSchema; schema++ {
		storetest.Both(t, func(t *testing.T, address string) {
			s := openEveryKind(t, address, schema)
			reader, err := OpenAsIs(address)
			check(t, err)
			defer reader.Close()
			sample, err := reader.SampleSaves(t.Context(), "g", 20)
			check(t, err)
			wantEveryKind(t, sample)
			if err := s.TryWrite(t.Context()); !errors.Is(err, ErrOldSchema) || s.Schema() != schema {
				t.Fatalf("a write to schema %d, which is now %d: %v", schema, s.Schema(), err)
			}

			convert(t, open(t, address))
			wantOwnColumns(t, s)
			wantEveryKind(t, readEveryKind(t, s)...)
			continueEveryKind(t, s)
			if s.Schema() != PreviousSchema || !s.Confirmed() {
				t.Errorf("a running node finds schema %d, confirmed %t", s.Schema(), s.Confirmed())
			}
			err = s.view(t.Context(), func(c *conn) { c.row(versionQuery(5), nil, new(int)) })
			if err == nil || Transient(err) || !strings.Contains(err.Error(), "needs a later release") {
				t.Errorf("the first query of v0.6.0: %v", err)
			}
		})
	}
}

func TestInterruptedConversionChangesNothing(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s := openEveryKind(t, address, 5)
		var before, after bytes.Buffer
		_, err := s.Export(t.Context(), &before)
		check(t, err)
		runAsIs(t, s, func(c *conn) { c.exec(`CREATE TABLE overtime_audit (in_the_way BIGINT)`) }) // of schema 8
		if _, _, err := s.Migrate(t.Context(), "", 0); err == nil {
			t.Fatal("the conversion has succeeded")
		}
		if _, err := s.Export(t.Context(), &after); err != nil || after.String() != before.String() {
			t.Errorf("the data has changed: %v", err)
		}
		runAsIs(t, s, func(c *conn) { c.exec(`DROP TABLE overtime_audit`) })
		wantEveryKind(t, readEveryKind(t, convert(t, s))...)
	})
}

// v0.4.0 signed guests in and deleted players without a thought for their grants.
func TestConversionRepairsGrants(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s := openSchema(t, address, 5)
		runAsIs(t, s, func(c *conn) {
			c.exec(`INSERT INTO overtime_players (id, name, seen, moved_to)
				VALUES ('p', '', 1, 'account'), ('account', '', 1, '')`)
			c.exec(`INSERT INTO overtime_grants (id, player, game, kind, sent, settled)
				VALUES (2, 'p', 'g', 'gold', 1, 0), (3, 'deleted', 'g', 'gold', 1, 0)`)
		})
		check(t, convert(t, s).SetName(t.Context(), "deleted", "Back"))
		list, err := s.WaitingFor(t.Context(), []string{"account", "deleted"})
		if err != nil || len(list) != 1 || list[0].ID != 2 || list[0].Player != "account" {
			t.Errorf("waiting: %+v, %v", list, err)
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
	runAsIs(t, s, func(c *conn) {
		c.insert(`INSERT INTO overtime_players (id, name, seen)`, players, "")
		c.insert(`INSERT INTO overtime_saves (player, game, data, match_id, lease, version, versions)`, saves, "")
	})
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

func TestConversionFindsNotesOnEveryPage(t *testing.T) {
	const saves = 5 * insertBatch
	for _, every := range []int{1, insertBatch + 1, saves} {
		storetest.Both(t, func(t *testing.T, address string) {
			s := openSchema(t, address, 5)
			addSaves(t, s, saves, every)
			check(t, confirm(t, s))
			wantNotes(t, s, saves/every)
		})
	}
}

// BenchmarkConversion migrates from schema 5, with a note in every save. Ten times the saves should take at most
// twelve times as long.
func BenchmarkConversion(b *testing.B) {
	for _, db := range []struct {
		name    string
		address func(testing.TB) string
	}{{"sqlite", storetest.SQLite}, {"postgres", storetest.Postgres}} {
		for _, saves := range []int{10_000, 100_000} {
			b.Run(fmt.Sprintf("%s/%d", db.name, saves), func(b *testing.B) {
				for b.Loop() {
					b.StopTimer()
					s := openSchema(b, db.address(b), 5)
					addSaves(b, s, saves, 1)
					if s.driver == postgres { // as autovacuum does within a minute
						runAsIs(b, s, func(c *conn) { c.exec(`ANALYZE overtime_saves`) })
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
	const previous = PreviousSchema
	newest := len(migrations)
	for _, c := range []struct{ source, target, want int }{
		{5, 0, previous}, {5, 5, previous}, {5, newest, newest}, {6, 0, previous}, {7, 6, previous},
		{previous, 0, previous}, {previous, newest, newest}, {newest, 0, newest}, {newest, 5, newest},
	} {
		from := openEveryKind(t, storetest.SQLite(t), c.source)
		storetest.Both(t, func(t *testing.T, address string) {
			if c.target != 0 {
				openSchema(t, address, c.target)
			}
			_, err := Copy(t.Context(), from, open(t, address))
			check(t, err)
			s := open(t, address)
			wantEveryKind(t, readEveryKind(t, s)...)
			_ = from.Ping(t.Context()) // which fails for an old schema
			if s.Schema() != c.want || from.Schema() != c.source {
				t.Errorf("%+v: the target has schema %d, and the source %d", c, s.Schema(), from.Schema())
			}
			continueEveryKind(t, s)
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
