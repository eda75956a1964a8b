package develop

import (
	"log/slog"
	"strings"
	"testing"
)

func TestLoggerLeavesOutWhatReloadsCause(t *testing.T) {
	var out strings.Builder
	log := new(Order).Logger(slog.New(slog.NewTextHandler(&out, nil)))
	log.Info("node ready")
	log.Warn("peer unreachable", "peer", "the build before")
	log.Warn("tick is late")
	if strings.Count(out.String(), "\n") != 1 || !strings.Contains(out.String(), "tick is late") {
		t.Errorf("logged:\n%s", &out)
	}
}
