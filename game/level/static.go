//go:build !wasip1

package level

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/game"
)

// maxStatic leaves room for the rest of the 16 MiB that a prediction module takes in one request.
const maxStatic = 15 << 20

// Static returns a function for game.Def.Static, which gives a match its levels. Each is a file NAME.txt in a folder
// of files, and must not change.
//
// The match's setting "level" is a name, or several with commas between them. Without it, the match gets all levels,
// in the order of their names. Together they may have 15 MiB. [Load] returns them in that order, or else the error.
// A name may be in another normal form of Unicode than its file's, whose spelling the level gets.
//
// Clients download the levels, so Static does not exist in the prediction module. Call it in a file with the build
// constraint !wasip1.
func Static(files fs.FS, folder string) func(game.Setup) []byte {
	var mu sync.Mutex
	packed, size := map[string][]byte{}, 0 // so that matches share the bytes
	return func(setup game.Setup) []byte {
		var settings struct{ Level string }
		if err := json.Unmarshal(setup.Settings, &settings); err != nil && len(setup.Settings) > 0 {
			return []byte(settingsPrefix + err.Error())
		}
		mu.Lock()
		defer mu.Unlock()
		static := packed[settings.Level]
		if static == nil {
			static = slices.Clip(pack(files, folder, settings.Level))
			if size > maxCached {
				packed, size = map[string][]byte{}, 0
			}
			packed[settings.Level], size = static, size+len(settings.Level)+len(static)
		}
		return static
	}
}

func pack(files fs.FS, folder, setting string) (static []byte) {
	entries, err := fs.ReadDir(files, folder)
	if err != nil {
		return fmt.Appendf(nil, errorPrefix+"cannot list the levels: %v", err)
	}
	var all []string
	for _, entry := range entries {
		// macOS puts a file ._NAME beside each file on some disks.
		if name, ok := strings.CutSuffix(entry.Name(), ".txt"); ok && entry.Name()[0] != '.' {
			all = append(all, name)
		}
	}
	if slices.Sort(all); all == nil {
		return fmt.Appendf(nil, errorPrefix+"the folder %q has no level file; export a scene", folder)
	}
	names := all
	if setting != "" {
		names = strings.Split(setting, ",")
	}
	packed := map[string]bool{}
	for _, name := range names {
		name = strings.TrimSpace(name)
		i := indexOfName(all, name)
		if i < 0 {
			return fmt.Appendf(nil, settingsPrefix+"there is no level %q; choose from %q", name, all)
		}
		name = all[i]
		if packed[name] {
			static = append(static, againPrefix+name+"\n"...)
			continue
		}
		packed[name] = true
		file, err := fs.ReadFile(files, path.Join(folder, name+".txt"))
		if err != nil {
			return fmt.Appendf(nil, errorPrefix+"cannot read a level: %v", err)
		}
		if static = fmt.Appendf(static, filePrefix+"%d %s\n%s", len(file), name, file); len(static) > maxStatic {
			return fmt.Appendf(nil, settingsPrefix+"with %q, the match's levels have more than %d MiB; "+
				`name fewer in the setting "level", or simplify their colliders`, name, maxStatic>>20)
		}
	}
	return static
}
