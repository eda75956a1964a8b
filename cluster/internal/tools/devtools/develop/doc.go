// Package develop lets the rules of running matches be replaced while their author works on them.
//
// overtime dev builds the author's program with the tag overtimedev, and starts each build as another node of a small cluster; the build before
// moves its matches there and ends. So a build's number takes the place of Def.Version, and every build loads the states of the one before.
//
// The definition is put under guard (Guard): rules that panic or do not end a tick hold the match still at the tick before, until other ones are
// saved; and a state that the new rules do not load becomes a new round with the same players. Before a program takes any match, it plays
// on for two seconds of the game from the newest states of those that run, unseen (Rehearse).
//
// The command's playground learns the games' types from playgroundRoutes.
//
// What the author must know goes to the command, which shows it in the terminal and over the game. A program that is built without the tag contains
// none of this. For a game in TypeScript, the program is a process of the overtime command, in which package
// cluster/devserver calls Enable.
package develop
