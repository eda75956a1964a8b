package store

import (
	"database/sql"
	"encoding/json"
	"errors"
	"math"
	"os"
	"path"
	"reflect"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game/journal"
)

// thirdRelease holds databases of schema 1 that v0.3.0 wrote; see its README.md.
const thirdRelease = "../../../testdata/474c762/"

// fourthRelease holds those of schema 3 that v0.4.0 wrote. Package cluster opens the ones with checkpoints.
const fourthRelease = "../../../testdata/ba55478c/"

// fifthRelease holds those of schema 5 that v0.5.0 wrote.
const fifthRelease = "../../../testdata/b0b1f30e/"

// CheckChoice of commit b0b1f30e left the marker when it refused an empty store.
func TestReleasedRefusalLasts(t *testing.T) {
	data, _ := usedFolder(t)
	check(t, os.CopyFS(data, os.DirFS("testdata/b0b1f30e")))
	address := storetest.SQLite(t)
	check(t, open(t, address).SetName(t.Context(), "new", "New"))
	wantChoice(t, address, data, false, ErrLeftBehind)
}

func copySQLite(t *testing.T, sample string) (address string) {
	file, err := os.ReadFile(sample)
	check(t, err)
	address = storetest.SQLite(t)
	check(t, os.WriteFile(address, file, 0o600))
	return address
}

func TestOpensReleasedSQLite(t *testing.T) {
	for _, release := range []string{thirdRelease, fourthRelease, fifthRelease} {
		t.Run(path.Base(release), func(t *testing.T) {
			for confirm, want := range map[journal.Format]int{0: PreviousSchema, journal.Latest(): len(migrations)} {
				s := open(t, copySQLite(t, release+"data/players.db"))
				_, to, err := s.Migrate(t.Context(), "", confirm)
				if err != nil || to != want {
					t.Fatalf("confirmed %d: schema %d, %v", confirm, to, err)
				}
				checkRelease(t, s, release)
			}
		})
	}
}

// Commit c7010916 has migrated the database of v0.3.0 to schema 2.
func TestOpensSchema2(t *testing.T) {
	file, err := os.ReadFile("testdata/c7010916/players.db")
	check(t, err)
	address := storetest.SQLite(t)
	check(t, os.WriteFile(address, file, 0o600))
	checkRelease(t, convert(t, open(t, address)), thirdRelease)
}

func TestOpensPostgresOfThirdRelease(t *testing.T) {
	dump, err := os.ReadFile(thirdRelease + "postgres.sql")
	check(t, err)
	address := storetest.Postgres(t)
	db, err := sql.Open(postgres, address)
	check(t, err)
	defer db.Close()
	_, err = db.Exec(string(dump))
	check(t, err)

	dumping, err := db.Begin() // holds the lock that pg_dump takes
	check(t, err)
	_, err = dumping.Exec("LOCK TABLE overtime_scores IN ACCESS SHARE MODE")
	check(t, err)
	s := open(t, address)
	if _, _, err := s.Migrate(t.Context(), "", 0); sqlState(err) != "55P03" || !Transient(err) {
		t.Errorf("a migration during a dump should give way, and be retried: %v", err)
	}
	check(t, dumping.Rollback())
	checkRelease(t, convert(t, s), thirdRelease)
}

func checkRelease(t *testing.T, s *Store, release string) {
	var names map[string]string
	file, err := os.ReadFile(release + "names.json")
	check(t, errors.Join(err, json.Unmarshal(file, &names)))
	guest, account, rated := names["guest"], names["account"], names["rated"]
	lease := map[string]int64{
		thirdRelease: 7748535150226358984, fourthRelease: 5054054038660710400, fifthRelease: 992671042965675364,
	}[release]
	ctx := t.Context()
	wantRepeat(t, s.Apply(ctx, &Result{Match: rated, Round: 1, Scores: []Score{{"tally", "ada", 999, true}}}))
	entries, _, err := s.Board(ctx, Board{Name: "tally"}, "", 10)
	want := []Entry{{1, account, "Bo", 120, 1, false, ""}, {2, "ada", "Ada", 101, 3, true, ""}}
	if !reflect.DeepEqual(entries, want) {
		t.Errorf("board %+v, error %v", entries, err)
	}
	ada := profile(t, s, "ada")
	saves := map[string][]byte{"tally": []byte("+3+5+1+0"), "slow-tally": []byte("+7")}
	if !reflect.DeepEqual(ada.Saves, saves) || math.Round(ada.Ratings["ranked"]) != 895 || ada.Seen.Year() != 2000 {
		t.Errorf("profile %+v", ada)
	}
	h, err := s.Holders(ctx, "ada", "tally")
	held := h.Leases
	if len(held) != 1 || held[0].Lease != lease || held[0].Match == "" {
		t.Errorf("leases %+v, error %v", held, err)
	}
	wantVersion := int64(1)
	if release == fifthRelease {
		wantVersion = 1439259044546265332
	}
	bans, version, err := s.Bans(ctx, 0)
	if !reflect.DeepEqual(bans, map[string]Ban{"mallory": {Reason: "cheating"}}) || version != wantVersion {
		t.Errorf("bans %+v of version %d, error %v", bans, version, err)
	}

	// The guest has signed in, so a late result of theirs goes to the account.
	check(t, s.Apply(ctx, &Result{Match: "late", Round: 1, Scores: []Score{{"tally", guest, 5, false}}}))
	if bo := profile(t, s, account); bo.Scores["tally"] != 125 || string(bo.Saves["tally"]) != "+20" {
		t.Errorf("profile %+v", bo)
	}
}
