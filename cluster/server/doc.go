// Package server turns a game into a complete server program:
//
//	func main() { server.Main(cluster.Config{Games: []game.Def{Game()}, Page: page}) }
//
// The program has the commands serve (the default), health, bots, replay, types, version and help, with the same
// flags, environment variables and signals as the overtime command, which is built from this package too.
//
// Every flag is also an environment variable: --max-matches is OVERTIME_MAX_MATCHES. A flag overrides a variable, a
// variable overrides the [cluster.Config], and an empty variable counts as unset. Results go to standard output; logs
// and progress go to standard error. The exit code is 0 on success, 1 if the command ran and found a problem, and 2
// if the usage or the environment is wrong.
//
// To add commands or flags of your own, use a [Program].
package server
