package server_test

import (
	"context"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"github.com/overtime-server/overtime/cluster"
	_ "modernc.org/sqlite"
)

// passwordProviders returns the value of Config.SignIn, whose tokens are NAME:PASSWORD. See docs/start/recipes.md.
func passwordProviders(ctx context.Context, db *sql.DB) (map[string]cluster.SignIn, error) {
	_, err := db.ExecContext(ctx, `CREATE TABLE IF NOT EXISTS logins (
		name TEXT PRIMARY KEY, subject TEXT, salt TEXT, hash BLOB, debt INTEGER DEFAULT 0)`)
	form := regexp.MustCompile(`(?s)^(\w{3,20}):(.*)$`)
	running := make(chan struct{}, 2)
	provider := func(check func(context.Context, *sql.DB, string, string) (cluster.Account, error)) cluster.SignIn {
		return func(ctx context.Context, token string) (cluster.Account, error) {
			parts := form.FindStringSubmatch(token)
			if parts == nil {
				return cluster.Account{}, cluster.Refuse("a name has 3 to 20 letters or digits")
			}
			select {
			case running <- struct{}{}:
				defer func() { <-running }()
				return check(ctx, db, strings.ToLower(parts[1]), parts[2])
			default:
				return cluster.Account{}, cluster.Refuse("the server is busy, try again")
			}
		}
	}
	return map[string]cluster.SignIn{"register": provider(register), "password": provider(logIn)}, err
}

func register(ctx context.Context, db *sql.DB, name, password string) (cluster.Account, error) {
	if utf8.RuneCountInString(password) < 12 {
		return cluster.Account{}, cluster.Refuse("a password has at least 12 characters")
	}
	salt := rand.Text()
	hash, err := hashOf(password, salt)
	if err != nil {
		return cluster.Account{}, err
	}
	account := cluster.Account{Issuer: "password", Name: name}
	err = db.QueryRowContext(ctx, `INSERT INTO logins VALUES ($1, $2, $3, $4, 0)
		ON CONFLICT DO NOTHING RETURNING subject`, name, rand.Text(), salt, hash).Scan(&account.Subject)
	if errors.Is(err, sql.ErrNoRows) {
		return cluster.Account{}, cluster.Refuse("this name is taken")
	} else if err != nil {
		return cluster.Account{}, unavailable(err)
	}
	return account, nil
}

func hashOf(password, salt string) ([]byte, error) {
	return pbkdf2.Key(sha256.New, password, []byte(salt), 600_000, 32)
}

// unavailable tells the player to try again. Any other error refuses them.
func unavailable(err error) error { return fmt.Errorf("%w: %w", cluster.ErrProviderUnavailable, err) }

func logIn(ctx context.Context, db *sql.DB, name, password string) (cluster.Account, error) {
	wrong := cluster.Refuse("wrong name or password, or too many attempts")
	var subject, salt string
	var stored []byte
	// Each attempt adds a minute of debt. That allows five at once, and then one a minute.
	err := db.QueryRowContext(ctx, `UPDATE logins SET debt = max(debt, $1) + 60000
		WHERE name = $2 AND debt <= $1 + 240000 RETURNING subject, salt, hash`,
		time.Now().UnixMilli(), name).Scan(&subject, &salt, &stored)
	if errors.Is(err, sql.ErrNoRows) {
		return cluster.Account{}, wrong
	} else if err != nil {
		return cluster.Account{}, unavailable(err)
	}
	if hash, err := hashOf(password, salt); err != nil || subtle.ConstantTimeCompare(hash, stored) != 1 {
		return cluster.Account{}, wrong
	}
	if _, err := db.ExecContext(ctx, `UPDATE logins SET debt = 0 WHERE name = $1`, name); err != nil {
		return cluster.Account{}, unavailable(err)
	}
	return cluster.Account{Issuer: "password", Subject: subject, Name: name}, nil
}

func TestTheRecipeForPasswords(t *testing.T) {
	if testing.Short() {
		t.Skip("hashes passwords for seconds")
	}
	synctest.Test(t, func(t *testing.T) {
		db, err := sql.Open("sqlite", filepath.Join(t.TempDir(), "logins.db")+"?_pragma=busy_timeout(1000)")
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		providers, err := passwordProviders(t.Context(), db)
		if err != nil {
			t.Fatal(err)
		}
		ada, err := providers["register"](t.Context(), "Ada:twelve: or more")
		if err != nil || ada.Subject == "" {
			t.Fatalf("registering returned %v, %v", ada, err)
		}
		refuses := func(provider, token, reason string) {
			t.Helper()
			if _, err := providers[provider](t.Context(), token); !errors.Is(err, cluster.Refuse(reason)) {
				t.Errorf("%s with %q returned %v, want %q", provider, token, err, reason)
			}
		}
		refuses("register", "ADA:another password", "this name is taken")
		refuses("register", "bob:short", "a password has at least 12 characters")
		refuses("register", "no colon", "a name has 3 to 20 letters or digits")
		const wrong = "wrong name or password, or too many attempts"
		refuses("password", "bob:twelve: or more", wrong)
		for range 5 {
			refuses("password", "ada:another password", wrong)
		}
		refuses("password", "ada:twelve: or more", wrong)
		time.Sleep(time.Minute)
		for range 2 { // the first login clears the debt
			if again, err := providers["password"](t.Context(), "ada:twelve: or more"); err != nil || again != ada {
				t.Errorf("logging in returned %v, %v, want %v", again, err, ada)
			}
		}
	})
}
