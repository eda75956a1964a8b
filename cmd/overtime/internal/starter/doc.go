// Package starter writes a new game: a Go module, or an npm project for a game in TypeScript.
//
// A template is a folder of this package that is laid over the folder common, or over common-ts. If a template comes in
// both languages, the one in TypeScript gets its web client and its maps from the one in Go. In every file, "mygame" is
// replaced by the game's name, and import paths below the template's folder by those of the new module. The suffix
// .tmpl is dropped from file names; it marks files that must not take effect here, such as Go files that compile only
// in the new module. All other Go files are built and tested in place.
//
// The folders local and local-ts add a local game to the default template.
//
// The package.json of a template in TypeScript asks for the version "*" of overtime and overtime-client. That becomes
// a published version, or a tarball in [TarballDir].
//
// To add a template, add its folder to the go:embed line and a row to [Templates]. All files of that folder are
// embedded, so install no packages in it.
package starter
