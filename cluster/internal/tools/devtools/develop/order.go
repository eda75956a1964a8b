package develop

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
)

// Variable is the environment variable with which overtime dev gives a program its Order, as JSON.
const Variable = "OVERTIME_DEV"

// Refused is the exit code of a program whose rules failed the rehearsal. It has said why.
const Refused = 3

// noSuchGame is the exit code of a program that lacks Order.Game.
const noSuchGame = 4

// RunCommand runs Order.Command with a cluster.Config and exits. Package cluster/server sets it; the overtime command
// links that package into programs that only call cluster.Run.
var RunCommand func(config any)

// lineEnd on standard input tells a program that what follows is not the end of the command, but its own. Any other line begins the round anew.
const lineEnd = "end"

// lineJump begins a line that has what the author has typed for Clock.Jump.
const lineJump = "jump "

// Moved is the kind of the report that the matches of a program are with the next one.
const Moved = "moved"

// Order is what overtime dev tells a program that it starts. The command and the program may be of different versions: what one does not know is left out.
type Order struct {
	Build   uint32   // number of the build, from 1
	Loads   []uint32 // builds whose matches it takes over
	Listen  string   // addresses of the node
	Admin   string
	Gossip  string
	Link    string
	Join    []string
	Secret  string // file with the key that signs players' tokens
	Reports string // URL that takes what the author must know
	States  string // folder where matches leave their states for the rehearsal of the next build, and recordings of their last minute
	Look    string // URL under which those can be looked at
	Replay  string // recording that is to be played at Listen, in place of a node
	Answer  string // file for what a replay of Replay finds out, in place of playing it at Listen

	PlayURL  string // where players connect to the command
	Console  string // address of the admin API, if the command was given one
	LogLevel string // if the command was given one
	Mute     string // written to standard output or error, it makes the command discard that stream until Unmute
	Unmute   string

	Literals string // URL that takes import paths as JSON, and answers with a literals.Set as a gob

	ScriptModule string // for a game in TypeScript, the hash under which the command serves the module of all such games

	Command []string // command of package cluster/server to run in place of a node, with its arguments
	Game    string   // if set and not among the program's games, the program exits with noSuchGame instead
}

// Matches is the folder for the recordings of a build.
func (o *Order) Matches() string {
	return filepath.Join(o.States, "matches", strconv.Itoa(int(o.Build)))
}

// Parse reads the order that this process was given; ok is false if there is none.
func Parse(text string) (o Order, ok bool, err error) {
	if text == "" {
		return o, false, nil
	}
	if err := json.Unmarshal([]byte(text), &o); err != nil {
		return o, false, fmt.Errorf("%s: %w", Variable, err)
	}
	return o, true, nil
}

// Report tells the author something. What cannot be delivered is lost with the command that would show it.
func (o *Order) Report(kind, text string) {
	r, err := http.Post(o.Reports+"?kind="+kind, "text/plain; charset=utf-8", strings.NewReader(text))
	if err == nil {
		r.Body.Close()
	}
}

// Clean removes the folder that the command has made, where it could not do so itself.
func (o *Order) Clean() {
	if strings.HasPrefix(filepath.Base(o.States), "overtime-dev-") {
		_ = os.RemoveAll(o.States)
	}
}

// Ahead tells the command which package has the rules of a game, and returns the hash under which browsers ask it for them. The command builds them
// when one does.
func (o *Order) Ahead(game, at string) (hash string) {
	hash = fmt.Sprintf("%s-%d-%s", game, o.Build, rand.Text()) // never the same again: browsers keep what they get
	_ = os.WriteFile(filepath.Join(o.States, "rules-"+hash), []byte(at), 0o600)
	return hash
}

// AnnounceAdmin tells the command at which address it is to serve this build's admin API.
func (o *Order) AnnounceAdmin(address string) error {
	return os.WriteFile(filepath.Join(o.States, fmt.Sprint("admin-", o.Build)), []byte(address), 0o600)
}

// AdoptKey replaces the key that the command has generated with the keys in a file. With create, a missing file gets
// the command's key instead.
func (o *Order) AdoptKey(file string, create bool) error {
	from, to := file, o.Secret
	if _, err := os.Stat(file); create && errors.Is(err, os.ErrNotExist) {
		from, to = to, from
	}
	keys, err := text.Read(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, keys, 0o600)
}

// note leaves for later builds which version of the rules a build has, as the author numbers them; version reads it.
func (o *Order) note(game string, version uint32) {
	_ = os.WriteFile(o.versionFile(game, o.Build), fmt.Append(nil, version), 0o600)
}

func (o *Order) version(game string, build uint32) (v uint32) {
	b, _ := os.ReadFile(o.versionFile(game, build))
	_, _ = fmt.Sscan(string(b), &v)
	return v
}

// isSuccessor reports whether a build has started after this one. A stored state may have a higher number from an
// earlier session.
func (o *Order) isSuccessor(game string, build uint32) bool {
	if build <= o.Build {
		return false
	}
	_, err := os.Stat(o.versionFile(game, build))
	return err == nil
}

func (o *Order) versionFile(game string, build uint32) string {
	return filepath.Join(o.States, fmt.Sprintf("%s.version-%d", game, build))
}
