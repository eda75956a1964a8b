// Runs the manual's lobby in a console. It joins the room whose code is its argument, or else creates one.

using System;
using System.Threading;
using Overtime;

var server = new Server("http://127.0.0.1:8080") { PlayerName = "Ada" };
using var lobby = new Lobby(server, Console.WriteLine);
if (args.Length > 0) lobby.JoinRoom(args[0]);
else lobby.CreateRoom();

while (lobby.Match?.Status.Phase != Phase.Ended) // or until Ctrl+C
{
    lobby.Poll();
    Thread.Sleep(16);
}
