package local

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"strings"
	"syscall/js"

	"github.com/overtime-server/overtime/game"
)

// Serve gives the worker's script the function that opens a match of a game, and never returns. The objects that the
// two exchange are declared in netcode/web/src/local/module.ts.
func Serve(def game.Def) {
	js.Global().Call("overtimeReady", map[string]any{
		"storage": cmp.Or(def.SaveName, def.Name),
		"open": js.FuncOf(func(_ js.Value, args []js.Value) any {
			go open(def, args[0])
			return nil
		}),
	})
	select {}
}

func open(def game.Def, host js.Value) {
	cfg := Config{
		Game: def, Stored: map[string][]byte{},
		Log: slog.New(slog.NewTextHandler(os.Stderr, nil)),
		Store: func(changes map[string][]byte) {
			list := make([]any, 0, len(changes))
			for name, value := range changes {
				list = append(list, []any{name, BytesToJS(value)})
			}
			host.Call("store", list)
		},
		Services: strings.Fields(host.Get("services").String()),
		Serve: func(ctx context.Context, service string, request []byte) ([]byte, error) {
			return call(ctx, host, service, request)
		},
	}
	for i, stored := 0, host.Get("stored"); i < stored.Length(); i++ {
		cfg.Stored[stored.Index(i).Index(0).String()] = BytesFromJS(stored.Index(i).Index(1))
	}
	var m *Match
	err := decode(host.Get("options").String(), &cfg.Options)
	if err == nil {
		m, err = Open(cfg)
	}
	if err != nil {
		host.Call("failed", err.Error())
		return
	}
	host.Call("opened", expose(m))
}

func call(ctx context.Context, host js.Value, service string, request []byte) (reply []byte, err error) {
	answered := make(chan [2]js.Value, 1)
	var answer js.Func
	answer = js.FuncOf(func(_ js.Value, args []js.Value) any {
		answer.Release()
		answered <- [2]js.Value(args)
		return nil
	})
	host.Call("call", service, string(request), answer)
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case a := <-answered:
		if a[1].Truthy() {
			return nil, errors.New(a[0].String())
		}
		return []byte(a[0].String()), nil
	}
}

// expose returns a match as an object, whose functions are released when it is closed. None of them blocks.
func expose(m *Match) map[string]any {
	object := map[string]any{"id": m.ID(), "continued": m.Continued, "map": BytesToJS(m.Map())}
	if m.Unloadable != nil {
		object["unloadable"] = m.Unloadable.Error()
	}
	players, _ := json.Marshal(m.Players()) // texts and numbers
	object["players"] = string(players)
	var functions []js.Func
	method := func(name string, f func(args []js.Value) any) {
		functions = append(functions, js.FuncOf(func(_ js.Value, args []js.Value) any { return f(args) }))
		object[name] = functions[len(functions)-1]
	}
	method("enter", func(args []js.Value) any {
		var p struct {
			Player
			Options json.RawMessage `json:"options"`
		}
		var token string
		err := decode(args[0].String(), &p)
		if err == nil {
			token, err = m.Enter(p.Player, p.Options)
		}
		if err != nil {
			return map[string]any{"error": err.Error()}
		}
		return map[string]any{"token": token}
	})
	method("hold", func(args []js.Value) any {
		m.Hold(args[0].Bool())
		return nil
	})
	method("dial", func(args []js.Value) any { return dial(m, args[0], args[1]) })
	method("close", func(args []js.Value) any {
		go func() {
			m.Close()
			for _, f := range functions {
				f.Release()
			}
			args[0].Invoke()
		}()
		return nil
	})
	return object
}

func dial(m *Match, received, closed js.Value) (send js.Func) {
	s := m.Dial(func(message []byte) { received.Invoke(BytesToJS(message)) }, func(code uint16, reason string) {
		closed.Invoke(code, reason)
		send.Release()
	})
	return js.FuncOf(func(_ js.Value, args []js.Value) any {
		if len(args) == 0 {
			s.Close()
		} else {
			s.Send(BytesFromJS(args[0]))
		}
		return nil
	})
}

var byteArray = js.Global().Get("Uint8Array")

// BytesToJS returns a copy as a Uint8Array, or undefined for nil.
func BytesToJS(b []byte) js.Value {
	if b == nil {
		return js.Undefined()
	}
	array := byteArray.New(len(b))
	js.CopyBytesToJS(array, b)
	return array
}

// BytesFromJS returns a copy of an array. It returns no bytes, but not nil, for anything else than a Uint8Array.
func BytesFromJS(array js.Value) []byte {
	if !array.InstanceOf(byteArray) {
		return []byte{}
	}
	b := make([]byte, array.Length())
	js.CopyBytesToGo(b, array)
	return b
}
