package develop

import (
	"crypto/rand"
	"encoding/gob"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/enums"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/game/literals"
)

// errOtherGenerators says that a program would write its types without their enums and constants.
var errOtherGenerators = errors.New("the game depends on an older version of Overtime than this command: " +
	`use "go tool overtime", or upgrade it in go.mod`)

// answerLiterals answers the question of a game's program for the enums and constants in its source; see Order.Literals
// in package cluster/internal/tools/devtools/develop. The program gets the error too.
func answerLiterals(w http.ResponseWriter, r *http.Request, p *project.Project) error {
	var paths []string
	var set literals.Set
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 16<<20)).Decode(&paths)
	if err == nil {
		set, err = enums.Read(r.Context(), p, paths)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return err
	}
	return gob.NewEncoder(w).Encode(set)
}

// serveLiterals answers one program, on loopback. stop returns the error of the answer, or errOtherGenerators if the
// program has not asked.
func serveLiterals(p *project.Project) (url string, stop func() error, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	var mu sync.Mutex
	outcome := errOtherGenerators
	path, mux := "/"+rand.Text(), http.NewServeMux()
	mux.HandleFunc("POST "+path, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock() // before the response, after which the program may exit
		defer mu.Unlock()
		outcome = answerLiterals(w, r, p)
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: time.Minute}
	go server.Serve(l) // until stop
	return "http://" + l.Addr().String() + path, func() error {
		_ = server.Close()
		mu.Lock()
		defer mu.Unlock()
		return outcome
	}, nil
}
