package server

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
)

// defaultData is the data folder of a single node that is given none, in the working directory.
const defaultData = "data"

// chooseData gives a single node defaultData. A node that is not to keep its matches, as under overtime dev, gets it
// only if a feature needs it. If the folder cannot be written, a node that needs none goes without.
func (o *options) chooseData(cfg *cluster.Config, developed bool) error {
	lacks, feature := inside.LacksData(cfg)
	keepsMatches := cfg.Durable || o.Durable
	if !lacks || feature == "" && (developed || !keepsMatches) {
		return nil
	}
	var err error
	if !developed { // each of its builds has a folder inside this one
		err = tryFolder(defaultData, keepsMatches)
	}
	switch {
	case err == nil:
		cfg.Data, cfg.Durable = defaultData, keepsMatches
		cfg.Log.Info("using the data folder ./" + defaultData + ": --data chooses another")
	case errors.Is(err, disk.ErrTaken):
		return fmt.Errorf("the data folder ./%w, so stop that node, or give this one --data DIR", err)
	case feature != "":
		return fmt.Errorf("cannot use the data folder ./%s, which %s needs; give --data DIR: %w", defaultData, feature,
			err)
	default:
		cfg.Log.Warn("cannot use the data folder ./"+defaultData+", so a restart ends all matches and forgets all "+
			"guests: give --data DIR", "err", err)
	}
	return nil
}

// tryFolder creates a data folder, and reports why a node could not take it.
func tryFolder(dir string, keepsMatches bool) error {
	unlock, err := disk.Lock(dir, "lock")
	if err != nil {
		return err
	}
	defer unlock()
	if !keepsMatches {
		return nil
	}
	return durable.CheckLock(dir, "lock")
}
