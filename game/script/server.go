package script

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/backend"
	"github.com/overtime-server/overtime/game/script/internal/bundle"
	"github.com/overtime-server/overtime/game/script/internal/child"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/structs"
)

// serverFlags limit the garbage on the heap. By default, open streams leave more of it than they hold themselves.
var serverFlags = []string{"--max-semi-space-size=2", "--heap-growing-percent=30"}

// A Refusal is the error of a function of server.ts that has returned refuse(text).
type Refusal = backend.Refusal

// An Exception is the error of one that has thrown. It begins with the author's lines.
type Exception = backend.Exception

// An Answerer runs a method of the node of overtime/server, on any goroutine; see js/server/link.ts. ctx has the values
// of the call that asks, and ends with the Server.
type Answerer = func(ctx context.Context, method string, fields json.RawMessage) (answer any)

// A Server is a game's server.ts, in supervised processes of Node.js. Any goroutine may use it.
type Server struct {
	// Config has the fields of the argument of server(...) as JSON. A function is a string. The field services has the
	// concurrency of each by its name, and signIn the names of the providers.
	Config map[string]json.RawMessage

	services []declaration.Service
	process  *backend.Supervisor
}

// StartServer runs the server.ts of a folder that Build has written, with the environment and the working directory of
// this process. It returns nil if the game has none. The error says that Node.js is missing, or names a mistake.
func StartServer(dir string, o Options, answer Answerer) (*Server, error) {
	dir, err := filepath.Abs(filepath.Join(dir, bundle.ServerFolder))
	if err != nil {
		return nil, err
	}
	program, err := os.ReadFile(filepath.Join(dir, bundle.Backend))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil { // a deploy may point a link elsewhere
		return nil, err
	}
	code, codeErr := os.ReadFile(filepath.Join(dir, bundle.Server))
	sourceMap, mapErr := os.ReadFile(filepath.Join(dir, bundle.Server+".map"))
	if err := errors.Join(codeErr, mapErr); err != nil {
		return nil, err
	}
	node, err := o.node()
	if err != nil {
		return nil, err
	}
	s := &Server{}
	var types []byte
	s.process, err = backend.Start(backend.Config{
		Log: o.Log, Output: cmp.Or(o.Stderr, io.Discard), Code: code, Map: sourceMap, Concurrency: s.concurrency,
		Answer: answer,
		Command: func() *exec.Cmd {
			return child.Command(node, serverFlags, program, filepath.Join(dir, bundle.Server))
		},
		Accept: func(text []byte) error {
			var d struct {
				Types  json.RawMessage
				Config map[string]json.RawMessage
			}
			if err := json.Unmarshal(text, &d); err != nil {
				return fmt.Errorf("the declaration of server.ts is malformed: %w", err)
			}
			if types == nil {
				types, s.Config = d.Types, d.Config
				return s.readServices(types)
			}
			if !bytes.Equal(d.Types, types) {
				return errors.New("the services of server.ts have changed since the node started: restart the node")
			}
			return nil
		},
	})
	if err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Server) readServices(types []byte) error {
	declared, err := declaration.Parse(types)
	if err != nil {
		return fmt.Errorf("server.ts: %w", err)
	}
	s.services = declared.Services
	return nil
}

// concurrency returns how many calls of a function a node runs at once. Hooks count like a service without the option.
func (s *Server) concurrency(function string) int {
	const standard = 64 // see cluster.Service
	if function == backend.Handler {
		return backend.MaxCalls
	}
	var services map[string]int
	_ = json.Unmarshal(s.Config["services"], &services) // js/node/functions.ts has checked it
	if name, ok := strings.CutPrefix(function, "service "); ok {
		return cmp.Or(services[name], standard)
	}
	return standard
}

// Status is like [Program.Status].
func (s *Server) Status() Status { return s.process.Status() }

// PIDs is like [Program.PIDs].
func (s *Server) PIDs() []int { return s.process.PIDs() }

// Close ends the processes, and waits for that. Calls then fail.
func (s *Server) Close() { s.process.Close() }

// Call runs onAuth, onResult, onDelete or "signIn NAME", and decodes its value into result; see js/node/functions.ts.
// The function runs again if its process ends. When ctx ends, Call aborts the function's signal, and returns at once.
func (s *Server) Call(ctx context.Context, function string, argument, result any) error {
	var value []byte
	done := make(chan error, 1)
	go func() { // the supervisor bounds these
		var err error
		value, err = s.process.Call(ctx, function, argument)
		done <- err
	}()
	select {
	case <-ctx.Done():
		return fmt.Errorf("%s in server.ts has not returned: %w", function, ctx.Err())
	case err := <-done:
		if err != nil {
			return err
		}
	}
	if err := json.Unmarshal(value, result); err != nil {
		return fmt.Errorf("%s in server.ts has a result that does not fit: %w", function, err)
	}
	return nil
}

// RoundTrip passes a request to the routes, at most once; see js/node/http.ts. It waits while no process runs. The end
// of the request's context aborts its signal. The caller must close the body of the response.
func (s *Server) RoundTrip(r *http.Request) (*http.Response, error) { return s.process.RoundTrip(r) }

// A ServiceCall is one call of a service.
type ServiceCall struct {
	Service, Key, Match, Game string
	Request                   []byte // as the game has encoded it

	// Unread is called if the service's type cannot hold all of the request. Its error, if any, ends the call.
	Unread func() error
}

// Serve is the function of a service in Config, with the outcomes of one in Go: the error of a refusal has its text,
// and an exception is a panic, which names the author's line. When ctx ends, Serve still waits for the function.
func (s *Server) Serve(ctx context.Context, c ServiceCall) (reply []byte, err error) {
	i := slices.IndexFunc(s.services, func(x declaration.Service) bool { return x.Name == c.Service })
	if i < 0 {
		return nil, fmt.Errorf("%w: server.ts has no service %s", game.ErrCallUnknown, c.Service)
	}
	request, err := copyRequest(s.services[i].Request, c)
	if err != nil {
		return nil, err
	}
	value, err := s.process.Call(ctx, "service "+c.Service,
		map[string]any{"request": request, "key": c.Key, "match": c.Match, "game": c.Game})
	if _, refused := errors.AsType[Refusal](err); refused {
		return nil, err
	}
	if err != nil && ctx.Err() != nil { // such as the exception of an aborted fetch
		return nil, ctx.Err()
	}
	if _, thrown := errors.AsType[backend.Exception](err); thrown {
		panic(err)
	}
	if err == nil {
		reply, err = encodeReply(s.services[i].Reply, value)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: service %s: %w", game.ErrCallUnknown, c.Service, err)
	}
	return reply, nil
}

// copyRequest returns a request as package copying writes it.
func copyRequest(t *copying.Type, c ServiceCall) ([]byte, error) {
	request := t.New()
	err := cmp.Or(structs.Unmarshal(c.Request, t.Value(request).Addr().Interface()), t.Check(request))
	if err != nil || len(structs.DynamicDropped(t.Go, c.Request)) > 0 {
		if err := c.Unread(); err != nil {
			return nil, err
		}
	}
	if err != nil { // another version has made it, and may have run it
		return nil, fmt.Errorf("%w: request of service %s: %w", game.ErrCallUnknown, c.Service, err)
	}
	var w copying.Writer
	t.Write(&w, request)
	return w.Bytes, nil
}

// encodeReply returns what the game decodes.
func encodeReply(t *copying.Type, value []byte) ([]byte, error) {
	var r copying.Reader
	if err := json.Unmarshal(value, &r.Bytes); err != nil {
		return nil, err
	}
	reply := t.New()
	t.Read(&r, reply)
	return structs.Marshal(t.Value(reply).Interface())
}
