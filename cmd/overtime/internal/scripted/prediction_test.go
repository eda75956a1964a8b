package scripted

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// predictingGame returns the folder of a game with a secret, whose list has a show tag.
func predictingGame(t *testing.T, show string) string {
	tools, _ := filepath.Abs("../../../../game/script/node_modules/esbuild")
	if _, err := os.Stat(tools); err != nil {
		t.Skip("needs Node.js and esbuild: make test")
	}
	dir := t.TempDir()
	err := errors.Join(
		os.MkdirAll(filepath.Join(dir, "node_modules", "overtime"), 0o755),
		os.Symlink(tools, filepath.Join(dir, "node_modules", "esbuild")),
		os.WriteFile(filepath.Join(dir, "word.server.ts"), []byte(`export const word = 'swordfish';`), 0o644),
		os.WriteFile(filepath.Join(dir, "game.ts"), []byte(`import * as o from 'overtime/game';
import { word } from './word.server';
const Ball = o.struct('Ball', { id: o.uint32.show('id'), x: o.float.show('linear') });
export default o.rules(o.struct('Match', { balls: o.list(Ball).show('`+show+`'), word: o.string }), {
  def: { name: 'balls', version: 1 }, start(m) { m.word = word; }, step() {} });`), 0o644),
	)
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// downloads builds a game, and returns the files of its prediction by name.
func downloads(t *testing.T, source string, p *Predictor) (map[string]string, error) {
	out := filepath.Join(t.TempDir(), "dist")
	o := Options{Log: slog.New(slog.DiscardHandler), Predictor: p}
	if err := Build(t.Context(), source, out, "", o); err != nil {
		return nil, err
	}
	g, err := Open(out, o)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	files := map[string]string{}
	names, _ := fs.Glob(g.Config.Rules, "*.gz")
	for _, name := range names {
		zipped, _ := fs.ReadFile(g.Config.Rules, name)
		r, err := gzip.NewReader(bytes.NewReader(zipped))
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(r)
		files[name] = string(text)
	}
	return files, nil
}

func TestOnlyAPredictingGameShipsLogic(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	if files, err := downloads(t, predictingGame(t, "all"), &Predictor{}); err != nil || len(files) > 0 {
		t.Errorf("a game that does not predict: %d files, %v", len(files), err)
	}
	source := predictingGame(t, "predict")
	if files, err := downloads(t, source, nil); err != nil || len(files) > 0 {
		t.Errorf("without prediction: %d files, %v", len(files), err)
	}
	self, _ := os.Executable()
	for folder, cause := range map[string]string{"": "-trimpath", source: "cannot be compiled: in " + source} {
		_, err := downloads(t, source, &Predictor{Source: func() string { return folder }})
		if !errors.Is(err, ErrNoModule) || !strings.Contains(err.Error(), cause) ||
			!strings.Contains(err.Error(), "copy bin/"+ModuleFile+" to "+filepath.Dir(self)) {
			t.Errorf("without the module: %v", err)
		}
	}
	if err := os.WriteFile(filepath.Join(source, "node_modules/overtime", ModuleFile), []byte("m"), 0o644); err != nil {
		t.Fatal(err)
	}
	files, err := downloads(t, source, &Predictor{})
	code := files["balls.predict.js.gz"]
	if err != nil || files["balls.predict.wasm.gz"] != "m" || len(files) != 2 || !strings.Contains(code, `"Ball"`) ||
		strings.Contains(code, "swordfish") {
		t.Errorf("%v: %.200q", err, files)
	}
}

func TestCopiesWithoutTheLocalModuleSayHowToAddIt(t *testing.T) {
	source := t.TempDir()
	installed := filepath.Join(source, "node_modules", "overtime")
	err := errors.Join(os.MkdirAll(installed, 0o755), os.WriteFile(filepath.Join(installed, ModuleFile), nil, 0o644))
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = Predictor{}.LocalModule(t.Context(), source)
	if !errors.Is(err, ErrNoModule) || !strings.Contains(err.Error(), "make npm GAME="+strconv.Quote(source)) {
		t.Error(err)
	}
}
