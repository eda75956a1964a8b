// Godriver is the driver with which overtime conformance tests the Go client.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

type object = map[string]any

var input = game.Input{Axes: [game.NumAxes]int16{16384, -32767, 1, -2}, Buttons: 0x8001}

func emit(event string, fields object) {
	fields["event"] = event
	if err := json.NewEncoder(os.Stdout).Encode(fields); err != nil {
		log.Fatal(err)
	}
}

// driver is the client's handler.
type driver struct {
	feature string
	kinds   []schema.Kind
	entered func() // runs in the background after the first welcome; may be nil
	rename  func(name string)
	texts   [][]rune // that are yet to be sent
}

func (d *driver) Welcome(c *client.Client, w *schema.Welcome, _ bool) {
	d.kinds = w.Kinds
	emit("welcome", object{"player": w.Player, "game_version": w.GameVersion, "match_id": w.Match})
	if d.entered != nil {
		go d.entered()
		d.entered = nil
	}
	if d.feature == "state" {
		emit("state", object{"rows": d.rows(c)})
	}
}

// rows returns the newest state in the form that the suite reads.
func (d *driver) rows(c *client.Client) (rows []object) {
	for k, kind := range d.kinds {
		c.View().Each(uint8(k), func(id uint32, row []int32) {
			values := make([]any, len(row))
			for i, v := range row {
				if values[i] = v; kind.Fields[i].Text {
					values[i] = game.TextOf(c.View(), v)
				}
			}
			rows = append(rows, object{"id": id, "kind": kind.Name, "values": values})
		})
	}
	return rows
}

func (d *driver) Frame(c *client.Client, tick uint32) {
	emit("frame", object{"tick": tick, "rows": d.rows(c)})
	c.Send(input)
	d.sendTexts(c)
}

// sendTexts sends commands as a game of package structs takes them: a name, an id for the reply, and JSON.
func (d *driver) sendTexts(c *client.Client) {
	for i, text := range d.texts {
		line, _ := json.Marshal(object{"text": string(text)}) // a string cannot fail
		if err := c.Command(fmt.Appendf(nil, "say#%d %s", i, line)); err != nil {
			log.Fatal(err)
		}
	}
	d.texts = nil
}

func (d *driver) Message(c *client.Client, kind uint8, data []byte) {
	message := object{"kind": kind, "text": string(data)}
	if d.feature == "state" {
		message["rows"] = d.rows(c)
	}
	emit("message", message)
	var reply struct{ ID, Value, Error string }
	if d.feature == "unicode" && json.Unmarshal(data, &reply) == nil && reply.ID != "" {
		emit("reply", object{"text": reply.Value + reply.Error})
	}
	if command, ok := strings.CutPrefix(string(data), "command "); ok {
		if err := c.Command([]byte(command)); err != nil {
			log.Fatal(err)
		}
	} else if name, ok := strings.CutPrefix(string(data), "rename "); ok {
		go d.rename(name)
	} else if string(data) == "leave" {
		c.Leave()
	}
}

func (d *driver) Moved(c *client.Client, to client.Place) {
	moved := object{"match_id": to.Match, "game": to.Game}
	if c.View() != nil {
		moved["rows"] = d.rows(c)
	}
	emit("moved", moved)
}

func (d *driver) Roster(_ *client.Client, all []schema.RosterEntry) {
	var members []object
	for _, m := range all {
		members = append(members, object{"number": m.Number, "name": m.Name, "team": m.Team, "online": m.Online})
	}
	emit("roster", object{"members": members})
}

func (d *driver) Status(_ *client.Client, s client.Status) {
	emit("status", object{"phase": s.Phase, "code": s.Code, "text": s.Text, "outdated": s.Outdated()})
}

// task is what the suite asks for.
type task struct {
	URL, Token, Server, CA, Feature string
	ClientVersion                   uint32 `json:"client_version"`
	MatchName                       string `json:"match_name"`
	Match                           string `json:"match_id"`
	FPS, Unused                     int
	Guest, Queue, Folder            string
	Rejoin                          []string
	Texts                           [][]rune
}

func run(ctx context.Context) error {
	var task task
	if err := json.Unmarshal([]byte(os.Getenv("CONFORMANCE_TASK")), &task); err != nil {
		return err
	}
	features := []string{"state", "large-states", "versions", "redundancy", "transfers", "clock", "rejoin", "shots",
		"lost", "line", "pending", "fallback", "unicode", "last-commands", "refusals", "rename", "large-payloads"}
	emit("ready", object{"features": features})
	handler := &driver{feature: task.Feature, texts: task.Texts}
	cfg := client.Config{URL: task.URL, Token: task.Token, Handler: handler, ClientVersion: task.ClientVersion}
	if task.Server != "" {
		server := &client.Server{URL: task.Server, Token: task.Guest, ClientVersion: task.ClientVersion}
		place, err := task.findPlace(ctx, server)
		if refused, ok := errors.AsType[*client.ServerError](err); ok {
			emit("status", object{"phase": client.Ended, "text": refused.Detail, "outdated": refused.Outdated()})
		}
		if err != nil {
			return err
		}
		cfg = place.Config(handler)
		handler.entered = func() { task.afterWelcome(ctx, server, place.Match) }
		handler.rename = func(name string) {
			server.Name = name
			if _, err := server.Quickplay(ctx, "drill"); err != nil {
				log.Fatal(err)
			}
		}
	}
	if task.CA != "" {
		pem, err := os.ReadFile(task.CA)
		if err != nil {
			return err
		}
		cfg.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		cfg.TLS.RootCAs.AppendCertsFromPEM(pem)
	}
	if task.Feature == "redundancy" {
		return playSession(ctx, cfg)
	}
	if task.Feature == "shots" {
		return playShots(ctx, cfg, task.FPS)
	}
	c, err := client.New(cfg)
	if err != nil {
		return err
	}
	if task.Feature == "clock" {
		go func() {
			for range time.Tick(time.Second / 60) {
				emit("time", object{"time": c.Now()})
			}
		}()
	}
	err = c.Run(ctx)
	if task.Feature == "last-commands" {
		time.Sleep(10 * time.Second)
	}
	return err
}

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}
