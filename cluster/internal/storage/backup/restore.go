package backup

import (
	"archive/zip"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// stagingName is the folder within a data folder in which a restore is prepared.
const stagingName = ".restore"

// Archive is a backup whose contents have been checked.
type Archive struct {
	Summary
	zip *zip.ReadCloser
}

// Open reads a whole archive, and fails unless it is complete and intact.
func Open(file string) (*Archive, error) {
	z, err := zip.OpenReader(file)
	if errors.Is(err, zip.ErrFormat) {
		return nil, errors.New("the file is truncated, or not a backup")
	} else if err != nil {
		return nil, err
	}
	a := &Archive{zip: z}
	if err := a.check(); err != nil {
		return nil, errors.Join(err, z.Close())
	}
	return a, nil
}

// Close closes the file.
func (a *Archive) Close() error { return a.zip.Close() }

func (a *Archive) read(name string, f func(io.Reader) error) error {
	r, err := a.zip.Open(name)
	if err != nil {
		return err
	}
	defer r.Close()
	return f(r)
}

func (a *Archive) check() error {
	var m manifest
	err := a.read(manifestName, func(r io.Reader) error {
		b, err := io.ReadAll(r) // to the end, where the checksum is compared
		return cmp.Or(err, json.Unmarshal(b, &m))
	})
	switch {
	case err != nil:
		return fmt.Errorf("the file is damaged, or not a backup: %w", err)
	case m.Format != format:
		return fmt.Errorf("the backup has format %d, and this program reads %d: use version %s",
			m.Format, format, m.Version)
	}
	a.Created = m.Created
	for _, f := range a.zip.File {
		if f.Name == manifestName || f.FileInfo().IsDir() {
			continue
		}
		if err := a.checkEntry(f.Name, m.SHA256[f.Name]); err != nil {
			return fmt.Errorf("the backup is damaged: %s: %w", f.Name, err)
		}
		delete(m.SHA256, f.Name)
	}
	for name := range m.SHA256 {
		return fmt.Errorf("the backup is damaged: %s is missing", name)
	}
	if !a.Store {
		return nil
	}
	return a.read(storeName, func(r io.Reader) (err error) {
		a.Rows, err = store.CheckExport(r)
		return err
	})
}

func (a *Archive) checkEntry(name, want string) error {
	switch below, ok := strings.CutPrefix(name, dataPrefix); {
	case name == storeName:
		a.Store = true
	case ok && fs.ValidPath(below) && filepath.IsLocal(below) && below != lockName && below[0] != '.':
		a.Files++
	default:
		return errors.New("unexpected entry")
	}
	return a.read(name, func(r io.Reader) error {
		sum := sha256.New()
		if _, err := io.Copy(sum, r); err != nil || hex.EncodeToString(sum.Sum(nil)) == want {
			return err
		}
		return errors.New("checksum mismatch")
	})
}

// ExtractMatches writes the files of matches into dir, as if it were a data folder.
func (a *Archive) ExtractMatches(ctx context.Context, dir string) error {
	return a.extract(ctx, dir, matchFolder+"/", false)
}

// extract writes the files below a prefix into dir. With sync, they survive a power loss.
func (a *Archive) extract(ctx context.Context, dir, prefix string, sync bool) error {
	for _, f := range a.zip.File {
		if !strings.HasPrefix(f.Name, dataPrefix+prefix) || f.FileInfo().IsDir() {
			continue
		}
		file := filepath.Join(dir, filepath.FromSlash(f.Name[len(dataPrefix):]))
		err := a.read(f.Name, func(r io.Reader) error { return create(file, r, sync) })
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && sync && d.IsDir() {
			return disk.SyncFolder(path)
		}
		return err
	})
}

func create(file string, r io.Reader, sync bool) error {
	if err := disk.MakeFolder(filepath.Dir(file)); err != nil {
		return err
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if _, err = io.Copy(f, r); err == nil && sync {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// Restore fills an empty data folder and an empty store; it leaves out what n does not name. It never overwrites
// anything, and can be repeated after an error.
func (a *Archive) Restore(ctx context.Context, n Node) (Summary, error) {
	done := Summary{Created: a.Created}
	if n.Data == "" {
		err := a.restoreStore(ctx, n.Store, &done)
		return done, err
	}
	unlock, err := disk.Lock(n.Data, lockName)
	if err != nil {
		return done, fmt.Errorf("stop the node first: %w", err)
	}
	defer unlock()
	if err := checkEmpty(n.Data); err != nil {
		return done, err
	}
	staging := filepath.Join(n.Data, stagingName)
	defer os.RemoveAll(staging)
	if err := cmp.Or(os.RemoveAll(staging), disk.MakeFolder(staging)); err != nil {
		return done, err
	}
	if err := a.extract(ctx, staging, "", true); err != nil {
		return done, err
	}
	if err := a.restoreStore(ctx, n.Store, &done); err != nil {
		return done, err
	}
	if err := moveEntries(staging, n.Data); err != nil {
		return done, err
	}
	done.Files = a.Files
	return done, nil
}

// moveEntries moves what one folder holds into another. A file that is already there is the store, and stays: the
// archive may have an SQLite file from before a move to PostgreSQL.
func moveEntries(from, to string) error {
	entries, err := os.ReadDir(from)
	for i := 0; i < len(entries) && err == nil; i++ {
		source, target := filepath.Join(from, entries[i].Name()), filepath.Join(to, entries[i].Name())
		if _, missing := os.Stat(target); missing != nil {
			err = os.Rename(source, target)
		} else if entries[i].IsDir() {
			err = moveEntries(source, target)
		}
	}
	if err != nil {
		return err
	}
	return disk.SyncFolder(to)
}

func checkEmpty(data string) error {
	entries, err := os.ReadDir(data)
	for _, e := range entries {
		if inside, err := os.ReadDir(filepath.Join(data, e.Name())); err == nil && len(inside) == 0 {
			continue // such as the store's folder, after a failed attempt
		}
		if name := e.Name(); name[0] != '.' && name != lockName && name != lostFound {
			return fmt.Errorf("%s is not empty (it has %s): move its contents away, or name a new folder", data, name)
		}
	}
	return err
}

func (a *Archive) restoreStore(ctx context.Context, address string, done *Summary) error {
	if !a.Store || address == "" {
		return nil
	}
	_, err := os.Stat(address)
	created := !store.IsPostgres(address) && errors.Is(err, os.ErrNotExist)
	if created {
		if err := disk.MakeFolder(filepath.Dir(address)); err != nil {
			return fmt.Errorf("store: %w", err)
		}
	}
	db, err := store.Open(address)
	if err != nil {
		return fmt.Errorf("store: %w", err)
	}
	err = a.read(storeName, func(r io.Reader) (err error) {
		done.Rows, err = db.Import(ctx, r)
		return err
	})
	if err = errors.Join(err, db.Close()); err == nil {
		done.Store = true
		return nil
	}
	if created {
		for _, suffix := range []string{"", "-wal", "-shm"} {
			_ = os.Remove(address + suffix) // or else the next attempt names the file
		}
	}
	return fmt.Errorf("store: %w", err)
}
