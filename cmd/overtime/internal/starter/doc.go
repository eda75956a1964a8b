// Package starter writes the Go module of a new game.
//
// A template is a folder of this package that is laid over the folder common. In every file, "mygame" is replaced by
// the game's name, and import paths below the template's folder by those of the new module. The suffix .tmpl is
// dropped from file names; it marks files that must not take effect here, such as Go files that compile only in the
// new module. All other Go files are built and tested in place.
//
// To add a template, add its folder to the go:embed line and a row to [Templates].
package starter
