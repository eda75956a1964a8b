package main

import (
	"errors"
	"path/filepath"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/enginerules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/gdextension"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// noPlatforms is the value of --platforms that builds no extension.
const noPlatforms = "none"

// parsePlatforms reads --platforms, and checks that they can be built.
func parsePlatforms(engine, list string) ([]gdextension.Platform, error) {
	if e, _ := engines.Find(engine); list != "" && e != engines.Godot {
		return nil, errors.New("--platforms is only for godot")
	}
	if list == "" || list == noPlatforms {
		return nil, nil
	}
	platforms, err := gdextension.ParsePlatforms(list)
	if err == nil {
		err = gdextension.FindCompiler()
	}
	return platforms, err
}

// installRules adds a game's logic to a project that has its types, and returns where: "" if it does not predict.
func installRules(c *server.Call, p *project.Project, target *engines.Project, done engines.Installed,
	build enginerules.Build,
) (string, error) {
	translator, err := enginerules.NewTranslator(c.Context, p)
	if err != nil {
		return "", err
	}
	types := filepath.Join(target.Dir, done.Types)
	if errors.Is(translator.Check(done.Game), enginerules.ErrNotPredicted) && build.Platforms == nil {
		return "", enginerules.RemoveLibrary(types, done.Game)
	}
	if err := gdextension.FindCompiler(); err != nil && target.Engine == engines.Godot {
		return "", err
	}
	say := lineWriter(c)
	say("compiling the prediction module")
	rules, err := translator.Rules(c.Context, done.Game)
	if err != nil {
		return "", err
	}
	if target.Engine == engines.Godot {
		return enginerules.ExtensionDir(done.Game), rules.WriteExtension(c.Context, target.Dir, build, say)
	}
	_, err = rules.WriteLibrary(types)
	return filepath.ToSlash(enginerules.LibraryPath(done.Types, done.Game)), err
}
