package cluster

import (
	"bytes"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// Settings that have no effect, or another one than was meant, are logged.
func TestDoubtfulSettings(t *testing.T) {
	everybody := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("::/0")}
	for want, c := range map[string]Config{
		"without --webhook":    {Webhook: Webhook{SecretFile: "secret"}},
		"without --record":     {RecordMaxAge: time.Hour},
		"accepts only TLS":     {TLSCert: "crt", TLSKey: "key", Public: "http://play.example.com"},
		"trusts every address": {TrustedProxies: everybody},
		"":                     {TLSCert: "crt", TLSKey: "key", Public: "play.example.com", TrustedProxies: everybody[:1], Record: "r", RecordMaxAge: time.Hour},
		"want safe or a":       {TwoNodes: "both"},
	} {
		log := &bytes.Buffer{}
		c.Games, c.Log = testGames(), slog.New(slog.NewTextHandler(log, nil))
		_, err := c.withDefaults()
		if err != nil {
			log.WriteString(err.Error())
		}
		if said := log.String(); !strings.Contains(said, want) || want == "" && said != "" {
			t.Errorf("want %q: %s", want, said)
		}
	}
}

// Browsers write origins in small letters and without a slash; people copy them from the address bar.
func TestOriginsAsTheyAreCopied(t *testing.T) {
	c := Config{Games: testGames(), Origins: []string{"https://Play.Example.com/", " http://localhost:5173 "}}
	c, err := c.withDefaults()
	if want := []string{"https://play.example.com", "http://localhost:5173"}; err != nil || !slices.Equal(c.Origins, want) {
		t.Errorf("%q, %v; want %q", c.Origins, err, want)
	}
}

func TestStartRefusesToLeavePlayersBehind(t *testing.T) {
	cfg := Config{Games: testGames(), Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Data: t.TempDir(),
		Log: slog.New(slog.DiscardHandler)}
	run := func() error {
		n, err := Start(cfg)
		if err != nil {
			return err
		}
		if cfg.Store == "" {
			n.progress.SetName(t.Context(), "ada", "Ada")
		}
		return n.Stop(t.Context())
	}
	if err := run(); err != nil {
		t.Fatal(err)
	}
	cfg.Store = filepath.Join(t.TempDir(), "other.db")
	for range 2 {
		err := run()
		if err == nil || !strings.Contains(err.Error(), "copy-store") || !strings.Contains(err.Error(), "--new-store") {
			t.Fatalf("a start on an empty store: %v", err)
		}
	}
	for _, cfg.NewStore = range []bool{true, false} {
		if err := run(); err != nil {
			t.Errorf("with NewStore %v: %v", cfg.NewStore, err)
		}
	}
}
