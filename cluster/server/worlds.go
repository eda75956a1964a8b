package server

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/textfile"
)

const worldActions = "list, history WORLD, export WORLD [ENTRY], restore WORLD ENTRY or import FILE"

// worldsCall is a call of the command worlds, which uses the admin API of a running node.
type worldsCall struct {
	*Call
	url, key   string
	game, name string
	reason     string
	replace    bool
	ended      bool
}

func worlds(c *Call) error {
	cfg, w := c.program.Config, &worldsCall{Call: c}
	c.Flags.StringVar(&w.url, "admin", cmp.Or(cfg.Admin, "127.0.0.1:8081"),
		"`ADDRESS` of any node's admin API, or its https:// URL; ACTION is "+worldActions)
	c.Flags.StringVar(&cfg.AdminKeyFile, "admin-key-file", cfg.AdminKeyFile,
		"`FILE` with the admin key; alternative to OVERTIME_ADMIN_KEY")
	c.Flags.StringVar(&w.game, "game", "", "`GAME` to list, or that has WORLD, which is a name or a match id")
	c.Flags.StringVar(&w.name, "name", "", "`NAME` of an imported world; by default that in the file")
	c.Flags.BoolVar(&w.replace, "replace", false, "let an import replace the world of its name")
	c.Flags.BoolVar(&w.ended, "ended", false, "list the worlds that have ended, and still have a history")
	c.Flags.StringVar(&w.reason, "reason", "", "`TEXT` for the server's log: why a world is restored or imported")
	args, err := c.Parse(0, 3)
	if err != nil {
		return err
	}
	c.adminKey("OVERTIME_ADMIN_KEY", "admin-key-file", &cfg.AdminKey, &cfg.AdminKeyFile)
	if err := w.connect(cfg.AdminKey, cfg.AdminKeyFile); err != nil {
		return err
	}
	is := func(action string, count int) bool { return len(args) == 1+count && args[0] == action }
	switch {
	case is("list", 0):
		return w.list()
	case is("import", 1):
		return w.importFile(args[1])
	case !is("history", 1) && !is("export", 1) && !is("export", 2) && !is("restore", 2):
		return errors.New("want " + worldActions)
	}
	entry := 0
	if len(args) == 3 {
		if entry, _ = strconv.Atoi(args[2]); entry < 1 {
			return fmt.Errorf("ENTRY %q: want a number from the list of worlds history", args[2])
		}
	}
	path, err := w.find(args[1])
	switch {
	case err != nil:
		return err
	case args[0] == "history":
		return w.history(path)
	case args[0] == "restore":
		return w.putBack(path+"/restore", map[string]int{"entry": entry})
	case entry > 0:
		path += fmt.Sprint("/history/", entry)
	}
	var export json.RawMessage
	if err = w.request(path+"/export", nil, &export); err == nil {
		_, err = fmt.Fprintf(c.Stdout, "%s\n", export)
	}
	return err
}

// connect completes the address and reads the key.
func (w *worldsCall) connect(key, keyFile string) error {
	if w.url = strings.TrimSuffix(text.Value(w.url), "/"); !strings.HasPrefix(w.url, "https://") {
		if _, err := address.Listen(w.url); err != nil {
			return fmt.Errorf("--admin: %w", err)
		}
		w.url = localURL(w.url, false)
	}
	if w.key = text.Value(key); keyFile != "" {
		secret, err := text.Secret(text.Path(keyFile))
		if err != nil {
			return fmt.Errorf("--admin-key-file: %w", err)
		}
		w.key = text.Value(string(secret))
	}
	return nil
}

// request posts in, or gets the path if that is nil, and decodes the response.
func (w *worldsCall) request(path string, in, out any) error {
	method, body := http.MethodGet, []byte(nil)
	if in != nil {
		method = http.MethodPost
		body, _ = json.Marshal(in) // plain data
	}
	req, err := http.NewRequestWithContext(w.Context, method, w.url+path, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("--admin: %w", err)
	}
	if req.Header.Set("Content-Type", "application/json"); w.key != "" {
		req.Header.Set("Authorization", "Bearer "+w.key)
	}
	if w.reason != "" {
		req.Header.Set("Overtime-Reason", url.PathEscape(w.reason))
	}
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Do(req)
	if err != nil {
		return Failure(fmt.Errorf("cannot reach the admin API; is the server running? %w", err))
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusOK {
		err = json.NewDecoder(resp.Body).Decode(out)
	} else {
		var problem struct{ Type, Detail string }
		_ = json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(&problem) // else the status has to do
		if err = errors.New(cmp.Or(problem.Detail, resp.Status)); strings.HasSuffix(problem.Type, ":no-such-path") {
			err = errors.New("the server has no game with worlds")
		}
	}
	if err != nil {
		return Failure(err)
	}
	return nil
}

type worldPage struct {
	Worlds []vocab.Match
	Next   string
}

// find returns the path of the world with a name or an id.
func (w *worldsCall) find(world string) (string, error) {
	if names.IsWorld(world) && w.game == "" {
		return "/v1/worlds/" + url.PathEscape(world), nil
	}
	var page worldPage
	if err := w.request("/v1/worlds?"+query("game", w.game, "name", world), nil, &page); err != nil {
		return "", err
	}
	switch {
	case len(page.Worlds) > 0 && world != "":
		return "/v1/worlds/" + page.Worlds[0].ID, nil
	case names.IsWorld(world):
		return "/v1/worlds/" + url.PathEscape(world), nil
	}
	return "", Failure(fmt.Errorf("%s has no world named %q; worlds list --ended has the ids of those that have ended",
		cmp.Or(w.game, "the server's first game"), world))
}

// query encodes names and values, without those that are empty.
func query(pairs ...string) string {
	values := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			values.Set(pairs[i], pairs[i+1])
		}
	}
	return values.Encode()
}

func (w *worldsCall) table(head string) *tabwriter.Writer {
	table := tabwriter.NewWriter(w.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, head)
	return table
}

func (w *worldsCall) list() error {
	table := w.table("ID\tGAME\tVERSION\tNAME")
	for after, more := "", true; more; {
		var page worldPage
		path := "/v1/worlds?" + query("game", w.game, "after", after, "limit", "1000")
		if w.ended {
			path += "&ended=true"
		}
		if err := w.request(path, nil, &page); err != nil {
			return err
		}
		for _, m := range page.Worlds {
			fmt.Fprintf(table, "%s\t%s\t%d\t%s\n", m.ID, m.Game, m.Version, escapeControls(m.Name))
		}
		after, more = page.Next, page.Next != ""
	}
	return table.Flush()
}

func (w *worldsCall) history(path string) error {
	var got struct {
		Entries []struct {
			Entry, Bytes int
			Time         time.Time
			Reason       string
			Version      uint32 `json:"game_version"`
		}
	}
	if err := w.request(path+"/history", nil, &got); err != nil {
		return err
	}
	table := w.table("ENTRY\tTIME\tREASON\tVERSION\tBYTES")
	for _, e := range got.Entries {
		fmt.Fprintf(table, "%d\t%s\t%s\t%d\t%d\n", e.Entry, e.Time.Format(time.RFC3339), e.Reason, e.Version, e.Bytes)
	}
	return table.Flush()
}

// importFile takes an export, or a match file.
func (w *worldsCall) importFile(path string) error {
	content, err := os.ReadFile(text.Path(path))
	if err != nil {
		return err
	}
	var export struct {
		File []byte `json:"file"`
	}
	if bytes.HasPrefix(content, []byte("OVTMTCH")) {
		export.File = content
	} else if content, err = textfile.Decode(content); err != nil {
		return fmt.Errorf("%s is neither the export of a world nor a match file: %w", path, err)
	} else if err := json.Unmarshal(content, &export); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			err = fmt.Errorf("line %d: %w", 1+bytes.Count(content[:syntax.Offset], []byte("\n")), err)
		}
		return fmt.Errorf("%s is neither the export of a world nor a match file: %w", path, err)
	} else if len(export.File) == 0 {
		return fmt.Errorf(`%s is neither the export of a world that has run nor a match file: it has no "file"`, path)
	}
	return w.putBack("/v1/worlds/import?"+query("name", w.name, "replace", strconv.FormatBool(w.replace)), export)
}

func (w *worldsCall) putBack(path string, in any) error {
	var got struct {
		ID   string `json:"match_id"`
		Undo int    `json:"undo_entry"`
		Note string
	}
	if err := w.request(path, in, &got); err != nil {
		return err
	}
	fmt.Fprintf(w.Stdout, "world %s continues from that state\n", got.ID)
	if got.Undo > 0 {
		fmt.Fprintf(w.Stdout, "to undo it: %s worlds restore %s %d\n", w.program.name(), got.ID, got.Undo)
	}
	_, err := fmt.Fprintln(w.Stdout, got.Note)
	return err
}
