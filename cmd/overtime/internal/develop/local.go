package develop

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"path"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/localgame"
)

// localFiles serves the files of the local game. It builds them when a page asks, so reloads do not wait.
type localFiles struct {
	d *developer

	mu    sync.Mutex // guards the following, and is held during a build
	of    *program   // that ran when they were built
	files map[string][]byte
}

func (l *localFiles) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	files, err := l.newest(r.Context())
	if err != nil {
		if r.Context().Err() == nil {
			l.d.say("", "no local match: %v", err)
		}
		http.Error(w, "the local game does not build", http.StatusNotFound)
		return
	}
	file := files[r.URL.Path[1:]]
	if file == nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Cache-Control", "no-store")
	http.ServeContent(w, r, path.Base(r.URL.Path), time.Time{}, bytes.NewReader(file))
}

func (l *localFiles) newest(ctx context.Context) (files map[string][]byte, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	d, now := l.d, l.d.playing()
	if l.files != nil && l.of == now {
		return l.files, nil
	}
	say := func(format string, args ...any) { d.say("", format, args...) }
	files, err = localgame.Builder{Project: d.Project, Predictor: &d.Predictor, Say: say}.Build(ctx, nil)
	if files == nil && err == nil {
		err = errors.New(localgame.HowToAsk)
	}
	l.of, l.files = now, files
	return files, err
}
