// Package develop is the command overtime dev: it lets the rules of a game change while it is played.
//
// It watches the sources of a game (sources, watch), builds it on save, and starts each build as another node
// (program): the one before moves its matches there and ends. One address serves the page all the while, and passes
// everything on to the newest program (page, access). What is wrong is said in the terminal and over the running game
// (news), and the program before plays on. The admin API has a lasting address too (console). One page shows several
// players, each behind a simulated network (players, delay).
//
// The other half is package cluster/internal/tools/devtools/develop, in the programs that it builds.
package develop
