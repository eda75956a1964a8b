// Package server turns a game into a complete server program:
//
//	func main() { server.Main(cluster.Config{Games: []game.Def{Game()}, Page: page}) }
//
// The program's default command is serve, which runs a node. Other commands check its health, run load tests, replay
// recordings, generate client types, and back up, restore and migrate its data. The command help lists them all. Flags,
// environment variables and signals are the same as for the overtime command, which is also built from this package.
//
// Every flag can also be set by an environment variable: --max-matches is OVERTIME_MAX_MATCHES. A flag overrides a
// variable, and a variable overrides the [cluster.Config]. An empty variable counts as unset.
//
// Results go to standard output, and logs and progress to standard error. The exit code is 0 on success, 1 if the
// command ran and found a problem, and 2 if the usage or the environment is wrong. SIGINT or SIGTERM starts a graceful
// shutdown, and a second signal forces it. SIGHUP makes serve reload its keys, certificates and configuration files.
//
// To add commands or flags of your own, use a [Program].
package server
